/** The set of named checks behind the `/readyz` endpoint. */
export class Readiness {
  readonly #checks = new Map<string, () => boolean>();

  add(name: string, isReady: () => boolean): void {
    this.#checks.set(name, isReady);
  }

  /** Returns the names of the failing checks, or `start` if no checks have been registered yet. */
  failingChecks(): string[] {
    if (this.#checks.size === 0) return ['start'];
    return [...this.#checks].filter(([, isReady]) => !isReady()).map(([name]) => name);
  }
}
