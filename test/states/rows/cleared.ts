import { CREATED, REPAIRED, defineRows } from '../define-rows.ts';
import type { World } from '../world.ts';
import { setUpAdopted } from './ownership.ts';
import { setUpGivenUp } from './other-writers.ts';

const group = 'The reference is cleared';
const RETENTION_PASSED_MINUTES = 61;
const WEBHOOK_DENIAL = 'admission webhook denied the request: clusterConfiguration: cannot be removed';

/** Clears the reference while Flux is paused, so that the release has not settled without the reference. */
async function clearBeforeFluxSettles(w: World): Promise<void> {
  await w.deliver();
  w.pauseFlux();
  await w.setReference(null);
  await w.waitForNoCondition();
}

async function clearReference(w: World, values: Record<string, unknown> = { other: 1 }): Promise<void> {
  await w.deliver(values);
  await w.setReference(null);
  await w.waitForNoCondition();
  await w.waitUntilSettled();
}

/** Rows about an empty or absent `spec.auditPolicy`. The operator first removes the values and, much later, the ConfigMap. */
export const clearedRows = defineRows({ group }, [
  {
    id: 'cleared',
    given: 'The reference is cleared while the operator owns the values and the ConfigMap.',
    arrange: (w) => w.deliver({ audit: { logPath: '-' }, other: 1 }),
    act: (w) => w.setReference(null),
    writes: ['patch ConfigMap', 'apply HelmRelease', 'status'],
    condition: 'none',
    events: ['Normal AuditPolicyCleared'],
    requeue: 'when the retention has passed',
    deployed: 'nothing',
    eventMessage:
      'HelmRelease "cleared": hash <hash> removed from the values. The ConfigMap will be deleted later.',
    verify: async (w) => {
      expect((await w.release()).spec?.values).toEqual({ audit: { logPath: '-' }, other: 1 });
      expect((await w.readDeployed()).content).toContain('cleared');
    },
  },
  {
    id: 'cleared-one-node',
    given:
      'The reference is cleared on a control plane with one node or an even number of nodes. Clearing also restarts it.',
    arrange: (w) => w.deliver({ controlPlaneNumber: 1 }),
    act: (w) => w.setReference(null),
    writes: ['patch ConfigMap', 'apply HelmRelease', 'status'],
    condition: 'none',
    // The delivery has already emitted this Event, so the operator only increments its count.
    events: ['Warning SingleControlPlane'],
    requeue: 'when the retention has passed',
    deployed: 'nothing',
  },
  {
    id: 'retention-passed',
    given: 'Flux has applied the values without the reference, and the retention period (1 hour) has passed.',
    arrange: (w) => clearReference(w),
    act: (w) => w.advanceMinutes(RETENTION_PASSED_MINUTES),
    writes: ['delete ConfigMap'],
    condition: 'none',
    events: ['Normal AuditPolicyConfigMapDeleted'],
    deployed: 'nothing',
    eventMessage:
      'ConfigMap "retention-passed-audit-policy": deleted. The cluster no longer uses it, and its retention period has ended.',
    verify: async (w) => expect(await w.configMap()).toBeUndefined(),
  },
  {
    id: 'retention-passed-edited',
    given: 'The retention period has passed, and someone changed the ConfigMap content during it.',
    arrange: async (w) => {
      await clearReference(w);
      await w.patchConfigMap({ data: { policy: 'x' } });
    },
    act: (w) => w.advanceMinutes(RETENTION_PASSED_MINUTES),
    writes: ['delete ConfigMap'],
    condition: 'none',
    events: ['Normal AuditPolicyConfigMapDeleted'],
    deployed: 'nothing',
    verify: async (w) => expect(await w.configMap()).toBeUndefined(),
  },
  {
    id: 'retention-unsettled',
    given:
      'The retention period has passed, but Flux has not finished, so a node may still mount the ConfigMap.',
    arrange: clearBeforeFluxSettles,
    act: (w) => w.advanceMinutes(RETENTION_PASSED_MINUTES),
    writes: ['patch ConfigMap', 'status'],
    condition: { status: 'Unknown', reason: 'RollingOut' },
    message:
      'The removal of the policy has not reached all control-plane nodes yet. The state of its nodes is unknown. Flux did not finish in time. Check HelmRelease "retention-unsettled", and that helm-controller is running.',
  },
  {
    id: 'removal-fails',
    given: 'Flux cannot apply the values without the reference, because a provider webhook denies them.',
    arrange: clearBeforeFluxSettles,
    act: (w) => w.failUpgrade('stalled', `${'cannot patch "control-plane": '.repeat(10)}${WEBHOOK_DENIAL}`),
    condition: { status: 'False', reason: 'RolloutFailed' },
    message:
      'The removal of the policy: Flux could not apply it (Stalled (RetriesExceeded): …admission webhook denied the request: clusterConfiguration: cannot be removed). Fix the cause, then make Flux retry with "kubectl annotate --overwrite helmrelease -n <namespace> removal-fails reconcile.fluxcd.io/requestedAt=retry-1 reconcile.fluxcd.io/resetAt=retry-1 --field-manager=flux-client-side-apply".',
    events: ['Warning RolloutFailed'],
    requeue: 'at the roll deadline',
    deployed: 'nothing',
  },
  {
    id: 'named-again',
    given: 'The cluster references a policy again before the retention period has passed.',
    arrange: (w) => clearReference(w),
    act: (w) => w.setReference(),
    ...CREATED,
    writes: ['patch ConfigMap', 'apply HelmRelease', 'status'],
    verify: async (w) => {
      const annotations = (await w.configMap())?.metadata.annotations;
      expect(annotations).not.toHaveProperty(['auditpolicy.dev/released-at']);
    },
  },
  {
    id: 'named-again-edited',
    given:
      'The cluster references a policy again, but someone has changed the ConfigMap content in the meantime.',
    arrange: async (w) => {
      await clearReference(w);
      await w.patchConfigMap({ data: { policy: 'x' } });
    },
    act: (w) => w.setReference(),
    ...CREATED,
    writes: ['patch ConfigMap', 'apply HelmRelease', 'status'],
  },
  {
    id: 'named-again-empty',
    given:
      'The cluster references a policy again. The values are empty, but their creator still owns the empty map.',
    arrange: async (w) => {
      await clearReference(w, {});
      expect((await w.release()).spec?.values ?? {}).toEqual({});
    },
    act: (w) => w.setReference(),
    ...CREATED,
    writes: ['patch ConfigMap', 'apply HelmRelease (refused)', 'apply HelmRelease', 'status'],
  },
  {
    id: 'cleared-suspended',
    given: 'The reference is cleared while the HelmRelease is suspended.',
    arrange: async (w) => {
      await w.deliver();
      await w.patchRelease({ spec: { suspend: true } });
      await w.waitUntilIdle();
    },
    act: (w) => w.setReference(null),
    condition: { status: 'False', reason: 'HelmReleaseSuspended' },
    message:
      'HelmRelease "cleared-suspended": hash <deployed> is still in the values. The removal of the policy waits, because HelmRelease "cleared-suspended" is suspended. Resume the HelmRelease with "kubectl patch helmrelease -n <namespace> cleared-suspended --type=merge -p \'spec: {suspend: false}\'", or in Git if it is suspended there.',
  },
  {
    id: 'cleared-suspended-changed',
    given:
      'Someone changes the ConfigMap while a suspension delays clearing. The operator repairs it, because the values still reference it.',
    arrange: async (w) => {
      await w.deliver();
      await w.patchRelease({ spec: { suspend: true } });
      await w.waitUntilIdle();
      await w.setReference(null);
      await w.waitForCondition('False', 'HelmReleaseSuspended');
    },
    act: (w) => w.patchConfigMap({ data: { policy: 'x' } }),
    ...REPAIRED,
  },
  {
    id: 'cleared-rolling',
    given: 'The reference is cleared while Flux is still rolling out the policy.',
    arrange: async (w) => {
      await w.deliver();
      w.pauseFlux();
      await w.editPolicy();
      await w.waitForDesiredHash();
      await w.s.flux.begin(w.namespace, w.name);
    },
    act: (w) => w.setReference(null),
    condition: { status: 'False', reason: 'RollInProgress' },
    message:
      'HelmRelease "cleared-rolling": hash <deployed> is still in the values. The removal of the policy waits until the update to <deployed> is finished.',
    requeue: 'at the roll deadline',
  },
  {
    id: 'named-again-rolling',
    given: 'The cluster references a policy again while Flux rolls out the values without one.',
    arrange: clearBeforeFluxSettles,
    act: (w) => w.setReference(),
    condition: { status: 'False', reason: 'RollInProgress' },
    message:
      'Revision <hash> waits until the update that removes the policy is finished. This cluster has no audit policy, so it records nothing.',
    requeue: 'at the roll deadline',
    deployed: 'nothing',
  },
  {
    id: 'cleared-owned-by-another',
    given: 'Another field manager owns part of the reference.',
    arrange: async (w) => {
      await w.deliver();
      const { hash } = await w.readDeployed();
      await w.api.apply(
        w.paths.release,
        {
          apiVersion: 'helm.toolkit.fluxcd.io/v2',
          kind: 'HelmRelease',
          metadata: { name: w.name },
          spec: { values: { audit: { policyRef: { hash } } } },
        },
        { fieldManager: 'kustomize-controller' },
      );
    },
    act: (w) => w.setReference(null),
    condition: { status: 'False', reason: 'FieldConflict' },
    message:
      'HelmRelease "cleared-owned-by-another": hash <deployed> is still in the values. The reference is owned by "kustomize-controller". Remove spec.values.audit.policyRef from its source, such as a manifest in Git.',
  },
  {
    id: 'cleared-after-takeover',
    given: 'KCM left the reference behind, and it matches the deployed revision exactly.',
    arrange: setUpAdopted,
    act: (w) => w.setReference(null),
    writes: ['patch ConfigMap', 'patch HelmRelease', 'status'],
    condition: 'none',
    events: ['Normal AuditPolicyCleared'],
    requeue: 'when the retention has passed',
    deployed: 'nothing',
    verify: async (w) => expect((await w.release()).spec?.values).toEqual({ audit: { logPath: '-' } }),
  },
  {
    id: 'never-named',
    given:
      'The cluster never referenced a policy, but someone has written a similar reference into the values.',
    arrange: async (w) => {
      await w.createRelease({
        audit: { policyRef: { name: `${w.name}-audit-policy`, key: 'policy', hash: '0badcafe' } },
      });
    },
    act: (w) => w.createDeployment({ auditPolicy: null }),
    condition: 'none',
  },
  {
    id: 'cleared-no-release',
    given: 'The reference is cleared, and there is no HelmRelease.',
    arrange: async (w) => {
      await w.createPolicy();
      await w.createDeployment();
      await w.waitForCondition('False', 'HelmReleaseNotFound');
    },
    act: (w) => w.setReference(null),
    writes: ['status'],
    condition: 'none',
    deployed: 'nothing',
  },
  {
    id: 'cleared-release-deleting',
    given: 'The reference is cleared while the HelmRelease is being deleted.',
    arrange: async (w) => {
      await w.deliver();
      await w.patchRelease({ metadata: { finalizers: ['finalizers.fluxcd.io'] } });
      w.addCleanup(() => w.patchRelease({ metadata: { finalizers: null } }));
      await w.api.delete(w.paths.release);
      await w.waitForCondition('False', 'HelmReleaseDeleting');
    },
    act: (w) => w.setReference(null),
    writes: ['status'],
    condition: 'none',
  },
  {
    id: 'cleared-after-reverts',
    given: 'Another writer has already removed the reference, so only the ConfigMap is left.',
    arrange: setUpGivenUp,
    act: (w) => w.setReference(null),
    writes: ['patch ConfigMap', 'status'],
    condition: 'none',
    requeue: 'when the retention has passed',
    deployed: 'nothing',
  },
  {
    id: 'cleared-dry-run',
    given: 'The reference is cleared, and `spec.dryRun` becomes true at the same time.',
    arrange: (w) => w.deliver(),
    act: (w) => w.patchDeployment({ spec: { auditPolicy: null, dryRun: true } }),
    writes: ['status'],
    condition: 'none',
  },
  {
    id: 'cleared-remote',
    given: 'The HelmRelease has been given a remote target since the delivery.',
    arrange: async (w) => {
      await w.deliver();
      await w.api.patchStatus(w.paths.deployment, { region: 'eu' });
      await w.waitForCondition('False', 'RemoteTargetUnsupported');
    },
    act: (w) => w.setReference(null),
    condition: { status: 'False', reason: 'RemoteTargetUnsupported' },
    message:
      'HelmRelease "cleared-remote": hash <deployed> is still in the values. The release goes to region "eu" (status.region). Remote targets are not supported.',
  },
]);
