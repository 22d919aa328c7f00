import type { ConditionContent } from '../../../api/condition.ts';
import { REASONS, type Reason } from '../../../api/reasons.ts';
import { REPORT_REASONS } from '../../../api/report-reasons.ts';
import { ROLLED_OUT } from '../../../api/rolled-out.ts';
import { count, formatList, formatNumber } from '../../../text/format.ts';
import { findDeployedRef, isDelivered } from '../state/deployed-state.ts';
import type { ClusterAuditPolicy } from '../objects/audit-policy.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import { OTHER_NAMESPACE, HIDDEN_CLUSTER, type Halt } from '../objects/revision.ts';
import { buildRolledOutCondition } from './rolled-out.ts';
import { readRolloutRecord } from '../state/record.ts';
import type { Observed } from '../types.ts';

/** How far one cluster has come with a policy, or with its removal. */
interface Progress {
  name: string;
  isRemoval: boolean;
  /** The values have the desired revision, or no longer have the removed one. */
  isWritten: boolean;
  deployedHash: string | undefined;
  /** `Succeeded`, `Unconfirmed`, `RollingOut`, or the reason why the cluster needs manual action. */
  state: Reason | 'Unconfirmed';
}

/**
 * Returns condition `RolledOut` of a policy. It sums up the conditions and rollout records of the clusters, and reads no control plane.
 * @param clusters those that reference the policy, and those that had it before their reference was cleared
 * @param halt the halt of the policy's current revision
 */
export function evaluatePolicyRollout(
  policy: ClusterAuditPolicy,
  clusters: readonly Observed[],
  halt: Halt | undefined,
): ConditionContent {
  const hash = policy.content.accepted?.hash;
  if (hash === undefined)
    return buildProblemCondition(
      'PolicyRefused',
      'Not delivered: the policy is invalid (see condition Ready)',
    );
  const all = clusters.flatMap((cluster) => readProgress(cluster) ?? []);
  const inState = (state: Progress['state']) => all.filter((each) => each.state === state);
  const waiting = all.filter(({ isRemoval, isWritten }) => !isRemoval && !isWritten);
  const failed = inState('RolloutFailed');
  if (halt !== undefined && waiting.length + failed.length > 0) {
    // Tenants must not learn the names of other namespaces' clusters.
    const isOwn = halt.namespace === policy.namespace && halt.cluster !== OTHER_NAMESPACE;
    const broken = isOwn ? halt.cluster : HIDDEN_CLUSTER;
    return buildRolledOutCondition(
      'ChangeHalted',
      [`Halted: broke ${broken}`, ...describeWaiting(waiting)].join('; '),
    );
  }
  if (failed.length > 0) return buildRolledOutCondition('RolloutFailed', `Failed on ${listNames(failed)}`);
  const [problem] = all
    .map(({ state }) => state)
    .filter((state) => !['Succeeded', 'Unconfirmed', 'RollingOut'].includes(state))
    .sort();
  if (problem !== undefined)
    return buildProblemCondition(problem, `${problem} on ${listNames(inState(problem))}`);
  return describeProgress(all, hash);
}

function buildProblemCondition(reason: string, message: string): ConditionContent {
  return { type: ROLLED_OUT, status: 'False', reason, message };
}

function describeProgress(all: readonly Progress[], hash: string): ConditionContent {
  if (all.length === 0) return buildRolledOutCondition('NoClusters', 'No cluster references this policy');
  const members = all.filter(({ isRemoval }) => !isRemoval);
  const removing = all.length - members.length;
  const rolling = members.filter(({ state }) => state === 'RollingOut').length;
  const unconfirmed = members.filter(({ state }) => state === 'Unconfirmed').length;
  const total = count(members.length, 'cluster');
  const parts = [
    ...(rolling > 0
      ? [`Rolling out ${hash}: ${formatNumber(members.length - rolling)} of ${total} updated`]
      : []),
    ...(removing > 0 ? [`Removing the policy from ${count(removing, 'cluster')}`] : []),
  ];
  if (parts.length > 0) return buildRolledOutCondition('RollingOut', parts.join('. '));
  return unconfirmed > 0
    ? buildRolledOutCondition(
        'Unconfirmed',
        `Applied ${hash}; cannot observe the nodes of ${formatNumber(unconfirmed)} of ${total}`,
      )
    : buildRolledOutCondition('Succeeded', `Running ${hash} on ${total}`);
}

/** Returns undefined for a cluster that has finished removing the policy, or is being deleted. */
function readProgress(cluster: Observed): Progress | undefined {
  const { deployment } = cluster;
  const isRemoval = deployment.auditPolicy === undefined;
  const deployedHash = findDeployedRef(cluster)?.hash;
  const isWritten = isRemoval ? deployedHash === undefined : isDelivered(cluster);
  const state = isWritten ? readWrittenState(cluster, deployedHash ?? NO_POLICY) : readWaitingState(cluster);
  const isGone = cluster.helmRelease === undefined || state === 'Succeeded' || state === 'Unconfirmed';
  if (deployment.deleting || (isRemoval && isGone)) return undefined;
  return { name: deployment.name, isRemoval, isWritten, deployedHash, state };
}

function readWrittenState(cluster: Observed, hash: string): Progress['state'] {
  const { deployment, helmRelease } = cluster;
  const record = readRolloutRecord(cluster);
  if (record?.hash !== hash) return 'RollingOut';
  // The operator writes the values before the condition, which until then describes the previous revision.
  const hasBegun = record.state !== 'rolling' || helmRelease?.attemptedGeneration === helmRelease?.generation;
  const problem = hasBegun ? readProblem(deployment) : undefined;
  if (problem !== undefined) return problem;
  if (!isFinished(record.state) || deployment.condition?.status === 'Unknown') return 'RollingOut';
  return record.isVerified ? 'Succeeded' : 'Unconfirmed';
}

/** These reasons describe the previous revision of a policy that is valid now. */
const OUTDATED: ReadonlySet<Reason> = new Set(['RolloutFailed', 'PolicyRefused', 'PolicyNotFound']);

function readWaitingState({ deployment }: Observed): Progress['state'] {
  const problem = readProblem(deployment);
  return problem === undefined || OUTDATED.has(problem) ? 'RollingOut' : problem;
}

/** Returns the reason of a cluster's condition, if only manual action ends that state. */
function readProblem({ condition, generation }: Observed['deployment']): Reason | undefined {
  if (condition?.status !== 'False' || condition.observedGeneration !== generation) return undefined;
  const reason = condition.reason as Reason;
  // Beside KCM, `get policies` passes the condition of a report.
  if (!Object.hasOwn(REASONS, reason)) return Object.hasOwn(REPORT_REASONS, reason) ? reason : undefined;
  const { stage } = REASONS[reason];
  return stage === 'refused' || stage === 'delivered' || reason === 'CanaryDeleted' ? reason : undefined;
}

/** Returns `2 clusters keep 7b2a6dbc`, for example, and counts the clusters without a policy separately. */
function describeWaiting(waiting: readonly Progress[]): string[] {
  const hashes = waiting.flatMap(({ deployedHash }) => deployedHash ?? []);
  const unaudited = waiting.length - hashes.length;
  const retained = formatList([...new Set(hashes)].sort(), 'or');
  return [
    ...(hashes.length > 0 ? [`${count(hashes.length, 'cluster keeps', 'clusters keep')} ${retained}`] : []),
    ...(unaudited > 0 ? [`${count(unaudited, 'cluster has', 'clusters have')} no policy`] : []),
  ];
}

function listNames(clusters: readonly Progress[]): string {
  return formatList(clusters.map(({ name }) => name).sort());
}
