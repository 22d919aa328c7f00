import type { BenchCluster } from '../fleet/fleet.ts';

/** Tracks one revision across a fleet, to verify that the measured rollout followed the rules. */
export class RolloutTrace {
  readonly #limit: number;
  /** The wave of each unfinished cluster. */
  readonly #waves: Map<string, number>;
  /** The number of unfinished clusters in each wave. */
  readonly #unfinished: number[] = [];
  readonly #changing = new Set<string>();
  /** The number of clusters whose nodes all run the revision. */
  finished = 0;
  /** The highest number of clusters that had the revision and had not finished. */
  maxChanging = 0;
  /** The first violation of the canary rule, the wave order or the concurrency limit. */
  violation: string | undefined;

  constructor(clusters: readonly BenchCluster[], limit: number) {
    this.#limit = limit;
    this.#waves = new Map(clusters.map(({ name, wave = 0 }) => [name, wave]));
    for (const wave of this.#waves.values()) this.#unfinished[wave] = (this.#unfinished[wave] ?? 0) + 1;
  }

  finish(name: string): void {
    const wave = this.#waves.get(name);
    if (wave === undefined) return;
    this.#changing.delete(name);
    this.#waves.delete(name);
    this.#unfinished[wave] = (this.#unfinished[wave] ?? 0) - 1;
    this.finished += 1;
  }

  start(name: string): void {
    const wave = this.#waves.get(name);
    if (wave === undefined) return;
    this.#changing.add(name);
    this.maxChanging = Math.max(this.maxChanging, this.#changing.size);
    this.violation ??= this.#checkStart(name, wave);
  }

  #checkStart(name: string, wave: number): string | undefined {
    if (this.finished === 0 && this.#changing.size > 1) return `${name} started before the canary finished`;
    const lowestWave = this.#unfinished.findIndex((count) => count > 0);
    if (lowestWave < wave) return `${name} started before wave ${lowestWave} finished`;
    if (this.#changing.size > this.#limit) return `${name} started above the limit of ${this.#limit}`;
    return undefined;
  }
}
