import { MAX_PENDING_REQUESTS } from '../../../src/logs/search/request-rows.ts';
import { event, toJsonLines, urlEvent, without, type Json } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const PROD = '/api/v1/namespaces/prod';
const POLICY = folder.write(
  'policy.yaml',
  'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None, verbs: [create]}, {level: Metadata}]\n',
);
const EKS_USER = { username: 'admin-role', extra: { sessionName: ['carol@example.com'] } };

const request = (verb: string, uri: string, fields: Json = {}) => urlEvent(uri, { verb, ...fields });
const at = (time: string) => ({ requestReceivedTimestamp: time, stageTimestamp: time });
const received = (one: Json) => ({
  ...without(one, 'responseStatus', 'impersonatedUser'),
  stage: 'RequestReceived',
});
const splitCells = (text: string) =>
  text
    .split('\n')
    .slice(1, -1)
    .map((line) => line.split(/ {2,}/));

/** Runs `filter -o table` and returns the cells without the header row. */
async function table(events: readonly Json[], ...args: string[]): Promise<string[][]> {
  return splitCells((await run(['filter', '-o', 'table', ...args], { stdin: toJsonLines(events) })).out);
}

describe('selectors', () => {
  const EVENTS = Object.entries({
    delete: request('delete', `${PROD}/pods/web-1`, at('2026-01-02T10:00:00.500000Z')),
    evict: request('create', `${PROD}/pods/web-2/eviction`, { user: { username: 'system:node:a' } }),
    purge: request('deletecollection', `${PROD}/pods`, { user: { username: 'system:serviceaccount:a:b' } }),
    create: event({ verb: 'create', requestURI: `${PROD}/pods`, objectRef: { name: 'web-1' } }),
    exec: request('get', `${PROD}/pods/web-1/exec?command=sh`, { user: EKS_USER }),
    secret: request('get', '/api/v1/namespaces/dev/secrets/db', { responseStatus: { code: 403 } }),
    deploy: request('patch', '/apis/apps/v1/namespaces/prod/deployments/web', {
      user: { username: 'system:serviceaccount:a:proxy' },
      impersonatedUser: { username: 'CN=bob,O=dev' },
    }),
    custom: request(
      'list',
      '/apis/helm.toolkit.fluxcd.io/v2/helmreleases',
      at('2026-01-03T00:00:00.000000Z'),
    ),
    login: request('get', '/version', { user: {}, responseStatus: { code: 401 } }),
  }).map(([auditID, one]) => ({ ...one, auditID }));

  test.each<[string[], string]>([
    [['--verb', 'delete', '--resource', 'pods'], 'delete evict purge'],
    [['--verb', 'DELETE', '--resource', 'Pod', '--name', 'web-2'], 'evict purge'],
    [['--verb', 'create', '--resource', 'po'], 'create'],
    [['--verb', 'create', '--resource', 'pods/eviction'], 'evict'],
    [['--verb', 'patch,list', '--verb', 'deletecollection'], 'purge deploy custom'],
    [['--resource', 'secret'], 'secret'],
    [['--resource', 'deployments.apps,pods/exec'], 'exec deploy'],
    [['--resource', 'exec'], 'exec'],
    [['--resource', 'pods/*'], 'delete evict purge create exec'],
    [['--resource', 'HelmRelease'], 'custom'],
    [['--resource', 'helmreleases.v2.helm.toolkit.fluxcd.io'], 'custom'],
    [['--resource', 'helmreleases.example.com'], ''],
    [['--name', 'web-1'], 'delete create exec'],
    [['--name', 'w*-2,*b'], 'evict secret deploy'],
    [['--user', '*@example.com,system:nodes'], 'evict exec'],
    [['--exclude-user', 'jane,system:*'], 'exec deploy login'],
    [['--people', '--exclude-user', 'jane,*bob*'], 'exec'],
    [['-n', 'dev,test'], 'secret'],
    [['--user', 'carol@example.com,system:node:a'], 'evict exec'],
    [['--user', 'admin-role', '--user', 'CN=bob,O=dev'], 'exec deploy'],
    [['--people'], 'delete create exec secret deploy custom'],
    [['--failed'], 'secret login'],
    [['--failed', '--people'], 'secret'],
    [['--since', '2026-01-02'], 'delete custom'],
    [['--since', '2026-01-02', '--until', '2026-01-02'], 'delete'],
    [['--since', '2026-01-02 10:00:00', '--until', '2026-01-02 10:00:00 UTC'], 'delete'],
    [['--since', '2026-01-02T11:00:00.501+01:00'], 'custom'],
    [['--verb', 'delete', '-f', POLICY], 'delete purge'],
  ])(
    'filter with the arguments %j selects the events "%s" in both output formats',
    async (args, expected) => {
      const selected = EVENTS.filter(({ auditID }) => expected.split(' ').includes(auditID));
      const { code, out } = await run(['filter', ...args], { stdin: toJsonLines(EVENTS) });
      expect({ code, out }).toEqual({ code: 0, out: selected.map((one) => toJsonLines([one])).join('') });
      expect(await table(EVENTS, '--no-related', ...args)).toEqual(await table(selected));
    },
  );

  test('durations in --since and --until are relative to the current time', async () => {
    const events = [1, 3, 50].map((hours) =>
      request('get', `/${hours}`, at(new Date(Date.now() - hours * 3_600_000).toISOString())),
    );
    expect((await table(events, '--since', '2h')).map((row) => row[5])).toEqual(['/1']);
    expect((await table(events, '--since', '2d', '--until', '2h')).map((row) => row[5])).toEqual(['/3']);
  });

  test.each<[string[], string]>([
    [['--verb', 'delte'], '"delte" is not a verb of the Kubernetes API. Did you mean delete?'],
    [['--verb', 'exec'], 'Use --resource pods/exec.'],
    [['--verb', 'frobnicate'], 'Use get, list, watch, create'],
    [['--user', ''], 'A value is empty.'],
    [['--name', 'a,'], 'A value is empty.'],
    [['--since', 'yesterday'], 'Write it like 2h'],
    [['--until', '2026-02-30'], 'Write it like 2h'],
    [['--since', '2026-01-02', '10:00:00'], 'Put the date and the time in quotes'],
    [['--since', '1h', '--until', '2h'], '--since is later than --until.'],
    [['-f', POLICY, '--for', 'otel', '--people'], '--for cannot be combined with --people'],
    [['-f', POLICY, '--for', 'otel', '-o', 'table'], '--for cannot be combined with --output'],
  ])('filter reports a usage error for the arguments %j', async (args, message) => {
    const { code, out, err } = await run(['filter', ...args], { stdin: toJsonLines(EVENTS) });
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(message);
  });

  test.each(['json', 'table'])(
    'filter -o %s reports how many events were read when none match',
    async (format) => {
      const filter = (...args: string[]) =>
        run(['filter', '-o', format, ...args], { stdin: toJsonLines(EVENTS) });
      const err =
        'No matching events. Read 9 events from 2026-01-01 00:00:00 UTC to 2026-01-03 00:00:00 UTC.\n';
      expect(await filter('--verb', 'delete', '--failed')).toEqual({ code: 0, out: '', err });
      expect((await filter('--verb', 'delete', '--resource', 'secrest')).err).toContain(
        `${err}None of them matches --resource. `,
      );
    },
  );

  test.each(['--people', '--output=table'])('filter %s skips and reports a truncated event', async (flag) => {
    const stdin = `${toJsonLines([event({ auditID: 'cut' })]).slice(0, 200)}\n${toJsonLines([event()])}`;
    const { code, out, err } = await run(['filter', flag], { stdin });
    expect(code).toBe(1);
    expect(out).toContain('jane');
    expect(out).not.toContain('cut');
    expect(err).toContain('1 audit event could not be read. Truncated events are read without their bodies');
  });
});

describe('table output', () => {
  test("filter's table output shows who deleted a pod in a recorded log", async () => {
    const args = 'filter examples/audit.jsonl --verb delete --resource pods -o table'.split(' ');
    expect((await run(args)).out).toBe(
      'TIME                 USER               SOURCE     CODE  VERB    OBJECT\n' +
        '2026-12-17 18:23:21  alice@example.com  127.0.0.1  200   delete  pods prod/web-1\n',
    );
  });

  test.each<[Json, string]>([
    [event({ impersonatedUser: { username: 'bob' } }), 'bob through jane'],
    [event({ user: EKS_USER }), 'carol@example.com through admin-role'],
    [event({ user: { username: 'system:node:a' } }), 'system:node:a'],
    [event({ sourceIPs: ['203.0.113.9', '10.0.0.1'] }), '203.0.113.9 via 10.0.0.1'],
    [request('create', `${PROD}/pods/web/eviction`), 'delete|pods/eviction prod/web'],
    [request('deletecollection', `${PROD}/pods`), 'deletecollection|pods in prod'],
    [request('delete', PROD), 'namespaces prod'],
    [request('patch', '/apis/apps/v1/namespaces/a/deployments/b/scale'), 'deployments.apps/scale a/b'],
    [request('patch', '/api/v1/nodes/a?dryRun=All'), 'nodes a (dry run)'],
    [request('get', `/${'a'.repeat(500)}`), `/${'a'.repeat(399)}…`],
  ])("filter's table output has the expected cells for request %#", async (one, cells) => {
    expect(`${(await table([one])).flat().join('|')}|`).toContain(`|${cells}|`);
  });

  test("filter's table output escapes control characters even when it is piped", async () => {
    const stdin = toJsonLines([
      request('get', '/a%0Ab', { user: { username: '\u001b[2J\u009b\u202e\r\n\t\u2028' } }),
    ]);
    let text = '';
    await run(['filter', '-o', 'table'], { stdin, onData: (data) => (text += Buffer.from(data).toString()) });
    expect(splitCells(text)).toEqual([
      [
        '2026-01-01 00:00:00',
        String.raw`\u{1b}[2J\u{9b}\u{202e}\u{d}\n\t\u{2028}`,
        '-',
        '200',
        'get',
        '/a\\nb',
      ],
    ]);
  });

  const complete = request('watch', `${PROD}/pods`, { impersonatedUser: { username: 'bob' } });
  const started = { ...complete, stage: 'ResponseStarted' };

  test.each<[string, Json[], string[]]>([
    ['three stages', [received(complete), started, complete], ['bob through jane 200']],
    ['stages in reverse order', [complete, started, received(complete)], ['bob through jane 200']],
    ['a missing last stage', [received(complete), started], ['bob through jane 200']],
    ['no response', [received(complete)], ['jane -']],
    [
      'a reused audit ID',
      [complete, { ...complete, ...at('2026-01-01T00:00:00.000001Z') }],
      ['bob through jane 200', 'bob through jane 200'],
    ],
  ])("filter's table output has one row per request given %s", async (_, events, expected) => {
    expect((await table(events)).map(([, user, , code]) => `${user} ${code}`)).toEqual(expected);
  });

  test("filter's table output lists a request only once when log files overlap", async () => {
    const first = folder.write('1.log', toJsonLines([received(complete), started]));
    const second = folder.write('2.log', toJsonLines([started, complete]));
    expect(await table([], first, second)).toHaveLength(1);
  });

  /** Returns the number of rows printed after each input chunk and at the end of the input. */
  async function countRows(pieces: readonly Json[][]): Promise<number[]> {
    const counts: number[] = [];
    let out = '';
    async function* stdin(): AsyncGenerator<Buffer> {
      for (const piece of pieces) {
        yield await Promise.resolve(Buffer.from(toJsonLines(piece)));
        counts.push(splitCells(out).length);
      }
    }
    await run(['filter', '-o', 'table'], { stdin: stdin(), onOut: (text) => (out += text) });
    return [...counts, splitCells(out).length];
  }

  test('filter prints each table row before it reads more input', async () => {
    expect(await countRows([[received(complete)], [started], [event()], [complete]])).toEqual([
      0, 1, 2, 2, 2,
    ]);
  });

  test('filter prints the oldest pending request if too many requests are waiting for their response events', async () => {
    const others = Array.from({ length: MAX_PENDING_REQUESTS }, () => received(event()));
    const counts = await countRows([[received(complete), ...others], [complete]]);
    expect(counts).toEqual([1, 1, MAX_PENDING_REQUESTS + 1]);
  });
});
