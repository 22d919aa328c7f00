/** Tracks the maximum value in each group. Values can be both added and removed. */
export class MaxByGroup<Group> {
  readonly #counts = new Map<Group, Map<number, number>>();

  change(group: Group, value: number, delta: 1 | -1): void {
    const counts = this.#counts.getOrInsertComputed(group, () => new Map());
    const count = (counts.get(value) ?? 0) + delta;
    if (count > 0) counts.set(value, count);
    else counts.delete(value);
    if (counts.size === 0) this.#counts.delete(group);
  }

  groups(): Group[] {
    return [...this.#counts.keys()];
  }

  /** Returns the highest number in these groups, or -1 if they are empty. */
  max(...groups: Group[]): number {
    return Math.max(-1, ...this.values(...groups));
  }

  values(...groups: Group[]): number[] {
    return groups.flatMap((group) => [...(this.#counts.get(group)?.keys() ?? [])]);
  }
}
