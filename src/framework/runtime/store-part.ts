import { pickNewer } from './resource-version.ts';

/** The fields that a store needs. The caller's projection adds the rest. Stored items are read-only. */
export interface StoreItem {
  /** `namespace/name`, or `name` for cluster-scoped kinds. */
  readonly key: string;
  readonly resourceVersion: string;
}

export interface ReplaceOptions<T extends StoreItem = StoreItem> {
  /** Keys of listed objects that could not be projected. The store keeps their previous versions. */
  readonly retain?: ReadonlySet<string>;
  /** Accepts the list whatever its version is, because the server's history started again. */
  readonly reset?: boolean;
  /** The namespace of the list. Items of other namespaces are unaffected. */
  readonly part?: StorePart<T>;
}

interface ParentStore<T extends StoreItem> {
  upsert(item: T): boolean;
  remove(key: string, resourceVersion?: string): boolean;
  detectsRestore(items: Iterable<T>, resourceVersion: string): boolean;
  replaceAll(items: Iterable<T>, resourceVersion: string, options: ReplaceOptions<T>): void;
}

/** Holds the items of one namespace in a shared store, for the reflector of that namespace. */
export class StorePart<T extends StoreItem> {
  readonly namespace: string;
  readonly #store: ParentStore<T>;
  #resourceVersion: string | undefined;

  constructor(store: ParentStore<T>, namespace: string) {
    this.#store = store;
    this.namespace = namespace;
  }

  /** Newest observed resource version of this namespace's collection; undefined before the first list. */
  get resourceVersion(): string | undefined {
    return this.#resourceVersion;
  }

  /** See `Store.upsert`. */
  upsert(item: T): boolean {
    return this.#store.upsert(item);
  }

  /** See `Store.remove`. */
  remove(key: string, resourceVersion?: string): boolean {
    return this.#store.remove(key, resourceVersion);
  }

  /** See `Store.isRestoredIn`. */
  detectsRestore(items: Iterable<T>, resourceVersion: string): boolean {
    return this.#store.detectsRestore(items, resourceVersion);
  }

  /** See `Store.replaceAll`. Items of other namespaces are unaffected. */
  replaceAll(
    items: Iterable<T>,
    resourceVersion: string,
    options: Omit<ReplaceOptions<T>, 'part'> = {},
  ): void {
    const seen = this.#resourceVersion;
    try {
      this.#store.replaceAll(items, resourceVersion, { ...options, part: this });
    } finally {
      this.#resourceVersion = options.reset === true ? resourceVersion : pickNewer(seen, resourceVersion);
    }
  }

  /** See `Store.observe`. */
  observe(resourceVersion: string): void {
    this.#resourceVersion = pickNewer(this.#resourceVersion, resourceVersion);
  }
}
