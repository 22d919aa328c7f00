import { isObjectName } from '../../../api/names.ts';
import type { Assessment } from '../assess.ts';
import { joinSentences } from '../messages.ts';
import { LOG_FLAG, POLICY_FLAG } from '../objects/api-server/config.ts';
import { KUBEADM_FLAGS } from '../objects/api-server/kubeadm.ts';
import type { DeliveryTarget } from '../objects/target.ts';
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
    target && !target.cluster ? suggestDriftCorrection(cluster, target) : undefined,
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
  const first = removal ? `remove the edited flag with ${removal}` : 'remove any field that the edit added';
  const error = target.flux.driftError ?? target.failure ?? target.waitsFor;
  return joinSentences(
    `If the control plane was edited directly, ${first}.`,
    suggestCorrectionStart(target),
    target.flux.suspended ? describeSuspension(cluster) : undefined,
    error && `Flux corrects nothing until this error is fixed: ${error.replaceAll('"', "'")}.`,
  );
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
 */
function formatFlagRemoval({
  capiCluster,
  controlPlane,
  deployment,
  rollout,
}: Assessment): string | undefined {
  const { flagPositions, hasBackend, overriddenBy, policyFile = '' } = controlPlane.object ?? {};
  const name = capiCluster?.controlPlane?.name ?? '';
  if (flagPositions === undefined || overriddenBy !== undefined || !isObjectName(name)) return undefined;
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
  ];
  return `"kubectl patch kubeadmcontrolplane -n ${deployment.namespace} ${name} --type=json -p '[${operations.join(', ')}]'"`;
}
