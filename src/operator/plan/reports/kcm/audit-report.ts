import {
  isSameCondition,
  readConditions,
  FACTS_CONDITION,
  splitCondition,
  stampCondition,
  WAITING_CONDITION,
  type Condition,
  type ConditionContent,
} from '../../../../api/condition.ts';
import { getList, getString, isObject, type JsonObject } from '../../../../api/json.ts';
import {
  ANNOTATION_CHANGES,
  ANNOTATION_OUTAGE,
  ANNOTATION_SEEN,
  ANNOTATION_VERIFIED_HELM_RELEASE,
  configMapName,
  K0RDENT_API_VERSION,
} from '../../../../api/names.ts';
import { CLUSTER_CONDITION } from '../../../../api/reasons.ts';
import {
  AUDIT_REPORT_GROUP,
  AUDIT_REPORT_VERSION,
  REPORT_CONDITION,
  type ReportReason,
} from '../../../../api/report-reasons.ts';
import { ROLLED_OUT } from '../../../../api/rolled-out.ts';
import { formatVersion } from '../../../../policy/kubernetes-version.ts';
import { findRemoteTarget, isObserver } from '../../facts/deployed-state.ts';
import type { ClusterAuditReport } from '../../objects/audit-report.ts';
import { formatRolloutEntries } from '../../objects/changes.ts';
import type { ClusterDeployment } from '../../objects/cluster-deployment.ts';
import { KCM_BACKUP_LABELS } from '../../objects/object-meta.ts';
import { assessCluster, type Assessment } from '../../progress/assess.ts';
import type { Observed, PlanSettings } from '../../types.ts';
import { evaluateReport } from './audit-report-verdict.ts';
import { evaluateObservedRollout } from './rolled-out.ts';

/** The planned change to a report. Each reconcile makes at most one write. */
export type ReportPlan =
  | { type: 'keep' }
  | { type: 'delete'; report: ClusterAuditReport }
  | { type: 'create' | 'patch'; body: object; agrees: Condition; rolledOut: Condition };

const OWN_CONDITIONS = [REPORT_CONDITION, ROLLED_OUT, CLUSTER_CONDITION, WAITING_CONDITION, FACTS_CONDITION];
const DEPLOYMENT = 'ClusterDeployment';
const KEEP: ReportPlan = { type: 'keep' };

/**
 * Plans the ClusterAuditReport for a KCM-managed cluster. The report shows whether KCM wrote the right objects and whether the nodes run
 * the policy. It exists from when a policy is first referenced until some time after the policy is removed.
 * @param observed includes the policy ConfigMap if it was read, regardless of which controller wrote it
 * @param unreadable the API server's error message if the ConfigMap could not be read
 */
export function planReport(observed: Observed, settings: PlanSettings, unreadable?: string): ReportPlan {
  const cluster = assessCluster(observed, settings);
  const { report: before } = cluster;
  if (!needsReport(cluster)) return before === undefined ? KEEP : { type: 'delete', report: before };
  const { condition, isDesired } = evaluateReport(cluster, unreadable);
  // Do not clear a reported loss of the policy or the backend based on an inconclusive observation.
  const reason = findCondition(before, REPORT_CONDITION)?.reason;
  const wasLost =
    reason === ('NotConsumed' satisfies ReportReason) ||
    (reason === ('NothingRecorded' satisfies ReportReason) && cluster.record?.phase === 'notConsumed');
  if (wasLost && cluster.rollout.isInconclusive) return KEEP;
  const facts = buildStatusFields(cluster, isDesired);
  return planReportWrite(cluster, facts, findRecord(cluster), [
    condition,
    evaluateObservedRollout(cluster, condition),
  ]);
}

/** Plans the write that gives a report these fields, this record and these conditions. */
export function planReportWrite(
  cluster: Assessment,
  facts: JsonObject,
  record: ReportRecord,
  [agreement, rollout, own]: readonly [ConditionContent, ConditionContent, ConditionContent?],
): ReportPlan {
  const { deployment, now, report: before } = cluster;
  const toNext = (next: ConditionContent) => stampCondition(findCondition(before, next.type), next, now);
  const [agrees, rolledOut] = [toNext(agreement), toNext(rollout)];
  const conditions = [agrees, rolledOut, ...(own ? splitCondition(toNext(own)) : [])];
  const isUpdated = rollout.reason === 'Succeeded' || rollout.reason === 'Unconfirmed';
  const annotations = formatRecord({ ...record, isDown: isUpdated && cluster.controlPlane.isApiServerDown });
  if (
    before &&
    isUpToDate(before, cluster, facts, conditions) &&
    containsFields(formatRecord(before), annotations)
  )
    return KEEP;
  // Every write increments the generation, so the next generation is known in advance.
  const status = { observedGeneration: (before?.generation ?? 0) + 1, ...facts, conditions };
  return before === undefined
    ? { type: 'create', body: buildReport(deployment, annotations, status), agrees, rolledOut }
    : { type: 'patch', body: buildReportPatch(deployment, before, annotations, status), agrees, rolledOut };
}

function needsReport(cluster: Assessment): boolean {
  const { configMap, deployment, target } = cluster;
  if (!cluster.isObserver) return false;
  return (
    deployment.auditPolicy !== undefined ||
    referencesOurConfigMap(target, deployment) ||
    configMap !== undefined ||
    isRemovalRecent(cluster)
  );
}

/** The report is kept for the ConfigMap retention period after a confirmed removal, so that `kubectl wait` can see the result. */
function isRemovalRecent({ target, now, rollout, settings }: Assessment): boolean {
  const [last] = rollout.changes;
  if (last === undefined || target === undefined || last.phase === 'applied') return false;
  return last.phase !== 'done' || now < last.sinceMs + settings.configMapRetentionMs;
}

export type ReportRecord = Pick<ClusterAuditReport, 'changes' | 'isDown' | 'seen' | 'verified'>;

function findRecord({ target, rollout }: Assessment): ReportRecord {
  return { changes: rollout.changes, seen: rollout.seen, verified: rollout.isVerified ? target : undefined };
}

/** Formats the rollout state as annotations. In a merge patch, null removes an annotation. */
function formatRecord({ changes, isDown, seen, verified }: ReportRecord): JsonObject {
  return {
    [ANNOTATION_CHANGES]: formatRolloutEntries(changes) || null,
    [ANNOTATION_SEEN]: seen ?? null,
    [ANNOTATION_OUTAGE]: isDown ? 'true' : null,
    [ANNOTATION_VERIFIED_HELM_RELEASE]: verified ? `${verified.uid}/${verified.generation}` : null,
  };
}

function referencesOurConfigMap(target: Observed['target'], { name }: ClusterDeployment): boolean {
  return target?.policyRef?.name === configMapName(name);
}

/**
 * Reports whether the report depends on the ConfigMap. KCM's ConfigMap lacks the operator's label, so it is not watched and must be fetched
 * by name. After the policy reference is cleared, the ConfigMap is fetched for as long as the report exists.
 */
export function needsConfigMapRead(observed: Observed): boolean {
  const { deployment, target, report } = observed;
  if (!isObserver(observed) || findRemoteTarget(observed) !== undefined) return false;
  if (referencesOurConfigMap(target, deployment)) return true;
  return deployment.auditPolicy === undefined && report !== undefined;
}

/** Returns a key that changes whenever the ConfigMap should be fetched again. KCM's frequent status updates do not affect it. */
export function buildRefreshKey({ deployment, policy, target }: Observed): string {
  return JSON.stringify([
    deployment.uid,
    deployment.generation,
    deployment.statusVersion,
    deployment.annotatedVersion,
    deployment.requestedAt,
    policy?.uid,
    policy?.generation,
    target?.uid,
    target?.policyRef,
  ]);
}

/** Builds the status fields of the report. Missing values are null, so that a merge patch removes them. */
export function buildStatusFields(cluster: Assessment, isDesired: boolean): JsonObject {
  const { configMap, deployment, desired, target, policy, settledVersion } = cluster;
  const hash = target?.policyRef?.hash?.slice(0, 80) ?? null;
  const sha256 = configMap?.sha256 ?? null;
  const found = configMap ? { name: configMap.name, hash: sha256?.slice(0, 8) ?? null, sha256 } : null;
  return {
    policy:
      deployment.auditPolicy === undefined
        ? null
        : {
            name: deployment.auditPolicy,
            generation: policy?.generation ?? null,
            hash: desired?.hash ?? null,
            rules: desired?.rules ?? null,
          },
    wanted: desired && isDesired ? { hash: desired.hash, sha256: desired.sha256 } : null,
    written: hash === null && found === null ? null : { hash, configMap: found },
    kubernetesVersion: formatVersion(settledVersion.version),
    kubernetesVersionAssumed: settledVersion.assumed,
  };
}

/** Reports whether the existing report already has the desired content. Fields set by other writers are ignored. */
function isUpToDate(
  before: ClusterAuditReport,
  cluster: Assessment,
  facts: JsonObject,
  conditions: readonly ConditionContent[],
): boolean {
  return (
    before.isBackedUp === true &&
    before.status.observedGeneration === before.generation &&
    before.owners.filter(isDeployment).length === 1 &&
    before.owners.some((owner) => getString(owner, 'uid') === cluster.deployment.uid) &&
    containsFields(before.status, facts) &&
    readConditions(before).filter(({ type }) => OWN_CONDITIONS.includes(type)).length === conditions.length &&
    conditions.every((desired) => readConditions(before).some((found) => isSameCondition(found, desired)))
  );
}

function findCondition(report: ClusterAuditReport | undefined, type: string): Condition | undefined {
  return readConditions(report).find((condition) => condition.type === type);
}

/** Reports whether `value` contains every field of `part`. A null in `part` matches a missing field. */
function containsFields(value: unknown, part: unknown): boolean {
  if (!isObject(part)) return (value ?? null) === part;
  return isObject(value) && Object.entries(part).every(([key, inner]) => containsFields(value[key], inner));
}

function buildReport(deployment: ClusterDeployment, annotations: JsonObject, status: JsonObject): object {
  const { namespace, name } = deployment;
  return {
    apiVersion: `${AUDIT_REPORT_GROUP}/${AUDIT_REPORT_VERSION}`,
    kind: 'ClusterAuditReport',
    metadata: {
      namespace,
      name,
      labels: KCM_BACKUP_LABELS,
      annotations: withoutNulls(annotations),
      ownerReferences: [buildOwnerReference(deployment)],
    },
    status: withoutNulls(status),
  };
}

/**
 * Builds a merge patch with a resourceVersion precondition, preserving the conditions and owners of other writers. Server-side apply is not
 * used because it would not remove fields that another manager also owns.
 */
function buildReportPatch(
  deployment: ClusterDeployment,
  before: ClusterAuditReport,
  annotations: JsonObject,
  status: JsonObject,
): object {
  const others = getList(before, 'status', 'conditions').filter(
    (entry) => !OWN_CONDITIONS.includes(getString(entry, 'type') ?? ''),
  );
  const owners = before.owners.filter((owner) => !isDeployment(owner));
  return {
    metadata: {
      uid: before.uid,
      resourceVersion: before.resourceVersion,
      labels: KCM_BACKUP_LABELS,
      annotations,
      ownerReferences: [...owners, buildOwnerReference(deployment)],
    },
    status: { ...status, conditions: [...others, ...getList(status, 'conditions')] },
  };
}

function buildOwnerReference({ name, uid }: ClusterDeployment): JsonObject {
  return { apiVersion: K0RDENT_API_VERSION, kind: DEPLOYMENT, name, uid };
}

function isDeployment(owner: JsonObject): boolean {
  return getString(owner, 'kind') === DEPLOYMENT;
}

function withoutNulls(value: unknown): unknown {
  if (!isObject(value)) return value;
  const entries = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(entries.map(([key, inner]) => [key, withoutNulls(inner)]));
}
