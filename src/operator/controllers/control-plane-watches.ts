import { isKubeError } from '../../framework/kube/errors.ts';
import { Reflector } from '../../framework/runtime/reflector.ts';
import { Store } from '../../framework/runtime/store.ts';
import { getControlPlaneVersions, SUPPORTED_KINDS } from '../plan/objects/control-plane-kinds.ts';
import { hasInjectionLabel } from '../plan/objects/injection-target.ts';
import { readObjectMeta, type ObjectMeta } from '../plan/objects/object-meta.ts';
import { getControlPlaneKey, type ClusterStore } from './cluster-store.ts';
import { watchServedVersion, type ReflectorsOptions } from './reflectors.ts';

type ControlPlaneMeta = ObjectMeta & { isLabelled?: boolean };

/**
 * Watches the metadata of control planes, whose generation shows that a spec has changed. The watch of a kind starts when the first Cluster
 * references that kind. Readiness does not depend on these watches, because a control plane that no watch covers is polled.
 * Runs until `signal` is aborted, and never rejects.
 */
export async function watchControlPlanes(
  cache: ClusterStore,
  options: ReflectorsOptions,
  signal: AbortSignal,
): Promise<void> {
  const watches = new Map<string, Promise<void>>();
  cache.clusters.follow(({ after }) => {
    const kind = after?.controlPlane?.kind ?? '';
    if (after === undefined || !SUPPORTED_KINDS.includes(kind)) return;
    const namespace = options.namespaces?.length ? after.namespace : undefined;
    const id = `${kind}/${namespace ?? ''}`;
    void watches.getOrInsertComputed(id, () => createReflector(cache, options, kind, namespace).run(signal));
  }, signal);
  if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
  await Promise.all(watches.values());
}

/** Copies a control plane's metadata into the cache, unless only its status has changed. */
export function recordControlPlane(cache: ClusterStore, kind: string, meta: ControlPlaneMeta): void {
  const key = toKey(kind, meta);
  const specVersion = `${meta.uid}/${meta.generation}${meta.isLabelled ? '/labelled' : ''}`;
  if (cache.controlPlanes.get(key)?.specVersion !== specVersion)
    cache.controlPlanes.set({ key, resourceVersion: meta.resourceVersion, specVersion });
}

function toKey(kind: string, { name, namespace }: ObjectMeta): string {
  return getControlPlaneKey({ namespace, controlPlane: { kind, name } });
}

function createReflector(
  cache: ClusterStore,
  { client, clock, logger, random }: ReflectorsOptions,
  kind: string,
  namespace: string | undefined,
): Reflector<ControlPlaneMeta> {
  const [newest, ...older] = getControlPlaneVersions(kind);
  const scope = { namespace, isMetadataOnly: true } as const;
  const sink = new Store<ControlPlaneMeta>();
  // A role may allow `list` but not `watch`, so a control plane counts as covered only once a watch has opened.
  let isCovered = false;
  let hasWarned = false;
  const publish = (meta: ControlPlaneMeta, exists: boolean): void => {
    if (exists && isCovered) recordControlPlane(cache, kind, meta);
    else cache.controlPlanes.remove(toKey(kind, meta));
  };
  const setCovered = (value: boolean): void => {
    if (isCovered === value) return;
    isCovered = value;
    for (const meta of sink.keys().flatMap((key) => sink.get(key) ?? [])) publish(meta, true);
  };
  sink.subscribe(({ before, after }) => {
    const meta = after ?? before;
    if (meta) publish(meta, after !== undefined);
  });
  return new Reflector({
    name: newest.plural,
    listWatcher: watchServedVersion([
      client.listWatcher(newest, scope),
      ...older.map((version) => client.listWatcher(version, scope)),
    ]),
    sink,
    project: (raw) => ({ ...readObjectMeta(raw), ...(hasInjectionLabel(raw) && { isLabelled: true }) }),
    clock,
    random,
    hooks: {
      onWatchOpen: () => {
        hasWarned = false;
        setCovered(true);
      },
      onError: ({ error }) => {
        setCovered(false);
        const isNews = !hasWarned && isKubeError(error, 'Forbidden');
        hasWarned ||= isNews;
        logger[isNews ? 'warn' : 'debug'](
          { kind: newest.plural, namespace, err: error },
          'control planes cannot be watched, so they are polled. The role needs the verbs list and watch',
        );
      },
    },
  });
}
