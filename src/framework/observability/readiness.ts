/** Collects the conditions under which `/readyz` reports this process as ready. */
export class Readiness {
  readonly #checks = new Map<string, () => boolean>();

  add(name: string, isReady: () => boolean): void {
    this.#checks.set(name, isReady);
  }

  /** Returns the names of the failed conditions, or `start` before the process has added any. */
  missing(): string[] {
    if (this.#checks.size === 0) return ['start'];
    return [...this.#checks].filter(([, isReady]) => !isReady()).map(([name]) => name);
  }
}
