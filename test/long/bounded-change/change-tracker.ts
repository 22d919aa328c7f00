import { readHelmRelease } from '../../../src/operator/plan/objects/helm-release.ts';
import type { KubeObject } from '../../support/api.ts';

interface Seen {
  generation: number;
  hash: string | undefined;
  settled: boolean;
}

/** Tracks which HelmReleases of a fleet are changing, from every state that a watch has delivered, in order. */
export class ChangeTracker {
  readonly #now = new Map<string, Seen>();
  #before = new Map<string, Seen>();
  #rolling = new Set<string>();
  readonly #changed = new Set<string>();
  /** The peak number of concurrently changing HelmReleases since `begin`. */
  most = 0;

  /** Resets all counts. */
  begin(): void {
    this.#before = new Map(this.#now);
    this.#changed.clear();
    this.most = 0;
  }

  /** The number of HelmReleases whose generation has changed since `begin`. */
  get changed(): number {
    return this.#changed.size;
  }

  record(release: KubeObject): void {
    const { name, generation, settled, policyRef } = readHelmRelease(release);
    const hash = policyRef?.hash;
    this.#now.set(name, { generation, hash, settled });
    if (generation !== this.#before.get(name)?.generation) this.#changed.add(name);
    if (hash !== undefined && !settled) this.#rolling.add(name);
    else this.#rolling.delete(name);
    this.most = Math.max(this.most, this.#rolling.size);
  }

  /** Returns how many HelmReleases are rolled out with this hash, or with none. */
  countSettled(hash: string | undefined): number {
    return [...this.#now.values()].filter((seen) => seen.settled && seen.hash === hash).length;
  }

  /** Returns by how many generations the HelmReleases have advanced since `begin`, as distinct numbers in ascending order. */
  listGenerationSteps(): number[] {
    const steps = [...this.#now].map(
      ([name, { generation }]) => generation - (this.#before.get(name)?.generation ?? 0),
    );
    return [...new Set(steps)].toSorted((a, b) => a - b);
  }
}
