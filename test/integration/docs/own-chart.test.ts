import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sharedKubeconfig } from '../../support/api.ts';
import { type ChartBench, startChartBench } from '../../support/cluster-chart.ts';
import { dig } from '../../support/json.ts';

const OURS = 'charts/cluster-templates/kubeadm';
const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n';
const API_SERVER = { extraArgs: [{ name: 'profiling', value: 'false' }] };
const REFERENCE = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta2', kind: 'Any', name: 'own' };
const VALUES = { version: 'v1.36.3', infrastructureRef: REFERENCE, machineTemplateRef: REFERENCE };

const chart = mkdtempSync(join(tmpdir(), 'audit-policy-docs-'));
let bench: ChartBench;

beforeAll(async () => {
  bench = await startChartBench(sharedKubeconfig());
  const page = readFileSync('docs/reference/cluster-charts.md', 'utf8');
  const [, template = ''] = /```yaml\n(apiVersion: controlplane.*?)```/s.exec(page) ?? [];
  cpSync(`${OURS}/templates/_audit.tpl`, `${chart}/templates/_audit.tpl`);
  writeFileSync(`${chart}/templates/control-plane.yaml`, template);
  writeFileSync(`${chart}/Chart.yaml`, 'apiVersion: v2\nname: own\nversion: 1.0.0\n');
});

afterAll(() => {
  bench.stop();
  rmSync(chart, { recursive: true });
});

async function applyControlPlane(folder: string, values: object): Promise<unknown> {
  const objects = (await bench.render(folder, 'own', values)).filter(
    ({ kind }) => kind === 'KubeadmControlPlane',
  );
  await bench.apply(objects);
  return dig(objects[0], 'spec', 'kubeadmConfigSpec');
}

test('the template in docs/reference/cluster-charts.md adds nothing without a policy', async () => {
  expect(await applyControlPlane(chart, {})).toEqual({ clusterConfiguration: { apiServer: API_SERVER } });
});

test.each(['-', '/var/log/kubernetes/audit/audit.log'])(
  'the template has the files, flags and volumes of our kubeadm chart, with the log path %s',
  async (logPath) => {
    const audit = { logPath, policyRef: await bench.deliver('own', POLICY) };
    const own = await applyControlPlane(chart, { audit });
    const ours = await applyControlPlane(OURS, { ...VALUES, audit });
    const read = (spec: unknown, key: string) =>
      dig(spec, 'clusterConfiguration', 'apiServer', key) as object[];
    expect(dig(own, 'files')).toEqual(dig(ours, 'files'));
    expect(read(own, 'extraArgs')).toEqual([...API_SERVER.extraArgs, ...read(ours, 'extraArgs')]);
    expect(read(ours, 'extraVolumes')).toMatchObject(read(own, 'extraVolumes'));
  },
);
