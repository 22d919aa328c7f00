import { isDeepStrictEqual } from 'node:util';
import { Reflectors } from '../../operator/controllers/reflectors.ts';
import { mapObservedKinds } from '../../operator/controllers/watched-kinds.ts';
import { isKubeError } from '../../framework/kube/errors.ts';
import type { Fleet } from './read-fleet.ts';

/** Changes come in bursts: a rollout touches several objects of each cluster. */
const DEBOUNCE_MS = 300;
const SYNC_POLL_MS = 50;
const RETRY_MS = 5000;
/** Control planes are not watched, and soaks end without an event. */
const RECHECK_MS = 30_000;

/** A cluster or a policy. */
export interface NamespacedName {
  namespace: string;
  name: string;
}

/**
 * Keeps a fleet up to date until `signal` is aborted, and reports the items that are new or have changed.
 * @param known the items before
 * @param readItems returns the present items
 * @param onChange gets the changed items, and all
 */
export async function follow<T extends NamespacedName>(
  fleet: Fleet,
  known: readonly T[],
  readItems: (fleet: Fleet) => Promise<readonly T[]>,
  onChange: (changed: readonly T[], all: readonly T[]) => void,
  signal: AbortSignal,
): Promise<void> {
  const { cache, namespace, session } = fleet;
  const before = new Map(known.map((item) => [toKey(item), item]));
  let wake: () => void = () => undefined;
  signal.addEventListener('abort', () => wake(), { once: true });
  mapObservedKinds(cache, (_, store) => store.subscribe(() => wake()));
  cache.crds.subscribe(() => wake());
  const { createLogger } = await import('../../framework/observability/logger.ts');
  const reflectors = new Reflectors(cache, {
    client: session.client,
    clock: session.clock,
    random: Math.random,
    logger: createLogger('silent'),
    ...(namespace === undefined ? {} : { namespaces: [namespace] }),
  });
  const watching = reflectors.run(signal);
  await waitForFirstLists(fleet, signal);
  while (!signal.aborted) {
    const change = new Promise<void>((resolve) => (wake = resolve));
    try {
      const items = await readItems(fleet);
      const changed = items.filter((item) => !isDeepStrictEqual(item, before.get(toKey(item))));
      const isSmaller = items.length < before.size;
      before.clear();
      for (const item of items) before.set(toKey(item), item);
      if (changed.length > 0 || isSmaller) onChange(changed, items);
    } catch (error) {
      // Tried again, as the watches are.
      if (!isKubeError(error)) throw error;
      await session.clock.sleep(RETRY_MS, signal).catch(() => undefined);
      continue;
    }
    const recheck = session.clock.setTimeout(wake, RECHECK_MS);
    await change;
    recheck.cancel();
    await session.clock.sleep(DEBOUNCE_MS, signal).catch(() => undefined);
  }
  await watching;
}

/**
 * Waits until every watch has listed its kind, so that a current HelmRelease is not evaluated with an outdated Cluster. Unlike
 * `Reflectors.ready`, it skips the kinds that the user may not read.
 */
async function waitForFirstLists(fleet: Fleet, signal: AbortSignal): Promise<void> {
  const skipped = [...fleet.notServed, ...fleet.unreadable];
  const isPending = (): boolean =>
    mapObservedKinds(
      fleet.cache,
      ([{ plural }], store) => store.resourceVersion === undefined && !skipped.includes(plural),
    ).includes(true);
  while (!signal.aborted && isPending())
    await fleet.session.clock.sleep(SYNC_POLL_MS, signal).catch(() => undefined);
}

function toKey({ namespace, name }: NamespacedName): string {
  return `${namespace}/${name}`;
}
