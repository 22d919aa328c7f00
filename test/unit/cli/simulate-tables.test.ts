import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { generateAuditLog } from '../../../bench/simulate/cluster/audit-log.ts';
import { NO_USER_LABEL } from '../../../src/analysis/request-space/describe.ts';
import type { Simulation } from '../../../src/logs/simulate/model/result.ts';
import { event, toJsonLines, type Json } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const simulate = (...args: string[]) => run(['simulate', ...args]);
const at = (minutes: number) => ({ requestReceivedTimestamp: new Date(minutes * 60_000).toISOString() });

function requests(events: number, account: string, verb: string, resource: string): Json[] {
  const user = { username: `system:serviceaccount:ops:${account}` };
  const requestURI = `/api/v1/namespaces/shop/${resource}/web`;
  return Array.from({ length: events }, () => event({ user, verb, requestURI, objectRef: undefined }));
}

/** 600 harmless reads with two events each, plus a write and a deletion that form the smallest rows. */
const LONG_LIST = folder.write(
  'long-list.log',
  toJsonLines([
    ...Array.from({ length: 600 }, (_, n) => requests(2, `reader-${n}`, 'get', `things${n}`)).flat(),
    ...requests(1, 'writer', 'update', 'gadgets'),
    ...requests(1, 'thief', 'delete', 'secrets'),
  ]),
);

test("simulate's table always shows security-relevant rows, however small, and gives a total for the omitted rows", async () => {
  const { out } = await simulate('--top', '2', LONG_LIST);
  expect(out.trimEnd().split('\n').slice(-3)).toEqual([
    expect.stringContaining('other security-relevant activity:'),
    expect.stringMatching(/^ +1 .* ops:thief delete secrets$/),
    '  and 599 more rows, 1,197 events (--top 602 shows them)',
  ]);
});

test('when the JSON output or the HTML report is truncated, harmless reads are omitted first and their total is shown', async () => {
  const report = folder.write('report.html', '');
  const { out } = await simulate('-o', 'json', '--report', report, LONG_LIST);
  const { log } = JSON.parse(out) as Simulation;
  expect(log.activities).toHaveLength(500);
  expect(log.activities.map(({ verb }) => verb)).toEqual(expect.arrayContaining(['update', 'delete']));
  expect(log).toMatchObject({ otherActivities: { rows: 102, seen: { events: 204 } } });
  const page = readFileSync(report, 'utf8');
  expect(page).toContain('and 102 more rows, 204 events');
  expect(page).toContain('thief');
});

test("simulate warns if the API servers' logs cover different periods", async () => {
  const since = (from: number) =>
    toJsonLines(Array.from({ length: 100 }, (_, n) => event(at(from + (n * (1440 - from)) / 99))));
  const [whole, alike] = [folder.write('cp-0-audit.log', since(0)), folder.write('cp-1-audit.log', since(5))];
  const short = folder.write('cp-2-audit.log', since(1380));
  expect((await simulate(whole, short)).out).toMatch(
    /The logs of the API servers differ in length, from 1 \w+ to .*\. Each server is measured over its own period\./,
  );
  expect((await simulate(whole, alike)).out).not.toContain('differ in length');
});

/** jq may not be installed. */
const describeWithJq = spawnSync('jq', ['--version']).status === 0 ? describe : describe.skip;

describeWithJq('an independent count', () => {
  test('event and byte counts per user and verb match those computed by jq', async () => {
    const log = folder.write('made.log', toJsonLines([...generateAuditLog(1)]));
    const program = `[inputs | {bytes: (utf8bytelength + 1)} + (fromjson | {verb, who: .user.username}) | select(.who)
      | .who |= sub("^system:node:.*"; "node")] | group_by([.who, .verb])
      | map({key: "\\(.[0].who) \\(.[0].verb)", value: [length, (map(.bytes) | add)]}) | from_entries`;
    const counted: unknown = JSON.parse(spawnSync('jq', ['-Rn', program, log], { encoding: 'utf8' }).stdout);
    const { activities } = (JSON.parse((await simulate('-o', 'json', log)).out) as Simulation).log;
    const sums: Record<string, [number, number]> = {};
    for (const { who, requester, verb, seen } of activities.filter(({ who }) => who !== NO_USER_LABEL)) {
      const sum = (sums[`${requester === 'node' ? 'node' : who} ${verb}`] ??= [0, 0]);
      sum[0] += seen.events;
      sum[1] += seen.bytes;
    }
    expect(Object.keys(sums).length).toBeGreaterThan(20);
    expect(sums).toEqual(counted);
  });
});

const inSession = (name: string, fields: Json = {}): Json =>
  event({ user: { username: 'admin', extra: { sessionName: [name] } }, ...fields });

test('simulate merges the sessions of a CI pipeline into one row', async () => {
  const log = toJsonLines(Array.from({ length: 30 }, (_, n) => inSession(`run-${100 + n}`)));
  const { out } = await simulate(folder.write('sessions.log', log));
  expect(out).toMatch(/\n +30 .* run-\d+ through admin and 29 more get configmaps/);
});

test('simulate names the user behind a shared account when it lists a dropped request', async () => {
  const policy = folder.write(
    'none.yaml',
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n',
  );
  const { out } = await simulate('-f', policy, folder.write('dora.log', toJsonLines([inSession('dora')])));
  expect(out).toContain('user=admin person=dora verb=get configmaps');
});

test('simulate labels a row that contains only dry-run requests', async () => {
  const dryRun = event({ verb: 'patch', requestURI: '/api/v1/namespaces/day/configmaps/web?dryRun=All' });
  const { out } = await simulate(folder.write('dry.log', toJsonLines([dryRun])));
  expect(out).toContain('jane patch configmaps, only dry runs');
});

test("an event in a Kibana search hit is read from _source if the hit's fields are incomplete", async () => {
  const hit = {
    fields: {
      requestURI: ['/api/v1/pods'],
      verb: ['list'],
      auditID: ['a'],
      stage: ['ResponseComplete'],
      level: ['Metadata'],
    },
    _source: event(),
  };
  const { code, out } = await simulate(folder.write('hit.json', JSON.stringify({ hits: { hits: [hit] } })));
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('jane get configmaps') as string });
});
