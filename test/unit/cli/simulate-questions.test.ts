import { readFileSync } from 'node:fs';
import type { Growth } from '../../../src/logs/simulate/evaluate/growth.ts';
import type { Simulation } from '../../../src/logs/simulate/model/result.ts';
import { event, toJsonLines, type Json } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const machine = (name: string) => ({
  username: `system:serviceaccount:ci:${name}`,
  groups: ['system:serviceaccounts', 'system:serviceaccounts:ci', 'system:authenticated'],
});
const times = (number: number, fields: Json) => Array.from({ length: number }, () => fields);

/** Writes a log whose events are spread evenly over the given number of hours. */
function writeLog(name: string, events: readonly Json[], { start = '2026-11-01', hours = 1 } = {}): string {
  const stepMs = (hours * 3_600_000) / (events.length - 1);
  const lines = events.map((fields, at) =>
    event({
      objectRef: undefined,
      requestReceivedTimestamp: new Date(Date.parse(start) + Math.round(at * stepMs)).toISOString(),
      ...fields,
    }),
  );
  return folder.write(name, toJsonLines(lines));
}

const writePolicy = (name: string, ...rules: Json[]) =>
  folder.write(
    name,
    JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', omitStages: ['RequestReceived'], rules }),
  );
const simulate = (...args: string[]) => run(['simulate', ...args]);
const simulateJson = async (...args: string[]) =>
  JSON.parse((await simulate('-o', 'json', ...args)).out) as Simulation & { growth?: Growth };
/** Returns the number of bytes that `filter` outputs for a log. */
const filteredBytes = async (policy: string, log: string) =>
  Buffer.byteLength((await run(['filter', '-f', policy, log])).out);

const DEPLOYMENT = '/apis/apps/v1/namespaces/shop/deployments/web';
const withBody = { level: 'Request', requestObject: { spec: 'x'.repeat(2000) } };
const RENEWAL = {
  user: machine('operator'),
  verb: 'update',
  requestURI: '/apis/coordination.k8s.io/v1/namespaces/ci/leases/a',
};
const PATCH = { user: machine('deployer'), verb: 'patch', requestURI: DEPLOYMENT };
const DRY_RUN = { ...PATCH, requestURI: `${DEPLOYMENT}?dryRun=All` };
const METADATA = writePolicy('metadata.yaml', { level: 'Metadata' });
const NO_LEASES = writePolicy('no-leases.yaml', { level: 'None', verbs: ['update'] }, { level: 'Metadata' });
const NO_PATCHES = writePolicy('no-patches.yaml', { level: 'None', verbs: ['patch'] }, { level: 'Metadata' });
/** A log as a cloud provider would record it, with bodies for some requests. */
const PROVIDED = writeLog('provided.log', [
  ...times(30, { ...RENEWAL, ...withBody }),
  ...times(3, { ...PATCH, ...withBody }),
  ...times(5, {}),
]);

describe('comparing a single policy with the log', () => {
  test.each([
    ['lower', NO_LEASES],
    ['higher', writePolicy('all.yaml', { level: 'None', verbs: ['patch'] }, { level: 'RequestResponse' })],
  ])(
    'for a policy with a %s audit level, the saving that simulate reports equals the number of bytes that filter removes',
    async (_, policy) => {
      const { log, comparisons, logComparison } = await simulateJson('-f', policy, PROVIDED);
      expect(logComparison?.saving.bytes).toBe(log.recorded.bytes - (await filteredBytes(policy, PROVIDED)));
      expect(logComparison).toMatchObject({ gained: 0, moreBody: 0, saving: { isExact: true } });
      expect(comparisons).toEqual([]);
    },
  );

  test('the text output and the HTML report show the percentage saved, the cost and the requests that are no longer recorded', async () => {
    const report = `${folder.path}/report.html`;
    const { out } = await simulate('-f', NO_LEASES, '--price-per-gb', '1000', '--report', report, PROVIDED);
    expect(out).toMatch(
      /no-leases\.yaml saves 1\.\d+ MB per day of this log \(9\d %\)\n {2}Saves about 5\d\.\d\d per month/,
    );
    expect(out).toMatch(/would miss:\n.*\n +3 +patch deployments\.apps +Request → Metadata \(rule 2\)/);
    const page = readFileSync(report, 'utf8').replace(/<[^>]*>/g, '');
    expect(page).toMatch(
      /no-leases\.yaml saves\s+1\.\d+ MB per day of this log \(9\d %\)\s+Saves about 5\d\.\d\d per month/,
    );
    expect(page).toContain('An investigation would miss 3 requests');
  });

  test('simulate reports the extra log volume when a policy records additional bodies', async () => {
    const policy = writePolicy(
      'bodies.yaml',
      { level: 'None', verbs: ['update'] },
      { level: 'RequestResponse' },
    );
    expect((await simulate('-f', policy, PROVIDED)).out).toMatch(
      /of this log \(\d+ %\) if applied in a collector; an API server would also write ≈ .* missing from the log/,
    );
  });
});

describe('--suggest without a policy', () => {
  test('--suggest includes recorded bodies in the savings and lists the bodies that would no longer be recorded', async () => {
    const { out } = await simulate('--suggest', PROVIDED);
    const whole = readFileSync(PROVIDED).length;
    const share = 1 - (await filteredBytes(folder.write('suggested.yaml', out), PROVIDED)) / whole;
    expect(out).toMatch(
      new RegExp(`This policy saves .* per day, ${(share * 100).toFixed(0)} % of this log`),
    );
    expect(out).toMatch(/ci:operator update leases: saves .* per day, 8\d %/);
    expect(out).toMatch(/records no bodies.*\n# +patch deployments\.apps, 3 requests: security-relevant/);
  });

  test('--suggest reads the log from standard input', async () => {
    const piped = await run(['simulate', '--suggest', '-'], { stdin: readFileSync(PROVIDED, 'utf8') });
    expect(piped).toEqual(await simulate('--suggest', PROVIDED));
  });
});

describe('dry runs', () => {
  const log = writeLog('dry.log', [...times(30, DRY_RUN), ...times(2, PATCH)]);

  test('simulate warns of lost events when writes are dropped, but not when dry-run requests are dropped', async () => {
    const { out } = await simulate('-f', METADATA, '-f', NO_PATCHES, log);
    expect(out).toMatch(/would miss:\n.*\n +2 +patch deployments/);
    expect(out).toContain(
      'routine, no longer recorded: 30 requests, such as patch deployments.apps (dry run)',
    );
  });

  test('--suggest counts dry-run requests and explains why no rule drops them', async () => {
    expect((await simulate('--suggest', log)).out).toContain(
      '30 of 32 events are dry runs. Dry runs change nothing, but a rule would also drop real changes.',
    );
  });
});

describe('logs from different periods', () => {
  const poll = { user: machine('bot'), requestURI: DEPLOYMENT };
  const october = writeLog('october.log', [...times(40, RENEWAL), ...times(4, PATCH), ...times(2, poll)], {
    start: '2026-10-01',
    hours: 2,
  });
  const november = writeLog('november.log', [...times(20, RENEWAL), ...times(70, PATCH)]);

  test('--compare-with compares rates, so the two logs can cover periods of different lengths', async () => {
    const { code, out } = await simulate('--compare-with', october, november);
    expect(code).toBe(0);
    expect(out).toMatch(/WHAT\n +\+.* × 35 +48 → 1,680 +ci:deployer patch deployments\n +-.* gone +24 → 0 /);
    expect(out).toMatch(/480 → 480 +ci:operator update leases/);
  });

  test('the total growth that --compare-with reports includes accounts that are too small to be listed individually', async () => {
    const tenants = Array.from({ length: 700 }, (_, at) => ({ ...poll, user: machine(`tenant-${at}`) }));
    const grown = writeLog('tenants.log', [...times(70, PATCH), ...tenants]);
    const { log, growth } = await simulateJson('--compare-with', november, grown);
    expect(growth?.rows[0]).toMatchObject({ accounts: 700, verb: 'get', after: { events: 700 * 24 } });
    expect(growth?.after.bytes).toBeCloseTo(log.perDay?.bytes ?? NaN);
  });

  test('--compare-with rejects a log whose time span is zero', async () => {
    const { code, err } = await simulate(
      '--compare-with',
      folder.write('one.log', toJsonLines([event()])),
      november,
    );
    expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining('one.log') as string });
  });

  test('simulate reports a gap between log files if the gap is longer than the period that the files cover', async () => {
    expect((await simulate(november, october)).out).toMatch(
      /october\.log ends 30 days 22 h before \S*november\.log begins.*--compare-with/s,
    );
  });

  test('simulate ignores a gap between log files if the gap is shorter than the period that the files cover', async () => {
    const next = writeLog('next.log', times(9, RENEWAL), { start: '2026-11-01T01:30Z' });
    expect((await simulateJson(november, next)).log.gaps).toBeUndefined();
  });
});
