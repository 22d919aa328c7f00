import assert from 'node:assert/strict';
import { resourcePath } from '../../cluster-api/kinds.ts';
import { type Manifest, RELEASE } from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { asRecord, dig } from '../../support/json.ts';
import { type Blueprint, buildControlPlane, VERSIONS } from './manifests.ts';
import { ANNOTATION, type Tenant } from './tenant.ts';

const POLICY = 'rules: [{level: Metadata}]';
const MUTATION = `/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies/${RELEASE}-injection-v1`;
const OUR_DENIAL = new RegExp(`ValidatingAdmissionPolicy '${RELEASE}-injection-v1'`);

/**
 * The known exception. Injection adds `initConfiguration` and `joinConfiguration`, and Cluster API denies their removal. After clearing,
 * `kubectl replace` therefore fails until the manifest has both.
 */
export async function testReplaceAfterClearing(tenant: Tenant): Promise<void> {
  const assertReplaceKeepsSpecs = async (manifests: Manifest[]) => {
    const before = await readState(tenant);
    await tenant.run('kubectl', ['replace'], manifests);
    assert.deepEqual(await readState(tenant), before);
  };
  await tenant.run('kubectl', ['create'], buildManifests(tenant, 'bare'));
  await tenant.inject(POLICY);
  await assertReplaceKeepsSpecs(buildManifests(tenant, 'bare'));

  await tenant.inject(null);
  for (const manifest of buildManifests(tenant, 'bare'))
    await assert.rejects(tenant.run('kubectl', ['replace'], [manifest]), /initConfiguration: Forbidden/);
  const section = { nodeRegistration: { imagePullPolicy: 'IfNotPresent' } };
  await assertReplaceKeepsSpecs(
    buildManifests(tenant, 'bare', { initConfiguration: section, joinConfiguration: section }),
  );
}

/** `kubectl apply --force` deletes an object whose patch is denied as Invalid or as a Conflict. */
export async function testForcedApply(tenant: Tenant): Promise<void> {
  const { api, operatorApi } = tenant.management;
  const unchanged = buildManifests(tenant, 'files');
  await tenant.run('kubectl', ['apply'], unchanged);

  async function assertDeniedAndKept(title: string, manifests: Manifest[]): Promise<void> {
    console.log(`  ${title}`);
    const before = await readState(tenant);
    for (const manifest of manifests)
      await eventually(() =>
        assert.rejects(tenant.run('kubectl', ['apply', '--force'], [manifest]), OUR_DENIAL),
      );
    assert.deepEqual(await readState(tenant), before);
  }

  const annotated = buildManifests(tenant, 'files');
  for (const { metadata } of annotated)
    asRecord(metadata, 'metadata').annotations = { [ANNOTATION]: `01234567 ${btoa(POLICY)}` };
  await assertDeniedAndKept("the manifest has another cluster's annotation", annotated);

  await tenant.inject(POLICY);
  const path = resourcePath('KubeadmControlPlane', tenant.namespace, 'v1beta1').replace(
    '/v1beta2/',
    '/v1beta1/',
  );
  await assert.rejects(operatorApi.mergePatch(path, { spec: { replicas: 5 } }), {
    status: 403,
    message: /only through v1beta2/,
  });
  const files = Array.from({ length: 199 }, (_, index) => ({ path: `/etc/file-${index}`, content: 'text' }));
  await assertDeniedAndKept(
    'the injected files would exceed the limit of 200',
    buildManifests(tenant, 'files', { files }),
  );

  const { spec } = await api.get(MUTATION);
  const expression = "[JSONPatch{op: 'add', path: '/spec/replicas', value: dyn(object.spec).noSuchField}]";
  await api.mergePatch(MUTATION, {
    spec: { mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }] },
  });
  await assertDeniedAndKept('the mutation fails', unchanged);

  await api.mergePatch(MUTATION, { spec });
  await eventually(() => tenant.run('kubectl', ['apply'], unchanged));
  await api.delete(MUTATION);
  await assertDeniedAndKept('the mutation is missing', unchanged);
}

/** Returns a control plane for each API version, with further fields in `kubeadmConfigSpec`. */
function buildManifests({ namespace }: Tenant, shape: Blueprint['shape'], config: object = {}): Manifest[] {
  return VERSIONS.map((version) => {
    const manifest = buildControlPlane({ name: version, namespace, version, shape });
    Object.assign(asRecord(dig(manifest, 'spec', 'kubeadmConfigSpec'), 'kubeadmConfigSpec'), config);
    return manifest;
  });
}

async function readState(tenant: Tenant): Promise<unknown[]> {
  const planes = await tenant.listControlPlanes();
  return planes.map(({ metadata: { uid, deletionTimestamp }, spec }) => ({ uid, deletionTimestamp, spec }));
}
