import { isDeepStrictEqual } from 'node:util';
import { KUBEADM_CONTROL_PLANES } from '../../../api/kinds.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { Clock } from '../../../framework/runtime/clock.ts';
import { Reflectors } from '../../../operator/controllers/reflectors.ts';
import { mapObservedKinds } from '../../../operator/controllers/watched-kinds.ts';
import type { Fleet } from './read-fleet.ts';

/** Watch events arrive in bursts, because a rollout updates several objects for each cluster. */
const DEBOUNCE_MS = 300;
const SYNC_POLL_MS = 50;
const RETRY_MS = 5000;
/** Re-evaluate periodically, because control planes are not watched and no event signals the end of a soak period. */
const RECHECK_MS = 30_000;

export interface NamespacedName {
  namespace: string;
  name: string;
}

export type ChangeHandler<T> = (changed: readonly T[], all: readonly T[]) => void | Promise<void>;

export interface ItemSource<T> {
  clock: Clock;
  read: () => Promise<readonly T[]>;
  /** Calls `onChange` after each read, with the new or changed items and the full list, until `signal` is aborted. */
  follow: (known: readonly T[], onChange: ChangeHandler<T>, signal: AbortSignal) => Promise<void>;
}

/**
 * Keeps the cached fleet objects up to date until `signal` is aborted, and reports the items that are new or have changed.
 * @param known the items that were already reported
 * @param onChange receives the changed items, followed by the full list. It is also called if no item has changed, because a halt or the
 * operator's health may have.
 */
export async function follow<T extends NamespacedName>(
  fleet: Fleet,
  known: readonly T[],
  readItems: (fleet: Fleet) => Promise<readonly T[]>,
  onChange: ChangeHandler<T>,
  signal: AbortSignal,
): Promise<void> {
  const { cache, namespace, session } = fleet;
  let before = known;
  let wake: () => void = () => undefined;
  signal.addEventListener('abort', () => wake(), { once: true });
  mapObservedKinds(cache, (_, store) => store.subscribe(() => wake()));
  cache.crds.subscribe(() => wake());
  const { createLogger } = await import('../../../framework/observability/logger.ts');
  const reflectors = new Reflectors(cache, {
    client: session.client,
    clock: session.clock,
    random: Math.random,
    injection: !fleet.areControlPlanesHidden,
    logger: createLogger('silent'),
    ...(namespace === undefined ? {} : { namespaces: [namespace] }),
  });
  const watching = reflectors.run(signal);
  await waitForInitialSync(fleet, signal);
  while (!signal.aborted) {
    const change = new Promise<void>((resolve) => (wake = resolve));
    try {
      const items = await readItems(fleet);
      await onChange(listChanged(before, items), items);
      before = items;
    } catch (error) {
      // Retry after an API error, as the watches do.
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

/** Waits until the cache of every readable kind has synced, so that an up-to-date HelmRelease is never paired with a stale Cluster. */
async function waitForInitialSync(fleet: Fleet, signal: AbortSignal): Promise<void> {
  const skipped = [...fleet.notServed, ...fleet.unreadable];
  if (fleet.areControlPlanesHidden) skipped.push(KUBEADM_CONTROL_PLANES.plural);
  const isPending = (): boolean =>
    mapObservedKinds(
      fleet.cache,
      ([{ plural }], store) => store.resourceVersion === undefined && !skipped.includes(plural),
    ).includes(true);
  while (!signal.aborted && isPending())
    await fleet.session.clock.sleep(SYNC_POLL_MS, signal).catch(() => undefined);
}

/** Returns the items that are new or differ from their previous version. */
export function listChanged<T extends NamespacedName>(before: readonly T[], items: readonly T[]): T[] {
  const previous = new Map(before.map((item) => [toKey(item), item]));
  return items.filter((item) => !isDeepStrictEqual(item, previous.get(toKey(item))));
}

/** Returns a filter that drops each item whose row is the same as when the filter last saw that item. */
export function createChangeFilter<T extends NamespacedName>(
  toRow: (item: T) => readonly string[],
): (items: readonly T[]) => T[] {
  const rows = new Map<string, readonly string[]>();
  return (items) =>
    items.filter((item) => {
      const [before, row] = [rows.get(toKey(item)), toRow(item)];
      rows.set(toKey(item), row);
      return !isDeepStrictEqual(before, row);
    });
}

function toKey({ namespace, name }: NamespacedName): string {
  return `${namespace}/${name}`;
}
