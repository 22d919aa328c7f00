import { count, formatTime } from '../../../text/format.ts';
import type { Assessment } from './assess.ts';

/** Returns the cause of a failed rollout as a clause to embed in a message. */
export function describeFailureCause(cluster: Assessment): string {
  const { deadlineMs, flux, nodes } = cluster.rollout;
  if (flux === 'rolledBack' && nodes !== 'down') return 'Flux has rolled it back';
  const lost = describeOutage(cluster);
  if (lost !== undefined) return `its ${lost}`;
  return nodes === 'changing'
    ? `it has not finished in ${count(Math.round(deadlineMs / 60_000), 'minute')}`
    : 'it has not reached all nodes';
}

export function describeOutage({ capiCluster, controlPlane }: Assessment): string | undefined {
  const lost = capiCluster?.apiServerLost;
  if (lost === undefined || !controlPlane.isApiServerLost) return undefined;
  // A single node still answers while its broken successor makes the provider report the control plane as unavailable.
  if (capiCluster?.conditions.RemoteConnectionProbe) return 'ControlPlaneAvailable condition is not True';
  return lost.sinceMs === undefined
    ? 'API server does not answer'
    : `API server has not answered since ${formatTime(lost.sinceMs)}`;
}

/** A node of an earlier revision is known to be broken once that rollout has failed, or the node has had its own deadline. */
export function isLeftoverBroken(cluster: Assessment): boolean {
  const { elapsed, record, settings } = cluster;
  const [previous] = record?.earlier ?? [];
  // A rollout also fails when Flux rolls it back, which says nothing about its node.
  const mayBeRollback = cluster.target?.flux.hasRemediation && cluster.configMap?.release?.wasFailing;
  const hasFailed = previous?.phase === 'failed' && !mayBeRollback;
  // A later node may come from another spec, for example the one without a policy after the reference was lost.
  const { createdMs = 0 } = cluster.controlPlane.nodes?.waitsFor ?? {};
  return (
    (hasFailed && createdMs <= previous.sinceMs && cluster.configMap?.reverts === undefined) ||
    (elapsed?.leftoverMs ?? 0) >= settings.rollDeadlineMs
  );
}
