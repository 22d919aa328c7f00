import { readIdentity } from './object-identity.ts';
import type { StoreItem } from './store.ts';

/** Accumulates the objects in a list response. `project` converts each object on arrival, so the raw JSON can be garbage-collected. */
export class ListAccumulator<T extends StoreItem> {
  readonly #project: (raw: unknown) => T;
  readonly #hooks: ReflectorHooks | undefined;
  readonly #items = new Map<string, T>();
  /** The keys of objects that exist on the server but were skipped because `project` threw an error. */
  readonly #skipped = new Set<string>();

  constructor(project: (raw: unknown) => T, hooks: ReflectorHooks | undefined) {
    this.#project = project;
    this.#hooks = hooks;
  }

  get items(): ReadonlyMap<string, T> {
    return this.#items;
  }

  get skipped(): ReadonlySet<string> {
    return this.#skipped;
  }

  put(raw: unknown): void {
    let key = '';
    try {
      key = readIdentity(raw).key;
      const item = this.#project(raw);
      this.#items.set(key, item);
      this.#skipped.delete(key);
    } catch (error) {
      if (key !== '') {
        this.#items.delete(key);
        this.#skipped.add(key);
      }
      this.#hooks?.onSkipped?.({ key, error });
    }
  }

  remove(raw: unknown): void {
    const { key } = readIdentity(raw);
    this.#items.delete(key);
    this.#skipped.delete(key);
  }
}

/** Reflector callbacks for logging and metrics. They must not throw. */
export interface ReflectorHooks {
  /** Called after a full list has replaced the contents of the store. */
  readonly onSynced?: (info: SyncInfo) => void;
  /** Called when the server accepts a watch. */
  readonly onWatchOpen?: () => void;
  /** Called when a list or watch fails. */
  readonly onError?: (failure: ReflectorFailure) => void;
  /** Called when an object is skipped because `project` threw or the object has no usable metadata. */
  readonly onSkipped?: (skipped: SkippedObject) => void;
  /** Called when a store listener throws. The store itself remains consistent. */
  readonly onListenerError?: (error: unknown) => void;
}

export interface SyncInfo {
  readonly items: number;
  readonly durationMs: number;
  readonly by: 'list' | 'watchList';
  /** True if the list was older than the store but was accepted anyway, because etcd had been restored from a backup. */
  readonly isReset: boolean;
}

export interface ReflectorFailure {
  /**
   * The error from the list or watch request, or one of the errors in list-watch-errors.ts. A 400 or 422 in the `watchList` phase means
   * that the server does not support WatchList, so the reflector falls back to paginated lists.
   */
  readonly error: unknown;
  readonly phase: 'list' | 'watch' | 'watchList';
  readonly retryInMs: number;
}

export interface SkippedObject {
  /** Empty if the object has no usable metadata. */
  readonly key: string;
  readonly error: unknown;
}
