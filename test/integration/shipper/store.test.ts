import { X509Certificate } from 'node:crypto';
import { appendFileSync, mkdirSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { assertShortened, buildEvent } from '../../collectors/large-events.ts';
import { ShipProcess } from '../../shipper/process.ts';
import { OtlpStore, type Reply } from '../../shipper/store.ts';
import { createAuthority } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { run, TestFolder } from '../../unit/cli/run.ts';

const authority = createAuthority('logs');
const EVENT = buildEvent('first');
let folder: TestFolder;
let root: string;
let store: OtlpStore;
let shipper: ShipProcess;

beforeEach(async () => {
  folder = new TestFolder();
  root = dirname(folder.write('ca.crt', authority.ca));
  store = await OtlpStore.start(authority.issue('store', ['127.0.0.1']));
  shipper = new ShipProcess(root, [
    '--cluster=edge-1',
    `--store=${store.url}/otlp/`,
    `--ca-file=${root}/ca.crt`,
  ]);
  for (const path of ['store', 'var/log/kubernetes/audit']) mkdirSync(`${root}/${path}`, { recursive: true });
});
afterEach(async () => {
  await shipper.stop();
  store.close();
  folder.remove();
});

const write = (line: string) => appendFileSync(`${root}/var/log/kubernetes/audit/audit.log`, `${line}\n`);
const waitForRetry = () => eventually(() => expect(store.requests.length).toBeGreaterThan(1));
const waitForEvent = () => eventually(() => expect(store.bodies).toEqual([EVENT]));

test('the shipper is ready once it finds a log, and a stop repeats no event', async () => {
  await shipper.start();
  await eventually(() => expect(shipper.output).toContain(`${root}/var/log/pods`));
  expect([await shipper.isReady(), await shipper.readMetric('ready')]).toEqual([false, 0]);
  write(EVENT);
  await eventually(async () =>
    expect([await shipper.isReady(), await shipper.readMetric('backlog_bytes')]).toEqual([true, 0]),
  );
  expect(await shipper.stop()).toBe(0);
  const large = buildEvent('large', { requestObject: 'a'.repeat(260_000) });
  write(large);
  await shipper.start('--tenant=12:34');
  await eventually(async () => expect(await shipper.readMetric('shortened_events_total')).toBe(1));
  expect(store.bodies).toEqual([EVENT, expect.any(String)]);
  assertShortened(large, store.bodies[1]!);
  expect(store.requests).toMatchObject([
    { url: '/otlp/v1/logs', headers: { 'x-scope-orgid': 'audit' } },
    { headers: { accountid: '12', projectid: '34' } },
  ]);
});

test('a replaced token is used without a restart, and a store that echoes a token does not get it into the log', async () => {
  store.reply = (_, { authorization }) => ({
    status: authorization === 'Bearer new-hush' ? 200 : 401,
    body: authorization?.includes('old') ? `bad: ${authorization}` : '',
  });
  folder.write('store/token', 'old-hush\r\n');
  write(EVENT);
  await shipper.start();
  await waitForRetry();
  folder.write('store/token', 'new-hush\n');
  await waitForEvent();
  expect(shipper.output).toContain('401 bad');
  expect(shipper.output).not.toContain('hush');
});

test('headers are reread and never logged, and an unusable file is named', async () => {
  store.reply = (_, { authorization }) => ({
    status: authorization === 'Basic new-hush' ? 200 : 401,
    body: authorization?.slice(6) ?? '',
  });
  const file = folder.write('store/headers', 'Authorization: Basic old-hush');
  write(EVENT);
  await shipper.start();
  await eventually(() => expect(shipper.output).toContain(`--headers-file ${file}`));
  folder.write('store/headers', 'Authorization=Basic%20old-hush');
  await eventually(() => expect(shipper.output).toMatch(/401 .*store\/headers/));
  folder.write('store/headers', 'Authorization=Basic%20new-hush');
  await waitForEvent();
  expect(shipper.output).not.toContain('hush');
});

test('a store that requires a client certificate gets it, and its CA may be in DER', async () => {
  store.close();
  store = await OtlpStore.start({
    ...authority.issue('store', ['127.0.0.1']),
    ca: authority.ca,
    requestCert: true,
  });
  const { cert, key } = authority.issue('edge-1');
  folder.write('store/tls.crt', cert);
  folder.write('store/tls.key', key);
  writeFileSync(`${root}/ca.crt`, new X509Certificate(authority.ca).raw);
  write(EVENT);
  await shipper.start(`--store=${store.url}`);
  await eventually(() => expect(store.bodies).toEqual([EVENT]));
});

test("records have the time of sending, by the store's clock if the node's is ahead, and a stop sends the last one", async () => {
  const [startMs, storeOffsetMs] = [Date.now(), -3_600_000];
  store.reply = () => ({
    status: 200,
    headers: { date: new Date(Date.now() + storeOffsetMs).toUTCString() },
  });
  write(`${EVENT}\n${EVENT}`);
  await shipper.start();
  await eventually(() => expect(store.records).toHaveLength(2));
  write(EVENT);
  await shipper.stop();
  const [first, second, third] = store.records.map(({ times }) => times) as [bigint[], bigint[], bigint[]];
  expect([first[1], ...second]).toEqual([first[0], first[0]! + 1n, first[0]! + 1n]);
  for (const ms of [Number(first[0]) / 1e6, Number(third[0]) / 1e6 - storeOffsetMs]) {
    expect(ms).toBeGreaterThan(startMs - 2000);
    expect(ms).toBeLessThanOrEqual(Date.now());
  }
});

test('a proxy with a clock in 1970 does not date the events', async () => {
  const startNs = BigInt(Date.now()) * 1_000_000n;
  store.reply = () => ({
    status: store.requests.length === 0 ? 502 : 200,
    headers: { date: new Date(1000).toUTCString() },
  });
  write(EVENT);
  await shipper.start();
  await waitForEvent();
  expect(store.records[0]!.times[0]).toBeGreaterThan(startNs);
});

test.each([
  ['/otlp', 'gzip', ['gzip']],
  ['/insert/opentelemetry', 'zstd', ['zstd']],
  ['/insert/opentelemetry', 'gzip', ['zstd', 'gzip']],
])('a store at %s that accepts %s gets %j', async (path, accepted, sent) => {
  store.reply = (_, headers) => ({ status: headers['content-encoding'] === accepted ? 200 : 400 });
  write(EVENT);
  await shipper.start(`--store=${store.url}${path}`);
  await waitForEvent();
  await shipper.stop();
  expect(store.requests.map(({ headers }) => headers['content-encoding'])).toEqual(sent);
});

test('a store with an unknown certificate gets no request', async () => {
  write(EVENT);
  await shipper.start(`--ca-file=${folder.write('other.crt', createAuthority('other').ca)}`);
  await eventually(() => expect(shipper.output).toMatch(/certificate/));
  expect(store.requests).toEqual([]);
});

test.each<[string, Reply]>([
  ['a redirect', { status: 307, headers: { location: '/elsewhere' } }],
  ['a login page', { status: 200, headers: { 'content-type': 'text/html' }, body: '<p>Log in', kept: [] }],
  [
    "another program's JSON",
    { status: 200, headers: { 'content-type': 'application/json' }, body: '{"error":"x"}', kept: [] },
  ],
])('%s is no success', async (_, reply) => {
  store.reply = () => reply;
  write(EVENT);
  await shipper.start();
  await waitForRetry();
  store.reply = () => ({
    status: 200,
    headers: { 'content-type': 'application/json' },
    body: '{"partialSuccess":{}}',
  });
  await waitForEvent();
  expect(new Set(store.requests.map(({ url }) => url))).toEqual(new Set(['/otlp/v1/logs']));
});

test('a partial success is set aside in a file that filter reads, and deleting that file ends the alert', async () => {
  store.reply = () => ({
    status: 200,
    headers: { 'content-type': 'application/x-protobuf' },
    body: Buffer.from([10, 2, 8, 1]),
  });
  const batch = `${EVENT}\n${buildEvent('other')}`;
  write(batch);
  await shipper.start();
  await eventually(async () => expect(await shipper.readMetric('set_aside_events_total')).toBe(2));
  expect([store.requests.length, await shipper.readMetric('set_aside_bytes')]).toEqual([1, batch.length + 1]);
  const setAside = `${root}/var/lib/audit-log-shipper/set-aside`;
  const file = `${setAside}/${readdirSync(setAside)[0]}`;
  expect((await run(['filter', file])).out).toBe(`${batch}\n`);
  rmSync(file);
  expect(await shipper.readMetric('set_aside_bytes')).toBe(0);
});

test.each([
  ['--store=logs.example', '--store'],
  ['--store=https://user:hush@logs.example/v1/logs', '--store'],
  ['--ca-file=package.json', '--ca-file'],
  ['--state=package.json', '--state'],
  ['--cluster=', '--cluster'],
  ['--store=http://127.0.0.1:1/insert/opentelemetry --tenant=team-a', '--tenant'],
])('%s is a usage error', async (arg, option) => {
  const { code, err } = await run([
    'ship',
    `--folder=${root}`,
    `--state=${root}`,
    `--store=${store.url}`,
    '--cluster=a',
    '--node=b',
    ...arg.split(' '),
  ]);
  expect([code, err]).toEqual([2, expect.stringContaining(option)]);
  expect(err).not.toContain('hush');
});

test('a shipper is unready while the store is more than a minute behind', async () => {
  write(EVENT);
  await shipper.start();
  const shipped = `${root}/var/lib/audit-log-shipper/shipped`;
  await eventually(() => expect(readdirSync(dirname(shipped))).toContain('shipped'));
  store.reply = () => ({ status: 503 });
  write(EVENT);
  await eventually(() => expect(store.requests.length).toBeGreaterThan(3));
  const isReadyWithLag = async (seconds: number) => {
    const time = new Date(Date.now() - seconds * 1000);
    utimesSync(shipped, time, time);
    return shipper.isReady();
  };
  await eventually(async () =>
    expect([await isReadyWithLag(30), await isReadyWithLag(61)]).toEqual([true, false]),
  );
  store.reply = () => ({ status: 200 });
  await eventually(async () => expect(await shipper.isReady()).toBe(true));
});

test.each([
  ['that store', () => store.url, 'Bearer secret'],
  ['another store', () => 'https://other.example', undefined],
])('a login for %s goes only there', async (_, getOrigin, authorization) => {
  writeFileSync(`${root}/store/token`, 'secret');
  write(EVENT);
  shipper = new ShipProcess(root, ['--cluster=edge-1', `--store=${store.url}/otlp`], {
    NODE_EXTRA_CA_CERTS: `${root}/ca.crt`,
  });
  await shipper.start(`--login-for=${getOrigin()}`);
  await waitForEvent();
  expect(store.requests.map(({ headers }) => headers.authorization)).toEqual([authorization]);
});
