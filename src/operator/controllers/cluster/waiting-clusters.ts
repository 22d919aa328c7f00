import type { Gate } from '../../plan/types.ts';
import type { SlotState } from './memory.ts';

/**
 * The queue of clusters that are waiting for a rollout slot. Clusters blocked by the same gate form a group, so a single check can skip a
 * wave of thousands of clusters. Each group is in FIFO order.
 */
export class WaitingClusters {
  readonly #groups = new Map<string, Set<string>>();
  readonly #findGroup: (key: string) => string;

  /** @param findGroup returns a cluster's group key. Clusters with the same key must be blocked by the same gate. */
  constructor(findGroup: (key: string) => string) {
    this.#findGroup = findGroup;
  }

  /** Adds a cluster to the queue, or moves it if its group has changed. */
  add(key: string, slot: SlotState, reportedGate: Gate | undefined): void {
    const group = `${reportedGate ?? ''} ${this.#findGroup(key)}`;
    if (slot.waiting?.group === group) return;
    this.delete(key, slot);
    slot.waiting = { group, reportedGate };
    this.#groups.set(group, (this.#groups.get(group) ?? new Set<string>()).add(key));
  }

  has(key: string, slot: SlotState): boolean {
    return this.#groups.get(slot.waiting?.group ?? '')?.has(key) === true;
  }

  delete(key: string, slot: SlotState): void {
    if (!this.has(key, slot)) return;
    const group = slot.waiting?.group ?? '';
    slot.waiting = undefined;
    const keys = this.#groups.get(group);
    if (keys?.delete(key) && keys.size === 0) this.#groups.delete(group);
  }

  listGroups(): Iterable<Iterable<string>> {
    return this.#groups.values();
  }
}
