import type { PendingTests } from '../objects/pending-tests.ts';
import type { FleetMember } from './member.ts';
import { getStateByKind, type FleetIndex, type RevisionSummary } from './summary.ts';

/**
 * A revision moves on because it has passed, not because its test has disappeared (ADR 19).
 *
 * While a canary or a wave tests a revision, each namespace that waits for the revision notes that test as pending. A canary's entry ends
 * when the revision is promoted for its kind. A wave's entry ends when a cluster of that wave, or of a later one, has finished its rollout
 * and soak time. An entry that no cluster works on is abandoned, and keeps the namespace waiting. All entries end when no cluster of
 * the namespace waits for the revision, so it does not affect a later use of the same rules.
 */

/** The fleet's unfinished and passed tests of one revision. */
export interface Tests {
  waves: readonly number[];
  kinds: readonly string[];
  passedWave: number;
  passedKinds: readonly string[];
  /** A halt whose cluster is gone takes the place of the pending tests, so that the one command that ends the halt is enough. */
  isLeftToHalt: boolean;
}

export function summarizeTests(hash: string, summary: RevisionSummary, fleet: FleetIndex): Tests {
  const { canaries, halt, listTestWaves, promotedKinds } = summary;
  const broken = halt && fleet.getMember(`${halt.namespace}/${halt.cluster}`);
  const active = canaries
    .flatMap(({ key }) => fleet.getMember(key) ?? [])
    .filter(
      ({ phase, latestHash, test }) => latestHash === hash && (test !== undefined || phase !== 'ended'),
    );
  return {
    waves: listTestWaves('running', 'inconclusive', 'unstarted', 'withdrawn'),
    kinds: active.map(({ kind }) => kind).filter(Boolean),
    isLeftToHalt: halt !== undefined && (broken === undefined || broken.isAbsent === true),
    passedWave: Math.max(...listTestWaves('passed')),
    passedKinds: [...promotedKinds].filter((kind) => getStateByKind(summary, kind).isPromoted),
  };
}

/** Adds the tests that the waiting waves of a namespace depend on, and removes the tests that have passed. */
export function advancePendingTests(
  pendingTests: PendingTests | undefined,
  tests: Tests,
  waiting: readonly number[],
): PendingTests | undefined {
  if (tests.isLeftToHalt) return undefined;
  const addedWaves = tests.waves.filter((wave) => wave > tests.passedWave && wave <= Math.max(...waiting));
  const addedKinds = waiting.length > 0 ? tests.kinds : [];
  const waves = [...new Set([...(pendingTests?.waves ?? []), ...addedWaves])].filter(
    (wave) => wave > tests.passedWave,
  );
  const kinds = [...new Set([...(pendingTests?.kinds ?? []), ...addedKinds])].filter(
    (kind) => !tests.passedKinds.includes(kind),
  );
  if (waves.length + kinds.length === 0) return undefined;
  const isTested = addedWaves.length + addedKinds.length > 0;
  return {
    firstWave: Math.min(pendingTests?.firstWave ?? Infinity, ...(isTested ? waiting : [])),
    waves,
    kinds,
  };
}

/** Returns the pending tests that a cluster must wait for. A return to a revision that has worked on this cluster needs no test. */
export function findAwaitedPendingTests(
  { desired = '', finished, namespace, wave }: FleetMember,
  fleet: FleetIndex,
): PendingTests | undefined {
  const pendingTests = fleet.findPendingTests(namespace, desired);
  return pendingTests && wave >= pendingTests.firstWave && !finished.has(desired) ? pendingTests : undefined;
}

/**
 * Returns the gate for a wave whose clusters have all left the revision. A cluster that a user has chosen takes their place.
 * @param needsCanary whether the cluster also waits for its own wave, until a first rollout has finished
 */
export function findAbandonedWaveWait(
  own: FleetMember,
  fleet: FleetIndex,
  needsCanary: boolean,
): 'abandoned' | 'retest' | undefined {
  const { bestFinished, listTestWaves } = fleet.summary(own.namespace, own.desired ?? '');
  const lastWave = needsCanary && bestFinished < 0 && !own.hasTried ? own.wave : own.wave - 1;
  const attended = [
    ...listTestWaves('running', 'inconclusive'),
    ...listTestWaves('unstarted').filter((wave) => wave < own.wave),
  ];
  const abandoned = findAwaitedPendingTests(own, fleet)?.waves.filter(
    (wave) => wave <= lastWave && !attended.includes(wave),
  );
  if (!abandoned?.length) return undefined;
  return Math.max(...listTestWaves('running')) > Math.max(...abandoned) ? 'retest' : 'abandoned';
}
