import { isDeepStrictEqual } from 'node:util';
import { formatPendingTests, type PendingTests } from '../../plan/objects/pending-tests.ts';
import type { FleetIndex } from '../../plan/order/summary.ts';
import { advancePendingTests, summarizeTests } from '../../plan/order/pending-tests.ts';

/**
 * Holds each namespace's pending tests (ADR 19). They change in the same step as the fleet, so that no gate depends on a write that is
 * still in flight. The revisions controller stores them for the next leader.
 */
export class PendingTestsLedger {
  readonly #fleet: FleetIndex;
  /** By namespace and hash. Ended tests are undefined until their annotation is gone, so that the annotation cannot revive them. */
  readonly #pendingTests = new Map<string, Map<string, PendingTests | undefined>>();
  /** Called when pending tests have changed. `onUnawaited` is called while they have no waiting cluster. */
  onChange: (namespace: string, hash: string) => void = () => undefined;
  onUnawaited: (namespace: string) => void = () => undefined;

  constructor(fleet: FleetIndex) {
    this.#fleet = fleet;
  }

  find(namespace: string, hash: string): PendingTests | undefined {
    return this.#pendingTests.get(namespace)?.get(hash);
  }

  listHashes(namespace: string): string[] {
    return [...(this.#pendingTests.get(namespace)?.keys() ?? [])];
  }

  /** Takes over stored tests, unless this process has its own. */
  load(namespace: string, hash: string, pendingTests: PendingTests): void {
    if (this.#pendingTests.get(namespace)?.has(hash)) return;
    this.set(namespace, hash, pendingTests);
    this.#advance(namespace, hash);
  }

  set(namespace: string, hash: string, pendingTests: PendingTests | undefined): void {
    if (formatPendingTests(pendingTests) === formatPendingTests(this.find(namespace, hash))) return;
    this.#pendingTests.getOrInsert(namespace, new Map()).set(hash, pendingTests);
    this.onChange(namespace, hash);
  }

  forget(namespace: string, hash: string): void {
    const byHash = this.#pendingTests.get(namespace);
    if (byHash?.delete(hash) && byHash.size === 0) this.#pendingTests.delete(namespace);
  }

  /**
   * Updates the pending tests of a revision after a change in one namespace. Other namespaces are visited only if the tests have changed.
   * @param last where the caller keeps the tests between calls
   */
  update(namespace: string, hash: string, last: { tests?: object }): void {
    const summary = this.#fleet.summary(namespace, hash);
    const tests = summarizeTests(hash, summary, this.#fleet);
    const others = isDeepStrictEqual(tests, last.tests) ? [] : summary.listWaitingNamespaces();
    last.tests = tests;
    for (const each of new Set([namespace, ...others])) this.#advance(each, hash);
    const isUnawaited = (each: string) =>
      this.#fleet.summary(namespace, each).listWaitingWaves(namespace).length === 0;
    if (this.listHashes(namespace).some(isUnawaited)) this.onUnawaited(namespace);
  }

  #advance(namespace: string, hash: string): void {
    const summary = this.#fleet.summary(namespace, hash);
    const tests = summarizeTests(hash, summary, this.#fleet);
    this.set(
      namespace,
      hash,
      advancePendingTests(this.find(namespace, hash), tests, summary.listWaitingWaves(namespace)),
    );
  }
}
