/**
 * A cluster's canary wave is the last wave that may test its revisions (ADR 26). The first of these that applies decides:
 *
 * 1. The policy's annotation `auditpolicy.dev/canary-wave`.
 * 2. The earliest wave that follows the same rules, if that wave is before the cluster's own. A cluster follows a revision that it desires
 *    or has had, so a paused or stale staging cluster counts.
 * 3. The canary wave that the cluster has stored, or else one that its wave has stored for the same policy. So a deleted staging cluster
 *    counts too. The cluster forgets that wave if a user moves staging out of it between two rollouts.
 * 4. The cluster's own wave, if later waves follow the same rules.
 */
import type { ClusterFacts } from '../facts/facts.ts';
import { NO_POLICY, wasLostAfterRollout } from '../objects/changes.ts';
import type { TestedIn } from '../objects/config-map.ts';
import type { CanaryWave } from '../types.ts';
import { MaxByGroup } from './max-by-group.ts';

/** The parts of a cluster's state from which canary waves are derived. */
export interface Follower {
  wave: number;
  /** The control-plane kind, `INJECTED_KIND`, or an empty string if the cluster does not use Cluster API. */
  kind: string;
  /** The hash that the cluster should run. Undefined while its policy is missing or invalid. */
  desired: string | undefined;
  /** The hash of the cluster's most recent rollout. */
  latestHash: string;
  finished: ReadonlyMap<string, unknown>;
  policyName?: string | undefined;
  /** The policy's annotation `auditpolicy.dev/canary-wave`. */
  canaryWave?: number | undefined;
  testedIn?: TestedIn | undefined;
  /** The canary wave out of which a user has moved the cluster. */
  leftWave?: number | undefined;
  cannotTest?: boolean;
}

/** Keeps the waves of the clusters that follow one revision. */
export class Followers {
  readonly #waves = new MaxByGroup<string>();
  readonly #confirmed = new MaxByGroup<string>();
  readonly #stored = new MaxByGroup<string>();
  readonly #left = new MaxByGroup<number>();

  count({ cannotTest, finished, kind, leftWave, testedIn, wave }: Follower, delta: 1 | -1): void {
    if (testedIn) this.#stored.change(`${wave} ${testedIn.policy}`, testedIn.wave, delta);
    if (cannotTest) return;
    if (leftWave !== undefined) this.#left.change(leftWave, 0, delta);
    this.#waves.change(kind, wave, delta);
    if (finished.size > 0) this.#confirmed.change(kind, wave, delta);
  }

  listWaves(kind?: string): number[] {
    return this.#waves.values(...(kind === undefined ? this.#waves.groups() : [kind]));
  }

  listConfirmedWaves(kind?: string): number[] {
    return this.#confirmed.values(...(kind === undefined ? this.#confirmed.groups() : [kind]));
  }

  listStoredWaves({ policyName, wave }: Follower): number[] {
    return this.#stored.values(`${wave} ${policyName}`);
  }

  listLeftWaves(): number[] {
    return this.#left.groups();
  }

  /** Returns a text that changes whenever the followers have a new canary wave to store. It is empty in a fleet that never had waves. */
  identify(): string {
    if (new Set(this.listWaves()).size < 2) return this.listLeftWaves().join();
    const kinds = this.#confirmed.groups().sort();
    return JSON.stringify(kinds.map((kind) => [kind, Math.min(...this.#confirmed.values(kind))]));
  }
}

/** Returns undefined if no other wave takes part in the cluster's rollouts. */
export function findCanaryWave(
  own: Follower,
  getFollowers: (hash: string) => Followers,
): CanaryWave | undefined {
  const { canaryWave, desired = NO_POLICY, kind, latestHash, testedIn } = own;
  if (canaryWave !== undefined) return { wave: canaryWave, acceptsAnyKind: false, isConfirmed: true };
  const followers = [desired, latestHash].filter((hash) => hash !== NO_POLICY).map(getFollowers);
  const waves = followers.flatMap((each) => each.listWaves());
  const wave = Math.min(...waves);
  if (wave < own.wave) {
    const hasKind = followers.some((each) => each.listWaves(kind).includes(wave));
    const hadKind = testedIn?.wave === wave && !testedIn.acceptsAnyKind;
    const isConfirmed = followers.some((each) =>
      each.listConfirmedWaves(hasKind ? kind : undefined).includes(wave),
    );
    return { wave, acceptsAnyKind: !hasKind && !hadKind, isConfirmed };
  }
  const hasLaterWave = waves.some((other) => other > own.wave);
  return (
    recallCanaryWave(own, followers) ??
    (hasLaterWave ? { wave: own.wave, acceptsAnyKind: false, isConfirmed: true } : undefined)
  );
}

function recallCanaryWave(own: Follower, followers: readonly Followers[]): CanaryWave | undefined {
  const { acceptsAnyKind, wave } = own.testedIn ?? {
    acceptsAnyKind: true,
    wave: Math.min(...followers.flatMap((each) => each.listStoredWaves(own))),
  };
  if (wave >= own.wave) return undefined;
  const isBetweenRollouts = own.desired === own.latestHash;
  if (!isBetweenRollouts || !followers.some((each) => each.listLeftWaves().includes(wave)))
    return { wave, acceptsAnyKind, isConfirmed: false };
  // The moved cluster stores nothing, because its old record is what tells the others.
  return { wave: own.wave, acceptsAnyKind: false, isConfirmed: own.leftWave === undefined };
}

/** Reports whether the cluster's chart or class has never used the policy. A cluster that has lost its policy can be repaired instead. */
export function chartIgnoresPolicy({ record }: ClusterFacts): boolean {
  if (record?.phase !== 'notConsumed' || record.hash === NO_POLICY) return false;
  return !wasLostAfterRollout([record, ...record.earlier]);
}
