import type { ConditionContent } from '../../api/condition.ts';
import type { EventReason } from '../../api/events.ts';
import type { KubernetesVersion } from '../../policy/kubernetes-version.ts';
import type { Reason } from '../../api/reasons.ts';
import type { ClusterAuditPolicy } from './objects/audit-policy.ts';
import type { ClusterAuditReport } from './objects/audit-report.ts';
import type { CapiCluster } from './objects/capi-cluster.ts';
import type { ClusterDeployment } from './objects/cluster-deployment.ts';
import type { RolloutEntry } from './objects/changes.ts';
import type { HelmReleaseVersion, Owner, PolicyConfigMap, Reverts } from './objects/config-map.ts';
import type { ControlPlane } from './objects/control-plane.ts';
import type { HelmRelease, PolicyRef, Release } from './objects/helm-release.ts';
import type { NodeReport } from './objects/nodes.ts';
import type { Canary, Halt, StoredRevision } from './objects/revision.ts';

/** Everything that decides about one cluster, as one value. */
export interface Observed {
  /** Epoch milliseconds. */
  now: number;
  /**
   * End of the last outage of the API server, epoch milliseconds; `now` while it lasts. No rollout could finish in that time, so it
   * does not count for deadlines.
   */
  unreachableUntil?: number;
  /** KCM >= 1.10 runs here and knows `spec.auditPolicy`. */
  kcmPresent: boolean;
  deployment: ClusterDeployment;
  /** The CRD forbids edits of a policy's spec, as KCM's does. */
  arePoliciesImmutable?: boolean;
  /** The policy that the deployment names, when it exists. */
  policy?: ClusterAuditPolicy;
  helmRelease?: HelmRelease;
  /** The ConfigMap of our name, of any writer. */
  configMap?: PolicyConfigMap;
  capiCluster?: CapiCluster;
  /** Beside KCM, the report holds the rollout record. */
  report?: ClusterAuditReport;
  /** Its control plane, when it was read. */
  controlPlaneStatus?: ControlPlaneStatus;
  /** Absent when no time was measured: then no deadline is exceeded. */
  elapsed?: Elapsed;
  /** The other clusters; absent when they do not matter. */
  fleet?: OtherClusters;
  /** This process has sent values of this cluster without a confirmation that they were written. */
  isValuesWriteUnfinished?: boolean;
  /** The sha256 of each revision that is kept in the namespace. */
  storedRevisions: readonly string[];
  /** Those of them that have a halt or a canary. */
  annotatedRevisions?: readonly StoredRevision[];
  /**
   * The parts that a command could not read. They may exist although their fields are absent, so their absence proves no success. The
   * operator does not set this: it waits until it can list every kind, and `evidence` has its other failures.
   */
  unread?: readonly OptionalPart[];
}

/** A part of a cluster that a command can do without. `cluster` is the Cluster API Cluster, and `controlPlane` includes its nodes. */
export type OptionalPart = 'cluster' | 'controlPlane' | 'report' | 'revisions';

/** The control plane of a cluster as it was last read. */
export interface ControlPlaneStatus {
  /** Absent when the object does not exist or cannot be read. */
  controlPlane?: ControlPlane;
  /** Absent when the nodes were not read. */
  nodes?: NodeReport;
  /** The API server did not answer. */
  isUnanswered?: true;
  /** The permission that a read lacked, such as `list machines.cluster.x-k8s.io`. */
  missingPermission?: string;
  /** The API server serves the kind only in versions that the operator does not know. */
  isVersionUnknown?: true;
}

/** Durations by the monotonic clock of this process. They begin again after a restart. */
export interface Elapsed {
  /** Since the current values were seen, or since the control plane began to act on them. */
  rolloutMs: number;
  /** Since a problem of the cluster itself has stopped the rollout; 0 without one. */
  obstructedMs: number;
  /** Since Cluster API lost the API server; 0 while it answers. */
  apiServerLostMs: number;
  /** Since Flux reported success; 0 until then. */
  settledMs: number;
  /** The most nodes that were ready with the revision at one time. Each of them extends the deadline. */
  updatedNodes: number;
  /** When the node that the rollout waits for was first seen, epoch milliseconds. */
  waitingSinceMs?: number;
}

/** The other clusters, as far as they decide whether a cluster may change now. */
export interface OtherClusters {
  /** ClusterDeployments that the operator knows. */
  clusters: number;
  /** Those of the others that are changing. */
  changing: number;
  gate?: Gate | undefined;
  /** The revision that the cluster should run, and the one in its record. */
  desired?: RevisionState;
  recorded?: RevisionState;
}

/**
 * The clusters that must go first with the desired revision.
 * - `wave`: those of a lower wave
 * - `canary`: the one that has to promote it
 * - `stuckCanary`: the canary has missed its deadline without a result
 * - `lostCanary`: the canary was deleted, so a user must choose another
 */
export type Gate = 'wave' | 'canary' | 'stuckCanary' | 'lostCanary';

/** A policy revision in the whole fleet. */
export interface RevisionState {
  /** A canary has finished it. In the plan of a cluster, that canary also has the same control-plane kind. */
  isPromoted: boolean;
  /** A cluster of the same control-plane kind waits for it, or is changing to it. */
  hasCandidate?: boolean;
  /** The halt that is in effect. */
  halt?: Halt | undefined;
  /** When the last halt ended, epoch milliseconds. */
  haltEndedMs?: number | undefined;
}

/** The settings of the administrator. */
export interface PlanSettings {
  assumedVersion: KubernetesVersion;
  rollDeadlineMs: number;
  configMapRetentionMs: number;
  /** Limits the clusters that change at the same time; 0 means no limit. By default 10, or 1 % of the clusters if that is more. */
  maxConcurrentChanges?: number;
  /** One cluster must finish a new revision before others get it. */
  canary: boolean;
  /** The clusters that share a canary, waves and halts: all that want a revision, or those of one namespace. */
  rolloutScope: 'fleet' | 'namespace';
  /** `consent`: a k0s control plane of one node or an even number changes only when a user says so. */
  singleControlPlane: 'consent' | 'warn';
  /** How often to poll for changes that no watch reports. */
  pollIntervalMs: number;
}

/** Condition `ClusterAuditPolicyReady`. */
export type ClusterCondition = ConditionContent & { reason: Reason };

/** One write. The writes of a plan are sent in order, up to the first that fails. */
export type Action =
  | { type: 'KeepRevision'; sha256: string; yaml: string }
  | ({ type: 'CreateConfigMap' } & ConfigMapWrite)
  | ({ type: 'PatchConfigMap'; configMap: PolicyConfigMap } & ConfigMapWrite)
  | ({ type: 'MarkReleased'; configMap: PolicyConfigMap; releasedAt: string } & RecordWrite)
  /** Records the phase of the last rollout. */
  | ({ type: 'MarkChange'; configMap: PolicyConfigMap } & RecordWrite)
  /** Records the chart whose schema refuses the reference. */
  | { type: 'MarkRefused'; configMap: PolicyConfigMap; chart: string }
  /** Records a halt on a kept revision, or its end. With `yaml`, the revision is kept first. */
  | { type: 'MarkBroken'; sha256: string; yaml?: string; halt?: Required<Halt>; endedMs?: number }
  /** Names the canary on a kept revision, or removes the name. */
  | { type: 'MarkCanary'; sha256: string; canary?: Canary }
  /** `toMakeRoom`: a new one replaces it at once, so its finalizers are removed. */
  | { type: 'DeleteConfigMap'; configMap: PolicyConfigMap; toMakeRoom?: true }
  /** `overLeftBehind`: overwrites keys that another manager has left behind, if they are unchanged since they were read. */
  | { type: 'SetPolicyRef'; helmRelease: HelmRelease; hash: string; overLeftBehind: boolean }
  /** Gives up our own keys, so that only these are removed. */
  | { type: 'ReleasePolicyRef'; helmRelease: HelmRelease }
  /** Removes keys that another manager has left behind, if they are unchanged since they were read. */
  | { type: 'RemovePolicyRef'; helmRelease: HelmRelease; policyRef: PolicyRef };

/** Reports whether a write rolls the control plane. */
export function changesValues({ type }: Action): boolean {
  return type === 'SetPolicyRef' || type === 'ReleasePolicyRef' || type === 'RemovePolicyRef';
}

/** The desired state of a ConfigMap. */
export interface ConfigMapWrite extends RecordWrite {
  content: ConfigMapContent;
  owner: Owner;
  /** The ClusterAuditPolicy that the content comes from, if it is known. */
  policy?: string;
  /** The sha256 of the delivered revision, if another writer has replaced it: it stays known, so that replacements are counted. */
  delivered?: string;
}

/** The rollout record in a write of the ConfigMap. Without `stateBefore` or `before`, the stored ones stay. */
export interface RecordWrite {
  /** The rollouts of the cluster, the newest first. */
  changes: readonly RolloutEntry[];
  /** The provider has confirmed the newest one. */
  isVerified?: boolean;
  stateBefore?: NonNullable<PolicyConfigMap['stateBefore']>;
  /** The HelmRelease and its release, if its values are written next. */
  before?: HelmReleaseVersion;
  release?: Release;
  /** How often another writer has replaced the revision. */
  reverts?: Reverts;
}

/** The bytes of a policy: known already, or to be read from the kept revision. */
export type ConfigMapContent = { sha256: string; yaml: string } | { sha256: string; fromRevision: true };

export interface PlannedEvent {
  reason: EventReason;
  message: string;
}

/** Why a policy is not delivered now. */
export interface FailedCheck {
  reason: Reason;
  message: string;
  event?: EventReason;
  /** The present condition stays: it says more, or the observation is inconclusive. */
  keepsReport?: true;
  /** When to requeue the cluster, if no watch reports the end of the cause. */
  requeueAfterMs?: number;
}

/** The writes for one cluster, and its report. */
export interface Plan {
  actions: readonly Action[];
  /** `keep` leaves the present condition. `remove` is for a cluster that references no policy. */
  condition: ClusterCondition | 'keep' | 'remove';
  /** Why a change waits while the condition stays. */
  heldBy?: Reason;
  /** Sent after the actions. */
  events: readonly PlannedEvent[];
  /** Plan again after this time even if nothing changes. */
  requeueAfterMs?: number;
}
