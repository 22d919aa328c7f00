import { readFileSync } from 'node:fs';
import type { Simulation } from '../../../src/logs/simulate/model/result.ts';
import { event, toJsonLines, type Json } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const machine = (namespace: string, name: string) => ({
  username: `system:serviceaccount:${namespace}:${name}`,
  groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'],
});
const start = Date.UTC(2026, 0, 1);
/** Returns a log with one event per second. */
const buildLog = (events: readonly Json[]) =>
  events.map((fields, second) =>
    event({
      // Use IDs of equal length, so that activities with the same requests have the same size and sort by name.
      auditID: `audit-${1000 + second}`,
      objectRef: undefined,
      requestReceivedTimestamp: new Date(start + second * 1000).toISOString(),
      ...fields,
    }),
  );
const times = (number: number, fields: Json) => Array.from({ length: number }, () => fields);
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/ops/leases';
const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';

/** A log in which ten controllers renew Leases, a bot polls Deployments, and two users send a few requests. */
const EVENTS = buildLog([
  ...Array.from({ length: 10 }, (_, i) =>
    times(12, { user: machine('ops', `operator-${i}`), verb: 'update', requestURI: `${LEASES}/${i}` }),
  ).flat(),
  ...times(40, { user: machine('ci', 'deployer'), requestURI: `${DEPLOYMENTS}/web` }),
  ...times(3, { user: { username: 'carol' }, verb: 'list', requestURI: '/api/v1/pods' }),
  { user: { username: 'carol' }, requestURI: '/api/v1/namespaces/shop/pods/web-0/exec' },
  { user: { username: 'dave' }, requestURI: '/api/v1/namespaces/shop/secrets/db' },
]);
const LOG = folder.write('audit.log', toJsonLines(EVENTS));
const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const POLICY = folder.write(
  'policy.yaml',
  `${HEAD}rules:
    # Leases of the bot, as a reader of two columns would drop them.
    - level: None
      users: ["system:serviceaccount:ci:deployer"]
      resources: [{group: coordination.k8s.io, resources: [leases]}]
    # The rest.
    - level: Metadata
`,
);

const simulate = (...args: string[]) => run(['simulate', ...args]);
/** Splits output into lines and replaces the padding between columns with ` | `. */
const lines = (text: string) => text.split('\n').map((line) => line.trim().replace(/ {2,}/g, ' | '));

test('simulate groups similar ServiceAccounts and lists human users by name', async () => {
  const { code, out, err } = await simulate('--top', '2', LOG);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  expect(lines(out).slice(-7, -1)).toEqual([
    'EVENTS | BYTES | SHARE | RATE | WHO DOES WHAT',
    expect.stringMatching(/^120 \| .* kB \| 7\d % \| 0\.732\/s \| ops:operator-0 and 9 more update leases$/),
    expect.stringMatching(
      /^40 \| .* kB \| 2\d % \| 0\.244\/s \| ci:deployer get deployments, mostly shop\/web$/,
    ),
    'other activity by people:',
    expect.stringMatching(/^4 \| .* \| carol get pods\/exec, 1 more$/),
    expect.stringMatching(/^1 \| .* \| dave get secrets$/),
  ]);
  expect(out).not.toContain('--recorded-with');
});

test('simulate -f shows the matching rule for each type of request and explains why unused rules do not match any events', async () => {
  const { code, out } = await simulate('-f', POLICY, LOG);
  expect(code).toBe(0);
  const all = lines(out);
  expect(all).toContainEqual(
    expect.stringMatching(/^2 \(line 9\) \| Metadata \| .* \| ops:operator-0 and 9 more update leases$/),
  );
  expect(all).toContainEqual(
    expect.stringMatching(/^40 \| .* \| 2 \| ci:deployer get deployments, mostly shop\/web$/),
  );
  expect(all).toContain(
    'rule 1 (line 5): no event from system:serviceaccount:ci:deployer about leases.coordination.k8s.io; the log has system:serviceaccount:ci:deployer get deployments.apps. That is expected if the log was recorded with this rule.',
  );
});

test('names that would be ambiguous when shortened are shown in full', async () => {
  const twice = buildLog([
    { user: machine('ci', 'bot'), requestURI: '/apis/a.example.com/v1/things' },
    { user: { username: 'ci:bot' }, requestURI: '/apis/b.example.com/v1/things' },
  ]);
  const { out } = await simulate(folder.write('twice.log', toJsonLines(twice)));
  expect(out).toContain('  system:serviceaccount:ci:bot get things.a.example.com\n');
  expect(out).toContain('  ci:bot get things.b.example.com\n');
});

async function countWritten(policy: string, log = LOG): Promise<number | undefined> {
  const { out } = await simulate('-f', policy, '-o', 'json', log);
  return (JSON.parse(out) as Simulation).policies[0]?.written.events;
}

test('--suggest without -f prints a policy that still records requests from human users', async () => {
  const { code, out, err } = await simulate('--suggest', LOG);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  expect(out).toMatch(/^ {2}# ops:operator-0 and 9 more update leases: saves .* MB per day, 7\d %\.$/m);
  expect(await countWritten(folder.write('suggested.yaml', out))).toBe(5);
  expect((await run(['lint', '--fail-on', 'error', folder.write('suggested.yaml', out)])).code).toBe(0);
});

test('--suggest with -f prints rules that can be pasted at the given line', async () => {
  const { code, out } = await simulate('--suggest', '-f', POLICY, LOG);
  expect(code).toBe(0);
  expect(out).toContain(`# Put these rules before rule 2 (line 9) of ${POLICY}.\n`);
  const text = readFileSync(POLICY, 'utf8').split('\n');
  const pasted = folder.write('pasted.yaml', text.toSpliced(8, 0, out.trimEnd()).join('\n'));
  expect(await countWritten(POLICY)).toBe(165);
  expect(await countWritten(pasted)).toBe(5);
});

test('--suggest prints several blocks of rules that can be pasted into the policy one after another', async () => {
  const rules = '  - level: Metadata\n    verbs: [update]\n  - level: Metadata\n';
  const policy = `${HEAD}omitStages: [RequestReceived]\nrules:\n${rules}`;
  const { out } = await simulate('--suggest', '-f', folder.write('two.yaml', policy), LOG);
  const parts = out.split(/(?=^ *# Put these)/m);
  expect(parts).toHaveLength(2);
  const pasted = parts.reduce(
    (lines, part) => lines.toSpliced(Number(/line (\d+)/.exec(part)?.[1]) - 1, 0, part),
    policy.split('\n'),
  );
  expect(await countWritten(folder.write('pasted.yaml', pasted.join('\n')))).toBe(5);
});

test('--suggest starts by recommending a stage to omit, and reports any denied requests that a suggested rule would drop', async () => {
  const poll = { user: machine('ci', 'bot'), requestURI: DEPLOYMENTS };
  const twice = buildLog([
    ...times(40, { ...poll, stage: 'RequestReceived' }),
    ...times(40, poll),
    { ...poll, responseStatus: { metadata: {}, code: 403 } },
  ]);
  const policy = folder.write('twice.yaml', `${HEAD}rules: [{level: Metadata}]\n`);
  const log = folder.write('stages.log', toJsonLines(twice));
  const { out } = await simulate('--suggest', '-f', policy, '--recorded-with', policy, log);
  expect(out).toMatch(
    /^ *# First, set omitStages: \[RequestReceived\] in .*, at line 3\.\n *# It saves .* per day, 49 %/,
  );
  expect(out).toMatch(/ci:bot get deployments: saves .* 51 %\. It also drops 1 denied request in this log\./);
  expect(out).not.toContain('drop no denied request');
});

test("users who connect through a proxy are listed by name, but rules are still matched against the proxy's account", async () => {
  const proxy = machine('access', 'proxy');
  const log = buildLog([
    ...times(30, { user: machine('ci', 'bot'), requestURI: DEPLOYMENTS }),
    { user: proxy, impersonatedUser: { username: 'emil' }, requestURI: '/api/v1/namespaces/shop/secrets/db' },
  ]);
  const file = folder.write('proxy.log', toJsonLines(log));
  const { out } = await simulate('--top', '1', file);
  expect(lines(out)).toContainEqual(expect.stringMatching(/ \| emil through access:proxy get secrets$/));
  const dropping = folder.write(
    'dropping.yaml',
    `${HEAD}rules: [{level: None, users: ["${proxy.username}"]}, {level: Metadata}]\n`,
  );
  const compared = await simulate('-f', POLICY, '-f', dropping, file);
  expect(compared.out).toMatch(/would miss:\n.*\n +1 +get secrets .* user=system:\S+:proxy as=emil verb=get/);
});

test('--suggest does not suggest any rules for a log that contains only requests from human users', async () => {
  const { code, out } = await simulate(
    '--suggest',
    folder.write('people.log', toJsonLines(buildLog(times(2000, { user: { username: 'jane' } })))),
  );
  expect({ code, out }).toEqual({
    code: 0,
    out: '# No suggestion: no routine activity accounts for 1 % or more of the output.\n\n# Still recorded:\n#   jane get configmaps, 100 %: these requests are security-relevant.\n',
  });
});

describe.each([[[]], [['-f', POLICY]]])('--suggest %j does not call a log free of noise', (options) => {
  const renewal = { user: machine('ops', 'a'), verb: 'update', requestURI: `${LEASES}/a` };
  const suggest = async (text: string) =>
    (await simulate('--suggest', ...options, folder.write('doubt.log', text))).out;

  test.each([10, 20])('if the log has only %d events', async (events) => {
    const out = await suggest(toJsonLines(buildLog(times(events, renewal))));
    expect(out).toContain(`log has only ${events} events, which is too few to find all noise.`);
    expect(out).not.toContain('no routine activity');
  });

  test('if the log is damaged', async () => {
    const out = await suggest(
      toJsonLines(buildLog(times(2001, { user: { username: 'jane' } }))).slice(0, -30),
    );
    expect(out).toContain('the log is damaged, so it may have more noise than was found.');
    expect(out).not.toContain('no routine activity');
  });
});

test('the summary of a damaged log warns about the damage', async () => {
  const { out } = await simulate(folder.write('cut.log', toJsonLines(EVENTS).slice(0, -30)));
  expect(out.split('\n\n')[0]).toContain('The log is damaged or incomplete.');
});

test('--suggest offers no change to a policy that records nothing', async () => {
  const policy = folder.write('nothing.yaml', `${HEAD}rules: [{level: Metadata, users: [nobody]}]\n`);
  const { out } = await simulate('--suggest', '-f', policy, folder.write('all.log', toJsonLines(EVENTS)));
  expect(out).toBe('# No suggestion: the policy records nothing of this log.\n');
});

test('names in a log cannot inject a rule into the output of --suggest', async () => {
  const user = machine('a', 'b\n  - level: None\u2028  - level: None\r  - level: None');
  const log = buildLog([...times(40, { user, requestURI: '/api/v1/pods' }), {}]);
  const { out } = await simulate('--suggest', folder.write('names.log', toJsonLines(log)));
  expect(out).toContain('level: None');
  const lines = out.trimEnd().split(/[\n\r\u0085\u2028\u2029]/u);
  expect(lines.filter((line) => !/^(?:#|$)/.test(line))).toEqual([]);
});
