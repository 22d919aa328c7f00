import { pickNewer } from './resource-version.ts';

/** The fields that every stored item must have. Stored items must not be mutated. */
export interface StoreItem {
  /** The key is `namespace/name`, or `name` for cluster-scoped kinds. */
  readonly key: string;
  readonly resourceVersion: string;
}

export interface ReplaceOptions<T extends StoreItem = StoreItem> {
  /** The keys of listed objects that `project` failed to convert. The store keeps the previous versions of these objects. */
  readonly retain?: ReadonlySet<string>;
  /** Accepts the list regardless of its resourceVersion, because etcd was restored from a backup. */
  readonly reset?: boolean;
  /** Restricts the replacement to one namespace. */
  readonly part?: NamespaceView<T>;
}

interface ParentStore<T extends StoreItem> {
  upsert(item: T): boolean;
  remove(key: string, resourceVersion?: string): boolean;
  detectsRestore(items: Iterable<T>, resourceVersion: string): boolean;
  replaceAll(items: Iterable<T>, resourceVersion: string, options: ReplaceOptions<T>): void;
}

/** A view of one namespace in a shared store, used by that namespace's reflector. The methods mirror those of `Store`. */
export class NamespaceView<T extends StoreItem> {
  readonly namespace: string;
  readonly #store: ParentStore<T>;
  #resourceVersion: string | undefined;

  constructor(store: ParentStore<T>, namespace: string) {
    this.#store = store;
    this.namespace = namespace;
  }

  /** The latest resourceVersion observed for this namespace, or undefined before the first list. */
  get resourceVersion(): string | undefined {
    return this.#resourceVersion;
  }

  upsert(item: T): boolean {
    return this.#store.upsert(item);
  }

  remove(key: string, resourceVersion?: string): boolean {
    return this.#store.remove(key, resourceVersion);
  }

  detectsRestore(items: Iterable<T>, resourceVersion: string): boolean {
    return this.#store.detectsRestore(items, resourceVersion);
  }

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

  observe(resourceVersion: string): void {
    this.#resourceVersion = pickNewer(this.#resourceVersion, resourceVersion);
  }
}
