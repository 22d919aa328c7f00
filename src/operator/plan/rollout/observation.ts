import { DOWN_MS, LONE_NODE_DOWN_MS } from '../defaults.ts';
import {
  healthProblem,
  isManaged,
  isProviderPaused,
  nodesOf,
  readingOf,
  VISIBILITY,
  visibilityOf,
  canBeSeen,
} from '../state/control-plane.ts';
import { controlPlaneNumber } from '../messages.ts';
import { isFinished, NO_POLICY } from '../objects/changes.ts';
import type { Observed, PlanSettings } from '../types.ts';
import { hasOwnProblem } from './cluster-problem.ts';
import { hasFluxApplied, isRolledBack, type RolloutRecord } from './record.ts';

/** The facts that decide the phase of a rollout. None of them compares the timestamps of other programs. */
export interface Observation {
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

export function observationOf(
  observed: Observed,
  record: RolloutRecord,
  settings: PlanSettings,
): Observation {
  const spec = specOf(observed, record);
  const nodes = nodeStateOf(observed, record, spec);
  return { spec, nodes, flux: fluxOf(observed, record, nodes, settings) };
}

function specOf(observed: Observed, { earlier, hash, isDisplaced }: RolloutRecord): Observation['spec'] {
  if (isDisplaced) return 'other';
  if (hash !== NO_POLICY) {
    const reading = readingOf(observed, hash);
    return reading === 'unknown' ? reading : reading === 'reads' ? 'revision' : 'other';
  }
  const { controlPlane } = observed.evidence ?? {};
  if (controlPlane === undefined) return 'unknown';
  // After a removal, the chart may fall back to a policy of its own.
  const delivered = [observed.configMap?.sha256?.slice(0, 8), ...earlier.map((entry) => entry.hash)];
  const isNamed = (each?: string) => each && each !== NO_POLICY && controlPlane.policyFile?.includes(each);
  return delivered.some(isNamed) ? 'other' : 'revision';
}

function nodeStateOf(
  observed: Observed,
  record: RolloutRecord,
  spec: Observation['spec'],
): Observation['nodes'] {
  if (isManaged(observed)) return 'unknown';
  const { capiCluster, elapsed } = observed;
  const nodes = nodesOf(observed);
  const showsPolicy = visibilityOf(observed) === VISIBILITY.policy;
  // Some providers report their availability as Unknown all the time. That is no news about this rollout.
  const { ControlPlaneAvailable, RemoteConnectionProbe } = capiCluster?.conditions ?? {};
  const isNews =
    record.stateBefore !== 'unhealthy' || [ControlPlaneAvailable, RemoteConnectionProbe].includes(false);
  const isLost = capiCluster?.apiServerLost !== undefined && isNews;
  const isCorrection = spec === 'revision' && mayHaveBeenBroken(observed, record);
  if (isCorrection && nodes?.waitsFor?.state === 'leftover') return 'blocked';
  const isObstructed = hasOwnProblem(observed, record, spec);
  const isDown = isLost && (elapsed?.apiServerLostMs ?? 0) >= downLimitMs(observed);
  if (isDown && record.stateBefore === 'healthy' && !isObstructed) return 'down';
  if (nodes === undefined && (showsPolicy || observed.evidence?.nodes === 'silent')) return 'unreported';
  if (isLost || (nodes ? !nodes.isSteady : healthProblem(observed) !== undefined))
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

function fluxOf(
  observed: Observed,
  { isDisplaced }: RolloutRecord,
  nodes: Observation['nodes'],
  { pollIntervalMs }: PlanSettings,
): Observation['flux'] {
  const { capiCluster, elapsed, helmRelease } = observed;
  if (isDisplaced) return 'open';
  // Old nodes alone do not excuse a rollback: Flux may have removed the broken one. A paused provider has made none.
  if (isRolledBack(observed))
    return nodes === 'unchanged' && isProviderPaused(observed) ? 'open' : 'rolledBack';
  if (!canBeSeen(observed)) return hasFluxApplied(observed) ? 'settled' : 'open';
  if (!helmRelease?.settled || capiCluster?.isTopologyPending) return 'open';
  return (elapsed?.settledMs ?? 0) >= pollIntervalMs ? 'settled' : 'settling';
}

/** Whether the provider is in the middle of replacing nodes. */
export function isReplacing({ nodes }: Observation): boolean {
  return nodes === 'changing' || nodes === 'obstructed';
}

export function downLimitMs(observed: Observed): number {
  return controlPlaneNumber(observed) === 1 ? LONE_NODE_DOWN_MS : DOWN_MS;
}

/** Whether the revision has reached no node, and will reach none as long as nothing else changes. */
export function isUntouched(observed: Observed, { nodes, spec }: Observation): boolean {
  if (nodes === 'unchanged') return spec === 'other' || isProviderPaused(observed);
  if (nodes === 'obstructed') {
    const { newNodes, waitsFor } = nodesOf(observed) ?? {};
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
