import * as kinds from '../../src/api/kinds.ts';

/**
 * Series with one sample per minute, in promtool's notation: `0x10` is 0 from minute 0 to minute 10, and `_x10` is ten minutes without
 * samples. Both replicas export a series, unless it has a `pod` label.
 */
export type Series = Record<string, string>;

export interface AlertCase {
  when: string;
  /** Adds to the series of a healthy operator, or replaces them. */
  series: Series;
  /** The duration of the case. */
  minutes: number;
  /** The minute from which no alert may fire. Defaults to 0. */
  silentFrom?: number;
  /** The labels that the alert takes from the series. */
  labels?: Record<string, string>;
}

export const clusters = (state: string): string => `audit_policy_clusters{state="${state}"}`;
const unenrolled = (state: string): string => `audit_policy_unenrolled_clusters{state="${state}"}`;
const watchAge = (kind: string): string => `audit_policy_watch_age_seconds{kind="${kind}"}`;

const REQUIRED_KINDS = [kinds.CLUSTER_DEPLOYMENTS, kinds.CLUSTER_AUDIT_POLICIES, kinds.HELM_RELEASES].map(
  ({ plural }) => plural,
);
const LEADER = 'audit_policy_leader{pod="a"}';
const STANDBY = 'audit_policy_leader{pod="b"}';
const REPAIRS = 'audit_policy_drift_repairs_total{pod="a"}';
const CONFLICTS = 'audit_policy_conflicts_total{pod="a"}';
const ERRORS = 'audit_policy_reconcile_total{pod="a",controller="reports",result="error"}';
const QUEUE = 'audit_policy_workqueue_depth{pod="a",queue="clusters"}';
const UNREADABLE = 'audit_policy_unreadable_namespaces{name="team"}';
const WAIT = 'audit_policy_longest_wait_seconds{}';
const AWAITING = 'audit_policy_clusters_awaiting_canary{}';
const RECORDS_NOTHING =
  'audit_policy_cluster_problem{problem="records-nothing",cluster_namespace="fleet",cluster_name="a"}';
export const UNAUDITED = RECORDS_NOTHING.replace('records-nothing', 'unaudited');
const STUCK = RECORDS_NOTHING.replace('records-nothing', 'stuck');
const GUARD = RECORDS_NOTHING.replace('records-nothing', 'guard');
const GUARD_EXPIRED = RECORDS_NOTHING.replace('records-nothing', 'guard-expired');
const LOG_NOT_KEPT = RECORDS_NOTHING.replace('records-nothing', 'log-not-kept');
const STARTED = 'process_start_time_seconds{}';
const MINIMUM = 'audit_policy_minimum_problems{}';
const EXPIRY = 'audit_policy_webhook_certificate_expiry_timestamp_seconds{}';
const DAY_SECONDS = 24 * 3600;

export const HEALTHY: Series = {
  'up{}': '1x200',
  [LEADER]: '1x200',
  [STANDBY]: '0x200',
  [REPAIRS]: '0x200',
  [CONFLICTS]: '0x200',
  [MINIMUM]: '0x200',
  [EXPIRY]: `${90 * DAY_SECONDS}x200`,
  [clusters('Succeeded')]: '5x200',
  ...Object.fromEntries(REQUIRED_KINDS.map((kind) => [watchAge(kind), '60x200'])),
};

/** For each alert, the `audit_policy_clusters` states that raise it, and within how many minutes. */
export const ALERTED_STATES: Record<string, { minutes: number; states: string[] }> = {
  AuditPolicyRolloutFailed: { minutes: 0, states: ['RolloutFailed', 'ChangeHalted'] },
  AuditPolicyTampering: { minutes: 5, states: ['ConfigMapDiffers', 'ConfigMapNotFound'] },
  AuditPolicyNotConsumed: { minutes: 2, states: ['NotConsumed', 'NothingRecorded'] },
  AuditPolicyNotDelivered: {
    minutes: 30,
    states: [
      ...['InvalidReference', 'PolicyNotFound', 'PolicyRefused', 'PolicyUnfit', 'HashCollision'],
      ...[
        'HelmReleaseNotFound',
        'RemoteTargetUnsupported',
        'ValuesRefused',
        'CanaryDeleted',
        'TestAbandoned',
        'ConsentNeeded',
        'LogNotShipped',
        'InvalidWindow',
        'TargetConflict',
        'PolicyRequired',
        'PolicyDenied',
      ],
      ...['NameConflict', 'FieldConflict', 'Reverted', 'Forbidden', 'WriteRefused'],
      ...['NotWritten', 'OtherContent', 'LeftBehind', 'ControlPlaneUnreadable', 'Pending', 'Other'],
    ],
  },
  AuditPolicyRolloutStalled: {
    minutes: 120,
    states: [
      ...['RollingOut', 'RollInProgress', 'HelmReleasePending', 'HelmReleaseSuspended'],
      ...['TopologyPending', 'ControlPlanePaused', 'ControlPlaneUnwell'],
    ],
  },
};

/** The states that need no alert, each with the reason. */
export const SILENT_STATES: Record<string, string> = {
  Succeeded: 'nothing is wrong',
  Unassigned: 'the cluster references no policy',
  Managed: 'no change of the chart can make this control plane read a policy',
  RemoteTarget: 'the values are right, and the ConfigMap cannot be checked',
  HelmReleaseDeleting: 'the cluster is being deleted',
  ClusterDeleting: 'the cluster is being deleted',
  Paused: 'a user has paused the delivery',
  DryRun: 'a user has asked for a dry run',
  OutsideWindow: 'a user has chosen the hours',
  ChangeHeld: 'a user holds the change back',
  ChangeQueued:
    'a soak may last for days, and a blocking cluster has a state of its own or raises AuditPolicyCanaryBlocked',
};

const OPERATOR_GONE: Series = {
  ...Object.fromEntries(Object.keys(HEALTHY).map((name) => [name, '_x200'])),
  'up{}': '0x200',
};
const ERROR_EVERY_FIVE_MINUTES = Array.from({ length: 10 }, (_, index) => `${index + 1}x4`).join(' ');

/** In a `fires` case, only that alert fires. In an `isSilent` case, no alert fires. */
export const ALERT_CASES: Record<string, { fires: AlertCase[]; isSilent: AlertCase[] }> = {
  AuditPolicyCanaryBlocked: {
    fires: [{ when: 'clusters wait for a stuck canary', series: { [AWAITING]: '2x15' }, minutes: 15 }],
    isSilent: [
      {
        when: 'a revert reaches the namespaces minutes apart',
        series: { [AWAITING]: '2x5 0x10' },
        minutes: 15,
      },
    ],
  },
  AuditPolicyClusterBehind: {
    fires: [
      {
        when: 'a cluster has waited for 15 days',
        series: { [WAIT]: `${15 * DAY_SECONDS}+60x10` },
        minutes: 10,
      },
    ],
    isSilent: [
      {
        when: 'it has waited for two weekly windows',
        series: { [WAIT]: `${14 * DAY_SECONDS}+60x10` },
        minutes: 10,
      },
    ],
  },
  AuditPolicyOperatorDown: {
    fires: [
      { when: 'no replica is up', series: OPERATOR_GONE, minutes: 25 },
      {
        when: 'both replicas answer only between back-offs',
        series: { 'up{}': '1 0x4 '.repeat(9).trim() },
        minutes: 30,
      },
      {
        when: 'both replicas keep restarting between two scrapes',
        series: { [STARTED]: '1x11 2x11 3x11 4x11' },
        minutes: 47,
      },
    ],
    isSilent: [
      {
        when: 'the operator is upgraded, and then rolled back',
        series: { 'up{}': '1x5 0 stale', 'up{pod="c"}': '_x4 0 1x6 0 stale', 'up{pod="d"}': '_x10 0x2 1x60' },
        minutes: 60,
      },
      {
        when: 'both replicas restart once',
        series: { 'up{}': '1x5 0 1x60', [STARTED]: '1x6 2x60' },
        minutes: 60,
      },
      { when: 'one replica is up', series: { 'up{}': '_x200', 'up{pod="c"}': '1x30' }, minutes: 30 },
      { when: 'the outage is short', series: { 'up{}': '0x8 1x30' }, minutes: 30 },
    ],
  },
  AuditPolicyOperatorNoLeader: {
    fires: [{ when: 'no replica is the leader', series: { [LEADER]: '0x10' }, minutes: 6 }],
    isSilent: [
      { when: 'the standby takes over', series: { [LEADER]: '0x20', [STANDBY]: '0x2 1x20' }, minutes: 20 },
    ],
  },
  AuditPolicyOperatorWatchOld: {
    fires: [
      {
        when: 'a watch receives no data',
        series: { [watchAge('configmaps')]: '0+60x30' },
        minutes: 22,
        labels: { kind: 'configmaps' },
      },
      ...REQUIRED_KINDS.map((kind) => ({
        when: `the ${kind} CRD is deleted`,
        series: { [watchAge(kind)]: '60x5 stale' },
        minutes: 30,
        labels: { kind },
      })),
    ],
    isSilent: [
      {
        when: 'the ages of two replicas add up',
        series: { [watchAge('configmaps')]: '800x30' },
        minutes: 30,
      },
      { when: 'Cluster API is removed', series: { [watchAge('clusters')]: '60x5 stale' }, minutes: 40 },
      {
        when: 'a deleted CRD is reinstalled',
        series: { [watchAge('helmreleases')]: '60x5 stale _x10 60x30' },
        minutes: 40,
      },
    ],
  },
  AuditPolicyNamespaceUnreadable: {
    fires: [
      { when: 'a Role is missing', series: { [UNREADABLE]: '1x20' }, minutes: 16, labels: { name: 'team' } },
    ],
    isSilent: [{ when: 'the Role is created late', series: { [UNREADABLE]: '1x12 stale' }, minutes: 30 }],
  },
  AuditPolicyOperatorFailing: {
    fires: [
      {
        when: 'one object keeps failing at the maximum back-off',
        series: { [ERRORS]: ERROR_EVERY_FIVE_MINUTES },
        minutes: 40,
        labels: { controller: 'reports' },
      },
    ],
    isSilent: [{ when: 'a burst of errors ends', series: { [ERRORS]: '0+500x10 5000x50' }, minutes: 60 }],
  },
  AuditPolicyQueueStuck: {
    fires: [
      {
        when: 'the queue stays long',
        series: { [QUEUE]: '101x40' },
        minutes: 31,
        labels: { queue: 'clusters' },
      },
    ],
    isSilent: [
      { when: 'a new leader drains its queue', series: { [QUEUE]: '5000-250x20 0x20' }, minutes: 40 },
    ],
  },
  AuditPolicyTampering: {
    fires: [
      { when: 'the operator repairs a ConfigMap', series: { [REPAIRS]: '0x20 1x10' }, minutes: 22 },
      {
        when: 'a new Pod repairs a ConfigMap before its first scrape',
        series: { 'audit_policy_drift_repairs_total{pod="c"}': '_x20 1x10' },
        minutes: 22,
      },
    ],
    isSilent: [
      {
        when: 'a new Pod has repaired nothing',
        series: { 'audit_policy_drift_repairs_total{pod="c"}': '_x20 0x10' },
        minutes: 30,
      },
      {
        when: 'scrapes resume long after a repair',
        series: { [REPAIRS]: '1x20 _x20 1x20' },
        silentFrom: 20,
        minutes: 60,
      },
      {
        when: "the cache lags behind KCM's writes",
        series: { [clusters('ConfigMapNotFound')]: '0x5 1 0x10' },
        minutes: 15,
      },
    ],
  },
  AuditPolicyContested: {
    fires: [{ when: 'conflicts repeat', series: { [CONFLICTS]: '0x30 1+1x10' }, minutes: 36 }],
    isSilent: [{ when: 'two conflicts happen', series: { [CONFLICTS]: '0x30 2x30' }, minutes: 60 }],
  },
  AuditPolicyRolloutFailed: {
    fires: [{ when: 'a canary fails', series: { [clusters('RolloutFailed')]: '0x5 1x5' }, minutes: 6 }],
    isSilent: [
      {
        when: 'the failed cluster belongs to another release',
        series: { 'audit_policy_clusters{state="RolloutFailed",service="other-metrics"}': '1x10' },
        minutes: 10,
      },
    ],
  },
  AuditPolicyRolloutStalled: {
    fires: [
      { when: 'no cluster finishes', series: { [clusters('RollingOut')]: '1x130' }, minutes: 121 },
      ...Object.entries({
        'one cluster is created': '50x110 51x90',
        'others keep finishing': '50+1x200',
      }).map(([event, succeeded]) => ({
        when: `an update is stuck while ${event}`,
        series: {
          [clusters('RollingOut')]: '1x200',
          [STUCK]: '_x30 1x170',
          [clusters('Succeeded')]: succeeded,
        },
        minutes: 150,
        labels: { cluster_namespace: 'fleet', cluster_name: 'a' },
      })),
      {
        when: 'one cluster cannot start while others come and go',
        series: { [clusters('ControlPlaneUnwell')]: '1x150', [clusters('Succeeded')]: '1x50 2x50 1x50' },
        minutes: 121,
      },
    ],
    isSilent: [
      {
        when: 'a large fleet makes progress',
        series: { [clusters('RollingOut')]: '1x150', [clusters('Succeeded')]: '1x50 2x50 3x50' },
        minutes: 150,
      },
    ],
  },
  AuditPolicyNotDelivered: {
    fires: [
      {
        when: 'a reference is misspelled',
        series: { [clusters('PolicyNotFound')]: '1x40' },
        minutes: 31,
        labels: { state: 'PolicyNotFound' },
      },
    ],
    isSilent: [
      {
        when: 'a new cluster passes through two states',
        series: { [clusters('PolicyNotFound')]: '1x20 0x40', [clusters('NotWritten')]: '0x20 1x20 0x20' },
        minutes: 60,
      },
    ],
  },
  AuditPolicyNotConsumed: {
    fires: [
      {
        when: 'a cluster stops auditing after its rollout',
        series: { [UNAUDITED]: '_x29 1x10' },
        minutes: 32,
        labels: { cluster_namespace: 'fleet', cluster_name: 'a' },
      },
    ],
    isSilent: [
      {
        when: 'Cluster API applies a new policy late',
        series: { [UNAUDITED]: '_x5 1x1 stale' },
        minutes: 30,
      },
    ],
  },
  AuditPolicyRecordsNothing: {
    fires: [
      {
        when: 'a cluster references such a policy',
        series: { [RECORDS_NOTHING]: '1x5' },
        minutes: 1,
        labels: { cluster_namespace: 'fleet', cluster_name: 'a' },
      },
    ],
    isSilent: [
      {
        when: 'the policy has been fixed',
        series: { [RECORDS_NOTHING]: '1x5 stale' },
        minutes: 20,
        silentFrom: 7,
      },
    ],
  },
  AuditPolicyGuardBlocksDrain: {
    fires: [
      {
        when: 'a guard has blocked a drain for 15 minutes',
        series: { [GUARD]: '1x20' },
        minutes: 16,
        labels: { cluster_namespace: 'fleet', cluster_name: 'a' },
      },
    ],
    isSilent: [
      { when: 'the store is back after ten minutes', series: { [GUARD]: '1x10 stale' }, minutes: 30 },
    ],
  },
  AuditPolicyGuardExpired: {
    fires: [
      {
        when: 'a guard has reached its limit',
        series: { [GUARD_EXPIRED]: '1x5' },
        minutes: 1,
        labels: { cluster_namespace: 'fleet', cluster_name: 'a' },
      },
    ],
    isSilent: [
      {
        when: 'a user has acknowledged that',
        series: { [GUARD_EXPIRED]: '1x5 stale' },
        minutes: 20,
        silentFrom: 7,
      },
    ],
  },
  AuditPolicyLogNotKept: {
    fires: [
      { when: "a cluster's next edit would delete its log", series: { [LOG_NOT_KEPT]: '1x70' }, minutes: 61 },
    ],
    isSilent: [
      {
        when: 'a new cluster gets its shipping within the hour',
        series: { [LOG_NOT_KEPT]: '1x50 stale' },
        minutes: 70,
      },
    ],
  },
  AuditPolicyClusterNotEnrolled: {
    fires: [{ when: 'a Cluster is overdue', series: { [unenrolled('overdue')]: '1x10' }, minutes: 6 }],
    isSilent: [
      {
        when: 'there is always some new Cluster',
        series: { [unenrolled('new')]: '1x180', [unenrolled('overdue')]: '0x180' },
        minutes: 180,
      },
      {
        when: 'a ClusterDeployment is recreated',
        series: { [unenrolled('overdue')]: '1x3 0x20' },
        minutes: 20,
      },
    ],
  },
  AuditPolicyMinimumIgnored: {
    fires: [{ when: 'a key is unreadable', series: { [MINIMUM]: '1x20' }, minutes: 16 }],
    isSilent: [{ when: 'the key is fixed quickly', series: { [MINIMUM]: '1x12 0x20' }, minutes: 30 }],
  },
  AuditPolicyWebhookCertificateExpires: {
    fires: [{ when: 'six days are left', series: { [EXPIRY]: `${6 * DAY_SECONDS}x70` }, minutes: 61 }],
    isSilent: [{ when: 'eight days are left', series: { [EXPIRY]: `${8 * DAY_SECONDS}x70` }, minutes: 70 }],
  },
};
