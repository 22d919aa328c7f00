import { isKubeError } from './errors.ts';
import type { ListScope } from './list-page.ts';
import { createListWatcher } from './list-watch.ts';
import { collectionPath, type ObjectName, objectPath } from './resources.ts';
import type { Resource } from '../../api/kinds.ts';
import type { KubeRequest, Query, Transport } from './transport.ts';
import type { ListWatcher } from '../runtime/list-watcher.ts';

/** Describes a write for `onWrite`. A dry run sends it nowhere else. */
export interface WriteRequest {
  readonly verb: 'create' | 'mergePatch' | 'jsonPatch' | 'apply' | 'delete';
  readonly resource: Resource;
  /** For a created object, the name in its metadata. */
  readonly name: ObjectName;
  readonly subresource: string | undefined;
  /** Undefined for a delete without preconditions. */
  readonly body: unknown;
}

export interface WriteResult {
  /** False in a dry run. */
  readonly sent: boolean;
  /** Parsed JSON of the response, usually the current object; undefined if nothing was sent. */
  readonly object: unknown;
}

/** Options of all verbs. */
export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Sends the request after all others. */
  readonly lowPriority?: boolean | undefined;
  readonly timeoutMs?: number | undefined;
}

export interface CreateOptions extends CallOptions {
  /** Runs the whole request on the server, including admission, but stores nothing. */
  readonly serverDryRun?: boolean | undefined;
}

export interface ApplyOptions extends CallOptions {
  /** Takes fields over from other managers. By default their fields cause a Conflict with `conflicts`. */
  readonly force?: boolean | undefined;
  readonly subresource?: string | undefined;
  /** Runs the whole request on the server, including admission, but stores nothing. */
  readonly serverDryRun?: boolean | undefined;
}

export interface PatchOptions extends CallOptions {
  readonly subresource?: string | undefined;
}

export interface DeleteOptions extends CallOptions {
  /** Deletes only the object with this uid. Another object of the same name causes a Conflict. */
  readonly uid?: string | undefined;
  /** Deletes only this version. */
  readonly resourceVersion?: string | undefined;
}

export interface KubeClientOptions {
  readonly transport: Transport;
  /** Field manager of all writes. */
  readonly fieldManager: string;
  /** With `client`, writes are only reported to `onWrite`. Default `none`. */
  readonly dryRun?: 'none' | 'client' | undefined;
  /** Called before each write is sent. */
  readonly onWrite?: ((write: WriteRequest) => void) | undefined;
  /** Called right before each write is sent; see `KubeRequest.guard`. Its error rejects the write. */
  readonly writeGuard?: (() => void) | undefined;
}

/**
 * Offers one method for each verb of the API.
 * Results are `unknown`, and the caller projects them. Every method throws `KubeError`.
 */
export class KubeClient {
  readonly transport: Transport;
  readonly fieldManager: string;
  readonly #options: KubeClientOptions;

  constructor(options: KubeClientOptions) {
    this.#options = options;
    this.transport = options.transport;
    this.fieldManager = options.fieldManager;
  }

  /** Returns the same client with a guard on its writes. */
  guarded(writeGuard: () => void): KubeClient {
    return new KubeClient({ ...this.#options, writeGuard });
  }

  /**
   * Reads one object.
   * @throws KubeError NotFound if the object or its kind does not exist
   */
  async get(resource: Resource, name: ObjectName, options: CallOptions = {}): Promise<unknown> {
    const response = await this.transport.request({
      method: 'GET',
      path: objectPath(resource, name),
      ...pickCallOptions(options),
    });
    return response.body;
  }

  /** Reads one object; undefined if the object or its kind does not exist. */
  async find(resource: Resource, name: ObjectName, options: CallOptions = {}): Promise<unknown> {
    try {
      return await this.get(resource, name, options);
    } catch (error) {
      if (isKubeError(error, 'NotFound')) return undefined;
      throw error;
    }
  }

  /**
   * Creates an object. `name` must match the name (or generateName) and namespace of its metadata.
   * @throws KubeError for instance AlreadyExists, Invalid or Forbidden (quota, a terminating namespace)
   */
  create(
    resource: Resource,
    name: ObjectName,
    body: object,
    options: CreateOptions = {},
  ): Promise<WriteResult> {
    return this.#write(
      { verb: 'create', resource, name, subresource: undefined, body },
      { method: 'POST', path: collectionPath(resource, name.namespace), body, ...pickCallOptions(options) },
      { fieldManager: this.fieldManager, dryRun: options.serverDryRun === true ? 'All' : undefined },
    );
  }

  /** Sends an RFC 7386 patch: given fields replace, nulls remove, and lists are replaced whole. */
  mergePatch(
    resource: Resource,
    name: ObjectName,
    patch: object,
    options: PatchOptions = {},
  ): Promise<WriteResult> {
    return this.#patch('mergePatch', 'application/merge-patch+json', resource, name, patch, options);
  }

  /**
   * Sends an RFC 6902 patch.
   * @throws KubeError Invalid if a `test` fails
   */
  jsonPatch(
    resource: Resource,
    name: ObjectName,
    patch: readonly object[],
    options: PatchOptions = {},
  ): Promise<WriteResult> {
    return this.#patch('jsonPatch', 'application/json-patch+json', resource, name, patch, options);
  }

  /**
   * Applies an object server-side, under the client's field manager.
   * A missing object is created. With `body.metadata.uid`, a missing or different object causes a Conflict
   * instead.
   * @param body complete apply configuration with apiVersion, kind and metadata.name
   */
  apply(
    resource: Resource,
    name: ObjectName,
    body: object,
    options: ApplyOptions = {},
  ): Promise<WriteResult> {
    return this.#patch('apply', 'application/apply-patch+yaml', resource, name, body, options, {
      force: options.force === true ? true : undefined,
      dryRun: options.serverDryRun === true ? 'All' : undefined,
    });
  }

  /** Applies the status subresource server-side. */
  applyStatus(
    resource: Resource,
    name: ObjectName,
    body: object,
    options: ApplyOptions = {},
  ): Promise<WriteResult> {
    return this.apply(resource, name, body, { ...options, subresource: 'status' });
  }

  /** Patches the status subresource; `patch` has the shape `{status: ...}`. */
  patchStatus(
    resource: Resource,
    name: ObjectName,
    patch: object,
    options: CallOptions = {},
  ): Promise<WriteResult> {
    return this.mergePatch(resource, name, patch, { ...options, subresource: 'status' });
  }

  /**
   * Deletes one object.
   * @throws KubeError NotFound, or Conflict if a precondition fails
   */
  delete(resource: Resource, name: ObjectName, options: DeleteOptions = {}): Promise<WriteResult> {
    const { uid, resourceVersion } = options;
    const hasPreconditions = uid !== undefined || resourceVersion !== undefined;
    const body = {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      ...(hasPreconditions ? { preconditions: { uid, resourceVersion } } : {}),
    };
    return this.#write(
      { verb: 'delete', resource, name, subresource: undefined, body },
      { method: 'DELETE', path: objectPath(resource, name), body, ...pickCallOptions(options) },
      {},
    );
  }

  /** Returns the list and watch of a collection, for a reflector. */
  listWatcher(resource: Resource, scope: ListScope = {}): ListWatcher {
    return createListWatcher(this.transport, resource, scope);
  }

  #patch(
    verb: 'mergePatch' | 'jsonPatch' | 'apply',
    contentType: string,
    resource: Resource,
    name: ObjectName,
    body: unknown,
    options: PatchOptions,
    query: Query = {},
  ): Promise<WriteResult> {
    const path = objectPath(resource, name, options.subresource);
    return this.#write(
      { verb, resource, name, subresource: options.subresource, body },
      { method: 'PATCH', path, contentType, body, ...pickCallOptions(options) },
      { fieldManager: this.fieldManager, ...query },
    );
  }

  async #write(write: WriteRequest, request: KubeRequest, query: Query): Promise<WriteResult> {
    const { dryRun, onWrite, writeGuard: guard } = this.#options;
    if (query.dryRun === undefined) onWrite?.(write);
    if (dryRun === 'client') return { sent: false, object: undefined };
    const response = await this.transport.request({ ...request, query, guard });
    return { sent: true, object: response.body };
  }
}

function pickCallOptions(options: CallOptions): Pick<KubeRequest, 'signal' | 'lowPriority' | 'timeoutMs'> {
  return { signal: options.signal, lowPriority: options.lowPriority, timeoutMs: options.timeoutMs };
}
