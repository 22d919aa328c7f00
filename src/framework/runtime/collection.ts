import { readIdentity } from './object-identity.ts';
import type { StoreItem } from './store.ts';

/**
 * Gathers a whole collection page by page. It projects each object at once, so that the raw objects can be
 * freed.
 */
export class Collection<T extends StoreItem> {
  readonly #project: (raw: unknown) => T;
  readonly #hooks: ReflectorHooks | undefined;
  readonly #items = new Map<string, T>();
  /** Keys of objects that exist but could not be projected. */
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

/** Callbacks of a reflector, for logs and metrics. They must not throw. */
export interface ReflectorHooks {
  /** Called after a complete collection has replaced the content of the store. */
  readonly onSynced?: (info: SyncInfo) => void;
  /** Called when the server accepts a watch. */
  readonly onWatchOpen?: () => void;
  /** Called when a list or watch failed. */
  readonly onError?: (failure: ReflectorFailure) => void;
  /** Called when an object was skipped: `project` threw, or the object has no usable metadata. */
  readonly onSkipped?: (skipped: SkippedObject) => void;
  /** Called when a listener of the store threw. The store itself is consistent. */
  readonly onListenerError?: (error: unknown) => void;
}

export interface SyncInfo {
  readonly items: number;
  readonly durationMs: number;
  readonly by: 'list' | 'watchList';
  /** True after a restored backup: the list was accepted although it is older than the store. */
  readonly isReset: boolean;
}

export interface ReflectorFailure {
  /**
   * The error of the list or watch, or one of list-watch-errors.ts.
   * Status 400 or 422 in phase `watchList` comes from an old server without WatchList. The reflector then
   * continues with paged lists.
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
