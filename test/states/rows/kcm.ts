import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest } from '../../support/fleet.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { clusterDeployments, crds } from '../../support/kinds.ts';
import { CREATED, defineRows } from '../define-rows.ts';
import type { World } from '../world.ts';

const group = 'Alongside KCM';
const stage = 'kcm';
const MANAGED = { 'k0rdent.mirantis.com/managed': 'true' };

/** Creates the objects that KCM creates for a cluster that references the row's policy. */
async function deliverAsKcm(w: World): Promise<void> {
  await w.createPolicy();
  const { hash, content } = await w.readRendered();
  await w.createForeignConfigMap({ policy: content }, { labels: MANAGED });
  const policyRef = { name: `${w.name}-audit-policy`, key: 'policy', hash };
  await w.createRelease({ audit: { policyRef } }, {}, MANAGED);
  await w.createDeployment();
  await w.waitUntilSettled();
}

async function deliverAsOperator(w: World): Promise<void> {
  await w.prepare({ other: 1 });
  await w.setReference();
  await w.waitForCondition('True', 'Succeeded');
  await w.waitUntilSettled();
}

/** Installs the CRDs of KCM before 1.10 until the row finishes. */
async function installOlderKcm(w: World): Promise<void> {
  w.addCleanup(async () => {
    await install(w, 'kcm');
    await waitUntilReferencesWork(w);
  });
  await install(w, 'kcm-1.9');
  await w.touch();
}

/** Installs a CRD, and resolves once the API server uses it. The previous CRD stays in effect for a moment. */
async function install({ api, namespace }: World, set: 'kcm' | 'kcm-1.9'): Promise<void> {
  await installCrdFiles(api, [join(REPO_ROOT, 'test/crds', set, 'clusterdeployments.yaml')]);
  await eventually(async () => {
    const body = deploymentManifest('probe', { auditPolicy: 'p' });
    const { spec } = await api.create(clusterDeployments(namespace), body, { dryRun: true });
    expect(spec?.auditPolicy).toBe(set === 'kcm' ? 'p' : undefined);
  });
}

/**
 * Resolves when the operator sees references again. A new CRD closes the operator's cluster watch, which reconnects with a growing
 * back-off. The API server may also briefly serve the old CRD, which prunes the reference. The operator does not re-read such a cluster
 * until it changes.
 */
async function waitUntilReferencesWork(w: World): Promise<void> {
  const probe = await w.createNeighbour('here');
  await probe.createPolicy();
  await probe.createRelease();
  await probe.createDeployment();
  const isDelivered = async (): Promise<void> => {
    await probe.annotateDeployment({ probed: new Date().toISOString() });
    expect(await probe.condition()).toMatchObject({ status: 'True' });
  };
  await eventually(isDelivered, { timeoutMs: 60_000, intervalMs: 250 });
  await probe.deleteDeployment();
}

/** Rows for a management cluster that runs KCM. They run in this order, because the last row uninstalls KCM. */
export const kcmRows = defineRows({ group, stage }, [
  {
    id: 'managed',
    given: 'KCM manages the HelmRelease, and the cluster references a policy.',
    arrange: async (w) => {
      await w.createPolicy();
      await w.createRelease({}, {}, MANAGED);
    },
    act: (w) => w.createDeployment(),
    condition: 'none',
    deployed: 'nothing',
  },
  {
    id: 'managed-no-release',
    given: 'KCM has not created the HelmRelease yet.',
    arrange: (w) => w.createPolicy(),
    act: (w) => w.createDeployment(),
    condition: 'none',
    deployed: 'nothing',
  },
  {
    id: 'managed-changed',
    given: "Someone changes KCM's ConfigMap. The operator leaves the repair to KCM.",
    arrange: deliverAsKcm,
    act: async (w) => {
      await w.patchConfigMap({ data: { policy: 'x' } });
      await w.touch();
    },
    condition: 'none',
    deployed: 'other',
    verify: async (w) => expect((await w.readDeployed()).content).toBe('x'),
  },
  {
    id: 'managed-cleared',
    given: 'Someone clears the reference of a cluster that KCM manages.',
    arrange: deliverAsKcm,
    act: (w) => w.setReference(null),
    condition: 'none',
  },
  {
    id: 'not-managed',
    given: "Someone other than KCM created the HelmRelease, so it does not have KCM's label.",
    arrange: (w) => w.prepare({ other: 1 }),
    act: (w) => w.setReference(),
    ...CREATED,
  },
  {
    id: 'older-kcm',
    given:
      'KCM is downgraded to a version before 1.10, whose CRD prunes `spec.auditPolicy`, so all policy references are lost.',
    arrange: deliverAsOperator,
    act: installOlderKcm,
  },
  {
    id: 'older-kcm-restarted',
    given: 'The operator restarts after the KCM downgrade, and sees clusters that reference no policy.',
    arrange: async (w) => {
      await deliverAsOperator(w);
      await installOlderKcm(w);
    },
    act: (w) => w.s.restartOperator(),
    verify: async (w) => {
      expect((await w.api.get(w.paths.deployment)).spec).not.toHaveProperty('auditPolicy');
      // The operator does not write to the clusters that KCM manages, either.
      expect(w.s.operator.writes.filter(({ resource }) => resource.kind === 'HelmRelease')).toEqual([]);
    },
  },
  {
    id: 'older-kcm-managed',
    given: 'KCM is downgraded to a version before 1.10 while it manages the cluster.',
    arrange: deliverAsKcm,
    act: installOlderKcm,
    condition: 'none',
  },
  {
    id: 'kcm-gone',
    given:
      "KCM is uninstalled, so its Management kind is gone. The operator adopts KCM's ConfigMap without a rollout.",
    arrange: deliverAsKcm,
    act: (w) => w.api.delete(crds('managements.k0rdent.mirantis.com')),
    writes: ['create ControllerRevision', 'patch ConfigMap', 'status'],
    condition: { status: 'True', reason: 'Succeeded' },
    events: ['Normal AuditPolicyConfigMapUpdated'],
  },
]);
