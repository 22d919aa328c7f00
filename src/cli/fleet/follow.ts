import { isDeepStrictEqual } from 'node:util';
import * as kinds from '../../api/kinds.ts';
import { deploymentOf } from '../../api/names.ts';
import { Reflectors } from '../../controllers/reflectors.ts';
import { isKubeError } from '../../kube/errors.ts';
import type { Clock } from '../../runtime/clock.ts';
import { Fleet } from './read-fleet.ts';

/** Changes come in bursts: a rollout touches several objects of each cluster. */
const QUIET_MS = 300;
const LOOK_MS = 50;
const AGAIN_MS = 5000;
/** Control planes are not watched, and soaks end without an event. */
const RECHECK_MS = 30_000;

/** A cluster or a policy. */
export interface Named {
  namespace: string;
  name: string;
}

/**
 * Watches a fleet until `signal` is aborted, and reports the items that are new or have changed.
 * @param known the items before
 * @param itemsOf returns the present items
 * @param onChange gets the changed items, and all
 */
export async function follow<T extends Named>(
  read: Fleet,
  known: readonly T[],
  itemsOf: (fleet: Fleet) => Promise<readonly T[]>,
  onChange: (changed: readonly T[], all: readonly T[]) => void,
  signal: AbortSignal,
): Promise<void> {
  const { session } = read;
  const fleet = new Fleet(session, read.namespace);
  const { cache } = fleet;
  // Kept for users who may not watch definitions.
  for (const crd of read.cache.crds.list()) cache.crds.upsert(crd);
  const before = new Map(known.map((item) => [keyOf(item), item]));
  let touched: () => void = () => undefined;
  signal.addEventListener('abort', () => touched(), { once: true });
  // KCM's ConfigMaps have to be read one by one: only those of clusters that have changed.
  const changed = new Set<string>();
  const { clusters, configMaps, crds, deployments, helmReleases, policies, revisions } = cache;
  for (const store of [clusters, configMaps, crds, deployments, helmReleases, policies, revisions]) {
    store.subscribe(() => touched());
  }
  for (const store of [deployments, helmReleases]) store.subscribe(({ key }) => changed.add(key));
  configMaps.subscribe(({ key }) => changed.add(deploymentOf(key) ?? key));
  const { createLogger } = await import('../../observability/logger.ts');
  const reflectors = new Reflectors(cache, {
    client: session.client,
    clock: session.clock,
    random: Math.random,
    logger: createLogger('silent'),
    ...(read.namespace === undefined ? {} : { namespaces: [read.namespace] }),
  });
  const watching = reflectors.run(signal);
  await untilRead(fleet, read.notServed, session.clock, signal);
  while (!signal.aborted) {
    const change = new Promise<void>((resolve) => (touched = resolve));
    const keys = [...changed];
    changed.clear();
    try {
      await fleet.lookUpConfigMaps(keys);
      const items = await itemsOf(fleet);
      const news = items.filter((item) => !isDeepStrictEqual(item, before.get(keyOf(item))));
      const isSmaller = items.length < before.size;
      before.clear();
      for (const item of items) before.set(keyOf(item), item);
      if (news.length > 0 || isSmaller) onChange(news, items);
    } catch (error) {
      // Tried again, as the watches are.
      if (!isKubeError(error)) throw error;
      for (const key of keys) changed.add(key);
      await session.clock.sleep(AGAIN_MS, signal).catch(() => undefined);
      continue;
    }
    const recheck = session.clock.setTimeout(touched, RECHECK_MS);
    await change;
    recheck.cancel();
    await session.clock.sleep(QUIET_MS, signal).catch(() => undefined);
  }
  await watching;
}

/** Unlike `Reflectors.ready` it does not wait for kinds that the user may not read. */
async function untilRead(
  { cache }: Fleet,
  notServed: readonly string[],
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const needed = [
    { kind: kinds.CLUSTER_DEPLOYMENTS, store: cache.deployments },
    { kind: kinds.CLUSTER_AUDIT_POLICIES, store: cache.policies },
    { kind: kinds.HELM_RELEASES, store: cache.helmReleases },
    { kind: kinds.CONFIG_MAPS, store: cache.configMaps },
  ].filter(({ kind }) => !notServed.includes(kind.plural));
  while (!signal.aborted && needed.some(({ store }) => store.resourceVersion === undefined)) {
    await clock.sleep(LOOK_MS, signal).catch(() => undefined);
  }
}

function keyOf({ namespace, name }: Named): string {
  return `${namespace}/${name}`;
}
