import { FIELD_MANAGER, LABEL_MANAGED_BY, configMapName } from '../../../api/names.ts';
import type { Reason } from '../../../api/reasons.ts';
import type { AcceptedPolicy } from '../../../policy/content.ts';
import { areKcmLeftovers, type Assessment } from '../assess.ts';
import { evaluateChangeRules } from './change-rules.ts';
import { isForced, suggestResume, type Change } from './change.ts';
import { MAX_REWRITES } from '../defaults.ts';
import { quoted } from '../../../text/escape.ts';
import { formatManagers, joinSentences } from '../messages.ts';
import type { ClusterAuditPolicy } from '../objects/audit-policy.ts';
import type { HelmRelease } from '../objects/helm-release.ts';
import { describeHold, getPropagation } from '../status/policy-status.ts';
import { controlPlaneUnreadable } from './readiness-rules.ts';
import { findHashAtRisk, isRunning } from '../state/recreated-release.ts';
import type { FailedCheck } from '../types.ts';
import { describeUnsupportedPolicy } from '../state/version.ts';

/** A good policy, and a cluster with a HelmRelease: the checks find what still prevents the delivery. */
export interface DeliverableCluster extends Assessment {
  policy: ClusterAuditPolicy;
  desired: AcceptedPolicy;
  helmRelease: HelmRelease;
}

type Check = (cluster: DeliverableCluster) => FailedCheck | undefined;

/** In this order; the first that fails decides. */
const CHECKS: readonly Check[] = [
  versionUnsupported, // kube-apiserver would not start with it.
  configMapIsForeign, // Only its owner may change it.
  shortHashCollides, // The name of the file could not tell two policies apart.
];
/** Only when the values must be written. */
const VALUES_CHECKS: readonly Check[] = [
  policyRefHasOtherManager, // Both writers would rewrite each other for ever.
  rewriteLimitReached, // The same, with a writer that owns nothing.
  chartRejectsValues, // Every later upgrade would fail.
];
/** Only when the control plane does not run the revision yet, so that the write rolls it. */
const CHANGE_CHECKS: readonly Check[] = [
  runningRevisionIsUnknown, // The control plane may run the revision already, so this comes before any advice to resume.
  helmReleaseIsSuspended, // Flux would not roll it out.
  propagationIsHold, // The policy has propagation Hold.
  changeMustWait, // Other clusters change, or this one is not ready (change-rules.ts).
];

/** Returns the first check that fails; undefined when the policy can be delivered. */
export function findFailedCheck(cluster: DeliverableCluster): FailedCheck | undefined {
  const { areValuesCurrent, desired } = cluster;
  const changeChecks = isRunning(cluster, desired.hash) ? [] : CHANGE_CHECKS;
  for (const check of areValuesCurrent ? CHECKS : [...CHECKS, ...VALUES_CHECKS, ...changeChecks]) {
    const failed = check(cluster);
    if (failed !== undefined) return failed;
  }
  return undefined;
}

/** A policy that is deployed already is validated again only once the version is certain. */
function versionUnsupported({
  areValuesCurrent,
  desired,
  policy,
  target,
}: DeliverableCluster): FailedCheck | undefined {
  const message = describeUnsupportedPolicy(policy.name, desired, target);
  if (message === undefined || (areValuesCurrent && target.assumed)) return undefined;
  return { reason: 'PolicyUnfit', message, event: 'ClusterAuditPolicyError' };
}

function configMapIsForeign({ configMap, ownership, settings }: DeliverableCluster): FailedCheck | undefined {
  if (configMap === undefined || ownership !== 'foreign') return undefined;
  return {
    reason: 'NameConflict',
    message: `ConfigMap "${configMap.name}": not the operator's, so it is not changed. If it holds the deployed policy, label it ${LABEL_MANAGED_BY}=${FIELD_MANAGER}. Otherwise delete it.`,
    event: 'AuditPolicyConfigMapError',
    requeueAfterMs: settings.pollIntervalMs,
  };
}

function shortHashCollides({
  desired,
  storedRevisions,
  policy,
  settings,
}: DeliverableCluster): FailedCheck | undefined {
  const collision = storedRevisions.find(
    (stored) => stored.startsWith(desired.hash) && stored !== desired.sha256,
  );
  if (collision === undefined) return undefined;
  return {
    reason: 'HashCollision',
    message: `ClusterAuditPolicy "${policy.name}": another policy in this namespace has the same short hash ${desired.hash}. Change any value of this one, for example the order of two verbs. Its sha256 is ${desired.sha256}, the other one is ${collision}.`,
    event: 'ClusterAuditPolicyError',
    requeueAfterMs: settings.pollIntervalMs,
  };
}

function policyRefHasOtherManager(cluster: DeliverableCluster): FailedCheck | undefined {
  const { helmRelease, conflictingManagers } = cluster;
  if (conflictingManagers.length === 0 || areKcmLeftovers(cluster, conflictingManagers)) return undefined;
  return {
    reason: 'FieldConflict',
    message: `HelmRelease "${helmRelease.name}": spec.values.audit.policyRef is owned by ${formatManagers(conflictingManagers)}. Remove it from its source, such as a manifest in Git.`,
    event: 'AuditPolicyConfigMapError',
  };
}

function rewriteLimitReached({
  desiredReverts,
  helmRelease,
  otherManagers,
}: DeliverableCluster): FailedCheck | undefined {
  if (desiredReverts === undefined || desiredReverts.count <= MAX_REWRITES) return undefined;
  // The owner of the present keys wrote them. A writer that only removed keys owns nothing.
  const known = otherManagers[0]?.manager ?? helmRelease.valuesWriter;
  const what = helmRelease.policyRef === undefined ? 'removed' : 'changed';
  return {
    reason: 'Reverted',
    message: joinSentences(
      `HelmRelease "${helmRelease.name}": another writer has ${what} spec.values.audit.policyRef ${desiredReverts.count} times.`,
      'Each rewrite rolls the control plane, so the operator no longer restores it.',
      known === undefined ? undefined : `The last known writer of spec.values is "${known}".`,
      'Make that writer keep the key.',
      `Then change the policy, or remove annotation auditpolicy.dev/reverted from ConfigMap "${configMapName(helmRelease.name)}".`,
    ),
    event: 'AuditPolicyConfigMapError',
  };
}

/** Keeps reading the control plane of a recreated HelmRelease, until it is known whether the reference must be restored. */
function runningRevisionIsUnknown(cluster: DeliverableCluster): FailedCheck | undefined {
  const { controlPlaneStatus, helmRelease } = cluster;
  const isRecreated = helmRelease.attemptedGeneration === 0 && helmRelease.policyRef === undefined;
  const change = toChange(cluster);
  if (!isRecreated || controlPlaneStatus?.controlPlane !== undefined) return undefined;
  return isForced(cluster, change) && !helmRelease.suspended
    ? undefined
    : controlPlaneUnreadable(cluster, change);
}

function helmReleaseIsSuspended(cluster: DeliverableCluster): FailedCheck | undefined {
  if (!cluster.helmRelease.suspended) return undefined;
  const { helmRelease, quorumWarning } = cluster;
  const problem = `HelmRelease "${helmRelease.name}": suspended.`;
  const action = suggestResume(cluster, toChange(cluster));
  if (action === undefined) return undefined;
  return { reason: 'HelmReleaseSuspended', message: joinSentences(problem, action, quorumWarning) };
}

function propagationIsHold(cluster: DeliverableCluster): FailedCheck | undefined {
  const { desired, policy } = cluster;
  if (!isEdit(cluster) || getPropagation(policy) !== 'Hold' || isForced(cluster, toChange(cluster)))
    return undefined;
  const message = `ClusterAuditPolicy "${policy.name}": the edit (hash ${desired.hash}) is held back. ${describeHold(policy)}`;
  return { reason: 'ChangeHeld', message };
}

function changeMustWait(cluster: DeliverableCluster): FailedCheck | undefined {
  return evaluateChangeRules(cluster, toChange(cluster));
}

function toChange({ desired, policy }: DeliverableCluster): Change {
  return { hash: desired.hash, policy };
}

/** Detects that the operator has removed the reference, because the schema of this chart version refuses it. */
function chartRejectsValues({
  configMap,
  deployment,
  helmRelease,
}: DeliverableCluster): FailedCheck | undefined {
  const { refusedBy } = configMap ?? {};
  if (!refusedBy?.endsWith(`@${helmRelease.chartVersion ?? ''}`)) return undefined;
  // The error of the schema is known only as long as the values are there.
  const isReported = deployment.condition?.reason === ('ValuesRefused' satisfies Reason);
  return { ...describeRejectedValues(refusedBy), ...(isReported ? { keepsReport: true } : {}) };
}

/** Explains a chart whose values schema does not know `audit.policyRef`. */
export function describeRejectedValues(chart: string, words?: string): FailedCheck {
  const quote = words === undefined ? undefined : `It says: ${words}.`;
  return {
    reason: 'ValuesRefused',
    message: joinSentences(
      `Chart ${quoted(chart)}: its values schema rejects audit.policyRef, so every upgrade of this cluster would fail.`,
      quote,
      'Allow the key in values.schema.json of the chart: see "kubectl audit-policy docs control-planes".',
    ),
    event: 'AuditPolicyConfigMapError',
  };
}

/**
 * Reports whether the cluster must change because its policy was edited, which is all that `Hold` holds back. A first delivery and a
 * changed reference are no edits. Without knowledge of where the deployed revision came from, it is an edit, which is the careful answer.
 * It remains one when the values have lost the older revision, through another writer or a recreated HelmRelease.
 */
function isEdit(cluster: DeliverableCluster): boolean {
  const { configMap, deployed, deployment, desired, reverted } = cluster;
  if (reverted?.sha256 === desired.sha256) return false;
  if ((reverted ?? deployed ?? findHashAtRisk(cluster)) === undefined) return false;
  return configMap?.policy === undefined || configMap.policy === deployment.auditPolicy;
}
