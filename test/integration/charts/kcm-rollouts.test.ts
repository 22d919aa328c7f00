import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ANNOTATION_POLICY, FIELD_MANAGER } from '../../../src/api/names.ts';
import { readAssignment } from '../../../src/operator/plan/objects/kcm-target.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { DRAFT_CASES, launchDraft } from '../../support/draft-cases.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, METADATA_RULES, policyManifest } from '../../support/fleet.ts';
import { createHelmRelease, type HelmRelease } from '../../support/helm-release.ts';
import { installCrds } from '../../support/install-crds.ts';
import { auditPolicies, clusterDeployments } from '../../support/kinds.ts';
import { Reader } from '../../support/reader.ts';
import { createToken } from '../../support/namespace.ts';

/** Tests the admission policies and the permission of `kcmRollouts.enabled`. No operator runs. */

const VALUES = {
  'kcmRollouts.enabled': true,
  'admissionPolicy.enabled': false,
  'webhook.enabled': false,
  'crds.k0rdent': 'never',
  watchNamespaces: '{default}',
  defaultPolicy: 'fallback',
  requirePolicy: true,
};
const DRY_RUN = { dryRun: true };
const CLEAR = { spec: { auditPolicy: null } };

let controlPlane: ControlPlane;
let api: Api;
let operator: Api;
let release: HelmRelease;
let reader: Reader;

const path = (name?: string) => clusterDeployments('default', name);
const annotated = (name: string, policy = 'v1') =>
  deploymentManifest(name, {}, { [ANNOTATION_POLICY]: policy });
const probe = async (body = annotated('probe'), namespace = 'default') =>
  (await api.create(clusterDeployments(namespace), body, DRY_RUN)).spec?.auditPolicy;

async function run(command: string): Promise<void> {
  const { code, out } = await reader.run(command);
  if (code !== 0) throw new Error(`${command}\n${out}`);
}

/** Sends the two requests of `assignPolicy`. */
async function assign(name: string, auditPolicy: string): Promise<void> {
  const body = { ...deploymentManifest(name), metadata: { name }, spec: { auditPolicy } };
  const { ownEntry } = readAssignment(
    await operator.apply(path(name), body, { fieldManager: FIELD_MANAGER }),
  );
  const patch = [{ op: 'remove', path: `/metadata/managedFields/${String(ownEntry)}` }];
  expect(readAssignment(await operator.jsonPatch(path(name), patch))).toEqual({
    name: auditPolicy,
    otherManagers: [],
  });
}

/** The API server loads admission policies in the background. */
async function expectPoliciesLoaded(): Promise<void> {
  expect([await probe(), await probe(deploymentManifest('probe'))]).toEqual(['v1', 'fallback']);
  await expect(operator.mergePatch(path('observed'), {}, DRY_RUN)).rejects.toThrow('may only set a policy');
}

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  reader = await Reader.start(controlPlane.kubeconfig);
  await installCrds(api, 'kcm');
  await api.create(auditPolicies('default'), policyManifest('fallback', METADATA_RULES));
  await api.create(path(), deploymentManifest('unaudited'));
  await api.create(path(), deploymentManifest('observed', { auditPolicy: 'v1' }));
  release = createHelmRelease(controlPlane.kubeconfig);
  await release.install(VALUES);
  operator = api.as(await createToken(api, NAMESPACE, RELEASE));
  await eventually(expectPoliciesLoaded, { timeoutMs: 60_000 });
  await api.create(path(), annotated('managed'));
});

afterAll(async () => {
  for (const client of [api, operator]) client.close();
  await reader.stop();
  await controlPlane.stop();
});

test.each(DRAFT_CASES)('%s', async (_, name, options, policy) =>
  expect(await launchDraft(api, name, options)).toBe(policy),
);

test.each([
  ['client-side', 'kubectl apply -f templates'],
  ['server-side', 'kubectl apply --server-side -f templates'],
  ['helm', 'helm upgrade --install fleet .'],
])('with %s apply, opting in and out leaves the spec unchanged', async (name, command) => {
  const dir = join(controlPlane.dir, name);
  await mkdir(join(dir, 'templates'), { recursive: true });
  await writeFile(join(dir, 'Chart.yaml'), '{apiVersion: v2, name: fleet, version: 1.0.0}');
  const apply = async (manifest: object) => {
    await writeFile(join(dir, 'templates/cluster.yaml'), JSON.stringify(manifest));
    await run(`cd ${dir} && ${command}`);
    const { metadata, spec } = await api.get(path(name));
    return [metadata.annotations?.[ANNOTATION_POLICY], spec?.auditPolicy, metadata.generation];
  };
  await apply(deploymentManifest(name, { auditPolicy: 'v1' }));
  expect(await apply(annotated(name))).toEqual(['v1', 'v1', 1]);
  expect(await apply(annotated(name, 'v2'))).toEqual(['v2', 'v1', 1]);
  await assign(name, 'v2');
  expect(await apply(deploymentManifest(name, { auditPolicy: 'v2' }))).toEqual([undefined, 'v2', 2]);
  expect(await apply(deploymentManifest(name, { auditPolicy: 'v3' }))).toEqual([undefined, 'v3', 3]);
  expect(await apply(annotated(name, 'v4'))).toEqual(['v4', 'v3', 3]);
  expect(await apply(deploymentManifest(name))).toEqual([undefined, 'v3', 3]);
});

test.each(['default', 'kube-public'])(
  'a new cluster in namespace %s starts with its annotated policy',
  async (namespace) => {
    expect(await probe(annotated('new', 'own'), namespace)).toBe('own');
  },
);

test('the first policy of a running cluster waits for the operator', async () => {
  expect((await api.mergePatch(path('unaudited'), annotated('unaudited'))).spec).not.toHaveProperty(
    'auditPolicy',
  );
  await assign('unaudited', 'v1');
});

test("a user's patch wins, until clearing the field hands it back with its value", async () => {
  await api.create(path(), annotated('patched'));
  await api.mergePatch(path('patched'), { spec: { auditPolicy: 'urgent' } }, { fieldManager: 'user' });
  await expect(assign('patched', 'v1')).rejects.toThrow('conflict');
  expect(await api.mergePatch(path('patched'), CLEAR)).toHaveProperty('spec.auditPolicy', 'urgent');
  await assign('patched', 'v1');
});

test('a user can clear the field of a terminating cluster, but the operator cannot', async () => {
  await api.create(path(), annotated('deleted'));
  await api.mergePatch(path('deleted'), { metadata: { finalizers: ['example.com/cleanup'] } });
  await api.delete(path('deleted'));
  await expect(operator.mergePatch(path('deleted'), CLEAR)).rejects.toThrow('may only set a policy');
  expect((await api.mergePatch(path('deleted'), CLEAR)).spec).not.toHaveProperty('auditPolicy');
});

describe("the operator's token", () => {
  test.each([
    ['observed', { spec: { auditPolicy: 'v2' } }],
    ['observed', { metadata: { annotations: { [ANNOTATION_POLICY]: 'v1' } } }],
    ['managed', { metadata: { annotations: { [ANNOTATION_POLICY]: 'v2' } } }],
    ['managed', { metadata: { annotations: null }, ...CLEAR }],
    ['managed', { metadata: { labels: { a: 'b' } } }],
    ['managed', { metadata: { finalizers: ['example.com/a'] } }],
    ['managed', { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'a', uid: 'a' }] } }],
    ['managed', { spec: { template: 'other' } }],
    ['managed', { spec: { credential: null } }],
    ['managed', { spec: { config: { a: 1 } } }],
  ])('cannot patch the %s cluster with %j', async (name, patch) => {
    await expect(operator.mergePatch(path(name), patch)).rejects.toThrow(
      'denied request: audit-policy-operator may',
    );
  });

  test('cannot clear the field', async () => {
    expect(await operator.mergePatch(path('managed'), CLEAR)).toHaveProperty('spec.auditPolicy', 'v1');
  });

  test('cannot patch clusters without the chart value', async () => {
    await release.upgrade({ ...VALUES, 'kcmRollouts.enabled': false });
    await eventually(() =>
      expect(operator.mergePatch(path('managed'), {}, DRY_RUN)).rejects.toThrow('cannot patch resource'),
    );
  });
});

test('the mutating policy survives an uninstall and a reinstall, until the command in the notes removes it', async () => {
  await release.uninstall();
  const notes = await release.install(VALUES);
  await release.uninstall();
  await eventually(async () => expect(await probe(deploymentManifest('probe'))).toBeUndefined());
  expect(await probe()).toBe('v1');
  await run(/kubectl delete .*/.exec(notes)?.[0] ?? 'false');
  await eventually(async () => expect(await probe()).toBeUndefined());
});
