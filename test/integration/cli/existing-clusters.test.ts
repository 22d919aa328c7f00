import { sharedKubeconfig } from '../../support/api.ts';
import { parseOutput, runOn } from '../../support/cli.ts';
import { deploymentManifest, policyDependency, releaseManifest } from '../../support/fleet.ts';
import { capiClusters, clusterDeployments } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { TestFolder } from '../../unit/cli/run.ts';

/** What the commands say about running Clusters that have no target yet. */

const CLASS = { classRef: { name: 'standard' }, version: 'v1.34.3' };
const KUBEADM = 'KubeadmControlPlane';
const byFlux = (controller: string, namespace: string | undefined, name: string) => ({
  labels: {
    [`${controller}.toolkit.fluxcd.io/name`]: name,
    [`${controller}.toolkit.fluxcd.io/namespace`]: namespace,
  },
});
const byArgo = (name: string) => ({
  annotations: { 'argocd.argoproj.io/tracking-id': `${name}:cluster.x-k8s.io/Cluster:a/b` },
});

let s: Scenario;
const folder = new TestFolder();
beforeAll(async () => {
  s = await Scenario.start('existing');
  await s.fleet.createPolicy('p');
});
afterAll(async () => {
  folder.remove();
  await s.stop();
});

const run = (...args: string[]) => runOn(sharedKubeconfig(), [...args, '-n', s.namespace]);

async function createCluster(name: string, metadata = {}, kind = 'RKE2ControlPlane', topology?: object) {
  const spec = { controlPlaneRef: { apiGroup: 'controlplane.cluster.x-k8s.io', kind, name }, topology };
  const cluster = {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: { name, ...metadata },
    spec,
  };
  await s.api.apply(capiClusters(s.namespace, name), cluster, { fieldManager: 'Terraform' });
}

async function findWarning(name: string): Promise<string | undefined> {
  const findings = parseOutput(await run('check', '-o', 'json')).findings as {
    check: string;
    message: string;
  }[];
  return findings.find(({ check, message }) => check === 'target' && message.includes(`/${name} `))?.message;
}

test.each([
  {
    name: 'kustomization',
    metadata: byFlux('kustomize', 'flux', 'sites'),
    advice: /Kustomization flux\/sites.*docs adoption/,
  },
  { name: 'argo', metadata: byArgo('sites'), advice: /Argo CD application sites.*docs adoption/ },
  {
    name: 'quoted-command',
    metadata: byArgo('"kubectl delete ns a"'),
    advice: /application \?kubectl delete ns a\?,/,
  },
  {
    name: 'helm',
    metadata: { annotations: { 'meta.helm.sh/release-name': 'site' } },
    advice: /Helm release site.*docs adoption/,
  },
  {
    name: 'other-name',
    metadata: byFlux('helm', undefined, 'cluster'),
    advice: /rename this ClusterDeployment to "cluster"/,
  },
  {
    name: 'other-namespace',
    metadata: byFlux('helm', 'releases', 'a'),
    advice: /releases\/a.*targetNamespace.*plain policy/,
  },
  { name: 'moved', metadata: byFlux('helm', undefined, 'moved'), advice: /Create that HelmRelease again/ },
  { name: 'talos', kind: 'TalosControlPlane', advice: /Terraform.*TalosControlPlane.*plain policy/ },
  { name: 'eks', kind: 'AWSManagedControlPlane', advice: /provider's audit log/ },
  {
    name: 'kamaji-class',
    kind: 'KamajiControlPlane',
    topology: CLASS,
    advice: /KamajiControlPlane is not supported.*plain policy/,
  },
  { name: 'rke2-class', topology: CLASS, advice: /delivery=annotation.*docs cluster-class/ },
  {
    name: 'kubeadm-class',
    kind: KUBEADM,
    topology: CLASS,
    advice: /kubectl label kubeadmcontrolplane.*delivery=injection/,
  },
  { name: 'kubeadm-argo', kind: KUBEADM, metadata: byArgo('sites'), advice: /ServerSideDiff.*kubectl label/ },
  {
    name: 'kubeadm-flux',
    kind: KUBEADM,
    metadata: byFlux('kustomize', 'flux', 'sites'),
    advice: /kubectl label.*flux-client-side-apply/,
  },
  {
    name: 'kubeadm-remote',
    kind: KUBEADM,
    metadata: byFlux('helm', 'releases', 'a'),
    advice: /kubectl label/,
  },
])(
  'status and check give the step for the layout $name',
  async ({ advice, kind, metadata, name, topology }) => {
    await createCluster(name, metadata, kind, topology);
    await s.fleet.createDeployment(name, { auditPolicy: 'p' });
    await s.waitFor(name, 'False', 'HelmReleaseNotFound', `Cluster "${name}"`);
    const { code, out } = await run('status', name);
    expect(code).toBe(1);
    expect((await run('status')).out).toMatch(new RegExp(`^${name} .*Needs you`, 'm'));
    expect(out.replaceAll(/\s+/g, ' ')).toMatch(advice);
    expect(await findWarning(name)).toMatch(advice);
  },
);

test('check also warns beside a HelmRelease that installs into another namespace', async () => {
  await s.fleet.createRelease('remote', {}, { targetNamespace: 'site' });
  await s.fleet.createDeployment('remote');
  expect(await findWarning('remote')).toMatch(/targetNamespace.*plain policy/);
});

test('before any policy is referenced, check warns about a misnamed cluster', async () => {
  await s.api.create(
    clusterDeployments(s.namespace),
    deploymentManifest('staging', {}, { 'auditpolicy.dev/wave': '-1' }),
  );
  expect(await findWarning('staging')).toContain('no cluster has this name');
  await s.fleet.createRelease('staging');
  expect(await findWarning('staging')).toBeUndefined();
});

test.each([
  ['waits', { dependsOn: [policyDependency('waits')] }],
  ['installs', {}],
  ['remediates', { install: { remediation: { retries: 1 } } }],
])('both forecasts count the update of a cluster whose new HelmRelease %s', async (name, spec) => {
  await createCluster(name, {}, KUBEADM);
  const objects = [deploymentManifest(name, { auditPolicy: 'p' }), releaseManifest(name, {}, spec)];
  const file = folder.write('commit.yaml', objects.map((each) => JSON.stringify(each)).join('\n---\n'));
  for (const command of [['diff'], ['adopt', '--check']]) {
    const result = await run(...command, '-f', file, '-o', 'json');
    expect(parseOutput(result).summary).toMatchObject({ willRoll: 1 });
    expect(result.err).toContain(`HelmRelease ${s.namespace}/${name}`);
    expect(result.code).toBe(1);
  }
});
