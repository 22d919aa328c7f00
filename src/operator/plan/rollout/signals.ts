import { API_SERVER_DOWN_MS, SINGLE_NODE_DOWN_MS } from '../defaults.ts';
import {
  describeHealthProblem,
  isManaged,
  isProviderPaused,
  getReportedNodes,
  checkPolicyMounted,
  VISIBILITY,
  determineVisibility,
  isObservable,
} from '../state/control-plane.ts';
import { getControlPlaneSize } from '../messages.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import type { Observed, PlanSettings } from '../types.ts';
import { hasUnrelatedProblem } from './cluster-problem.ts';
import { hasFluxApplied, isRolledBack, type RolloutRecord } from '../state/record.ts';

/** The facts that decide the phase of a rollout. None of them compares the timestamps of other programs. */
export interface RolloutSignals {
  /** The policy that the control-plane object names. */
  spec: 'revision' | 'other' | 'unknown';
  /**
   * - `updated`: the provider confirms that all nodes run what the spec names
   * - `unchanged`: all are ready, and the provider has not begun to replace them
   * - `changing`: they are being replaced, and one with the revision is not ready
   * - `obstructed`: the provider waits for something else, such as a drain, a host or the end of a pause (cluster-problem.ts)
   * - `blocked`: the provider waits for a broken node of an earlier revision
   * - `down`: the API server of a cluster that was healthy has not answered for minutes
   * - `unreported`: the provider could show their policy, but has not, or cannot be read
   * - `unknown`: the provider never shows their policy, and reports no problem
   */
  nodes: 'updated' | 'unchanged' | 'changing' | 'obstructed' | 'blocked' | 'down' | 'unreported' | 'unknown';
  /** `settling`: Flux has just succeeded, and Cluster API may need a moment to react. */
  flux: 'open' | 'settling' | 'settled' | 'rolledBack';
}

export function deriveSignals(
  observed: Observed,
  record: RolloutRecord,
  settings: PlanSettings,
): RolloutSignals {
  const spec = deriveSpecSignal(observed, record);
  const nodes = deriveNodeSignal(observed, record, spec);
  return { spec, nodes, flux: deriveFluxSignal(observed, record, nodes, settings) };
}

function deriveSpecSignal(
  observed: Observed,
  { earlier, hash, isDisplaced }: RolloutRecord,
): RolloutSignals['spec'] {
  if (isDisplaced) return 'other';
  if (hash !== NO_POLICY) {
    const reading = checkPolicyMounted(observed, hash);
    return reading === 'unknown' ? reading : reading === 'reads' ? 'revision' : 'other';
  }
  const { controlPlane } = observed.controlPlaneStatus ?? {};
  if (controlPlane === undefined) return 'unknown';
  // After a removal, the chart may fall back to a policy of its own.
  const delivered = [observed.configMap?.sha256?.slice(0, 8), ...earlier.map((entry) => entry.hash)];
  const isReferenced = (each?: string) =>
    each && each !== NO_POLICY && controlPlane.policyFile?.includes(each);
  return delivered.some(isReferenced) ? 'other' : 'revision';
}

function deriveNodeSignal(
  observed: Observed,
  record: RolloutRecord,
  spec: RolloutSignals['spec'],
): RolloutSignals['nodes'] {
  if (isManaged(observed)) return 'unknown';
  const { capiCluster, elapsed } = observed;
  const nodes = getReportedNodes(observed);
  const showsPolicy = determineVisibility(observed) === VISIBILITY.policy;
  // Some providers report their availability as Unknown all the time. That is no news about this rollout.
  const { ControlPlaneAvailable, RemoteConnectionProbe } = capiCluster?.conditions ?? {};
  const isRelevant =
    record.stateBefore !== 'unhealthy' || [ControlPlaneAvailable, RemoteConnectionProbe].includes(false);
  const isLost = capiCluster?.apiServerLost !== undefined && isRelevant;
  const isFix = spec === 'revision' && mayHaveBeenBroken(observed, record);
  if (isFix && nodes?.waitsFor?.state === 'leftover') return 'blocked';
  const isObstructed = hasUnrelatedProblem(observed, record, spec);
  const isDown = isLost && (elapsed?.apiServerLostMs ?? 0) >= getDownLimitMs(observed);
  if (isDown && record.stateBefore === 'healthy' && !isObstructed) return 'down';
  if (nodes === undefined && (showsPolicy || observed.controlPlaneStatus?.nodes === 'silent'))
    return 'unreported';
  if (isLost || (nodes ? !nodes.isSteady : describeHealthProblem(observed) !== undefined))
    return isObstructed ? 'obstructed' : 'changing';
  if (nodes ? nodes.hasOutdated || spec === 'other' : isProviderPaused(observed)) return 'unchanged';
  return showsPolicy ? 'updated' : 'unknown';
}

/** If the cluster was healthy and its previous rollout had finished, a node that never started was made for the present one. */
function mayHaveBeenBroken(
  { configMap }: Observed,
  { earlier: [previous], stateBefore }: RolloutRecord,
): boolean {
  if (previous !== undefined) return stateBefore === 'unhealthy' || !isFinished(previous.state);
  // A record without `release` was made again after its ConfigMap was lost, so its history is unknown.
  return stateBefore === 'unhealthy' || configMap?.release === undefined;
}

function deriveFluxSignal(
  observed: Observed,
  { isDisplaced }: RolloutRecord,
  nodes: RolloutSignals['nodes'],
  { pollIntervalMs }: PlanSettings,
): RolloutSignals['flux'] {
  const { capiCluster, elapsed, helmRelease } = observed;
  if (isDisplaced) return 'open';
  // Old nodes alone do not excuse a rollback: Flux may have removed the broken one. A paused provider has made none.
  if (isRolledBack(observed))
    return nodes === 'unchanged' && isProviderPaused(observed) ? 'open' : 'rolledBack';
  if (!isObservable(observed)) return hasFluxApplied(observed) ? 'settled' : 'open';
  if (!helmRelease?.settled || capiCluster?.isTopologyPending) return 'open';
  return (elapsed?.settledMs ?? 0) >= pollIntervalMs ? 'settled' : 'settling';
}

/** Whether the provider is in the middle of replacing nodes. */
export function isReplacing({ nodes }: RolloutSignals): boolean {
  return nodes === 'changing' || nodes === 'obstructed';
}

export function getDownLimitMs(observed: Observed): number {
  return getControlPlaneSize(observed) === 1 ? SINGLE_NODE_DOWN_MS : API_SERVER_DOWN_MS;
}

/** Whether the revision has reached no node, and will reach none as long as nothing else changes. */
export function isUntouched(observed: Observed, { nodes, spec }: RolloutSignals): boolean {
  if (nodes === 'unchanged') return spec === 'other' || isProviderPaused(observed);
  if (nodes === 'obstructed') {
    const { newNodes, waitsFor } = getReportedNodes(observed) ?? {};
    // A Machine that waits for a host already has the revision in its bootstrap data. Only a working Flux can take it out of the spec.
    const hasNoMachine = newNodes === 'none' && waitsFor?.state === 'old';
    return spec === 'other' || (hasNoMachine && observed.helmRelease?.settled === true);
  }
  if (nodes !== 'unknown' && nodes !== 'unreported') return false;
  const { configMap, helmRelease } = observed;
  const { before } = configMap ?? {};
  const isUntried =
    before !== undefined &&
    before.uid === helmRelease?.uid &&
    helmRelease.attemptedGeneration <= before.generation;
  return (isUntried && spec !== 'revision') || (spec === 'other' && nodes === 'unknown');
}
