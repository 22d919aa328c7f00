import { OTHER_NAMESPACE, type Canary, type StoredRevision } from '../objects/revision.ts';
import type { PlanSettings, RevisionState } from '../types.ts';
import type { FleetMember } from './fleet.ts';

/** The rollout of one revision in all clusters that share it. */
export interface RevisionSummary extends RevisionState {
  /** The best visibility with which a cluster has finished it; -1 if none has. */
  bestFinished: number;
  /** The control-plane kinds of which a cluster has finished it. */
  provenKinds: ReadonlySet<string>;
  /** The kinds of which a cluster waits for it or is changing to it. */
  pendingKinds: ReadonlySet<string>;
  /** The kinds of which a cluster has failed with it. */
  failedKinds: ReadonlySet<string>;
  /** The clusters on which it is in progress, by kind. */
  inProgress: ReadonlyMap<string, ReadonlySet<FleetMember>>;
  /** The clusters that wait for it, and whose last rollout has failed or is still rolling. */
  unfinished: ReadonlySet<FleetMember>;
  /** The lowest wave in which a cluster is changing to it, waits for it, is busy, or soaks. */
  lowestWave: number;
  /** The best visibility among the clusters of that wave that do not have it yet; -1 if there are none. */
  bestWaiting: number;
  canaries: readonly Canary[];
}

/** A multiset of numbers for each group, from which the highest can be read although numbers are also removed. */
class MaxByGroup<Group> {
  readonly #counts = new Map<Group, Map<number, number>>();

  change(group: Group, value: number, delta: 1 | -1): void {
    const counts = this.#counts.get(group) ?? new Map<number, number>();
    const count = (counts.get(value) ?? 0) + delta;
    if (count > 0) counts.set(value, count);
    else counts.delete(value);
    if (counts.size > 0) this.#counts.set(group, counts);
    else this.#counts.delete(group);
  }

  groups(): Group[] {
    return [...this.#counts.keys()];
  }

  /** Returns the highest number in these groups; -1 if they are empty. */
  max(...groups: Group[]): number {
    return Math.max(-1, ...groups.flatMap((group) => [...(this.#counts.get(group)?.keys() ?? [])]));
  }
}

/**
 * Counts the clusters of one revision. Every step of a rollout changes a member, so the time to add or remove one, and to summarize
 * all, must not depend on the size of the fleet.
 */
export class RevisionTally {
  readonly #hash: string;
  /** By kind: how much was seen of the finished rollouts, and how much could be seen of the pending ones. */
  readonly #finished = new MaxByGroup<string>();
  readonly #pending = new MaxByGroup<string>();
  readonly #failed = new MaxByGroup<string>();
  /** By wave: the visibility of each cluster that higher waves wait for, or -1 if it has the revision already. */
  readonly #waves = new MaxByGroup<number>();
  readonly #inProgress = new Map<string, Set<FleetMember>>();
  readonly #unfinished = new Set<FleetMember>();
  /** The number of members. */
  size = 0;

  constructor(hash: string) {
    this.#hash = hash;
  }

  /** Adds a member, or removes the same object again. */
  count(member: FleetMember, delta: 1 | -1): void {
    const { desired, finished, holdsUntilMs, isWaiting, kind, phase, recorded, starting, visibility, wave } =
      member;
    const hash = this.#hash;
    const toggle = (members: Set<FleetMember>) =>
      delta === 1 ? members.add(member) : members.delete(member);
    this.size += delta;
    const seen = finished.get(hash);
    if (seen !== undefined) this.#finished.change(kind, seen, delta);
    if (recorded === hash && phase === 'failed') this.#failed.change(kind, 0, delta);
    const isInProgress =
      starting === hash || (recorded === hash && (phase === 'rolling' || phase === 'stuck'));
    if (isInProgress) {
      const members = this.#inProgress.get(kind) ?? new Set();
      toggle(members);
      if (members.size > 0) this.#inProgress.set(kind, members);
      else this.#inProgress.delete(kind);
    }
    if (desired !== hash) return;
    if (isWaiting && (phase === 'rolling' || phase === 'failed')) toggle(this.#unfinished);
    if (isWaiting || isInProgress) this.#pending.change(kind, visibility, delta);
    if (isWaiting || phase === 'rolling' || holdsUntilMs !== undefined)
      this.#waves.change(wave, recorded === hash ? -1 : visibility, delta);
  }

  /**
   * The summary shares its sets of members with the tally, so it is valid only until the next `count`.
   * @param annotated the stored copies of the revision that have a halt or a canary
   */
  summarize(
    annotated: readonly StoredRevision[],
    settings: Pick<PlanSettings, 'rolloutScope'>,
  ): RevisionSummary {
    const [finishedKinds, pendingKinds] = [this.#finished.groups(), this.#pending.groups()];
    // Success in Flux alone proves a revision only if no cluster that is still to come could show more.
    const isProven = (finished: string[], pending: string[]) =>
      this.#finished.max(...finished) >= Math.max(0, this.#pending.max(...pending));
    const lowestWave = this.#waves.groups().reduce((a, b) => Math.min(a, b), Infinity);
    return {
      ...findHalt(annotated, settings),
      isPromoted: isProven(finishedKinds, pendingKinds),
      bestFinished: this.#finished.max(...finishedKinds),
      provenKinds: new Set(finishedKinds.filter((kind) => isProven([kind], [kind]))),
      pendingKinds: new Set(pendingKinds),
      failedKinds: new Set(this.#failed.groups()),
      inProgress: this.#inProgress,
      unfinished: this.#unfinished,
      lowestWave,
      bestWaiting: this.#waves.max(lowestWave),
      canaries: annotated.flatMap(({ canary }) => canary ?? []),
    };
  }
}

/** Returns the halt that is in effect, from the stored copies of one revision. A halt that ends in one namespace ends in all. */
export function findHalt(
  annotated: readonly StoredRevision[],
  { rolloutScope }: Pick<PlanSettings, 'rolloutScope'>,
): Pick<RevisionState, 'halt' | 'haltEndedMs'> {
  const ends = annotated.flatMap(({ haltEndedMs }) => haltEndedMs ?? []);
  const haltEndedMs = ends.length === 0 ? undefined : ends.reduce((a, b) => Math.max(a, b));
  const halts = annotated
    .flatMap(({ halt }) => halt ?? [])
    .filter(({ sinceMs = Infinity }) => sinceMs > (haltEndedMs ?? -Infinity));
  const original = halts.find(({ cluster }) => cluster !== OTHER_NAMESPACE);
  return { halt: original ?? (rolloutScope === 'fleet' ? halts[0] : undefined), haltEndedMs };
}

/**
 * Returns the state of a revision for one cluster. Each control-plane kind receives the policy in its own way, so a revision is promoted
 * for each kind separately.
 * @param kind undefined for a cluster that is not installed yet. It may turn out to be of a kind whose canary has failed.
 */
export function getStateByKind(summary: RevisionSummary, kind: string | undefined): RevisionState {
  const { failedKinds, halt, haltEndedMs, isPromoted, pendingKinds, provenKinds } = summary;
  const kinds = kind === undefined ? [...failedKinds] : [kind];
  return {
    halt,
    haltEndedMs,
    hasCandidate: pendingKinds.has(kind ?? ''),
    isPromoted: isPromoted && kinds.every((each) => provenKinds.has(each)),
  };
}

/** Whether a revision may be the cause of a failure, because it is unproven or has broken a cluster. */
export function isSuspect(state: RevisionState | undefined): boolean {
  return state?.isPromoted !== true || state.halt !== undefined;
}
