import type { ConditionContent } from '../../../../api/condition.ts';
import { configMapName, isObjectName } from '../../../../api/names.ts';
import { REPORT_CONDITION, REPORT_REASONS, type ReportReason } from '../../../../api/report-reasons.ts';
import type { AcceptedPolicy } from '../../../../policy/content.ts';
import { formatErrors } from '../../../../policy/problem.ts';
import { formatMessage, quoted } from '../../../../text/escape.ts';
import { joinSentences } from '../../../../text/format.ts';
import { checkPolicyMounted } from '../../facts/control-plane.ts';
import type { Assessment } from '../../progress/assess.ts';
import { describeNotConsumed, findLoss } from '../cluster/lost-policy.ts';
import {
  describeInvalidReference,
  describeTargetVersion,
  describeUnsupportedPolicy,
} from '../cluster/messages.ts';
import { describeMissingBackend } from '../cluster/repair-advice.ts';

/** A report's `Agrees` condition, and whether KCM is expected to deploy the referenced policy. */
export interface ReportVerdict {
  condition: ConditionContent;
  isDesired: boolean;
}

interface Agreement {
  reason: ReportReason;
  message: string;
}

/** Compares what KCM has written with the desired state. `unreadable` is the error message if the ConfigMap could not be read. */
export function evaluateReport(cluster: Assessment, unreadable?: string): ReportVerdict {
  const { deployment, desired } = cluster;
  const { auditPolicy } = deployment;
  if (auditPolicy === undefined) return toVerdict(checkRemoval(cluster), false);
  if (desired === undefined || !isObjectName(auditPolicy))
    return toVerdict(describePolicyProblem(cluster, auditPolicy), false);
  const unsupported = describeUnsupportedPolicy(auditPolicy, desired, cluster.settledVersion);
  if (unsupported !== undefined) return toVerdict(describeUnsupported(cluster, unsupported), false);
  return toVerdict(compareWithDesired(cluster, desired, unreadable), true);
}

function toVerdict({ reason, message }: Agreement, isDesired: boolean): ReportVerdict {
  const { status } = REPORT_REASONS[reason];
  const condition = { type: REPORT_CONDITION, status, reason, message: formatMessage(message) };
  return { condition, isDesired };
}

const KCM_PERMISSION_BUG =
  'If this persists, KCM has no permission to delete ConfigMaps (1.11.0 to 1.11.4), and applies no further changes to this cluster. Upgrade KCM to 1.12, or grant the permission: see "kubectl audit-policy docs kcm".';

function checkRemoval({ configMap, deployment, target }: Assessment): Agreement {
  const left: string[] = [];
  if (target?.policyRef)
    left.push(`hash ${quoteValue(target.policyRef.hash)} in the values of HelmRelease "${deployment.name}"`);
  if (configMap) left.push(`ConfigMap "${configMap.name}"`);
  if (left.length === 0)
    return {
      reason: 'Succeeded',
      message: 'KCM has removed the policy from the values, and deleted its ConfigMap.',
    };
  const found = `ClusterDeployment "${deployment.name}": references no policy, but KCM has left ${left.join(' and ')}.`;
  // KCM deletes the ConfigMap before it writes the values, so a failed delete leaves both behind.
  // https://github.com/k0rdent/kcm/blob/8373a2411e30dec10222b47566a75da8abfcaf43/internal/controller/clusterdeployment_controller.go#L501
  const fault = target?.policyRef && configMap ? KCM_PERMISSION_BUG : undefined;
  return { reason: 'LeftBehind', message: joinSentences(found, fault) };
}

function describePolicyProblem(cluster: Assessment, auditPolicy: string): Agreement {
  const { deployment, policy } = cluster;
  const kcmWrite = describeKcmWrite(cluster);
  if (!isObjectName(auditPolicy)) {
    const message = `ClusterDeployment "${deployment.name}": ${describeInvalidReference(deployment)} ${kcmWrite}`;
    return { reason: 'InvalidReference', message };
  }
  const subject = `ClusterAuditPolicy "${auditPolicy}"`;
  if (policy === undefined) {
    const message = `${subject}: not found in namespace "${deployment.namespace}". KCM applies no change to this cluster, and does not delete it, until you create the policy or correct spec.auditPolicy. ${kcmWrite}`;
    return { reason: 'PolicyNotFound', message };
  }
  const risk = 'kube-apiserver would not start with it, or would read it differently.';
  return {
    reason: 'PolicyRefused',
    message: `${subject}: ${risk} ${formatErrors(policy.content.problems)} ${kcmWrite}`,
  };
}

function describeUnsupported(cluster: Assessment, unsupported: string): Agreement {
  const kcmWrite = cluster.areValuesCurrent
    ? 'KCM has written it, so a control-plane node will fail to start.'
    : describeKcmWrite(cluster);
  return { reason: 'PolicyUnfit', message: `${unsupported} ${kcmWrite}` };
}

/** Checks the values, then the ConfigMap, then the control plane, and returns the first mismatch. */
function compareWithDesired(
  cluster: Assessment,
  { hash, sha256 }: AcceptedPolicy,
  unreadable?: string,
): Agreement {
  const { areValuesCurrent, configMap, controlPlane, deployment, target, remoteTarget } = cluster;
  const release = `HelmRelease "${deployment.name}"`;
  const name = configMapName(deployment.name);
  const subject = `ConfigMap "${name}"`;
  const valuesMatch = `The values of ${release} contain the expected hash ${hash}.`;

  if (target?.policyRef === undefined) {
    const problem = target === undefined ? 'not found' : 'KCM has not written the policy into the values';
    const dryRun = deployment.dryRun ? ' spec.dryRun of the ClusterDeployment is true.' : '';
    return { reason: 'NotWritten', message: `${release}: ${problem}.${dryRun}` };
  }
  if (!areValuesCurrent) {
    const { policyRef } = target;
    const found = `ConfigMap ${quoteValue(policyRef.name)}, key ${quoteValue(policyRef.key)}, hash ${quoteValue(policyRef.hash)}`;
    const message = `${release}: the values reference ${found}. They should reference "${name}", "policy", "${hash}".`;
    return { reason: 'OtherContent', message };
  }
  if (remoteTarget !== undefined) {
    const message = `${subject}: not checked, because the release goes to ${remoteTarget}. ${valuesMatch}`;
    return { reason: 'RemoteTarget', message };
  }
  if (unreadable !== undefined) {
    return {
      reason: 'Forbidden',
      message: `${subject}: the operator is not allowed to read it. ${unreadable}`,
    };
  }
  if (configMap === undefined) {
    return { reason: 'ConfigMapNotFound', message: `${subject}: not found. ${valuesMatch}` };
  }
  if (configMap.sha256 !== sha256) {
    const problem =
      configMap.sha256 === undefined ? 'has no key "policy"' : `has other bytes (sha256 ${configMap.sha256})`;
    return { reason: 'ConfigMapDiffers', message: `${subject}: ${problem}. ${valuesMatch}` };
  }
  const loss = findLoss(cluster);
  if (loss !== undefined) return { reason: loss.reason, message: `${loss.message} ${valuesMatch}` };
  if (cluster.rollout.phase === 'notConsumed')
    return { reason: 'NotConsumed', message: `${describeNotConsumed(cluster)} ${valuesMatch}` };
  // The control plane may have no audit flags at all until Flux has applied the values.
  const backendProblem =
    checkPolicyMounted(controlPlane, hash) === 'reads' ? describeMissingBackend(cluster) : undefined;
  if (backendProblem !== undefined)
    return { reason: 'NothingRecorded', message: `${backendProblem} ${valuesMatch}` };
  const delivered = `KCM has delivered policy "${deployment.auditPolicy ?? ''}" (revision ${hash}) by ${subject} and the values of ${release}.`;
  const version = describeTargetVersion(cluster.settledVersion);
  return { reason: 'Succeeded', message: joinSentences(delivered, controlPlane.readProblem, version) };
}

function describeKcmWrite({ target }: Assessment): string {
  const hash = target?.policyRef?.hash;
  return hash === undefined ? 'KCM has written nothing.' : `KCM has written hash ${quoteValue(hash)}.`;
}

/** Quotes a field from the Helm values, because it can contain arbitrary text. */
function quoteValue(text: string | undefined): string {
  return text === undefined ? '(none)' : quoted(text);
}
