import { LINES } from '../../corpus/logs/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());
const [FIRST, SECOND] = LINES as [string, string];
const readOrigins = (table: string) =>
  table
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((row) => row.split(/ {2,}/)[1]);
const quote = (line: string) => `"${line.replaceAll('"', '""')}"`;
const pod = (namespace: string, name: string) => ({ 'k8s.namespace.name': namespace, 'k8s.pod.name': name });

test.each([
  ['k0smotron', pod('team-a', 'kmc-prod-0'), 'team-a/prod'],
  ['HyperShift', pod('clusters-prod', 'kube-apiserver-5d9c-x2x'), 'clusters-prod'],
  [
    'Gardener',
    { kubernetes: { namespace_name: 'shoot--a--prod', pod_name: 'kube-apiserver-5d9c-x2x' } },
    'shoot--a--prod',
  ],
  ['KKP', { ...pod('cluster-x7', 'apiserver-5d9c-x2x'), usercluster: 'x7' }, 'x7'],
  ['Kamaji', { ...pod('team-a', 'prod-5d9c-x2x'), container: 'kube-apiserver' }, 'team-a/prod'],
  ['EKS', { 'cloudwatch.log.group.name': '/aws/eks/prod/cluster' }, 'prod'],
  ['the management cluster', pod('kube-system', 'kube-apiserver-node-1'), 'mothership'],
  ["a collector's Pod", pod('logging', 'collector-x2x'), 'mothership'],
])(
  "an event of %s that the management cluster has collected has its own cluster's name",
  async (_, labels, name) => {
    const stdin = JSON.stringify({ _msg: FIRST, 'k8s.cluster.name': 'mothership', ...labels });
    expect(readOrigins((await run(['filter', '-o', 'wide'], { stdin })).out)).toEqual([name]);
  },
);

test.each([
  [
    "Datadog's tags",
    (line: string, name: string) => JSON.stringify({ tags: [`kube_cluster_name:${name}`], message: line }),
    '',
  ],
  [
    "VictoriaLogs' CSV",
    (line: string, name: string) => `1,${quote(line)},${name}`,
    '_time,_msg,k8s.cluster.name',
  ],
  [
    "Kibana's CSV",
    (line: string, name: string) => `1,${quote(line)},${name}`,
    '"@timestamp",message, cluster',
  ],
  [
    "A spreadsheet's CSV",
    (line: string, name: string) => `1,${quote(line)}, ${name} `,
    'Time,Msg,K8s Cluster Name',
  ],
  ["Splunk's CSV", (line: string, name: string) => `${quote(line)},a,${name}`, '_raw,"sourceIPs{}",cluster'],
])('%s names the cluster, with any line end', async (_, write, header) => {
  for (const end of ['\n', '\r\n', '\r']) {
    const stdin = [header, write(FIRST, 'prod'), write(SECOND, 'staging')].filter(Boolean).join(end);
    expect(readOrigins((await run(['filter', '-o', 'wide'], { stdin })).out)).toEqual(['prod', 'staging']);
  }
});

test('one event counts once, under two labels and under none', async () => {
  const labelled = [
    ['a', SECOND],
    ['prod', FIRST],
    ['fleet/prod', FIRST],
  ].map(([cluster, log]) => JSON.stringify({ cluster, log }));
  const stdin = [...labelled, FIRST].join('\n');
  expect(readOrigins((await run(['filter', '-o', 'wide'], { stdin })).out)).toEqual(['a', 'prod']);
  const { out } = await run(['simulate', '-', '-o', 'json'], { stdin });
  expect(JSON.parse(out)).toHaveProperty('log.recorded.events', 2);
});

test('logs of several folders that name no cluster show their files', async () => {
  const files = [folder.write('prod/audit.log', FIRST), folder.write('staging/audit.log', SECOND)];
  expect(readOrigins((await run(['filter', folder.path, '-o', 'table'])).out).sort()).toEqual(files);
});

test('a user agent is found by its first word, which is not a prefix of other versions', async () => {
  const stdin = ['v1.36.3', 'v1.36.30']
    .map((version) =>
      JSON.stringify({
        ...JSON.parse(FIRST),
        auditID: version,
        userAgent: `kubectl/${version} (linux/amd64)`,
      }),
    )
    .join('\n');
  const { out } = await run(['filter', '--user-agent', 'kubectl/v1.36.3'], { stdin });
  expect(JSON.parse(out)).toHaveProperty('auditID', 'v1.36.3');
});

test('a row shows its file if only another log names its cluster', async () => {
  const named = folder.write('mixed/east.json', JSON.stringify({ _msg: FIRST, 'k8s.cluster.name': 'east' }));
  const plain = folder.write('mixed/west.log', SECOND);
  const { out } = await run(['filter', named, plain, '-o', 'table']);
  expect(readOrigins(out).sort()).toEqual([plain, 'east']);
});
