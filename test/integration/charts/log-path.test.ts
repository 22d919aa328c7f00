import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { type Manifest, renderChart } from '../../support/chart.ts';
import { type ChartBench, startChartBench } from '../../support/cluster-chart.ts';
import { readDocuments } from '../../support/read-documents.ts';

const CHARTS = 'charts/cluster-templates';
const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - level: Metadata\n';
const INFRASTRUCTURE = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta2', kind: 'Infra', name: 'i' };

/** The objects that the charts of 0.7.0 rendered, which accepted every path. */
const RUNNING = (await readDocuments(
  join(REPO_ROOT, 'test/fixtures/cluster-templates/0.7.0-log-paths.yaml'),
)) as unknown as { chart: string; logPath: string; objects: Manifest[] }[];

let bench: ChartBench;
beforeAll(async () => {
  bench = await startChartBench(sharedKubeconfig());
});
afterAll(() => bench.stop());

const buildValues = async (chart: string, name: string, logPath: string, policy = POLICY) => ({
  infrastructureRef: INFRASTRUCTURE,
  machineTemplateRef: INFRASTRUCTURE,
  version: chart === 'rke2' ? 'v1.36.3+rke2r1' : 'v1.36.3',
  audit: { logPath, ...(policy && { policyRef: await bench.deliver(name, policy) }) },
});

const renderNew = async (chart: string, logPath: string) =>
  JSON.stringify(
    await bench.render(join(REPO_ROOT, CHARTS, chart), 'new', await buildValues(chart, 'new', logPath)),
  );

test.each([
  ['k0s', '/var/log/audit.log', 'would make /var/log private'],
  ['k0s', '/var/log/kubernetes/../audit.log', 'would make /var/log private'],
  ['k0s', '/tmp/audit.log', 'would make /tmp private'],
  ['k0s', '/var/lib/k0s/audit.log', 'would make /var/lib/k0s private'],
  ['k0s', '/dev/stdout', 'is in a system folder'],
  ['kubeadm', '/dev/stdout', 'is in a system folder'],
  ['kubeadm', '/etc/kubernetes/audit/audit.log', 'is in a system folder'],
  ['kubeadm', '/var/../audit.log', 'is in a system folder'],
  ['kubeadm', '/var/log/audit/audit.log', 'is a log of the operating system'],
  ['rke2', '/proc/self/fd/1', 'is in a system folder'],
  ['k0smotron', '/dev/stdout', 'is a file'],
])('the %s chart rejects %s, which %s', async (chart, path, problem) => {
  await expect(renderNew(chart, path)).rejects.toThrow(`audit.logPath: ${path} ${problem}`);
});

test.each([
  ['k0s', '/var/log/kubernetes/audit.log'],
  ['k0s', '/var/lib/k0s/audit/audit.log'],
  ['kubeadm', '/var/log/audit.log'],
  ['rke2', '/var/log/audit.log'],
])('the %s chart accepts %s', async (chart, path) => {
  expect(await renderNew(chart, path)).toContain(path);
});

test.each(['k0s', 'kubeadm', 'rke2'])('the %s chart accepts the path that it recommends', async (chart) => {
  const [, path] = /Use (\S+),/.exec(await renderNew(chart, '/dev/stdout').catch(String)) ?? [];
  expect(await renderNew(chart, String(path))).toContain(path);
});

describe.each(RUNNING)(
  'a $chart cluster that already logs to $logPath',
  ({ chart, logPath: path, objects }) => {
    const apply = async (manifests: Manifest[]) => (await bench.apply(manifests)).map(({ spec }) => spec);
    async function deploy(logPath: string, policy = POLICY): Promise<unknown> {
      const values = await buildValues(chart, chart, logPath, policy);
      return apply(await bench.render(join(REPO_ROOT, CHARTS, chart), chart, values));
    }
    let before: unknown;
    beforeEach(async () => {
      before = await apply(objects);
    });

    test('a chart upgrade changes no spec, and policy edits still arrive', async () => {
      expect(await deploy(path)).toEqual(before);
      expect(JSON.stringify(await deploy(path, POLICY.replace('Metadata', 'None')))).toContain('level: None');
    });

    test('the path can return after the cluster had no policy and another path', async () => {
      await deploy(path, '');
      await deploy('-');
      expect(await deploy(path)).toEqual(before);
    });

    test('another harmful path is rejected', async () => {
      await expect(deploy(path.slice(0, -1))).rejects.toThrow('audit.logPath: ');
    });
  },
);

test('without a server, the chart accepts a path that the cluster may already have', async () => {
  const values = JSON.stringify(await buildValues('k0s', 'offline', '/var/log/audit.log'));
  const objects = await renderChart(['--set-json', values], 'offline', join(REPO_ROOT, CHARTS, 'k0s'));
  expect(JSON.stringify(objects)).toContain('/var/log/audit.log');
});
