import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import {
  CATCH_ALL,
  event,
  type Json,
  simulatePlan,
  readTestLog,
  toJsonLines,
} from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const simulate = async (...args: string[]) => (await run(['simulate', ...args])).out;
const corpus = (name: string) => `test/corpus/logs/many-kinds/${name}.log.gz`;
const times = <One>(length: number, create: (index: number) => One) =>
  Array.from({ length }, (_, index) => create(index));

function request(account: string, verb: string, requestURI: string, fields: Json = {}): Json {
  const user = { username: account.includes('@') ? account : `system:serviceaccount:ops:${account}` };
  return { user, verb, requestURI, objectRef: undefined, ...fields };
}

/** Writes a log that spans one hour. */
function writeLog(name: string, requests: readonly Json[]): string {
  const events = requests.map((fields, index) => {
    const requestReceivedTimestamp = new Date((index * 3_600_000) / (requests.length - 1)).toISOString();
    return event({ requestReceivedTimestamp, ...fields });
  });
  return folder.write(name, toJsonLines(events));
}

const kindUri = (index: number) => `/apis/example.com/v1/things${index}`;
const TOOLS = times(12, (tool) =>
  times(25, () => request(`tool-${tool}`, 'get', `/apis/tools.dev/v1/tools${tool}`)),
).flat();
/** 900 requests in 601 activities, which is more than the HTML report lists. Combined with `TOOLS`, they make up 75 % of a log. */
const spread = (account: string) => [
  ...times(300, () => request(account, 'list', '/apis/example.com/v1/widgets')),
  ...times(300, (index) => ['get', 'list'].map((verb) => request(account, verb, kindUri(index)))).flat(),
];
const SPREAD = writeLog('spread.log', [...TOOLS, ...spread('syncer')]);

describe('a controller that lists many resource kinds', () => {
  test("simulate merges a controller's list requests for many resource kinds into one row at the top of the table", async () => {
    expect(await simulate(corpus('audit'))).toMatch(/WHAT\n +300 .* 7\d % .* gitops:syncer list 150 kinds\n/);
  });

  test("--compare-with merges a controller's list requests for many resource kinds into one row at the top of the output", async () => {
    expect(await simulate('--compare-with', corpus('before'), corpus('audit'))).toMatch(
      /WHAT\n +\+4\.6\d? MB .* gitops:syncer list 150 kinds\n/,
    );
  });

  test('--suggest proposes a rule for a controller that lists many resource kinds', async () => {
    expect(await simulate('--suggest', corpus('more-kinds'))).toMatch(
      /# gitops:syncer list 1,100 kinds: saves .*, 98 %\./,
    );
  });
});

describe('an account with one high-volume type of request and many low-volume types', () => {
  test("an account's highest-volume request type gets a separate row, and the table shows the account's total without double-counting", async () => {
    const out = await simulate('-f', folder.write('all.yaml', JSON.stringify(CATCH_ALL)), SPREAD);
    const [rules, table = ''] = out.split('WHO DOES WHAT');
    expect(rules).toMatch(/MAIN ACTIVITY\n.* ops:syncer .* 301 kinds\n/);
    expect(table).toMatch(
      /^\n +600 .* ops:syncer .* 300 kinds \(75 % in total\)\n +300 .* ops:syncer list widgets\n/,
    );
    const counts = [...table.matchAll(/^ +(\d+) |more rows, (\d+) events/gm)];
    expect(counts.reduce((sum, [, shown, rest]) => sum + Number(shown ?? rest), 0)).toBe(1200);
  });

  test('--compare-with shows the total growth in log volume for an account that sends many types of requests', async () => {
    const out = await simulate('--compare-with', writeLog('tools.log', TOOLS), SPREAD);
    expect(out).toMatch(/0 → 14,400 +ops:syncer get and list 300 kinds \(\+[\d.]+ MB in total\)\n/);
  });

  test('the HTML report shows the total share of log volume for an account that sends many types of requests', async () => {
    const report = folder.write('report.html', '');
    await simulate('--report', report, SPREAD);
    const text = readFileSync(report, 'utf8')
      .replace(/<wbr ?\/?>/g, '')
      .replace(/(?:<[^>]*>|\s)+/g, ' ');
    expect(text).toContain('300 kinds (75 % in total)');
    expect(text).toContain('75 % 900 events');
  });

  test('--suggest shows the total share of log volume for an account that sends many types of requests', async () => {
    expect(await simulate('--suggest', SPREAD)).toMatch(
      /# ops:syncer get and list 300 kinds \(75 % in total\): saves .*, 50 %\./,
    );
  });

  test('--suggest explains why it does not suggest a rule for an account that may be a human user', async () => {
    const out = await simulate('--suggest', writeLog('person.log', [...TOOLS, ...spread('ci@example.com')]));
    expect(out).toMatch(
      /# +ci@example\.com .* 300 kinds, 50 % \(74 % in total\): .*this may be a human user/,
    );
    expect(out).not.toContain('users: [ci@');
  });
});

describe('security-relevant requests from an account that accesses many resource kinds', () => {
  const log = writeLog('mixed.log', [
    ...times(200, (index) => request('syncer', 'list', kindUri(index))),
    ...times(40, () => request('syncer', 'list', '/api/v1/pods')),
    request('syncer', 'list', '/api/v1/pods', { responseStatus: { code: 403 } }),
    request('syncer', 'list', '/api/v1/secrets'),
    request('syncer', 'list', '/apis/rbac.authorization.k8s.io/v1/clusterroles'),
    request('syncer', 'list', '/apis/example.com/v1/vaultkeys'),
    request('syncer', 'list', '/apis/example.com/v1/*'),
    request('syncer', 'list', '/apis/Not_a_group/v1/things'),
    request('syncer', 'list', '/apis/example.com/v1/proxied', { impersonatedUser: { username: 'jane' } }),
    request('syncer', 'delete', `${kindUri(1)}/a`),
    // These requests push each small activity below 0.1 % of the log.
    ...times(1000, () => request('jane@example.com', 'list', '/api/v1/pods')),
  ]);

  test('the rule suggested for an account that accesses many resource kinds does not drop security-relevant requests', async () => {
    const { rules = [] } = parse(await simulate('--suggest', log)) as AuditPolicy;
    expect(rules.filter(({ level }) => level === 'None')).toEqual([
      {
        level: 'None',
        users: ['system:serviceaccount:ops:syncer'],
        verbs: ['list'],
        resources: [{ group: 'example.com', resources: times(200, (index) => `things${index}`).sort() }],
      },
    ]);
  });

  test("the summary row for an account that accesses many resource kinds lists the account's security-relevant requests", async () => {
    expect(await simulate(log)).toMatch(/ops:syncer .* kinds.*, including .*delete things1/);
  });
});

test('accounts that access many resource kinds keep their names and totals even when the request table reaches its size limit', () => {
  const accounts = ['a', 'b', 'c'];
  const events = times(200, (index) => accounts.map((name) => event(request(name, 'list', kindUri(index)))));
  const plan = { policies: [CATCH_ALL] };
  const log = readTestLog(events.flat(), plan, 100);
  const byAccount = Map.groupBy(simulatePlan(log, plan).log.activities, ({ who }) => who);
  expect(log.table.rows.length).toBeLessThanOrEqual(100);
  expect([...byAccount.values()].map((some) => some.reduce((sum, { seen }) => sum + seen.events, 0))).toEqual(
    [200, 200, 200],
  );
});
