import { UPDATED, defineRows } from '../define-rows.ts';
import type { World } from '../world.ts';

const group = 'Deleted and recreated';

/** Edits the policy and starts its rollout: the values reference the second revision, and Flux has begun to apply it. */
async function setUpOpenRollout(w: World): Promise<void> {
  await w.deliver();
  w.pauseFlux();
  await w.editPolicy();
  await w.waitForDesiredHash();
  await w.waitForCondition('True', 'Succeeded');
  await w.s.flux.begin(w.namespace, w.name);
}

async function expectNewUid(w: World): Promise<void> {
  const { uid } = (await w.api.get(w.paths.deployment)).metadata;
  const annotations = (await w.configMap())?.metadata.annotations;
  expect(annotations).toMatchObject({ 'auditpolicy.dev/cluster-deployment-uid': uid });
}

/** Rows about ClusterDeployments that are deleted and recreated. */
export const recreatedRows = defineRows({ group }, [
  {
    id: 'deployment-deleted',
    given: 'The ClusterDeployment is deleted, but its HelmRelease stays.',
    arrange: (w) => w.deliver(),
    act: (w) => w.deleteDeployment(),
    condition: 'none',
  },
  {
    id: 'deployment-deleted-changed',
    given:
      'Someone changes the ConfigMap of a deleted ClusterDeployment. The operator does not repair it, because the cluster is unmanaged.',
    arrange: async (w) => {
      await w.deliver();
      await w.deleteDeployment();
    },
    act: (w) => w.patchConfigMap({ data: { policy: 'x' } }),
    condition: 'none',
    deployed: 'other',
    verify: async (w) => expect((await w.readDeployed()).content).toBe('x'),
  },
  {
    id: 'deployment-deleting',
    given: 'The ClusterDeployment is being deleted, a finalizer keeps it, and someone edits the policy.',
    arrange: async (w) => {
      await w.deliver();
      await w.patchDeployment({ metadata: { finalizers: ['example.com/hold'] } });
      w.addCleanup(() => w.patchDeployment({ metadata: { finalizers: null } }));
      await w.deleteDeployment();
      await w.waitUntilIdle();
    },
    act: (w) => w.editPolicy(),
  },
  {
    id: 'deployment-made-again',
    given: 'The ClusterDeployment is deleted during a rollout, and recreated with the same name and policy.',
    arrange: async (w) => {
      await setUpOpenRollout(w);
      await w.deleteDeployment();
      await w.waitUntilIdle();
    },
    act: (w) => w.createDeployment(),
    writes: ['patch ConfigMap', 'status'],
    condition: { status: 'True', reason: 'Succeeded' },
    requeue: 'at the roll deadline',
    verify: expectNewUid,
  },
  {
    id: 'deployment-made-again-otherwise',
    given:
      'The ClusterDeployment is recreated with another policy during a rollout. The new policy waits for the rollout.',
    arrange: async (w) => {
      await setUpOpenRollout(w);
      await w.createOtherPolicy([{ level: 'None', users: [w.name] }, ...w.first]);
      await w.deleteDeployment();
      await w.waitUntilIdle();
    },
    act: (w) => w.createDeployment({ auditPolicy: w.otherPolicy }),
    condition: { status: 'False', reason: 'RollInProgress' },
    requeue: 'at the roll deadline',
  },
  {
    id: 'deployment-made-again-bare',
    given:
      'The ClusterDeployment is recreated without a policy after the rollout, and opts out. The operator clears the old values.',
    arrange: async (w) => {
      await w.deliver();
      await w.deleteDeployment();
      await w.waitUntilIdle();
    },
    act: (w) => w.createDeployment({ auditPolicy: null }, { 'auditpolicy.dev/default': 'false' }),
    writes: ['patch ConfigMap', 'apply HelmRelease'],
    condition: 'none',
    events: ['Normal AuditPolicyCleared'],
    requeue: 'when the retention has passed',
    deployed: 'nothing',
  },
  {
    id: 'deployment-made-again-in-retention',
    given:
      "The ClusterDeployment is recreated with another policy during the old ConfigMap's retention period.",
    arrange: async (w) => {
      await w.deliver({ other: 1 });
      await w.setReference(null);
      await w.waitForNoCondition();
      await w.waitUntilSettled();
      await w.deleteDeployment();
      await w.createOtherPolicy();
    },
    act: (w) => w.createDeployment({ auditPolicy: w.otherPolicy }),
    ...UPDATED,
    events: ['Normal AuditPolicyConfigMapCreated'],
    verify: expectNewUid,
  },
  {
    id: 'all-made-again',
    given:
      'The ClusterDeployment and HelmRelease are recreated with another policy while the old ConfigMap still exists.',
    arrange: async (w) => {
      await w.deliver();
      await w.deleteDeployment();
      await w.api.delete(w.paths.release);
      await w.createOtherPolicy();
      await w.createRelease({ other: 1 });
    },
    act: (w) => w.createDeployment({ auditPolicy: w.otherPolicy }),
    ...UPDATED,
    events: ['Normal AuditPolicyConfigMapCreated'],
    verify: expectNewUid,
  },
]);
