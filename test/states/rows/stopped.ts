import { UPDATED, defineRows } from '../define-rows.ts';

const group = 'Stopped by annotation or dry run';
const PAUSED = { 'auditpolicy.dev/paused': 'true' };

/** Rows in which a user has told the operator to leave a cluster alone. */
export const stoppedRows = defineRows({ group }, [
  {
    id: 'paused',
    given: 'Someone pauses a ClusterDeployment that has the desired policy.',
    arrange: (w) => w.deliver(),
    act: (w) => w.annotateDeployment(PAUSED),
    condition: { status: 'True', reason: 'Paused' },
    message:
      'ClusterDeployment "paused": paused by annotation auditpolicy.dev/paused. Nothing is written. Revision <deployed> is deployed.',
  },
  {
    id: 'policy-paused',
    given: 'Someone pauses a policy, and edits it.',
    arrange: async (w) => {
      await w.deliver();
      await w.annotatePolicy(PAUSED);
      await w.waitForCondition('True', 'Paused');
    },
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'Paused' },
    message:
      'ClusterAuditPolicy "policy-paused-policy": paused by annotation auditpolicy.dev/paused. Nothing is written. Revision <deployed> is deployed. Revision <hash> is desired.',
  },
  {
    id: 'pause-ends',
    given: 'Someone unpauses the edited policy.',
    arrange: async (w) => {
      await w.deliver();
      await w.annotateDeployment(PAUSED);
      await w.waitForCondition('True', 'Paused');
      await w.editPolicy();
      await w.waitForCondition('False', 'Paused');
    },
    act: (w) => w.annotateDeployment({ 'auditpolicy.dev/paused': null }),
    ...UPDATED,
  },
  {
    id: 'paused-first',
    given: 'A cluster is paused before its first delivery.',
    arrange: (w) => w.prepare(),
    act: (w) => w.patchDeployment({ metadata: { annotations: PAUSED }, spec: { auditPolicy: w.policy } }),
    condition: { status: 'False', reason: 'Paused' },
    message:
      'ClusterDeployment "paused-first": paused by annotation auditpolicy.dev/paused. This cluster has no audit policy, so it records nothing. Nothing is written. No policy is deployed. Revision <hash> is desired.',
    deployed: 'nothing',
  },
  {
    id: 'paused-tampered',
    given: 'Someone changes the ConfigMap of a paused cluster. The operator does not even repair it.',
    arrange: async (w) => {
      await w.deliver();
      await w.annotateDeployment(PAUSED);
      await w.waitForCondition('True', 'Paused');
    },
    act: (w) => w.patchConfigMap({ data: { policy: 'x' } }),
    condition: { status: 'False', reason: 'Paused' },
    message:
      'ClusterDeployment "paused-tampered": paused by annotation auditpolicy.dev/paused. Nothing is written. Revision <deployed> is deployed.',
    deployed: 'other',
    verify: async (w) => expect((await w.readDeployed()).content).toBe('x'),
  },
  {
    id: 'paused-cleared',
    given: 'Someone clears the reference of a paused cluster.',
    arrange: async (w) => {
      await w.deliver();
      await w.annotateDeployment(PAUSED);
      await w.waitForCondition('True', 'Paused');
    },
    act: (w) => w.setReference(null),
    condition: { status: 'False', reason: 'Paused' },
    message:
      'ClusterDeployment "paused-cleared": paused by annotation auditpolicy.dev/paused. Nothing is written. Revision <deployed> is deployed.',
  },
  {
    id: 'paused-nothing',
    given: 'A paused cluster references no policy and has none deployed.',
    arrange: (w) => w.prepare(),
    act: (w) => w.annotateDeployment(PAUSED),
    condition: 'none',
    deployed: 'nothing',
  },
  {
    id: 'dry-run',
    given: '`spec.dryRun` is true before the first delivery.',
    arrange: (w) => w.prepare(),
    act: (w) => w.patchDeployment({ spec: { dryRun: true, auditPolicy: w.policy } }),
    condition: { status: 'False', reason: 'DryRun' },
    message:
      'ClusterDeployment "dry-run": spec.dryRun is true. Nothing is written. No policy is deployed. Revision <hash> is desired.',
    deployed: 'nothing',
  },
  {
    id: 'dry-run-later',
    given: '`spec.dryRun` becomes true while the desired policy is deployed.',
    arrange: (w) => w.deliver(),
    act: (w) => w.patchDeployment({ spec: { dryRun: true } }),
    condition: { status: 'True', reason: 'DryRun' },
    message:
      'ClusterDeployment "dry-run-later": spec.dryRun is true. Nothing is written. Revision <deployed> is deployed.',
  },
]);
