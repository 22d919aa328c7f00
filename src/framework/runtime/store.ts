import { isOlder, pickNewer } from './resource-version.ts';
import { NamespaceView, type ReplaceOptions, type StoreItem } from './store-part.ts';

export type { ReplaceOptions, StoreItem } from './store-part.ts';

/** A change to one item. `before` is undefined for a creation, and `after` is undefined for a deletion. */
export interface StoreChange<T> {
  readonly key: string;
  readonly before: T | undefined;
  readonly after: T | undefined;
}

/** Computes the index values for an item. The result must depend only on the item. */
export type Indexer<T> = (item: T) => readonly string[];

/** The read-only view of a store that controllers use. */
export interface ReadonlyStore<T extends StoreItem> {
  readonly size: number;
  /** The latest resourceVersion observed for the collection, or undefined before the first list. */
  readonly resourceVersion: string | undefined;
  get(key: string): T | undefined;
  /** Returns a shallow copy of all items, in no particular order. */
  list(): T[];
  keys(): string[];
  /**
   * Returns the items that the named index maps to `value`, in no particular order.
   * @throws RangeError if the index does not exist
   */
  byIndex(index: string, value: string): T[];
  /**
   * Calls `listener` synchronously after each change. Listeners should only enqueue keys.
   * @returns a function that unsubscribes the listener
   */
  subscribe(listener: (change: StoreChange<T>) => void): () => void;
  /** Replays all existing items as creations, and then subscribes `listener` until `until` is aborted. */
  follow(listener: (change: StoreChange<T>) => void, until?: AbortSignal): void;
}

/**
 * Caches the last known state of one API collection, by key.
 *
 * An item is never replaced by an older version of itself, and storing the same version again does not notify listeners. A controller can
 * therefore store the response to a write immediately with `upsert(project(body))`. The next reconcile sees that write, and the resulting
 * watch event does not enqueue anything.
 *
 * A write response can arrive after the watch has reported the object's deletion. Such a response does not bring the object back, because
 * the store has already observed a later resourceVersion. When the controller deletes an object, the store waits for the watch event, since
 * delete responses have no resourceVersion.
 */
export class Store<T extends StoreItem> implements ReadonlyStore<T> {
  readonly #items = new Map<string, T>();
  readonly #indexes = new Map<string, Index<T>>();
  readonly #listeners = new Set<(change: StoreChange<T>) => void>();
  readonly #parts = new Map<string, NamespaceView<T>>();
  #resourceVersion: string | undefined;

  constructor(indexers: Readonly<Record<string, Indexer<T>>> = {}) {
    for (const [name, indexer] of Object.entries(indexers)) this.#indexes.set(name, new Index(indexer));
  }

  get size(): number {
    return this.#items.size;
  }

  get resourceVersion(): string | undefined {
    return this.#resourceVersion;
  }

  /**
   * Returns the view for a reflector that watches a single namespace. Each view has a separate resourceVersion, and relisting one namespace
   * does not affect the others. A store must be populated either directly or through these views, never both.
   */
  part(namespace: string): NamespaceView<T> {
    return this.#parts.getOrInsertComputed(namespace, () => new NamespaceView(this, namespace));
  }

  /** Returns the per-namespace view that `key` belongs to, or the store itself if it is not split by namespace. */
  getSink(key: string): Store<T> | NamespaceView<T> {
    return this.#parts.size === 0 ? this : this.part(getNamespace(key));
  }

  get(key: string): T | undefined {
    return this.#items.get(key);
  }

  list(): T[] {
    return [...this.#items.values()];
  }

  keys(): string[] {
    return [...this.#items.keys()];
  }

  byIndex(index: string, value: string): T[] {
    const found = this.#indexes.get(index);
    if (found === undefined) throw new RangeError(`store: index "${index}" does not exist`);
    const items: T[] = [];
    for (const key of found.keys(value)) {
      const item = this.#items.get(key);
      if (item !== undefined) items.push(item);
    }
    return items;
  }

  subscribe(listener: (change: StoreChange<T>) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  follow(listener: (change: StoreChange<T>) => void, until?: AbortSignal): void {
    if (until?.aborted === true) return;
    for (const item of this.list()) listener({ key: item.key, before: undefined, after: item });
    const unsubscribe = this.subscribe(listener);
    until?.addEventListener('abort', unsubscribe, { once: true });
  }

  /**
   * Stores an item from a watch event or a write response, unless the store already has that version or a newer one.
   * @returns whether the store changed
   * @throws AggregateError if any listener throws; the item is still stored and all listeners are called
   */
  upsert(item: T): boolean {
    if (!this.#isNewer(item, this.getSink(item.key).resourceVersion)) return false;
    this.#notify([this.#put(item)]);
    return true;
  }

  /** Stores an item even if it is older than the cached version. This is needed after an etcd restore. */
  restore(item: T): void {
    if (this.#items.get(item.key)?.resourceVersion !== item.resourceVersion) this.#notify([this.#put(item)]);
  }

  /** Stores an item regardless of its version. This is for derived stores, and for changes that have no version yet. */
  set(item: T): void {
    if (this.#items.get(item.key) !== item) this.#notify([this.#put(item)]);
  }

  /**
   * Removes an item, unless the cached version is newer than the deletion.
   * @param resourceVersion the version from the DELETED event. The store records it as observed.
   * @returns whether the store changed
   * @throws AggregateError if any listener throws
   */
  remove(key: string, resourceVersion?: string): boolean {
    const before = this.#items.get(key);
    const isStale =
      before !== undefined &&
      resourceVersion !== undefined &&
      isOlder(resourceVersion, before.resourceVersion);
    if (resourceVersion !== undefined) this.getSink(key).observe(resourceVersion);
    if (before === undefined || isStale) return false;
    this.#notify([this.#delete(before)]);
    return true;
  }

  /**
   * Reports whether a list proves that etcd was restored from a backup. That is the case if the list is recent enough to include the cached
   * version of an object, but contains an older version instead.
   */
  detectsRestore(items: Iterable<T>, resourceVersion: string): boolean {
    for (const { key, resourceVersion: listed } of items) {
      const known = this.#items.get(key)?.resourceVersion;
      if (known !== undefined && isOlder(listed, known) && !isOlder(resourceVersion, known)) return true;
    }
    return false;
  }

  /**
   * Replaces the contents of the store with a full list, and notifies listeners of each change. Cached items that are newer than the list
   * were written by this process and are kept. A stale list never brings back deleted items.
   * @throws AggregateError if any listener throws
   */
  replaceAll(items: Iterable<T>, resourceVersion: string, options: ReplaceOptions<T> = {}): void {
    const isReset = options.reset === true;
    const { part } = options;
    const seen = (part ?? this).resourceVersion;
    const isStale = seen !== undefined && isOlder(resourceVersion, seen);
    const listed = new Set<string>(options.retain);
    const changes: StoreChange<T>[] = [];
    for (const item of items) {
      listed.add(item.key);
      // After an etcd restore, the same resourceVersion can refer to different content.
      if (isReset || this.#isNewer(item, isStale ? seen : undefined)) changes.push(this.#put(item));
    }
    for (const [key, item] of this.#items) {
      if (listed.has(key)) continue;
      if (part !== undefined && getNamespace(key) !== part.namespace) continue;
      if (!isReset && isOlder(resourceVersion, item.resourceVersion)) continue;
      changes.push(this.#delete(item));
    }
    if (part === undefined)
      this.#resourceVersion = isReset ? resourceVersion : pickNewer(seen, resourceVersion);
    this.#notify(changes);
  }

  /** Marks everything up to `resourceVersion` as observed. Called for each watch event and bookmark. */
  observe(resourceVersion: string): void {
    this.#resourceVersion = pickNewer(this.#resourceVersion, resourceVersion);
  }

  /** @param seen the latest observed resourceVersion. If an item is not in the cache and is not newer than this, it was deleted. */
  #isNewer(item: T, seen: string | undefined): boolean {
    const known = this.#items.get(item.key);
    if (known !== undefined) {
      return (
        known.resourceVersion !== item.resourceVersion &&
        !isOlder(item.resourceVersion, known.resourceVersion)
      );
    }
    return seen === undefined || (item.resourceVersion !== seen && !isOlder(item.resourceVersion, seen));
  }

  #put(item: T): StoreChange<T> {
    const before = this.#items.get(item.key);
    this.#items.set(item.key, item);
    for (const index of this.#indexes.values()) index.move(item.key, before, item);
    return { key: item.key, before, after: item };
  }

  #delete(before: T): StoreChange<T> {
    this.#items.delete(before.key);
    for (const index of this.#indexes.values()) index.move(before.key, before, undefined);
    return { key: before.key, before, after: undefined };
  }

  #notify(changes: readonly StoreChange<T>[]): void {
    const errors: unknown[] = [];
    for (const change of changes) {
      for (const listener of this.#listeners) {
        try {
          listener(change);
        } catch (error) {
          errors.push(error);
        }
      }
    }
    if (errors.length > 0) throw new AggregateError(errors, 'store: a listener threw');
  }
}

function getNamespace(key: string): string {
  return key.slice(0, Math.max(0, key.indexOf('/')));
}

class Index<T> {
  readonly #indexer: Indexer<T>;
  readonly #keysByValue = new Map<string, Set<string>>();

  constructor(indexer: Indexer<T>) {
    this.#indexer = indexer;
  }

  keys(value: string): Iterable<string> {
    return this.#keysByValue.get(value) ?? [];
  }

  move(key: string, before: T | undefined, after: T | undefined): void {
    for (const value of before === undefined ? [] : this.#indexer(before)) {
      const keys = this.#keysByValue.get(value);
      keys?.delete(key);
      if (keys?.size === 0) this.#keysByValue.delete(value);
    }
    for (const value of after === undefined ? [] : this.#indexer(after))
      this.#keysByValue.getOrInsertComputed(value, () => new Set()).add(key);
  }
}
