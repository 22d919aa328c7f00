import type { ClusterFacts } from '../facts/facts.ts';
import { MAX_NEW_CLUSTER_AGE_MS } from '../facts/takeover.ts';
import type { Wait } from '../waits.ts';
import { isHeldBack } from './standing.ts';

/**
 * A reservation tells a wave that is on its way to testing a revision from a wave that is blocked (ADR 25).
 *
 * Each ClusterDeployment that desires an untested revision reserves the test, whatever keeps it from starting. The earliest wave with a
 * reservation is the first wave. Reservations end when a running cluster has finished an update to the revision. The best state in the
 * first wave decides what the waves that need proof report:
 *
 * - `active`: the cluster is updating, queued or waiting for its window.
 * - `delayed`: the cluster has a problem that may end by itself, and its roll deadline has not passed.
 * - `blocked`: the cluster needs a user.
 */
export const RESERVATIONS = ['blocked', 'delayed', 'active'] as const;
export type TestReservation = (typeof RESERVATIONS)[number];

export interface FirstWave {
  wave: number;
  state: TestReservation;
}

/** Returns the state of a cluster's reservation. A cluster has none if a user has set it aside, or if no repair would let it test the revision. */
export function findReservation(
  facts: ClusterFacts,
  {
    delaysUntilMs,
    isWaiting,
    phase,
  }: { delaysUntilMs?: number | undefined; isWaiting: boolean; phase: string },
  waits: readonly Wait[] = [],
): TestReservation | undefined {
  const { areValuesCurrent, controlPlane, deployment, desired, record } = facts;
  if (desired === undefined || deployment.dryRun || isHeldBack(facts)) return undefined;
  if (controlPlane.isManaged || (areValuesCurrent && record?.stateBefore === 'new')) return undefined;
  if (isWaiting || phase === 'rolling' || delaysUntilMs === Infinity) return 'active';
  return delaysUntilMs === undefined || waits.includes('problem') || waits.includes('rejected')
    ? 'blocked'
    : 'delayed';
}

/**
 * What a cluster's latest update counts as.
 * - `creation`: the cluster was created with the revision, and so has tested nothing.
 * - `catchUp`: a new cluster got its first policy without waiting for earlier waves. That is a test only for its own and later waves.
 * - `test`: any other update
 */
export type UpdateClass = 'creation' | 'catchUp' | 'test';

export function classifyUpdate({
  capiCluster,
  configMap,
  deployment,
  isRestored,
  record,
}: ClusterFacts): UpdateClass {
  if (record?.stateBefore === 'new') return 'creation';
  // The ConfigMap is created with the first delivery, for which a new cluster may have waited for days.
  const enrolledMs = Math.min(deployment.createdMs ?? Infinity, configMap?.createdMs ?? Infinity);
  const ageMs = enrolledMs - (capiCluster?.createdMs ?? 0);
  const isNew = record?.earlier.length === 0 && ageMs <= MAX_NEW_CLUSTER_AGE_MS && !isRestored;
  return isNew && deployment.changeNow !== record.hash ? 'catchUp' : 'test';
}
