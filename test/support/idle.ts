import { setImmediate } from 'node:timers/promises';
import { CLUSTER_AUDIT_REPORTS } from '../../src/api/kinds.ts';
import type { ClusterStore } from '../../src/operator/controllers/cluster-store.ts';
import type { ControllerSet } from '../../src/operator/controllers/controller-set.ts';
import { mapPlannedKinds, type KindVersions } from '../../src/operator/controllers/watched-kinds.ts';
import { collectionPath } from '../../src/framework/kube/resources.ts';
import type { Clock } from '../../src/framework/runtime/clock.ts';
import { isOlder } from '../../src/framework/runtime/resource-version.ts';
import type { Store, StoreItem } from '../../src/framework/runtime/store.ts';
import { ApiError, type Api, type KubeObject } from './api.ts';
import { eventually } from './eventually.ts';

/** Timers up to this delay count as unfinished work: quick retries, and the polls that tests have shortened. */
const SHORT_DELAY_MS = 400;

/** Detects when an in-process operator has nothing left to do, using its caches, queues and timers rather than elapsed time. */
export class IdleDetector {
  #cache: ClusterStore | undefined;
  #controllers: ControllerSet | undefined;
  readonly #shortTimers = new Set<object>();
  readonly #namespaces: readonly (string | undefined)[];

  /** @param namespaces the watched namespaces; none means all */
  constructor(namespaces: readonly string[]) {
    this.#namespaces = namespaces.length === 0 ? [undefined] : namespaces;
  }

  /** Pass this as the manager's `onStarted` option. */
  readonly onStarted = (controllers: ControllerSet, cache: ClusterStore): void => {
    this.#controllers = controllers;
    this.#cache = cache;
  };

  /** Wraps the operator's clock to track its timers. */
  track(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      sleep: (delayMs, signal) => clock.sleep(delayMs, signal),
      setTimeout: (callback, delayMs) => {
        const timer = clock.setTimeout(() => {
          this.#shortTimers.delete(timer);
          callback();
        }, delayMs);
        if (delayMs <= SHORT_DELAY_MS) this.#shortTimers.add(timer);
        return {
          cancel: () => {
            this.#shortTimers.delete(timer);
            timer.cancel();
          },
        };
      },
    };
  }

  /** Resolves when no key is queued, no reconcile is running and no Event is waiting. */
  waitForEmptyQueues(): Promise<void> {
    return waitUntil('empty queues', () => this.#controllers?.isIdle === true);
  }

  /** Resolves when the operator has reconciled every change that the API server had stored before this call. */
  async waitUntilReconciled(api: Api): Promise<void> {
    await this.waitForEmptyQueues();
    const cache = this.#cache!;
    for (const namespace of this.#namespaces) {
      // One list at a time, because each further connection costs a TLS handshake.
      const waits = mapPlannedKinds(
        cache,
        (versions, store, _, labelSelector) => () =>
          waitForCache(api, versions, store, namespace, labelSelector),
      );
      for (const wait of waits) await wait();
      await waitForCache(api, [CLUSTER_AUDIT_REPORTS], cache.reports, namespace);
    }
    await this.waitForEmptyQueues();
    const timers = [...this.#shortTimers];
    await waitUntil('short timers', () => !timers.some((timer) => this.#shortTimers.has(timer)));
    await this.waitForEmptyQueues();
  }
}

/** Resolves when a store has reached the resourceVersion of every object on the API server, and has dropped the deleted objects. */
async function waitForCache<T extends StoreItem>(
  api: Api,
  versions: KindVersions,
  store: Store<T>,
  namespace: string | undefined,
  labelSelector?: string,
): Promise<void> {
  const cached = store.list().filter(({ key }) => namespace === undefined || key.startsWith(`${namespace}/`));
  const objects = await listServed(api, versions, namespace, labelSelector);
  if (objects === undefined) return;
  const listed = new Map(
    objects.map(({ metadata }) => [`${metadata.namespace}/${metadata.name}`, metadata.resourceVersion]),
  );
  const deleted = cached.filter(({ key }) => !listed.has(key));
  const hasSeen = ([key, version]: [string, string]) =>
    [store.get(key), store.getSink(key)].some(
      (seen) => seen?.resourceVersion !== undefined && !isOlder(seen.resourceVersion, version),
    );
  await waitUntil(
    `the watch of ${versions[0].plural}`,
    () => [...listed].every(hasSeen) && deleted.every((item) => store.get(item.key) !== item),
  );
}

/** Returns undefined if the API server serves none of the versions. */
async function listServed(
  api: Api,
  versions: KindVersions,
  namespace: string | undefined,
  labelSelector: string | undefined,
): Promise<KubeObject[] | undefined> {
  for (const resource of versions) {
    try {
      return await api.list(collectionPath(resource, namespace), { labelSelector });
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 404)) throw error;
    }
  }
  return undefined;
}

async function waitUntil(what: string, isDone: () => boolean): Promise<void> {
  await eventually(
    async () => {
      // A key reaches its worker through a promise, and is in neither place until that promise has resolved.
      await setImmediate();
      if (!isDone()) throw new Error(`the operator is not idle: still waiting for ${what}`);
    },
    { intervalMs: 5 },
  );
}
