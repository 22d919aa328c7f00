import { ANNOTATION_CAPI_PAUSED, isObjectName } from '../../../../api/names.ts';
import { joinSentences } from '../../../../text/format.ts';
import { LOG_FLAG, POLICY_FLAG } from '../../objects/api-server/config.ts';
import { KUBEADM_FLAGS } from '../../objects/api-server/kubeadm.ts';
import type { DeliveryTarget } from '../../objects/target.ts';
import type { Assessment } from '../../progress/assess.ts';
import { describeSuspension } from './blocker.ts';
import { formatRetryCommand } from './commands.ts';

/** Explains how to repair a control plane that has stopped auditing. The commands are in the order in which they must run. */
export function suggestRepair(cluster: Assessment): string {
  const { controlPlane, target, terms } = cluster;
  const { isHosted, kind, size } = controlPlane;
  const isEtcdAtRisk = !isHosted && (size === 1 || kind?.leavesEtcdMemberAtRevert === true);
  return joinSentences(
    isEtcdAtRisk ? 'Repair it only while no Machine is starting, or etcd can keep a dead member.' : undefined,
    terms.revertAdvice,
    target?.terms.kind === 'HelmRelease' ? suggestDriftCorrection(cluster, target) : undefined,
    `The repair replaces the control-plane ${isHosted ? 'pods' : 'nodes'}.`,
  );
}

export function describeMissingBackend(cluster: Assessment): string | undefined {
  const { controlPlane, terms } = cluster;
  if (controlPlane.backendProblem === undefined) return undefined;
  return joinSentences(
    controlPlane.backendProblem,
    terms.logAdvice,
    terms.guide,
    'If it had a log before, the control plane was changed.',
    suggestRepair(cluster),
  );
}

function suggestDriftCorrection(cluster: Assessment, target: DeliveryTarget): string {
  const removal = formatFlagRemoval(cluster);
  const first = removal
    ? `remove the edited flag and pause the control plane with ${removal}`
    : 'remove any field that the edit added';
  const error = target.flux.driftError ?? target.failure ?? target.waitsFor;
  return joinSentences(
    `If the control plane was edited directly, ${first}.`,
    suggestCorrectionStart(target),
    target.flux.suspended ? describeSuspension(cluster) : undefined,
    error && `Flux corrects nothing until this error is fixed: ${error.replaceAll('"', "'")}.`,
    suggestUnpause(cluster) ??
      (removal && 'Then read this condition again for the command that ends the pause.'),
  );
}

/** Returns the last step of a repair that began with `formatFlagRemoval`, which only a HelmRelease needs. */
export function suggestUnpause(cluster: Assessment): string | undefined {
  const object = formatKubeadmControlPlane(cluster);
  if (object === undefined || cluster.terms.kind !== 'HelmRelease' || !cluster.controlPlane.object?.isPaused)
    return undefined;
  return `If you paused the control plane for the repair, and Flux has corrected its spec, run "kubectl annotate ${object} ${ANNOTATION_CAPI_PAUSED}-".`;
}

function formatKubeadmControlPlane({ capiCluster, deployment }: Assessment): string | undefined {
  const { kind, name = '' } = capiCluster?.controlPlane ?? {};
  if (kind !== 'KubeadmControlPlane' || !isObjectName(name)) return undefined;
  return `kubeadmcontrolplane -n ${deployment.namespace} ${name}`;
}

function suggestCorrectionStart(target: DeliveryTarget): string {
  const { flux, kcm, name, namespace } = target;
  if (flux.correctsDrift) return `Then make Flux correct it with ${formatRetryCommand(target)}.`;
  // KCM's HelmRelease is not in Git, and KCM keeps its `driftDetection`.
  const inGit = flux.managedByKcm || kcm ? '' : ', or set that field in Git';
  return joinSentences(
    `Then make Flux correct it with "kubectl patch helmrelease -n ${namespace} ${name} --type=merge -p 'spec: {driftDetection: {mode: enabled}}'"${inGit}.`,
    'Flux then also undoes every other direct edit of the release, including the replicas that an autoscaler has set.',
  );
}

/**
 * kubeadm's `extraArgs` are keyed by name and value. Flux would therefore add the chart's flag beside an edited one, which the CRD rejects.
 * The `test` operations make the command fail once the spec has changed, so that repeating it cannot remove the repaired flag.
 *
 * Without the pause, the removal would create a Machine with the edited files. That Machine would not start, because it joins with the
 * flags that are in the kubeadm-config ConfigMap by then, and those reference the repaired file.
 * https://github.com/kubernetes/kubernetes/blob/v1.36.3/cmd/kubeadm/app/util/config/cluster.go
 */
function formatFlagRemoval(cluster: Assessment): string | undefined {
  const { controlPlane, rollout } = cluster;
  const { flagPositions, hasBackend, overriddenBy, policyFile = '' } = controlPlane.object ?? {};
  const object = formatKubeadmControlPlane(cluster);
  if (flagPositions === undefined || overriddenBy !== undefined || object === undefined) return undefined;
  const isOwnFile =
    controlPlane.object?.hasPolicyFile &&
    rollout.changes.slice(0, 2).some(({ hash }) => policyFile.includes(hash));
  const edited = [
    { flag: POLICY_FLAG, index: isOwnFile ? -1 : flagPositions.policy },
    { flag: LOG_FLAG, index: hasBackend ? -1 : flagPositions.log },
  ]
    .filter(({ index }) => index >= 0)
    .sort((a, b) => b.index - a.index);
  if (edited.length === 0) return undefined;
  const list = `/spec/${KUBEADM_FLAGS.join('/')}`;
  // The CRD rejects an empty list.
  const paths =
    edited.length === flagPositions.length ? [list] : edited.map(({ index }) => `${list}/${index}`);
  const operations = [
    `{op: test, path: /metadata/generation, value: ${flagPositions.generation}}`,
    ...edited.map(({ flag, index }) => `{op: test, path: ${list}/${index}/name, value: ${flag}}`),
    ...paths.map((path) => `{op: remove, path: ${path}}`),
    `{op: add, path: /metadata/annotations/${ANNOTATION_CAPI_PAUSED.replace('/', '~1')}, value: repair}`,
  ];
  return `"kubectl patch ${object} --type=json -p '[${operations.join(', ')}]'"`;
}
