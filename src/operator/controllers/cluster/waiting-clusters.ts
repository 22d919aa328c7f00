import type { Gate } from '../../plan/types.ts';

/**
 * The clusters that wait for their turn, in groups that are behind the same gate. Checking the gate of one cluster is then enough to skip
 * its whole group, such as a wave of thousands.
 */
export class WaitingClusters {
  readonly #entries = new Map<string, { group: string; reported: Gate | undefined }>();
  /** Each in the order of arrival. */
  readonly #groups = new Map<string, Set<string>>();
  readonly #findGroup: (key: string) => string;

  /** @param findGroup returns a text that is equal only for clusters with the same gate */
  constructor(findGroup: (key: string) => string) {
    this.#findGroup = findGroup;
  }

  /** @param reported the gate that the condition of the cluster names */
  add(key: string, reported: Gate | undefined): void {
    const group = `${reported ?? ''} ${this.#findGroup(key)}`;
    if (this.#entries.get(key)?.group === group) return;
    this.delete(key);
    this.#entries.set(key, { group, reported });
    this.#groups.set(group, (this.#groups.get(group) ?? new Set<string>()).add(key));
  }

  /** Moves a cluster that has changed to its new group, if it is waiting. */
  regroup(key: string): void {
    if (this.#entries.has(key)) this.add(key, this.reportedGate(key));
  }

  delete(key: string): void {
    const { group = '' } = this.#entries.get(key) ?? {};
    this.#entries.delete(key);
    const keys = this.#groups.get(group);
    if (keys?.delete(key) && keys.size === 0) this.#groups.delete(group);
  }

  reportedGate(key: string): Gate | undefined {
    return this.#entries.get(key)?.reported;
  }

  groups(): Iterable<Iterable<string>> {
    return this.#groups.values();
  }
}
