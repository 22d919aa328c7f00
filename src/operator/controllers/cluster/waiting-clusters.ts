import type { Gate } from '../../plan/types.ts';
import type { SlotState } from './memory.ts';

/**
 * The queue of clusters that are waiting for a rollout slot. Clusters blocked by the same gate form a group, so a single check can skip a
 * wave of thousands of clusters. Each group is in FIFO order.
 */
export class WaitingClusters {
  readonly #groups = new Map<string, Set<string>>();
  readonly #findGroup: (key: string) => string;

  /** @param findGroup returns a group key, which two clusters may share only if the same gate blocks both */
  constructor(findGroup: (key: string) => string) {
    this.#findGroup = findGroup;
  }

  /** Adds a cluster, or moves it to its current group. */
  add(key: string, turn: SlotState, reportedGate: Gate | undefined): void {
    const group = `${reportedGate ?? ''} ${this.#findGroup(key)}`;
    if (turn.waiting?.group === group) return;
    this.delete(key, turn);
    turn.waiting = { group, reportedGate };
    this.#groups.set(group, (this.#groups.get(group) ?? new Set<string>()).add(key));
  }

  delete(key: string, turn: SlotState): void {
    const group = turn.waiting?.group ?? '';
    turn.waiting = undefined;
    const keys = this.#groups.get(group);
    if (keys?.delete(key) && keys.size === 0) this.#groups.delete(group);
  }

  listGroups(): Iterable<Iterable<string>> {
    return this.#groups.values();
  }
}
