import { ANNOTATION_WINDOW, isObjectName } from '../../api/names.ts';
import { quoted } from '../../text/escape.ts';
import type { ClusterAuditPolicy } from '../plan/objects/audit-policy.ts';
import type { CapiCluster } from '../plan/objects/capi-cluster.ts';
import type { ClusterDeployment } from '../plan/objects/cluster-deployment.ts';
import type { DeliveryTarget } from '../plan/objects/target.ts';
import {
  describeHostedOutage,
  describeMisspelledField,
  describeQuorumRisk,
  joinSentences,
  describeInvalidWave,
} from '../plan/messages.ts';
import { MISSING_ZONE_WARNING } from '../plan/window/parse.ts';
import { describeInvalidWindow } from '../plan/window/rule.ts';
import { formatErrors } from '../../policy/problem.ts';
import { type TargetVersion, describeUnsupportedPolicy } from '../plan/state/version.ts';
import { formatVersion } from '../../policy/kubernetes-version.ts';
import { type AdmissionResponse, type RequestSummary, allow, denyAsInvalid } from './review.ts';
import { warnAboutIgnoredDelays } from './rollout-annotations.ts';
import { KCM_STARTUP_WARNING } from './version-warnings.ts';

export interface DeploymentInput {
  /** Whether the cache has synced. Until then, a policy missing from the cache may still exist. */
  isSynced: boolean;
  policy?: ClusterAuditPolicy;
  target?: DeliveryTarget;
  capiCluster?: CapiCluster | undefined;
  isKcmManaged: boolean;
  targetVersion: TargetVersion;
}

/** Whether a request changes a cluster's policy reference, or the Kubernetes version that the policy is validated against. */
export function isPolicyChange({ object, oldObject }: RequestSummary): boolean {
  return (
    object.auditPolicy !== oldObject.auditPolicy || object.annotatedVersion !== oldObject.annotatedVersion
  );
}

/**
 * Warns about problems with the policy that a ClusterDeployment references. A reference is never denied, because GitOps tools apply objects
 * in any order, and a missing policy may be created later. Only a new invalid window is denied.
 */
export function admitDeployment(request: RequestSummary, facts: DeploymentInput): AdmissionResponse {
  const { object: deployment, oldObject: before, newDelays } = request;
  const { auditPolicy } = deployment;
  if (deployment.deleting) return allow();
  const badWindow =
    deployment.schedule?.problem === before.schedule?.problem ? undefined : describeInvalidWindow(deployment);
  if (badWindow !== undefined) return denyAsInvalid(badWindow);
  const misspelled =
    deployment.misspelled === before.misspelled ? undefined : describeMisspelledField(deployment);
  const badWave = deployment.wave === before.wave ? undefined : describeInvalidWave(deployment);
  const missingZone =
    deployment.schedule?.hasMissingZone && newDelays.includes(ANNOTATION_WINDOW)
      ? `annotation ${ANNOTATION_WINDOW} ${MISSING_ZONE_WARNING}.`
      : undefined;
  const warnings = [
    ...(misspelled === undefined ? [] : [misspelled]),
    ...(facts.isKcmManaged
      ? warnAboutIgnoredDelays(`ClusterDeployment "${deployment.name}"`, newDelays)
      : [badWave, missingZone].flatMap((warning) => prefixWithCluster(deployment, warning))),
    ...request.fluxWarnings,
  ];
  if (auditPolicy === undefined || !isPolicyChange(request)) return allow(warnings);
  const isNewReference = auditPolicy !== before.auditPolicy;
  const cluster = { deployment, target: facts.target, capiCluster: facts.capiCluster };
  const risk = describeQuorumRisk(cluster) ?? describeHostedOutage(cluster);
  return allow([
    ...warnings,
    ...warnAboutPolicy(deployment, auditPolicy, facts),
    ...(isNewReference ? prefixWithCluster(deployment, risk) : []),
  ]);
}

/**
 * Prefixes a warning with the cluster name, because one kubectl command can apply many clusters and prints identical warnings only once:
 * https://github.com/kubernetes/client-go/blob/32ce75a7d6bc6960fd048d3d1e3b34185418d8c8/rest/warnings.go#L126
 */
function prefixWithCluster({ name }: ClusterDeployment, warning: string | undefined): string[] {
  return warning === undefined ? [] : [`ClusterDeployment "${name}": ${warning}`];
}

const KCM_BLOCKED_WARNING =
  'Until the policy exists, KCM applies nothing to this cluster, not even its deletion.';

function warnAboutPolicy(deployment: ClusterDeployment, name: string, facts: DeploymentInput): string[] {
  const { isKcmManaged, isSynced, policy, targetVersion } = facts;
  if (!isObjectName(name))
    return prefixWithCluster(
      deployment,
      joinSentences(
        `spec.auditPolicy: ${quoted(name)} is not a valid name.`,
        isKcmManaged ? 'KCM applies nothing to this cluster, not even its deletion.' : undefined,
        'Use the name of a ClusterAuditPolicy in the same namespace.',
      ),
    );
  const subject = `ClusterAuditPolicy "${name}"`;
  if (policy === undefined) {
    if (!isSynced) return [];
    const missing = `does not exist in namespace "${deployment.namespace}"`;
    return isKcmManaged
      ? prefixWithCluster(
          deployment,
          `${subject} ${missing}. ${KCM_BLOCKED_WARNING} Create the policy, or correct spec.auditPolicy.`,
        )
      : [`${subject}: ${missing} yet. It will be delivered automatically once it does.`];
  }
  const { accepted, problems } = policy.content;
  if (accepted === undefined) {
    const state = isKcmManaged ? 'invalid, but KCM delivers it anyway' : 'invalid and not delivered';
    return [`${subject}: ${state}. ${formatErrors(problems)}`];
  }
  const unsupported = describeUnsupportedPolicy(name, accepted, targetVersion);
  if (unsupported === undefined) return [];
  const warning = targetVersion.assumed
    ? `${subject}: may not be supported by this cluster, whose version was not determined. The assumed kube-apiserver ${formatVersion(targetVersion.version)} would reject it. ${formatErrors(accepted.checkVersion(targetVersion.version))}`
    : unsupported;
  return [joinSentences(warning, isKcmManaged ? KCM_STARTUP_WARNING : undefined)];
}
