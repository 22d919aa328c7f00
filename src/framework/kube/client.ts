import { isKubeError } from './errors.ts';
import { listAll } from './list-all.ts';
import type { ListScope } from './list-page.ts';
import { createListWatcher } from './list-watch.ts';
import { collectionPath, type ObjectName, objectPath } from './resources.ts';
import type { Resource } from '../../api/kinds.ts';
import type { KubeRequest, Query, Transport } from './transport.ts';
import type { ListWatcher } from '../runtime/list-watcher.ts';

/** A write request as it is passed to `onWrite`. */
export interface WriteRequest {
  readonly verb: 'create' | 'mergePatch' | 'jsonPatch' | 'apply' | 'delete';
  readonly resource: Resource;
  /** For a create request, the name is taken from the object's metadata. */
  readonly name: ObjectName;
  readonly subresource: string | undefined;
  readonly body: unknown;
}

export interface WriteResult {
  /** False if the request was skipped because of a client-side dry run. */
  readonly sent: boolean;
  /** The parsed response body, usually the updated object. Undefined if nothing was sent. */
  readonly object: unknown;
}

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Sends the request only when no other requests are waiting. */
  readonly lowPriority?: boolean | undefined;
  readonly timeoutMs?: number | undefined;
}

/** The labels that an object must have. An undefined value matches any value. */
export type Labels = Readonly<Record<string, string | undefined>>;

export interface CreateOptions extends CallOptions {
  /** Runs the request through validation and admission without persisting the object. */
  readonly serverDryRun?: boolean | undefined;
}

export interface ApplyOptions extends PatchOptions {
  /** Takes ownership of fields from other field managers instead of failing with a Conflict. */
  readonly force?: boolean | undefined;
}

export interface PatchOptions extends CreateOptions {
  readonly subresource?: string | undefined;
}

export interface DeleteOptions extends CallOptions {
  /** Precondition: the delete fails with a Conflict if the object has a different uid. */
  readonly uid?: string | undefined;
  /** Precondition: the delete fails with a Conflict if the object has a different resourceVersion. */
  readonly resourceVersion?: string | undefined;
  /** Removes a Pod without waiting for its kubelet. */
  readonly isForced?: boolean | undefined;
}

export interface KubeClientOptions {
  readonly transport: Transport;
  readonly fieldManager: string;
  /** With `client`, writes are passed to `onWrite` but never sent. Defaults to `none`. */
  readonly dryRun?: 'none' | 'client' | undefined;
  /** Called before each write is sent. */
  readonly onWrite?: ((write: WriteRequest) => void) | undefined;
  /** Called immediately before each write is sent. If the guard throws, the write fails with that error (see `KubeRequest.guard`). */
  readonly writeGuard?: (() => void) | undefined;
}

/** A Kubernetes API client with one method per verb. Results are untyped JSON, and all methods throw `KubeError`. */
export class KubeClient {
  readonly transport: Transport;
  readonly fieldManager: string;
  readonly #options: KubeClientOptions;

  constructor(options: KubeClientOptions) {
    this.#options = options;
    this.transport = options.transport;
    this.fieldManager = options.fieldManager;
  }

  /** Returns a copy of this client that calls `writeGuard` before every write. */
  guarded(writeGuard: () => void): KubeClient {
    return new KubeClient({ ...this.#options, writeGuard });
  }

  /** @throws KubeError NotFound if the object or its kind does not exist */
  async get(resource: Resource, name: ObjectName, options: CallOptions = {}): Promise<unknown> {
    const response = await this.transport.request({
      method: 'GET',
      path: objectPath(resource, name),
      ...pickCallOptions(options),
    });
    return response.body;
  }

  /** Like `get`, but returns undefined if the object or its kind does not exist. */
  async find(resource: Resource, name: ObjectName, options: CallOptions = {}): Promise<unknown> {
    try {
      return await this.get(resource, name, options);
    } catch (error) {
      if (isKubeError(error, 'NotFound')) return undefined;
      throw error;
    }
  }

  listByLabels(
    resource: Resource,
    namespace: string,
    labels: Labels,
    options: CallOptions = {},
  ): Promise<unknown[]> {
    const labelSelector = Object.entries(labels)
      .map(([label, value]) => (value === undefined ? label : `${label}=${value}`))
      .join();
    return listAll(this, resource, { namespace, labelSelector }, (raw) => raw, options);
  }

  /**
   * Creates an object. `name` must match the name (or generateName) and namespace in the object's metadata.
   * @throws KubeError such as AlreadyExists, Invalid or Forbidden (the quota is exceeded or the namespace is terminating)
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

  /** Sends a JSON merge patch (RFC 7386), in which null removes a field and lists are replaced as a whole. */
  mergePatch(
    resource: Resource,
    name: ObjectName,
    patch: object,
    options: PatchOptions = {},
  ): Promise<WriteResult> {
    return this.#patch('mergePatch', 'application/merge-patch+json', resource, name, patch, options);
  }

  /** Sends a JSON patch (RFC 6902). A failed `test` operation results in an Invalid error. */
  jsonPatch(
    resource: Resource,
    name: ObjectName,
    patch: readonly object[],
    options: PatchOptions = {},
  ): Promise<WriteResult> {
    return this.#patch('jsonPatch', 'application/json-patch+json', resource, name, patch, options);
  }

  /**
   * Sends a server-side apply patch, which creates the object if it is missing. If `body.metadata.uid` is set, a missing or recreated
   * object causes a Conflict instead.
   * @param body the complete apply configuration, including apiVersion, kind and metadata.name
   */
  apply(
    resource: Resource,
    name: ObjectName,
    body: object,
    options: ApplyOptions = {},
  ): Promise<WriteResult> {
    return this.#patch('apply', 'application/apply-patch+yaml', resource, name, body, options, {
      force: options.force === true ? true : undefined,
    });
  }

  applyStatus(
    resource: Resource,
    name: ObjectName,
    body: object,
    options: ApplyOptions = {},
  ): Promise<WriteResult> {
    return this.apply(resource, name, body, { ...options, subresource: 'status' });
  }

  /** Sends a merge patch of the form `{status: ...}` to the status subresource. */
  patchStatus(
    resource: Resource,
    name: ObjectName,
    patch: object,
    options: CallOptions = {},
  ): Promise<WriteResult> {
    return this.mergePatch(resource, name, patch, { ...options, subresource: 'status' });
  }

  /** @throws KubeError NotFound, or Conflict if a precondition fails */
  delete(resource: Resource, name: ObjectName, options: DeleteOptions = {}): Promise<WriteResult> {
    const { uid, resourceVersion } = options;
    const hasPreconditions = uid !== undefined || resourceVersion !== undefined;
    const body = {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      ...(options.isForced && { gracePeriodSeconds: 0 }),
      ...(hasPreconditions ? { preconditions: { uid, resourceVersion } } : {}),
    };
    return this.#write(
      { verb: 'delete', resource, name, subresource: undefined, body },
      { method: 'DELETE', path: objectPath(resource, name), body, ...pickCallOptions(options) },
      {},
    );
  }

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
      {
        fieldManager: this.fieldManager,
        dryRun: options.serverDryRun === true ? 'All' : undefined,
        ...query,
      },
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
