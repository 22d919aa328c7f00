import { execFile } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { type ChartBench, startChartBench } from '../../support/cluster-chart.ts';
import { installControlPlaneCrds } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet } from '../../support/fleet.ts';
import { createHelmRelease } from '../../support/helm-release.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import { deployments } from '../../support/kinds.ts';
import { runHelm } from '../../support/run-helm.ts';
import { ensureTools } from '../../tools/build.ts';

/** Builds a release, and uses its files outside the checkout. The image needs Docker, so the test supplies its digest. */
const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
const REPOSITORY = 'registry.example.com/audit-policy-operator';
const [DIGEST, OTHER_DIGEST] = [`sha256:${'a'.repeat(64)}`, `sha256:${'b'.repeat(64)}`];
const folder = mkdtempSync(join(tmpdir(), 'audit-policy-release-'));
const findChart = (name: string) => join(folder, `charts/${name}-${version}.tgz`);
let controlPlane: ControlPlane;
let api: Api;
let bench: ChartBench;

async function sh(command: string): Promise<string> {
  const PATH = `${dirname((await ensureTools()).helm)}:${process.env.PATH ?? ''}`;
  const env = {
    PATH,
    REPO_ROOT,
    RELEASES: 'https://example.com/Owner/repo/releases',
    HOME: folder,
    KUBECONFIG: controlPlane.kubeconfig,
    npm_config_offline: 'true',
  };
  return (
    await promisify(execFile)('bash', ['--norc', '-euo', 'pipefail', '-c', command], { cwd: folder, env })
  ).stdout;
}

const getRelease = () => createHelmRelease(controlPlane.kubeconfig, findChart(RELEASE));
const STANDALONE = { 'crds.standaloneClusterDeployment': true };

/** Creates a ClusterClass with the patches that the packaged chart brings. */
async function createClusterClass(name: string): Promise<void> {
  await installCrdFiles(api, await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-cluster-class.lock')));
  const { spec } = parse(
    await sh(`tar -xOf ${findChart('clusterclass')} clusterclass/class/kubeadm.yaml`),
  ) as { spec: object };
  const template = {
    apiVersion: 'controlplane.cluster.x-k8s.io/v1beta2',
    kind: 'KubeadmControlPlaneTemplate',
  };
  const rollout = { strategy: { type: 'RollingUpdate' } };
  await bench.apply([{ ...template, metadata: { name }, spec: { template: { spec: { rollout } } } }]);
  await api.create(`/apis/cluster.x-k8s.io/v1beta2/namespaces/${bench.namespace}/clusterclasses`, {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'ClusterClass',
    metadata: { name },
    spec: {
      ...spec,
      infrastructure: { templateRef: { apiVersion: 'example.com/v1', kind: 'InfraTemplate', name } },
      controlPlane: { templateRef: { ...template, name } },
    },
  });
}

beforeAll(async () => {
  controlPlane = await startControlPlane({
    auditPolicyFile: join(REPO_ROOT, 'examples/recording/metadata.yaml'),
  });
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrdFiles(api, await fetchUpstreamCrds());
  await installControlPlaneCrds(api);
  bench = await startChartBench(controlPlane.kubeconfig);
});
beforeAll(async () => {
  writeFileSync(join(folder, 'image.txt'), `${REPOSITORY}@${DIGEST}\n`);
  await sh('"$REPO_ROOT/tools/release/build.sh" .');
  await getRelease().install(STANDALONE);
  await eventually(() => fleet(api, bench.namespace).createDeployment('shop'));
  await createClusterClass('clusterclass');
});
afterAll(async () => {
  bench.stop();
  api.close();
  await controlPlane.stop();
  rmSync(folder, { recursive: true });
});

test('the checksums cover every file, and the notes describe only this version', async () => {
  const checked = (await sh('cd files && sha256sum -c SHA256SUMS')).match(/^\S+(?=: OK)/gm) ?? [];
  expect([...checked, 'SHA256SUMS'].sort()).toEqual(globSync('*', { cwd: join(folder, 'files') }).sort());
  expect(checked).toHaveLength(10);
  expect(readFileSync(join(folder, 'notes.md'), 'utf8')).not.toMatch(/^## /m);
});

test('the npm package references the repository that publishes it', async () => {
  expect(JSON.parse(await sh('tar -xOf files/*.tgz package/package.json'))).toMatchObject({
    repository: { url: 'git+https://example.com/Owner/repo.git' },
  });
});

test.each([
  ['npm package', 'npm install -g --prefix npm ./files/*.tgz', 'npm/bin/kubectl-audit_policy'],
  ['executable', 'tar -xzf files/*64.tar.gz', 'PATH= ./audit-policy-operator'],
  ['bundle', `tar -xzf files/*-${version}.tar.gz`, 'bin/audit-policy-operator.mjs'],
])('the %s runs the main commands', async (_, install, plugin) => {
  await sh(install);
  expect(await sh(`${plugin} --version`)).toContain(version);
  await sh(`${plugin} generate baseline --name baseline > policy.yaml && ${plugin} lint policy.yaml`);
  expect(await sh(`${plugin} validate policy.yaml`)).toContain('valid');
  expect(await sh(`${plugin} filter ${controlPlane.logs.audit} --resource deployments -o table`)).toContain(
    RELEASE,
  );
  expect(await sh(`${plugin} status -A`)).toMatch(/shop .*No policy/);
  expect(await sh(`${plugin} docs install`)).toContain('helm install');
});

test.each([
  [{}, `${REPOSITORY}@${DIGEST}`],
  [{ 'image.tag': '0.4.0' }, `${REPOSITORY}:0.4.0`],
  [{ 'image.repository': 'registry.example.com/audit' }, `registry.example.com/audit:${version}`],
  [{ 'image.tag': '0.4.0', 'image.digest': OTHER_DIGEST }, `${REPOSITORY}@${OTHER_DIGEST}`],
])('with the values %j, the packaged chart runs %s', async (values, image) => {
  await getRelease().upgrade({ ...STANDALONE, ...values });
  const deployment = await api.get(deployments(NAMESPACE, RELEASE));
  expect(dig(deployment, 'spec', 'template', 'spec', 'containers', 0, 'image')).toBe(image);
});

test.each(globSync('*/Chart.yaml', { cwd: 'charts/cluster-templates' }).map(dirname))(
  'the packaged %s chart installs a cluster with its policy',
  async (name) => {
    const policyRef = await bench.deliver(name, readFileSync('examples/recording/metadata.yaml', 'utf8'));
    const helm = (...args: string[]) =>
      runHelm([...args, '--namespace', bench.namespace], controlPlane.kubeconfig);
    const ref = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta1', kind: 'Infra', name };
    const values =
      name === 'clusterclass'
        ? { topology: { classRef: { name }, version: 'v1.36.3' } }
        : {
            version: `v1.36.3${{ k0s: '+k0s.0', k0smotron: '-k0s.0', rke2: '+rke2r1' }[name] ?? ''}`,
            infrastructureRef: ref,
            machineTemplateRef: ref,
          };
    writeFileSync(join(folder, 'values.json'), JSON.stringify({ ...values, audit: { policyRef } }));
    await helm('install', name, findChart(name), '--values', join(folder, 'values.json'));
    expect(await helm('get', 'manifest', name)).toContain(dig(policyRef, 'hash'));
  },
);
