import { run } from './run.ts';

const AGENTS = [
  'kubectl/v1.36.0 (linux/amd64)',
  'kubectl-evil/v1',
  'k3s/v1.35.0',
  undefined,
  'kubectl.exe/v1.34.0 (windows/amd64)',
  'Helm/4.2',
  'Mozilla/5.0 (KHTML, like Gecko)',
];
const stdin = AGENTS.map((userAgent, index) => {
  const time = '2027-01-01T00:00:00.000000Z';
  const head = {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Metadata',
    auditID: String(index),
    stage: 'ResponseStarted',
  };
  const request = {
    requestURI: '/version',
    verb: 'get',
    user: {},
    userAgent,
    responseStatus: { metadata: {}, code: 401 },
  };
  return `${JSON.stringify({ ...head, ...request, requestReceivedTimestamp: time, stageTimestamp: time })}\n`;
}).join('');
const filter = async (...args: string[]) => (await run(['filter', ...args], { stdin })).out;

test.each([
  [['kubectl'], '04'],
  [['kubectl.exe'], '4'],
  [['kubectl/v1.34*'], '4'],
  [['helm'], '5'],
  [['HELM,k3s'], '25'],
  [['helm, k3s,'], '25'],
  [[AGENTS[6]!], '6'],
  [['*v1.3*'], '024'],
  [[AGENTS[0]!, 'k3s'], '02'],
  [['kube'], ''],
])('--user-agent %j selects the events %s', async (agents, ids) => {
  const out = await filter(...agents.flatMap((agent) => ['--user-agent', agent]));
  expect(out.match(/(?<="auditID":")\d/g)?.join('') ?? '').toBe(ids);
});

test('only the wide table shows the agent', async () => {
  expect(await filter('-o', 'wide')).toMatch(
    /SOURCE +AGENT +CODE.*"kubectl\/v1.36.0 \(linux\/amd64\)" +401/s,
  );
  expect(await filter('-o', 'table')).not.toContain('kubectl');
});

test.each([
  ['kubectl', ['alice', 'bob']],
  ['curl,python-requests', ['carol', 'dana']],
  ['helm', ['emil']],
  ['Mozilla/5.0 (X11) AppleWebKit/537.36 (KHTML, like Gecko)', ['gus']],
])('--user-agent %s finds the requests of %j', async (agent, users) => {
  const log = 'test/corpus/cases/logs/kubectl-on-windows/audit.jsonl';
  const { out } = await run(['filter', log, '--user-agent', agent]);
  expect(out.match(/(?<="username":")[a-z]+/g)).toEqual(users);
});
