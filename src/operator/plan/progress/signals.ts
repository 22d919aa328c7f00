import { API_SERVER_DOWN_MS, SINGLE_NODE_DOWN_MS } from '../defaults.ts';
import {
  checkPolicyMounted,
  reportsDefiniteOutage,
  readsPolicyFile,
  type ControlPlaneState,
} from '../facts/control-plane.ts';
import type { ClusterFacts } from '../facts/facts.ts';
import type { RolloutRecord } from '../facts/record.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import type { PlanSettings } from '../types.ts';
import { hasUnrelatedProblem } from './cluster-problem.ts';
import { isRepairUnseen } from './loss.ts';
import { isInCanaryWave } from './soak.ts';

/** The three signals that determine the phase of a rollout. None of them depends on timestamps from other controllers. */
export interface RolloutSignals {
  /** Which policy the control-plane object references: the revision being rolled out, a different policy, or `unknown`. */
  spec: 'revision' | 'other' | 'unknown';
  /**
   * - `updated`: the provider confirms that all nodes run the policy in the spec
   * - `unchanged`: all nodes are ready, and the provider has not started replacing them
   * - `changing`: the nodes are being replaced, and a node with the revision is not ready
   * - `obstructed`: the provider is waiting for something unrelated, such as a drain, a host or the end of a pause (cluster-problem.ts)
   * - `leftover`: the provider is waiting for a broken node from an earlier revision
   * - `down`: the API server of a previously healthy cluster has been unreachable for minutes
   * - `unreported`: the provider can report the nodes' policy, but has not done so or cannot be read
   * - `unknown`: the provider never reports the nodes' policy, and reports no problem
   */
  nodes: 'updated' | 'unchanged' | 'changing' | 'obstructed' | 'leftover' | 'down' | 'unreported' | 'unknown';
  /** `settling` means that Flux has just succeeded and Cluster API may not have reacted yet. */
  flux: 'open' | 'settling' | 'settled' | 'rolledBack';
}

export function deriveSignals(
  facts: ClusterFacts,
  record: RolloutRecord,
  settings: PlanSettings,
): RolloutSignals {
  const spec = deriveSpecSignal(facts, record);
  const nodes = deriveNodeSignal(facts, record, spec);
  return { spec, nodes, flux: deriveFluxSignal(facts, record, nodes, settings) };
}

function deriveSpecSignal(
  facts: ClusterFacts,
  { earlier, hash, isDisplaced }: RolloutRecord,
): RolloutSignals['spec'] {
  if (isDisplaced) return 'other';
  if (hash !== NO_POLICY) {
    const mount = checkPolicyMounted(facts.controlPlane, hash);
    return mount === 'unknown' ? mount : mount === 'reads' ? 'revision' : 'other';
  }
  if (facts.controlPlane.object === undefined) return 'unknown';
  // After a removal, the chart may fall back to its own default policy.
  const delivered = [facts.configMap?.sha256?.slice(0, 8), ...earlier.map((entry) => entry.hash)];
  const isReferenced = (candidateHash?: string) =>
    candidateHash && candidateHash !== NO_POLICY && readsPolicyFile(facts.controlPlane, candidateHash);
  return delivered.some(isReferenced) ? 'other' : 'revision';
}

function deriveNodeSignal(
  facts: ClusterFacts,
  record: RolloutRecord,
  spec: RolloutSignals['spec'],
): RolloutSignals['nodes'] {
  const { controlPlane } = facts;
  if (controlPlane.isManaged) return 'unknown';
  if (spec === 'revision' && waitsForLeftover(facts, record)) return 'leftover';

  const isObstructed = hasUnrelatedProblem(facts, record, spec);
  if (!isObstructed && hasGoneDown(facts, record)) return 'down';
  if (isReportMissing(facts)) return 'unreported';
  if (isUnsteady(facts, record)) return isObstructed ? 'obstructed' : 'changing';
  if (hasNotStarted(controlPlane, spec) || isRepairUnseen(facts, record)) return 'unchanged';
  return controlPlane.reportsPolicy ? 'updated' : 'unknown';
}

function waitsForLeftover(facts: ClusterFacts, record: RolloutRecord): boolean {
  return facts.controlPlane.nodes?.waitsFor?.state === 'leftover' && mayHaveBeenBroken(facts, record);
}

function hasGoneDown(facts: ClusterFacts, { phase, stateBefore = 'new' }: RolloutRecord): boolean {
  const { capiCluster, controlPlane, elapsed } = facts;
  // An outage restarts the soak time of a new cluster in the canary wave too, but halts nothing.
  const isNewTest = stateBefore === 'new' && isFinished(phase) && isInCanaryWave(facts);
  if ((stateBefore !== 'healthy' && !isNewTest) || capiCluster?.apiServerLost === undefined) return false;
  return (elapsed?.apiServerLostMs ?? 0) >= getDownLimitMs(controlPlane);
}

function isReportMissing({ controlPlane, controlPlaneStatus }: ClusterFacts): boolean {
  if (controlPlane.nodes !== undefined) return false;
  return controlPlane.reportsPolicy || controlPlaneStatus?.nodes === 'silent';
}

function isUnsteady(facts: ClusterFacts, record: RolloutRecord): boolean {
  const { healthProblem, nodes } = facts.controlPlane;
  if (hasRelevantOutage(facts, record)) return true;
  return nodes ? !nodes.isSteady : healthProblem !== undefined;
}

function hasRelevantOutage({ capiCluster }: ClusterFacts, { stateBefore }: RolloutRecord): boolean {
  if (capiCluster?.apiServerLost === undefined) return false;
  // Some providers always report their availability as Unknown, which is not a sign that this rollout has failed.
  return stateBefore !== 'unhealthy' || reportsDefiniteOutage(capiCluster);
}

function hasNotStarted(
  { isProviderPaused, nodes }: ControlPlaneState,
  spec: RolloutSignals['spec'],
): boolean {
  if (nodes === undefined) return isProviderPaused;
  return nodes.hasOutdated || spec === 'other';
}

/** If the cluster was healthy and its previous rollout had finished, any node that never started must come from the current rollout. */
function mayHaveBeenBroken(
  { configMap }: ClusterFacts,
  { earlier: [previous], stateBefore }: RolloutRecord,
): boolean {
  if (previous !== undefined) return stateBefore === 'unhealthy' || !isFinished(previous.phase);
  // If `release` is missing, the rollout state was rebuilt after the ConfigMap was lost, so the earlier rollout record is unknown.
  return stateBefore === 'unhealthy' || configMap?.release === undefined;
}

function deriveFluxSignal(
  facts: ClusterFacts,
  { isDisplaced }: RolloutRecord,
  nodes: RolloutSignals['nodes'],
  { pollIntervalMs }: PlanSettings,
): RolloutSignals['flux'] {
  const { capiCluster, controlPlane, elapsed, target } = facts;
  if (isDisplaced) return 'open';
  // Unchanged nodes do not excuse a rollback, since Flux may have removed the broken node. A paused provider never created one.
  if (facts.isRolledBack)
    return nodes === 'unchanged' && controlPlane.isProviderPaused ? 'open' : 'rolledBack';
  if (!controlPlane.isObservable) return facts.isWriteApplied ? 'settled' : 'open';
  if (!target?.settled || capiCluster?.isTopologyPending) return 'open';
  return (elapsed?.settledMs ?? 0) >= pollIntervalMs ? 'settled' : 'settling';
}

export function isReplacing({ nodes }: RolloutSignals): boolean {
  return nodes === 'changing' || nodes === 'obstructed';
}

export function getDownLimitMs({ size }: ControlPlaneState): number {
  return size === 1 ? SINGLE_NODE_DOWN_MS : API_SERVER_DOWN_MS;
}
