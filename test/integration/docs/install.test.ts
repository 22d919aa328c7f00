import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { ChartNode } from '../../support/chart-node.ts';
import { installKubeadmCrd } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, METADATA_RULES, policyManifest, releaseManifest } from '../../support/fleet.ts';
import { createFluxStandIn, type RunningStandIn } from '../../support/flux-stand-in.ts';
import { createHelmRelease } from '../../support/helm-release.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import {
  auditPolicies,
  clusterDeployments,
  configMaps,
  crds,
  deployments,
  helmReleases,
  namespaces,
} from '../../support/kinds.ts';
import { type BuiltProgram, buildProgram } from '../../support/operator-process.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { readSectionCommands, Reader } from '../../support/reader.ts';
import { readShellBlock } from '../../support/shown-commands.ts';

/** Follows the installation guide as a reader would, on one management cluster with Flux and without KCM. */

const PAGE = 'docs/install.md';
/** The values files, in the order of the guide's table. */
const [INJECTION = '', CLUSTER_CLASS = '', FLUX = '', KCM = ''] =
  readFileSync(PAGE, 'utf8').match(/values-[\w-]+\.yaml/g) ?? [];
const CLUSTER = ['fleet', 'edge-1'] as const;

let controlPlane: ControlPlane;
let api: Api;
let program: BuiltProgram;
let node: ChartNode;
let flux: RunningStandIn;
let reader: Reader;

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  const [fluxCrds = ''] = await fetchUpstreamCrds();
  await installCrdFiles(api, [fluxCrds]);
  await api.create(namespaces(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'fleet' } });
  program = buildProgram();
  node = new ChartNode(api, program);
  flux = createFluxStandIn(api).run();
  reader = await Reader.start(controlPlane.kubeconfig, { 'release --all': 'release --yes --all' });
});

afterAll(async () => {
  await reader.stop();
  await flux.stop();
  await node.stop();
  program.remove();
  api.close();
  await controlPlane.stop();
});

const readHash = async (): Promise<unknown> =>
  dig(await api.get(helmReleases(...CLUSTER)), 'spec', 'values', 'audit', 'policyRef', 'hash');

/** Returns the HelmRelease's generation. Every new generation restarts the control plane. */
const readGeneration = async (): Promise<unknown> =>
  (await api.get(helmReleases(...CLUSTER))).metadata.generation;

/** Runs the section's commands with this values file. Returns the output of `check`. */
async function install(values: string, user = reader): Promise<string> {
  const commands = readSectionCommands(PAGE, 'Install the operator');
  const check = commands.pop() ?? '';
  for (const command of commands) {
    expect(await user.run(command.replace(INJECTION, values))).toMatchObject({ code: 0 });
    reader.commands.add(command);
  }
  return eventually(async () => {
    const { out } = await user.run(check);
    expect(out).toContain('No check has failed.');
    expect(out).not.toMatch(/chart\svalue/);
    return out;
  });
}

/** Gives `work` a management cluster of its own, with a simulated kubelet. */
async function withEmptyServer(work: (user: Reader, admin: Api) => Promise<void>): Promise<void> {
  const empty = await startControlPlane();
  const admin = await apiFromKubeconfig(empty.kubeconfig);
  const [kubelet, user] = [new ChartNode(admin, program), await Reader.start(empty.kubeconfig)];
  try {
    await work(user, admin);
  } finally {
    await Promise.all([kubelet.stop(), user.stop()]);
    admin.close();
    await empty.stop();
  }
}

async function installClusterApi(admin: Api): Promise<void> {
  await installCrdFiles(admin, (await fetchUpstreamCrds()).slice(1));
  await installKubeadmCrd(admin);
}

test('the command for injection works without Flux', () =>
  withEmptyServer(async (user, admin) => {
    await installClusterApi(admin);
    expect(await install(INJECTION, user)).toContain('injection: its admission policies are installed');
  }));

test('the command for a ClusterClass works without Flux, and adding injection keeps the other values', () =>
  withEmptyServer(async (user, admin) => {
    await installClusterApi(admin);
    await install(`${CLUSTER_CLASS} --set image.repository=registry.example.com/operator`, user);
    expect(await user.run(readShellBlock(PAGE, 'Install the operator'))).toMatchObject({ code: 0 });
    expect((await user.run('kubectl audit-policy check')).out).toMatch(
      /ClusterClasses: .*injection: .*registry\.example\.com/s,
    );
  }));

test("the command for k0rdent works beside KCM's CRDs", () =>
  withEmptyServer(async (user, admin) => {
    await installCrds(admin, 'kcm');
    expect(await install(KCM, user)).toContain('KCM');
    await admin.create(auditPolicies(NAMESPACE), policyManifest('p', METADATA_RULES));
    await admin.create(clusterDeployments(NAMESPACE), deploymentManifest('edge-1', { auditPolicy: 'p' }));
    const clear = `kubectl patch clusterdeployment -n ${NAMESPACE} edge-1 --dry-run=server --type merge -p 'spec: {auditPolicy: null}'`;
    await eventually(async () => expect((await user.run(clear)).out).toContain('(Forbidden)'));
    await user.follow(PAGE, 'After the first policy');
    for (const command of user.commands) reader.commands.add(command);
    expect((await user.run(`helm get values ${RELEASE} -n ${NAMESPACE}`)).out).toMatch(
      /kcmRollouts.*requirePolicy: true/s,
    );
  }));

test('the documented commands install the operator', async () => {
  await reader.follow(PAGE, 'The kubectl plugin');
  expect(await install(FLUX)).toContain('No check has failed.');
});

test('adopting existing policies does not change anything until the ConfigMap is handed over', async () => {
  const policy = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Request\n';
  const before = createHash('sha256').update(policy).digest('hex').slice(0, 8);
  const reference = { name: 'edge-1-audit-policy', key: 'policy', hash: before };
  await api.create(configMaps('fleet'), {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: reference.name },
    data: { policy },
  });
  await api.create(helmReleases('fleet'), releaseManifest('edge-1', { audit: { policyRef: reference } }));
  await api.create(auditPolicies('fleet'), policyManifest('p', METADATA_RULES));
  await api.create(clusterDeployments('fleet'), deploymentManifest('edge-1', { auditPolicy: 'p' }));

  const [forecast = '', handOver = '', ...more] = readSectionCommands('docs/runbooks/take-over.md');
  expect(more).toEqual([]);
  await eventually(async () => {
    expect((await reader.run('kubectl audit-policy status -A')).out).toContain('NameConflict');
  });
  const { code, out } = await reader.run(forecast);
  expect(code).toBe(1);
  expect(out).toMatch(/edge-1 .* refused/);
  expect(await readHash()).toBe(before);
  expect((await reader.run(handOver)).code).toBe(0);
  await eventually(async () => expect(await readHash()).toBe('da099788'));
  await eventually(async () => expect((await reader.run(forecast)).code).toBe(0));
});

test('the documented commands deliver a first policy', async () => {
  const script = readShellBlock('docs/quick-start/cluster-api.md', 'Serve a running cluster');
  expect(await reader.run(`cd ~; ${script}`)).toEqual({
    code: 0,
    out: expect.stringMatching(/edge-1 .* ✔ Done$/m) as unknown,
  });
  expect(await readHash()).not.toBe('da099788');
});

test('the documented installation denies the first policy without one of its lines', async () => {
  const { code, out } = await reader.run(
    'kubectl audit-policy generate baseline --name baseline -n fleet | grep -v /healthz | kubectl apply -f -',
  );
  expect(out).toContain('denied the request: rule 1 drops ');
  expect(code).toBe(1);
});

test('upgrading and uninstalling keep the policies and do not restart any control plane', async () => {
  const before = await readGeneration();
  await reader.follow('docs/upgrade.md');
  await reader.follow('docs/rollouts.md', 'Choose the hours');
  const [uninstall = '', deleteNamespace = '', release = '', ...more] = readSectionCommands(
    PAGE,
    'Uninstall',
  );
  expect(more).toEqual([]);
  expect((await reader.run(uninstall)).code).toBe(0);
  expect((await reader.run(deleteNamespace)).code).toBe(0);
  expect(await readGeneration()).toBe(before);
  expect(await api.find(configMaps('fleet', 'edge-1-audit-policy'))).toBeDefined();
  expect(await api.find(auditPolicies('fleet', 'baseline'))).toBeDefined();

  expect((await reader.run(release)).out).toMatch(/1 cluster released, 0 not.*controllerrevision.* deleted/s);
  expect(await readHash()).toBeUndefined();
  expect(await api.find(configMaps('fleet', 'edge-1-audit-policy'))).toBeUndefined();
});

test('installing and uninstalling with kustomize keeps the policies', async () => {
  expect(await reader.follow('config/README.md')).toContain('No check has failed.');
  expect(await api.find(deployments(NAMESPACE, RELEASE))).toBeUndefined();
  expect(await api.find(auditPolicies('fleet', 'baseline'))).toBeDefined();
});

test('if KCM is installed later, it takes over the CRDs, operator upgrades leave them alone, and policies stay editable', async () => {
  await install(FLUX);
  const spec = { auditPolicy: 'p' };
  await api.create(clusterDeployments('fleet'), { ...deploymentManifest('forgotten'), spec });
  await reader.follow('charts/audit-policy-operator/README.md', 'If KCM comes later');
  await createHelmRelease(controlPlane.kubeconfig).upgrade({ 'crds.standaloneClusterDeployment': false });
  for (const name of ['clusterauditpolicies', 'clusterdeployments']) {
    const { metadata } = await api.get(crds(`${name}.k0rdent.mirantis.com`));
    expect(metadata.annotations).toMatchObject({ 'meta.helm.sh/release-name': 'kcm' });
  }
  const path = crds('clusterdeployments.k0rdent.mirantis.com');
  const [kcm] = await readDocuments(join(REPO_ROOT, 'test/crds/kcm/clusterdeployments.yaml'));
  await api.replace(path, { ...(await api.get(path)), spec: dig(kcm, 'spec') });
  // The API server accepts changes until it has loaded the new schema. Repeating the same change would be a no-op, which is never rejected.
  const buildPolicyPatch = (auditPolicy: string) => ({ spec: { auditPolicy } });
  let attempt = 0;
  await eventually(async () => {
    attempt += 1;
    const refused = api.mergePatch(
      clusterDeployments('fleet', 'forgotten'),
      buildPolicyPatch(`other-${attempt}`),
    );
    await expect(refused).rejects.toThrow('spec.template: Required value');
  });
  await api.mergePatch(clusterDeployments(...CLUSTER), buildPolicyPatch('other'));
});

test('the workflow step "Try it on kind" delivers a policy on an empty API server', async () => {
  const [step = 'false'] =
    /tools\/run-guide\.sh .*/.exec(readFileSync('.github/workflows/ci.yml', 'utf8')) ?? [];
  await withEmptyServer(async (kindReader) => {
    const { code, out } = await kindReader.run(step);
    expect(out).toMatch(/kind: Policy.*\+ kind delete cluster/s);
    expect(code).toBe(0);
  });
});

test('every command in docs/install.md is run by these tests', () => {
  expect(readSectionCommands(PAGE).filter((command) => !reader.commands.has(command))).toEqual([]);
});
