import { Backoff } from './backoff.ts';
import { type Clock, isAborted, type Random } from './clock.ts';
import { Collection, type ReflectorFailure, type ReflectorHooks } from './collection.ts';
import type { ListWatcher } from './list-watcher.ts';
import { readAnnotation, readIdentity, readResourceVersion } from './object-identity.ts';
import { inspectError, StaleListError, WatchEndedEarlyError } from './list-watch-errors.ts';
import { isOlder, pickNewer } from './resource-version.ts';
import type { Store, StoreItem } from './store.ts';
import { runWatchStream } from './watch-stream.ts';

/** The writing half of a store. */
export type ReflectorSink<T extends StoreItem> = Pick<
  Store<T>,
  'upsert' | 'remove' | 'detectsRestore' | 'replaceAll' | 'observe' | 'resourceVersion'
>;

export interface ReflectorOptions<T extends StoreItem> {
  /** Used in errors and metrics, for example `configmaps`. */
  readonly name: string;
  readonly listWatcher: ListWatcher;
  readonly sink: ReflectorSink<T>;
  /**
   * Projects a parsed object to what the store keeps. `key` and `resourceVersion` must be those of
   * `metaOf(raw)`.
   * If it throws, the object is reported and skipped, and the store keeps its previous version.
   */
  readonly project: (raw: unknown) => T;
  readonly clock: Clock;
  readonly random: Random;
  readonly hooks?: ReflectorHooks | undefined;
}

/**
 * State of a reflector.
 * - `starting`: nothing is known yet.
 * - `synced`: the store was filled at least once.
 * - `notServed`: the server does not know the kind, because its CRD is missing. The reflector retries with a
 *   back-off of up to 30 seconds, and the store keeps its content.
 */
export type ReflectorState = 'starting' | 'synced' | 'notServed';

/** Objects per page of a paged list. */
const PAGE_LIMIT = 500;
/** Interval of complete reads, in case events got lost; up to a tenth shorter at random. */
const RELIST_INTERVAL_MS = 3_600_000;
/** Ends a watch that is silent for this long. It must cover at least two bookmarks. */
const STALL_TIMEOUT_MS = 150_000;
const INITIAL_EVENTS_END = 'k8s.io/initial-events-end';
// Silence before the initial events end means that the server ignored the request for them.
const INITIAL_STALL_TIMEOUT_MS = 30_000;
const MAX_FAILED_WATCH_LISTS = 2;
// A server that fails this often on one resource version may not know it.
const MAX_FAILED_RESUMES = 3;
// A lagging replica catches up. This many stale answers over this time mean a restored backup.
const MIN_STALE_LISTS = 3;
const MIN_STALE_MS = 30_000;

/**
 * Keeps a store equal to a collection of the API until its signal is aborted.
 * It reads the whole collection, then watches from there, and resumes each watch where the last one ended.
 * When the server has forgotten that resource version, it starts again with the whole collection.
 */
export class Reflector<T extends StoreItem> {
  readonly name: string;
  readonly #options: ReflectorOptions<T>;
  readonly #backoff: Backoff;
  readonly #ready = Promise.withResolvers<undefined>();
  #state: ReflectorState = 'starting';
  #lastContactAt: number | undefined;
  #phase: ReflectorFailure['phase'] = 'list';
  /** Resource version of the next watch; undefined means to read the whole collection first. */
  #resumeFrom: string | undefined;
  #relistAt = Number.POSITIVE_INFINITY;
  #isWatchListServed = true;
  #failedWatchLists = 0;
  #failedResumes = 0;
  #staleLists = 0;
  #staleSince = 0;
  /** The connection has failed: etcd may have been restored from a backup meanwhile. */
  #mustCompareVersions = false;
  /** The server's history is known to have started again, so the next list is accepted whatever its version is. */
  #isRestored = false;

  constructor(options: ReflectorOptions<T>) {
    this.name = options.name;
    this.#options = options;
    const { clock, random } = options;
    this.#backoff = new Backoff(clock, random, { baseMs: 800, maxMs: 30_000, resetAfterMs: 120_000 });
  }

  get state(): ReflectorState {
    return this.#state;
  }

  /** Resolves once `state` is no longer `starting`. */
  get ready(): Promise<void> {
    return this.#ready.promise;
  }

  /** Monotonic time at which the server last sent anything; undefined before the first time. */
  get lastContactAt(): number | undefined {
    return this.#lastContactAt;
  }

  /** Runs until `signal` is aborted. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, hooks } = this.#options;
    while (!isAborted(signal)) {
      try {
        await this.#listOrWatch(signal);
        this.#failedResumes = 0;
      } catch (error) {
        if (isAborted(signal)) return;
        const phase = this.#phase;
        const retryInMs = this.#handleFailure(error);
        hooks?.onError?.({ error, phase, retryInMs });
        if (retryInMs > 0) await clock.sleep(retryInMs, signal).catch(() => undefined);
      }
    }
  }

  /** Runs one list, or one watch stream to its end. */
  async #listOrWatch(signal: AbortSignal): Promise<void> {
    if (this.#options.clock.monotonic() >= this.#relistAt) this.#resumeFrom = undefined;
    if (this.#mustCompareVersions && this.#resumeFrom !== undefined) await this.#compareVersions(signal);
    if (this.#resumeFrom !== undefined) this.#phase = 'watch';
    else if (this.#isWatchListServed && this.#failedWatchLists < MAX_FAILED_WATCH_LISTS)
      this.#phase = 'watchList';
    else this.#phase = 'list';
    if (this.#phase === 'list') await this.#list(signal);
    else await this.#watch(signal);
  }

  /** Lists one object to learn the server's version. A watch that resumes beyond it is silent, and loses changes. */
  async #compareVersions(signal: AbortSignal): Promise<void> {
    this.#phase = 'list';
    const { listWatcher } = this.#options;
    const { resourceVersion } = await listWatcher.list({ limit: 1, continueToken: undefined, signal });
    this.#isRestored = this.#checkForReset(resourceVersion);
    if (this.#isRestored) this.#resumeFrom = undefined;
    this.#mustCompareVersions = false;
  }

  async #list(signal: AbortSignal): Promise<void> {
    const { clock, hooks, listWatcher, project } = this.#options;
    const startedAt = clock.monotonic();
    const collection = new Collection(project, hooks);
    let continueToken: string | undefined;
    do {
      const page = await listWatcher.list({ limit: PAGE_LIMIT, continueToken, signal });
      this.#lastContactAt = clock.monotonic();
      for (const raw of page.items) collection.put(raw);
      continueToken = page.continueToken;
      if (continueToken === undefined) this.#replaceStore(collection, page.resourceVersion, startedAt);
    } while (continueToken !== undefined);
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { clock, hooks, listWatcher, project } = this.#options;
    const startedAt = clock.monotonic();
    let collection = this.#phase === 'watchList' ? new Collection(project, hooks) : undefined;
    const recordContact = (): void => {
      this.#lastContactAt = clock.monotonic();
    };
    await runWatchStream({
      listWatcher,
      clock,
      signal,
      resourceVersion: this.#resumeFrom,
      timeoutSeconds: this.#watchTimeoutSeconds(),
      stallTimeoutMs: () => (collection === undefined ? STALL_TIMEOUT_MS : INITIAL_STALL_TIMEOUT_MS),
      onOpen: () => {
        recordContact();
        hooks?.onWatchOpen?.();
      },
      onBytes: recordContact,
      onEvent: (type, object) => {
        if (collection === undefined) this.#apply(type, object);
        else if (type === 'BOOKMARK') {
          if (readAnnotation(object, INITIAL_EVENTS_END) !== 'true') return;
          const resourceVersion = readResourceVersion(object);
          if (resourceVersion === undefined) {
            throw new WatchEndedEarlyError(
              'watch: the bookmark after the initial events has no resourceVersion',
            );
          }
          this.#replaceStore(collection, resourceVersion, startedAt);
          collection = undefined;
        } else if (type === 'DELETED') collection.remove(object);
        else collection.put(object);
      },
    });
    if (collection !== undefined) {
      throw new WatchEndedEarlyError('watch: ended before all initial events arrived');
    }
  }

  /** Ends the watch in time for the next complete read. */
  #watchTimeoutSeconds(): number {
    const { clock, random } = this.#options;
    const untilRelist = Math.ceil((this.#relistAt - clock.monotonic()) / 1000);
    return Math.max(5, Math.min(Math.round(300 + random() * 300), untilRelist));
  }

  #replaceStore(collection: Collection<T>, resourceVersion: string, startedAt: number): void {
    const { clock, hooks, random, sink } = this.#options;
    const { items, skipped: retain } = collection;
    const isReset =
      this.#isRestored ||
      this.#checkForReset(resourceVersion) ||
      sink.detectsRestore(items.values(), resourceVersion);
    this.#reportListenerErrors(() =>
      sink.replaceAll(items.values(), resourceVersion, { retain, reset: isReset }),
    );
    this.#resumeFrom = resourceVersion;
    this.#isRestored = false;
    this.#mustCompareVersions = false;
    this.#failedWatchLists = 0;
    const now = clock.monotonic();
    this.#relistAt = now + RELIST_INTERVAL_MS * (1 - random() / 10);
    this.#state = 'synced';
    const by = this.#phase === 'watchList' ? 'watchList' : 'list';
    // From here on the stream is an ordinary watch.
    this.#phase = 'watch';
    this.#ready.resolve(undefined);
    hooks?.onSynced?.({ items: items.size, durationMs: now - startedAt, by, isReset });
  }

  /**
   * Detects a restored backup: the API server's history started again.
   * @returns whether to accept a list although it is older than the store
   * @throws StaleListError for an older version that may come from a lagging replica
   */
  #checkForReset(resourceVersion: string): boolean {
    const seen = this.#options.sink.resourceVersion;
    if (seen === undefined || !isOlder(resourceVersion, seen)) {
      this.#staleLists = 0;
      return false;
    }
    const now = this.#options.clock.monotonic();
    if (this.#staleLists === 0) this.#staleSince = now;
    this.#staleLists += 1;
    if (this.#staleLists < MIN_STALE_LISTS || now - this.#staleSince < MIN_STALE_MS) {
      throw new StaleListError(resourceVersion, seen);
    }
    this.#staleLists = 0;
    return true;
  }

  /** Applies one event after the initial events. */
  #apply(type: string, object: unknown): void {
    const { hooks, project, sink } = this.#options;
    let key = '';
    try {
      if (type === 'DELETED') {
        const meta = readIdentity(object);
        key = meta.key;
        this.#reportListenerErrors(() => sink.remove(key, meta.resourceVersion));
      } else if (type === 'ADDED' || type === 'MODIFIED') {
        key = readIdentity(object).key;
        const item = project(object);
        this.#reportListenerErrors(() => sink.upsert(item));
      }
    } catch (error) {
      hooks?.onSkipped?.({ key, error });
    }
    const resourceVersion = readResourceVersion(object);
    if (resourceVersion === undefined) return;
    // This must follow the upsert: the store rejects new objects that are not newer than the observed
    // version.
    sink.observe(resourceVersion);
    this.#resumeFrom = pickNewer(this.#resumeFrom, resourceVersion);
  }

  #reportListenerErrors(change: () => void): void {
    try {
      change();
    } catch (error) {
      this.#options.hooks?.onListenerError?.(error);
    }
  }

  /** Decides how to continue, and returns the delay in milliseconds. */
  #handleFailure(error: unknown): number {
    const { status, isExpired, retryAfterMs } = inspectError(error);
    if (this.#phase === 'watchList') {
      if (status === 400 || status === 422) {
        this.#isWatchListServed = false;
        return 0;
      }
      this.#failedWatchLists += 1;
    }
    if (status === undefined) this.#mustCompareVersions = true;
    if (status === 404) {
      this.#state = 'notServed';
      this.#ready.resolve(undefined);
    }
    // The server answers 504 to a resource version that it has not reached yet.
    if (status === 500 || status === 504) this.#failedResumes += 1;
    const isUnknown = isExpired || status === 400 || status === 404;
    if (isUnknown || this.#failedResumes >= MAX_FAILED_RESUMES) {
      this.#resumeFrom = undefined;
      this.#failedResumes = 0;
    }
    return Math.max(this.#backoff.next(), retryAfterMs);
  }
}
