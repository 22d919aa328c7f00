/**
 * A queue of clusters. Clusters blocked by the same gate form a group, so a single check can skip a wave of thousands of clusters. Each
 * group is in FIFO order.
 */
export class WaitingClusters {
  readonly #groups = new Map<string, Group>();
  readonly #groupByCluster = new Map<string, Group>();
  readonly #findGroup: (key: string) => string;

  /** @param findGroup returns a cluster's group key. Clusters with the same key must be blocked by the same gate. */
  constructor(findGroup: (key: string) => string) {
    this.#findGroup = findGroup;
  }

  /** Adds a cluster to the queue, or moves it if its group has changed. */
  add(key: string, reported: string): void {
    const id = `${reported} ${this.#findGroup(key)}`;
    if (this.#groupByCluster.get(key)?.id === id) return;
    this.delete(key);
    const group = this.#groups.getOrInsert(id, { id, reported, keys: new Set() });
    group.keys.add(key);
    this.#groupByCluster.set(key, group);
  }

  regroup(key: string): void {
    const group = this.#groupByCluster.get(key);
    if (group) this.add(key, group.reported);
  }

  delete(key: string): void {
    const group = this.#groupByCluster.get(key);
    this.#groupByCluster.delete(key);
    if (group?.keys.delete(key) && group.keys.size === 0) this.#groups.delete(group.id);
  }

  /** Returns all groups, or only the group of one cluster. */
  listGroups(key?: string): Iterable<Group> {
    return key === undefined ? this.#groups.values() : [this.#groupByCluster.get(key) ?? []].flat();
  }
}

interface Group {
  id: string;
  /** What the conditions of these clusters say about their gate. */
  reported: string;
  keys: Set<string>;
}
