/**
 * The Event reasons for ClusterDeployments and ClusterAuditPolicies. The first five are defined by k0rdent. `npm run generate` writes
 * docs/reference/events.md from this table.
 */
const table = {
  ClusterAuditPolicyError: {
    type: 'Warning',
    meaning: 'The referenced policy is missing, invalid, or not supported by this cluster.',
  },
  AuditPolicyConfigMapError: {
    type: 'Warning',
    meaning: 'The ConfigMap or the HelmRelease values could not be written.',
  },
  AuditPolicyConfigMapCreated: {
    type: 'Normal',
    meaning: 'A policy was delivered to a cluster that had none.',
  },
  AuditPolicyConfigMapUpdated: {
    type: 'Normal',
    meaning: 'Another revision was delivered, or a ConfigMap was adopted.',
  },
  AuditPolicyConfigMapDeleted: {
    type: 'Normal',
    meaning: 'The ConfigMap of a cleared reference was deleted after its retention.',
  },
  AuditPolicyCleared: {
    type: 'Normal',
    meaning: 'The reference was cleared, and the values no longer reference a policy.',
  },
  AuditPolicyConfigMapRepaired: {
    type: 'Warning',
    meaning: 'Another writer changed or deleted the ConfigMap. The deployed revision was restored.',
  },
  SingleControlPlane: {
    type: 'Warning',
    meaning:
      'A change restarts a control plane with one node or an even number of nodes. It was delivered, or it waits for consent (`kubectl audit-policy docs rollouts`).',
  },
  ChangeHalted: {
    type: 'Warning',
    meaning:
      'The same revision has broken another cluster, so it is not delivered to this one. The ClusterAuditPolicy also gets this Event.',
  },
  RolloutFailed: {
    type: 'Warning',
    meaning:
      'The update of this cluster has failed. The ClusterAuditPolicy also gets this Event, unless its revision is halted.',
  },
  RolloutReverted: {
    type: 'Warning',
    meaning: 'The ClusterClass could not apply a revision, so the Cluster has the previous revision again.',
  },
  GuardExpired: {
    type: 'Warning',
    meaning: "A guard has reached its time limit, so a node's last events may be lost.",
  },
  PolicyNotConsumed: {
    type: 'Warning',
    meaning: 'The policy is delivered, but the control plane does not read it or records nothing.',
  },
  RolloutStarted: {
    type: 'Normal',
    meaning: 'On the ClusterAuditPolicy: its clusters need a new revision, and no hold or pause stops it.',
  },
  CanaryPassed: {
    type: 'Normal',
    meaning:
      'On the ClusterAuditPolicy: the first of its clusters has finished its update. A soak time may follow.',
  },
  RolloutFinished: {
    type: 'Normal',
    meaning: 'On the ClusterAuditPolicy: all its clusters have finished their updates.',
  },
  PolicyRefused: {
    type: 'Warning',
    meaning: 'On the ClusterAuditPolicy: it has errors and is delivered to no cluster.',
  },
} as const satisfies Record<string, { type: 'Normal' | 'Warning'; meaning: string }>;

export type EventReason = keyof typeof table;
export const EVENTS: Readonly<Record<EventReason, { type: 'Normal' | 'Warning'; meaning: string }>> = table;
