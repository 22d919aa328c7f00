import { FIELD_MANAGER, LABEL_MANAGED_BY, configMapName } from '../../../api/names.ts';
import type { Reason } from '../../../api/reasons.ts';
import type { AcceptedPolicy } from '../../../policy/content.ts';
import { areLeftovers, type Assessment } from '../state/assess.ts';
import { changeMustWait } from './change-rules.ts';
import { isForced, suspensionAdvice, type Change } from './change.ts';
import { MAX_REWRITES } from '../defaults.ts';
import { quoted } from '../../../text/escape.ts';
import { nameOwners, sentences } from '../messages.ts';
import type { ClusterAuditPolicy } from '../objects/audit-policy.ts';
import type { HelmRelease } from '../objects/helm-release.ts';
import { holdSentence, propagationOf } from '../status/policy-status.ts';
import { unread } from './readiness-rules.ts';
import { findEndangeredHash, isRunning } from '../state/recreated-release.ts';
import type { FailedCheck } from '../types.ts';
import { unsupportedMessage } from '../state/version.ts';

/** A good policy, and a cluster with a HelmRelease: the checks find what still prevents the delivery. */
export interface Delivery extends Assessment {
  policy: ClusterAuditPolicy;
  desired: AcceptedPolicy;
  helmRelease: HelmRelease;
}

type Check = (delivery: Delivery) => FailedCheck | undefined;

/** In this order; the first that fails decides. */
const CHECKS: readonly Check[] = [
  unfit, // kube-apiserver would not start with it.
  foreignConfigMap, // Only its owner may change it.
  hashCollision, // The name of the file could not tell two policies apart.
];
/** Only when the values must be written. */
const VALUES_CHECKS: readonly Check[] = [
  ownedByOthers, // Both writers would rewrite each other for ever.
  revertedAgain, // The same, with a writer that owns nothing.
  refusedByChart, // Every later upgrade would fail.
];
/** Only when the control plane does not run the revision yet, so that the write rolls it. */
const CHANGE_CHECKS: readonly Check[] = [
  unknownRevision, // The control plane may run the revision already, so this comes before any advice to resume.
  suspended, // Flux would not roll it out.
  heldBack, // The policy has propagation Hold.
  ruledOut, // Other clusters change, or this one is not ready (change-rules.ts).
];

/** Returns the first check that fails; undefined when the policy can be delivered. */
export function failedCheck(delivery: Delivery): FailedCheck | undefined {
  const { areValuesCurrent, desired } = delivery;
  const changeChecks = isRunning(delivery, desired.hash) ? [] : CHANGE_CHECKS;
  for (const check of areValuesCurrent ? CHECKS : [...CHECKS, ...VALUES_CHECKS, ...changeChecks]) {
    const failed = check(delivery);
    if (failed !== undefined) return failed;
  }
  return undefined;
}

/** A policy that is deployed already is validated again only once the version is certain. */
function unfit({ areValuesCurrent, desired, policy, target }: Delivery): FailedCheck | undefined {
  const message = unsupportedMessage(policy.name, desired, target);
  if (message === undefined || (areValuesCurrent && target.assumed)) return undefined;
  return { reason: 'PolicyUnfit', message, event: 'ClusterAuditPolicyError' };
}

function foreignConfigMap({ configMap, ownership, settings }: Delivery): FailedCheck | undefined {
  if (configMap === undefined || ownership !== 'foreign') return undefined;
  return {
    reason: 'NameConflict',
    message: `ConfigMap "${configMap.name}": not the operator's, so it is not changed. If it holds the deployed policy, label it ${LABEL_MANAGED_BY}=${FIELD_MANAGER}. Otherwise delete it.`,
    event: 'AuditPolicyConfigMapError',
    requeueAfterMs: settings.pollIntervalMs,
  };
}

function hashCollision({ desired, keptRevisions, policy, settings }: Delivery): FailedCheck | undefined {
  const twin = keptRevisions.find((kept) => kept.startsWith(desired.hash) && kept !== desired.sha256);
  if (twin === undefined) return undefined;
  return {
    reason: 'HashCollision',
    message: `ClusterAuditPolicy "${policy.name}": another policy in this namespace has the same short hash ${desired.hash}. Change any value of this one, for example the order of two verbs. Its sha256 is ${desired.sha256}, the other one is ${twin}.`,
    event: 'ClusterAuditPolicyError',
    requeueAfterMs: settings.pollIntervalMs,
  };
}

function ownedByOthers(delivery: Delivery): FailedCheck | undefined {
  const { helmRelease, ownersInTheWay } = delivery;
  if (ownersInTheWay.length === 0 || areLeftovers(delivery, ownersInTheWay)) return undefined;
  return {
    reason: 'FieldConflict',
    message: `HelmRelease "${helmRelease.name}": spec.values.audit.policyRef is owned by ${nameOwners(ownersInTheWay)}. Remove it from its source, such as a manifest in Git.`,
    event: 'AuditPolicyConfigMapError',
  };
}

function revertedAgain({ desiredReverts, helmRelease, otherOwners }: Delivery): FailedCheck | undefined {
  if (desiredReverts === undefined || desiredReverts.count <= MAX_REWRITES) return undefined;
  // The owner of the present keys wrote them. A writer that only removed keys owns nothing.
  const known = otherOwners[0]?.manager ?? helmRelease.valuesWriter;
  const what = helmRelease.policyRef === undefined ? 'removed' : 'changed';
  return {
    reason: 'Reverted',
    message: sentences(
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
function unknownRevision(delivery: Delivery): FailedCheck | undefined {
  const { evidence, helmRelease } = delivery;
  const isRecreated = helmRelease.attemptedGeneration === 0 && helmRelease.policyRef === undefined;
  const change = changeOf(delivery);
  if (!isRecreated || evidence?.controlPlane !== undefined) return undefined;
  return isForced(delivery, change) && !helmRelease.suspended ? undefined : unread(delivery, change);
}

function suspended(delivery: Delivery): FailedCheck | undefined {
  if (!delivery.helmRelease.suspended) return undefined;
  const { helmRelease, quorumWarning } = delivery;
  const problem = `HelmRelease "${helmRelease.name}": suspended.`;
  const action = suspensionAdvice(delivery, changeOf(delivery));
  if (action === undefined) return undefined;
  return { reason: 'HelmReleaseSuspended', message: sentences(problem, action, quorumWarning) };
}

function heldBack(delivery: Delivery): FailedCheck | undefined {
  const { desired, policy } = delivery;
  if (!isEdit(delivery) || propagationOf(policy) !== 'Hold' || isForced(delivery, changeOf(delivery)))
    return undefined;
  const message = `ClusterAuditPolicy "${policy.name}": the edit (hash ${desired.hash}) is held back. ${holdSentence(policy)}`;
  return { reason: 'ChangeHeld', message };
}

function ruledOut(delivery: Delivery): FailedCheck | undefined {
  return changeMustWait(delivery, changeOf(delivery));
}

function changeOf({ desired, policy }: Delivery): Change {
  return { hash: desired.hash, policy };
}

/** Detects that the operator has removed the reference, because the schema of this chart version refuses it. */
function refusedByChart({ configMap, deployment, helmRelease }: Delivery): FailedCheck | undefined {
  const { refusedBy } = configMap ?? {};
  if (!refusedBy?.endsWith(`@${helmRelease.chartVersion ?? ''}`)) return undefined;
  // The error of the schema is known only as long as the values are there.
  const isReported = deployment.condition?.reason === ('ValuesRefused' satisfies Reason);
  return { ...valuesRefused(refusedBy), ...(isReported ? { keepsReport: true } : {}) };
}

/** Explains a chart whose values schema does not know `audit.policyRef`. */
export function valuesRefused(chart: string, words?: string): FailedCheck {
  const said = words === undefined ? undefined : `It says: ${words}.`;
  return {
    reason: 'ValuesRefused',
    message: sentences(
      `Chart ${quoted(chart)}: its values schema rejects audit.policyRef, so every upgrade of this cluster would fail.`,
      said,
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
function isEdit(delivery: Delivery): boolean {
  const { configMap, deployed, deployment, desired, reverted } = delivery;
  if (reverted?.sha256 === desired.sha256) return false;
  if ((reverted ?? deployed ?? findEndangeredHash(delivery)) === undefined) return false;
  return configMap?.policy === undefined || configMap.policy === deployment.auditPolicy;
}
