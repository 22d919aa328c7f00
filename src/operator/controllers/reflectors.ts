import { EventEmitter, once, setMaxListeners } from 'node:events';
import * as kinds from '../../api/kinds.ts';
import type { KubeClient } from '../../framework/kube/client.ts';
import { isKubeError } from '../../framework/kube/errors.ts';
import type { Logger } from '../../framework/observability/logger.ts';
import type { Clock, Random } from '../../framework/runtime/clock.ts';
import type { ListWatcher } from '../../framework/runtime/list-watcher.ts';
import { Reflector, type ReflectorSink, type ReflectorState } from '../../framework/runtime/reflector.ts';
import { Store, type StoreItem } from '../../framework/runtime/store.ts';
import { readCrd, type ClusterStore, type Crd } from './cluster-store.ts';
import { mapObservedKinds, WATCHED_CRDS, type KindVersions } from './watched-kinds.ts';

export interface ReflectorsOptions {
  client: KubeClient;
  clock: Clock;
  random: Random;
  logger: Logger;
  /** The namespaces to watch. Defaults to all namespaces. */
  namespaces?: readonly string[];
  /** Whether to watch the control planes that are labelled for injection. */
  injection?: boolean | undefined;
}

/**
 * Keeps the cache up to date. Runs one watch per kind, or one per kind and namespace if several namespaces are configured.
 *
 * When one watch detects an etcd restore, all of them start over. Until each has listed its kind again, the cache mixes restored objects
 * with lost ones, and is not ready.
 */
export class Reflectors {
  readonly #cache: ClusterStore;
  readonly #options: ReflectorsOptions;
  readonly #sinks: Pick<Store<never>, 'resourceVersion'>[] = [];
  /** The namespace of each watch that currently fails with 403 Forbidden. */
  readonly #forbidden = new Map<object, string>();
  /** The watches that have not listed their kind since the start, or since an etcd restore. */
  readonly #unlisted = new Set<object>();
  #restore = new AbortController();
  /** Emits `progress` whenever `isReady` may have become true. */
  readonly #events = new EventEmitter();
  readonly #reflectors: {
    readonly name: string;
    /** Undefined for cluster-wide watches and cluster-scoped kinds. */
    readonly namespace: string | undefined;
    readonly sink: object;
    readonly reflector: {
      readonly state: ReflectorState;
      readonly lastContactAt: number | undefined;
      run(signal: AbortSignal): Promise<void>;
      reset(): void;
    };
  }[] = [];

  constructor(cache: ClusterStore, options: ReflectorsOptions) {
    this.#cache = cache;
    this.#options = options;
    mapObservedKinds(cache, (...kind) => this.#reflectKind(...kind));
    for (const kind of WATCHED_CRDS) this.#reflectCrd(kind);
  }

  /** Watches until `signal` is aborted; never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const until = AbortSignal.any([signal, this.nextRestore]);
      setMaxListeners(0, until);
      await Promise.all(this.#reflectors.map(({ reflector }) => reflector.run(until)));
    }
  }

  /** Is aborted when the next etcd restore is detected. */
  get nextRestore(): AbortSignal {
    return this.#restore.signal;
  }

  /** Waits until `isReady` is true. Returns false if `signal` is aborted first. */
  async waitUntilReady(signal: AbortSignal): Promise<boolean> {
    while (!this.isReady && !signal.aborted)
      await once(this.#events, 'progress', { signal }).catch(() => undefined);
    return !signal.aborted;
  }

  /** Returns the kinds that the API server does not serve. */
  listNotServed(): string[] {
    const notServed = this.#reflectors.filter(({ reflector }) => reflector.state === 'notServed');
    return [...new Set(notServed.map(({ name }) => name))];
  }

  /**
   * Whether every kind has either been listed once or turned out not to be served. A namespace that returns 403 does not block readiness
   * unless it is the only watched namespace, because its team may have deleted it.
   */
  get isReady(): boolean {
    const { namespaces = [] } = this.#options;
    return (
      this.#reflectors.every(
        ({ reflector, sink }) => reflector.state !== 'starting' || this.#forbidden.has(sink),
      ) &&
      (namespaces.length === 0 || namespaces.some((watched) => this.isSynced(watched)))
    );
  }

  /** Reports whether every kind has been listed once in the namespace. Until then, an object missing from the cache may still exist. */
  isSynced(namespace: string): boolean {
    return this.#reflectors.every(
      (entry) => entry.reflector.state !== 'starting' || (entry.namespace ?? namespace) !== namespace,
    );
  }

  /** Returns the watched namespaces that the operator is not permitted to read. */
  unreadableNamespaces(): string[] {
    return [...new Set(this.#forbidden.values())];
  }

  /** Returns the milliseconds since the last API server response for each served kind. If a kind has several watches, uses the maximum. */
  watchAges(): ReadonlyMap<string, number> {
    const now = this.#options.clock.monotonic();
    const ages = new Map<string, number>();
    for (const { name, reflector } of this.#reflectors) {
      const { state, lastContactAt } = reflector;
      if (state !== 'synced' || lastContactAt === undefined) continue;
      const [kind = name] = name.split('/');
      ages.set(kind, Math.max(ages.get(kind) ?? 0, now - lastContactAt));
    }
    return ages;
  }

  /** See `ClusterStore.takeOver`. */
  takeOver(resourceVersion: string): void {
    this.#cache.takeOver(this.#sinks, resourceVersion);
  }

  #reflectKind<T extends StoreItem>(
    versions: KindVersions,
    store: Store<T>,
    project: (raw: unknown) => T,
    labelSelector?: string,
    isMetadataOnly?: true,
  ): void {
    const { client, injection, namespaces = [] } = this.#options;
    if (versions[0] === kinds.KUBEADM_CONTROL_PLANES && !injection) return;
    const name = versions[0].plural;
    const watch = (namespace: string | undefined): ListWatcher => {
      const scope = { namespace, labelSelector, isMetadataOnly };
      const [newest, ...older] = versions;
      return watchServedVersion([
        client.listWatcher(newest, scope),
        ...older.map((kind) => client.listWatcher(kind, scope)),
      ]);
    };
    const [only] = namespaces;
    if (namespaces.length < 2) this.#reflect(name, watch(only), store, store, project, only);
    else
      for (const namespace of namespaces)
        this.#reflect(name, watch(namespace), store, store.part(namespace), project, namespace);
  }

  /** Watches a single CRD by name, because a management cluster has hundreds of CRDs and some of them are large. */
  #reflectCrd(kind: kinds.Resource): void {
    const { crds } = this.#cache;
    const name = kinds.crdName(kind);
    const sink = new Store<Crd>();
    sink.subscribe(({ key, after }) => {
      if (after) crds.restore(after);
      else crds.remove(key);
    });
    const scope = { fieldSelector: `metadata.name=${name}` };
    const watcher = this.#options.client.listWatcher(kinds.CUSTOM_RESOURCE_DEFINITIONS, scope);
    this.#reflect(`customresourcedefinitions/${name}`, watcher, sink, sink, (raw) => readCrd(raw, kind));
  }

  #reflect<T extends StoreItem>(
    name: string,
    listWatcher: ListWatcher,
    store: Store<T>,
    sink: ReflectorSink<T>,
    project: (raw: unknown) => T,
    namespace?: string,
  ): void {
    const { clock, random, logger } = this.#options;
    const cache = this.#cache;
    const outage = Object.is(store, cache.deployments) ? new ApiOutage(clock) : undefined;
    if (outage) cache.outages.push(outage);
    this.#sinks.push(sink);
    this.#unlisted.add(sink);
    let wasMissing = false;
    const subject = namespace === undefined ? { kind: name } : { kind: name, namespace };
    const reflector = new Reflector({
      name,
      listWatcher,
      sink,
      project,
      clock,
      random,
      hooks: {
        onError: ({ error, retryInMs }) => {
          outage?.recordFailure();
          // Flux and Cluster API are both optional, so a missing CRD gets one warning.
          const isMissing = isKubeError(error, 'NotFound');
          logger[isMissing && wasMissing ? 'debug' : 'warn'](
            { ...subject, err: error, retryInMs },
            'watch interrupted',
          );
          wasMissing = isMissing;
          if (namespace !== undefined && isKubeError(error, 'Forbidden')) this.#setForbidden(sink, namespace);
          this.#events.emit('progress');
        },
        onSkipped: ({ key, error }) =>
          logger.error({ ...subject, key, err: error }, 'object ignored, because it cannot be read'),
        onWatchOpen: () => {
          outage?.recordSuccess();
          this.#setReadable(sink);
        },
        onSynced: ({ isReset }) => {
          outage?.recordSuccess();
          wasMissing = false;
          this.#setReadable(sink);
          const isFirst = this.#unlisted.delete(sink);
          const { resourceVersion } = sink;
          if (isFirst && resourceVersion !== undefined) cache.markInitialList(sink, resourceVersion);
          if (isReset && !isFirst) this.#startOver(subject);
          this.#events.emit('progress');
        },
        onListenerError: (error) =>
          logger.error({ ...subject, err: error }, 'internal error: a change was not processed completely'),
      },
    });
    this.#reflectors.push({ name, namespace, sink, reflector });
  }

  #startOver(detectedBy: object): void {
    this.#options.logger.warn(detectedBy, 'etcd was restored from a backup. Reading all objects again');
    for (const { reflector, sink } of this.#reflectors) {
      reflector.reset();
      this.#unlisted.add(sink);
    }
    const restore = this.#restore;
    this.#restore = new AbortController();
    restore.abort(new Error('etcd was restored from a backup'));
  }

  #setForbidden(sink: object, namespace: string): void {
    const isNew = !this.unreadableNamespaces().includes(namespace);
    this.#forbidden.set(sink, namespace);
    if (isNew)
      this.#options.logger.warn(
        { namespace },
        'namespace: the operator is not allowed to read it, so its clusters wait. Grant the permissions, or remove it from --watch-namespace',
      );
  }

  #setReadable(sink: object): void {
    const namespace = this.#forbidden.get(sink);
    if (this.#forbidden.delete(sink) && !this.unreadableNamespaces().includes(namespace ?? ''))
      this.#options.logger.info({ namespace }, 'namespace: the operator can read it now');
  }
}

/**
 * Lists and watches a kind in the first API version that is served, and switches to another version when that one is removed. This is safe
 * because all API versions of a kind share the same resourceVersions.
 * @throws KubeError NotFound if no version is served
 */
export function watchServedVersion(candidates: readonly [ListWatcher, ...ListWatcher[]]): ListWatcher {
  let current = 0;
  const attempt = async <T>(call: (candidate: ListWatcher) => Promise<T>): Promise<T> => {
    for (let tried = 1; ; tried += 1) {
      try {
        return await call(candidates[current] ?? candidates[0]);
      } catch (error) {
        if (!isKubeError(error, 'NotFound') || tried === candidates.length) throw error;
        current = (current + 1) % candidates.length;
      }
    }
  };
  return {
    list: (request) => attempt((candidate) => candidate.list(request)),
    watch: (request) => attempt((candidate) => candidate.watch(request)),
  };
}

/** Shorter outages are negligible compared with rollout deadlines, which last many minutes. */
const MIN_OUTAGE_MS = 60_000;

/**
 * Tracks the most recent API server outage. Flux and the control planes cannot report progress during an outage, so that time must not
 * count against their deadlines. An outage starts with a failed list or watch and ends with the next successful request. Outages shorter
 * than a minute are ignored, and a newly started process is unaware of earlier outages.
 */
export class ApiOutage {
  readonly #clock: Clock;
  #since: number | undefined;
  #endedAt: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  recordFailure(): void {
    this.#since ??= this.#clock.monotonic();
  }

  recordSuccess(): void {
    if (this.#isOngoing()) this.#endedAt = this.#clock.now();
    this.#since = undefined;
  }

  /** When the last outage ended, in epoch milliseconds, or now if it is ongoing. Undefined if there has been no outage. */
  get until(): number | undefined {
    return this.#isOngoing() ? this.#clock.now() : this.#endedAt;
  }

  #isOngoing(): boolean {
    return this.#since !== undefined && this.#clock.monotonic() - this.#since >= MIN_OUTAGE_MS;
  }
}
