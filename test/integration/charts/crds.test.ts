import { cp, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig, type KubeObject } from '../../support/api.ts';
import { NAMESPACE, RELEASE, formatId, set, renderChart } from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { createHelmRelease, type HelmRelease } from '../../support/helm-release.ts';
import { asRecord, dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, crds } from '../../support/kinds.ts';
import { readDocuments } from '../../support/read-documents.ts';

const POLICIES = 'clusterauditpolicies.k0rdent.mirantis.com';
const REPORTS = 'clusterauditreports.auditpolicy.dev';
const CLUSTERS = 'clusterdeployments.k0rdent.mirantis.com';
const OWNER = 'meta.helm.sh/release-name';
const OWNER_NAMESPACE = 'meta.helm.sh/release-namespace';
const MANAGED_BY = 'app.kubernetes.io/managed-by';
const KEEP = 'helm.sh/resource-policy';
const EXAMPLES = join(REPO_ROOT, 'examples/policies');
const KCM = 'kcm';
const KCM_NAMESPACE = 'kcm-system';

let controlPlane: ControlPlane;
let api: Api;
/** The operator's Helm release. */
let release: HelmRelease;
/** A Helm release whose templates include KCM's CRDs, as KCM's own chart does. */
let kcm: HelmRelease;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'audit-policy-kcm-chart-'));
  await mkdir(join(folder, 'templates'));
  await cp(join(REPO_ROOT, 'test/crds/kcm'), join(folder, 'templates'), { recursive: true });
  await writeFile(join(folder, 'Chart.yaml'), `apiVersion: v2\nname: ${KCM}\nversion: 1.10.0\n`);
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  release = createHelmRelease(controlPlane.kubeconfig);
  kcm = createHelmRelease(controlPlane.kubeconfig, folder, KCM, KCM_NAMESPACE);
});
afterAll(async () => {
  api.close();
  await controlPlane.stop();
  await rm(folder, { recursive: true });
});
/** Returns the Helm release that owns a CRD, or null if it has no owner. */
async function readOwner(name: string): Promise<unknown> {
  return (await api.get(crds(name))).metadata.annotations?.[OWNER] ?? null;
}

/** Whether the ClusterAuditPolicy CRD is the operator's. KCM's version has no status. */
async function isOurs(): Promise<boolean> {
  const crd = await api.get(crds(POLICIES));
  return dig(crd, 'spec', 'versions', 0, 'subresources', 'status') !== undefined;
}

function policy(name: string, content: object): object {
  const kind = 'ClusterAuditPolicy';
  return { apiVersion: 'k0rdent.mirantis.com/v1beta1', kind, metadata: { name }, spec: { policy: content } };
}

const RULES = { rules: [{ level: 'Metadata' }] };
const TYPO = { rules: [{ level: 'None', user: ['system:kube-proxy'] }] };

/** Creates a policy in a namespace that the webhook skips, because no Pod serves the webhook here. */
async function createPolicy(name: string, content: object = RULES): Promise<unknown> {
  return await eventually(() => api.create(auditPolicies(NAMESPACE), policy(name, content)));
}

// The tests run in this order on one server, because it takes many seconds to delete a CRD and create it again.
describe('CRD ownership', () => {
  test('when installed before KCM, the chart owns the ClusterAuditPolicy CRD until KCM takes it over', async () => {
    await release.install({ 'crds.standaloneClusterDeployment': false });
    expect([await readOwner(POLICIES), await isOurs(), await api.find(crds(CLUSTERS))]).toEqual([
      RELEASE,
      true,
      undefined,
    ]);
    await createPolicy('older');
    await release.upgrade({ replicaCount: 3 });
    expect([await readOwner(POLICIES), await isOurs()]).toEqual([RELEASE, true]);
    expect(await readOwner(CLUSTERS)).toBe(RELEASE);

    await expect(kcm.install()).rejects.toThrow(
      new RegExp(`CustomResourceDefinition "${POLICIES}" .* cannot be imported`),
    );
    const annotations = { [OWNER]: KCM, [OWNER_NAMESPACE]: KCM_NAMESPACE };
    for (const name of [POLICIES, CLUSTERS]) await api.mergePatch(crds(name), { metadata: { annotations } });
    await kcm.install();
    expect([await readOwner(POLICIES), await isOurs()]).toEqual([KCM, false]);

    // KCM's ClusterDeployment CRD is missing the annotation that keeps Helm from deleting it.
    await expect(release.upgrade()).rejects.toThrow(`kubectl annotate crd ${CLUSTERS} ${KEEP}=keep`);
    await api.mergePatch(crds(CLUSTERS), { metadata: { annotations: { [KEEP]: 'keep' } } });
    await release.upgrade();
    expect([await readOwner(POLICIES), await isOurs(), await readOwner(CLUSTERS)]).toEqual([KCM, false, KCM]);
    await kcm.upgrade();
    // A revision from before the handover has another owner, so Helm cannot roll back to it.
    await expect(release.rollback(1)).rejects.toThrow(`conflict occurred while applying object /${POLICIES}`);
    expect([await readOwner(POLICIES), await isOurs()]).toEqual([KCM, false]);
    await release.upgrade({ replicaCount: 1 });
    await release.uninstall();
    expect([await readOwner(POLICIES), await isOurs()]).toEqual([KCM, false]);
    expect(await api.find(auditPolicies(NAMESPACE, 'older'))).toBeDefined();
  });

  test("when installed after KCM, the chart never changes KCM's ClusterAuditPolicy CRD", async () => {
    const { metadata } = await api.get(crds(POLICIES));
    const expectUntouched = async (): Promise<void> => {
      expect((await api.get(crds(POLICIES))).metadata.generation).toBe(metadata.generation);
      expect((await api.get(crds(POLICIES))).metadata.annotations).toEqual(metadata.annotations);
    };
    await release.install();
    await expectUntouched();
    expect(await readOwner(REPORTS)).toBe(RELEASE);
    await kcm.upgrade();
    await release.upgrade({ replicaCount: 3 });
    await expectUntouched();
    await release.rollback(1);
    await expectUntouched();
    await release.uninstall();
    await expectUntouched();
    expect(await readOwner(REPORTS)).toBe(RELEASE);
  });

  test('if the k0rdent CRDs have another owner, the install fails and suggests a chart value', async () => {
    const belongs = 'belongs to the Helm release kcm-system/kcm';
    await expect(release.install({ 'crds.k0rdent': 'always' })).rejects.toThrow(
      `CRD ${POLICIES}: ${belongs}. Set crds.k0rdent=auto or crds.k0rdent=never`,
    );
    await expect(release.install({ 'crds.standaloneClusterDeployment': true })).rejects.toThrow(
      `CRD ${CLUSTERS}: ${belongs}. Set crds.standaloneClusterDeployment=false`,
    );
    // The rejected installs created nothing, not even a failed Helm release.
    await release.install({ 'crds.k0rdent': 'never' });
    expect([await readOwner(POLICIES), await readOwner(CLUSTERS)]).toEqual([KCM, KCM]);
    await release.uninstall();
  });

  test("the install fails and suggests crds.own if the operator's CRDs have another owner", async () => {
    const marks = { [OWNER]: null, [OWNER_NAMESPACE]: null, [KEEP]: null };
    await api.mergePatch(crds(REPORTS), { metadata: { annotations: marks, labels: { [MANAGED_BY]: null } } });
    await expect(release.install()).rejects.toThrow(
      /clusterauditreports\.auditpolicy\.dev: belongs to an installation without Helm\. Set crds\.own=false/,
    );
    await release.install({ 'crds.own': false });
    expect(await readOwner(REPORTS)).toBeNull();
    // The error message lists this label and these annotations, which transfer the CRD to this Helm release.
    const annotations = { [OWNER]: RELEASE, [OWNER_NAMESPACE]: NAMESPACE };
    await api.mergePatch(crds(REPORTS), { metadata: { annotations, labels: { [MANAGED_BY]: 'Helm' } } });
    await release.upgrade();
    expect(await readOwner(REPORTS)).toBe(RELEASE);
    expect((await api.get(crds(REPORTS))).metadata.annotations?.[KEEP]).toBe('keep');
  });

  test('the next upgrade installs the ClusterAuditPolicy CRD after KCM is uninstalled with its CRDs', async () => {
    // The first request for a CRD makes the API server set up its storage, and the CRD cannot finish deleting in the meantime.
    for (const path of [auditPolicies(NAMESPACE), clusterDeployments(NAMESPACE)])
      await eventually(() => api.list(path));
    await kcm.uninstall();
    for (const name of [POLICIES, CLUSTERS]) await api.delete(crds(name));
    await eventually(async () => {
      expect([await api.find(crds(POLICIES)), await api.find(crds(CLUSTERS))]).toEqual([
        undefined,
        undefined,
      ]);
    });
    await release.upgrade();
    expect([await readOwner(POLICIES), await isOurs()]).toEqual([RELEASE, true]);
  });

  test('without KCM, the chart can install both k0rdent CRDs, and a later upgrade keeps them', async () => {
    await release.upgrade({ 'crds.k0rdent': 'always', 'crds.standaloneClusterDeployment': true });
    expect([await readOwner(POLICIES), await readOwner(CLUSTERS)]).toEqual([RELEASE, RELEASE]);
    await release.upgrade({ 'crds.k0rdent': 'never' });
    // The chart no longer renders the CRDs, but Helm keeps them.
    expect([await readOwner(POLICIES), await readOwner(CLUSTERS)]).toEqual([RELEASE, RELEASE]);
  });
});

describe('webhook.enabled=false', () => {
  const strict = { fieldValidation: 'Strict' } as const;
  const off = { 'webhook.enabled': false };
  const dryRun = (content: object): Promise<KubeObject> =>
    api.create(auditPolicies(NAMESPACE), policy('dry', content), { ...strict, dryRun: true });

  test('with webhooks disabled, the chart installs the strict CRD, so a misspelled field is pruned or rejected', async () => {
    await release.upgrade(off);
    // The API server serves a changed CRD a moment later.
    await eventually(() =>
      expect(dryRun(TYPO)).rejects.toThrow(/unknown field "spec\.policy\.rules\[0\]\.user"/),
    );
    const dropped = await api.create(auditPolicies(NAMESPACE), policy('dry', TYPO), { dryRun: true });
    expect(dig(dropped, 'spec', 'policy')).toEqual({ rules: [{ level: 'None' }] });
    await expect(dryRun({ Rules: [], ...RULES })).rejects.toThrow(/unknown field "spec\.policy\.Rules"/);
    await expect(dryRun({})).rejects.toThrow(/spec\.policy\.rules: Required value/);
    await expect(dryRun({ rules: [] })).rejects.toThrow(/rules.* have at least 1 item/);
    await expect(dryRun({ rules: [{}] })).rejects.toThrow(/rules\[0\]\.level: Required value/);
    await expect(dryRun({ rules: [{ level: 'metadata' }] })).rejects.toThrow(
      /level: Unsupported value: "metadata"/,
    );
    await expect(dryRun({ rules: [{ level: 'None', omitStages: ['Start'] }] })).rejects.toThrow(
      /Unsupported value: "Start"/,
    );
    await expect(dryRun({ rules: [{ level: 'None', users: 'x' }] })).rejects.toThrow(
      /users.*must be of type array/,
    );
  });

  test('the strict CRD accepts every example policy unchanged', async () => {
    const files = await readdir(EXAMPLES);
    expect(files).not.toHaveLength(0);
    for (const file of files)
      for (const example of await readDocuments(join(EXAMPLES, file)))
        expect([file, (await dryRun(extractPolicy(example))).spec]).toEqual([file, example.spec]);
  });

  test('upgrading to the strict CRD fails while an invalid policy exists', async () => {
    await release.upgrade();
    await eventually(() => dryRun(TYPO));
    await createPolicy('fine');
    await createPolicy('typo', TYPO);
    const setReady = async (name: string, status: string): Promise<void> => {
      const condition = {
        type: 'Ready',
        status,
        reason: 'R',
        message: '',
        lastTransitionTime: '2026-01-01T00:00:00Z',
      };
      await api.patchStatus(auditPolicies(NAMESPACE, name), { conditions: [condition] });
    };
    await setReady('fine', 'True');
    await setReady('typo', 'False');
    await expect(release.upgrade(off)).rejects.toThrow(
      new RegExp(
        `ClusterAuditPolicy ${NAMESPACE}/typo: not accepted\\. .* Correct or delete the policy first`,
      ),
    );
    expect(dig(await api.get(auditPolicies(NAMESPACE, 'typo')), 'spec', 'policy')).toEqual(TYPO);
    await api.delete(auditPolicies(NAMESPACE, 'typo'));
    await release.upgrade(off);
    await eventually(() => expect(dryRun(TYPO)).rejects.toThrow(/unknown field/));
    // Once the strict CRD is installed, no more fields can be lost, so an invalid policy does not block upgrades.
    await setReady('fine', 'False');
    await release.upgrade({ ...off, replicaCount: 3 });
    await release.upgrade();
  });
});

test('the upgrade fails rather than deleting a CRD that is missing the keep annotation', async () => {
  await createPolicy('kept');
  const { apiVersion, kind, metadata, spec } = await api.get(crds(POLICIES));
  const { name, resourceVersion } = metadata;
  await api.replace(crds(POLICIES), { apiVersion, kind, metadata: { name, resourceVersion }, spec });
  await expect(release.upgrade()).rejects.toThrow(
    /Helm would delete it and every object of its kind\. First run: kubectl annotate crd clusterauditpolicies\S+ helm\.sh\/resource-policy=keep/,
  );
  await api.mergePatch(crds(POLICIES), { metadata: { annotations: { [KEEP]: 'keep' } } });
  await release.upgrade();
  expect(await api.find(auditPolicies(NAMESPACE, 'kept'))).toBeDefined();
  expect(await readOwner(POLICIES)).toBeNull();
});

test.each([
  ['auto', [POLICIES]],
  ['always', [POLICIES]],
  ['never', []],
])(
  'helm template without a server renders the expected CRDs for crds.k0rdent=%s',
  async (value, expected) => {
    const all = await renderChart(set({ 'crds.k0rdent': value }));
    const names = all.map(formatId).filter((id) => id.startsWith('CustomResourceDefinition'));
    expect(names.toSorted()).toEqual(
      [...expected, REPORTS].map((name) => `CustomResourceDefinition ${name}`),
    );
  },
);

function extractPolicy(example: unknown): object {
  return asRecord(dig(example, 'spec', 'policy'), 'spec.policy');
}
