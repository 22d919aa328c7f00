import { at, isObject, getString, type JsonObject } from '../../src/api/json.ts';
import { KubeError } from '../../src/framework/kube/errors.ts';
import type { KubeRequest, KubeResponse, Transport } from '../../src/framework/kube/transport.ts';

/** An in-memory API server with just enough features for rollouts: `metadata`, patches, and field ownership of `policyRef`. */
export class MemoryApi implements Transport {
  readonly objects = new Map<string, JsonObject>();
  /** The paths that a running restore has not reached. The operator cannot see their objects yet. */
  readonly pending = new Set<string>();
  /** The number of writes after which the operator is killed. */
  writesLeft = Infinity;
  /** All of the operator's writes, except for Events and histories, which decide nothing. */
  readonly writes: { path: string; body: unknown }[] = [];
  readonly historyWrites: string[] = [];
  /** Serves the objects of the providers, and returns undefined for any other path. May throw. */
  read: (path: string, labelSelector: string) => JsonObject | undefined = () => undefined;
  /** Mutates an object before it is stored. */
  admit: (path: string, object: JsonObject) => JsonObject = (_, object) => object;
  /** Whether a write fails with 500, as it does while an admission webhook is down. */
  isWriteFailing: (path: string) => boolean = () => false;
  onChange: (path: string, object: JsonObject | undefined) => void = () => undefined;
  readonly #now: () => number;
  /** Set if the operator has sent so many requests without a pause that it was killed. Holds the last requests. */
  hotLoop: string | undefined;
  maxBurst = 10_000;
  #burst = { atMs: 0, requests: [] as string[] };
  #version = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Stores an object, and increments its generation only if the spec has changed. */
  put(path: string, sent: JsonObject): JsonObject {
    const object = this.admit(path, sent);
    this.#version += 1;
    const before = this.objects.get(path);
    // A report has no status subresource.
    const isSameSpec =
      before !== undefined &&
      !path.includes('/clusterauditreports/') &&
      JSON.stringify(before.spec) === JSON.stringify(object.spec);
    const generation = Number(at(before, 'metadata', 'generation') ?? 0) + (isSameSpec ? 0 : 1);
    const metadata = { ...(object.metadata as object), resourceVersion: String(this.#version), generation };
    const stored = { ...object, metadata };
    this.objects.set(path, stored);
    this.onChange(path, stored);
    return stored;
  }

  /** Returns a server with the same objects and faults, whose writes do not affect this one. */
  fork(now: () => number): MemoryApi {
    const { admit, isWriteFailing, read } = this;
    const copy = Object.assign(new MemoryApi(now), { admit, isWriteFailing, read });
    copy.#version = this.#version;
    for (const [path, object] of this.objects) copy.objects.set(path, object);
    for (const path of this.pending) copy.pending.add(path);
    return copy;
  }

  reveal(path: string): void {
    const object = this.objects.get(path);
    if (this.pending.delete(path) && object) this.put(path, object);
  }

  /** A control plane is stored without its status, which `read` adds. */
  get(path: string, labelSelector: string): JsonObject | undefined {
    if (this.pending.has(path) && this.objects.has(path)) return undefined;
    const stored = path.includes('controlplanes/') ? undefined : this.objects.get(path);
    return stored ?? this.read(path, labelSelector);
  }

  #find(path: string): JsonObject | undefined {
    return this.pending.has(path) ? undefined : this.objects.get(path);
  }

  remove(path: string): void {
    if (this.objects.delete(path)) this.onChange(path, undefined);
  }

  // eslint-disable-next-line @typescript-eslint/require-await -- the interface is asynchronous
  async request({ method, path: full, body, contentType, query }: KubeRequest): Promise<KubeResponse> {
    const path = full.replace(/\/status$/, '');
    const respond = (found: unknown): KubeResponse => ({ status: 200, headers: {}, body: found });
    this.#detectHotLoop(`${method} ${full}`);
    if (this.writesLeft <= 0) throw new KubeError({ code: 'Network', message: path });
    if (path.includes('/events')) return respond(body);
    const [, selected] = String(query?.fieldSelector).split('metadata.name=');
    if (selected)
      return respond({
        metadata: { resourceVersion: '1' },
        items: [this.#find(`${path}/${selected}`)].filter(Boolean),
      });
    const found =
      method !== 'GET' && this.objects.has(path)
        ? this.#find(path)
        : this.get(path, String(query?.labelSelector ?? ''));
    if (method === 'GET') {
      if (found === undefined) throw new KubeError({ code: 'NotFound', message: path });
      return respond(found);
    }
    if (this.isWriteFailing(path))
      throw new KubeError({ code: 'ServerError', message: 'failed calling webhook' });
    if (query?.dryRun !== undefined && found !== undefined)
      return respond(
        contentType === 'application/apply-patch+yaml'
          ? this.#apply(path, found, body)
          : this.admit(path, mergePatch(found, body)),
      );
    const name = method === 'POST' ? `${path}/${getString(body, 'metadata', 'name') ?? ''}` : path;
    this.#countWrite(name, full, body);
    if (method === 'POST') {
      // Velero skips an object that already exists.
      if (this.pending.delete(name)) this.objects.delete(name);
      if (this.objects.has(name)) throw new KubeError({ code: 'AlreadyExists', message: name });
      const created = body as JsonObject;
      return respond(
        this.put(
          name,
          mergePatch(created, {
            metadata: { uid: name, creationTimestamp: new Date(this.#now()).toISOString() },
          }),
        ),
      );
    }
    if (found === undefined) throw new KubeError({ code: 'NotFound', message: path });
    const version =
      getString(body, 'metadata', 'resourceVersion') ?? at(found, 'metadata', 'resourceVersion');
    if (version !== at(found, 'metadata', 'resourceVersion'))
      throw new KubeError({ code: 'Conflict', message: path });
    if (method === 'DELETE') {
      this.remove(path);
      return respond(undefined);
    }
    // The operator uses a JSON patch only to remove its condition, the only one in the status.
    if (contentType === 'application/json-patch+json')
      return respond(this.put(path, { ...found, status: {} }));
    if (contentType !== 'application/apply-patch+yaml') {
      const patched = mergePatch(found, body);
      // The API server sends no watch event for a patch that changes nothing.
      return respond(JSON.stringify(patched) === JSON.stringify(found) ? found : this.put(path, patched));
    }
    const isStatus = full !== path;
    return respond(
      this.put(path, isStatus ? { ...found, status: at(body, 'status') } : this.#apply(path, found, body)),
    );
  }

  #countWrite(name: string, path: string, body: unknown): void {
    if (name.includes('/audit-policy-history-')) return void this.historyWrites.push(name);
    this.writesLeft -= 1;
    this.writes.push({ path, body });
  }

  #detectHotLoop(request: string): void {
    if (this.#burst.atMs !== this.#now()) this.#burst = { atMs: this.#now(), requests: [] };
    if (this.#burst.requests.push(request) !== this.maxBurst) return;
    this.hotLoop = this.#burst.requests.slice(-16).join('\n');
    this.writesLeft = 0;
  }

  /** Only `policyRef` gets an owner, because no other manager applies anything here. */
  #apply(path: string, found: JsonObject, body: unknown): JsonObject {
    if (!path.includes('/helmreleases/')) return this.admit(path, mergePatch(found, body));
    const policyRef = at(body, 'spec', 'values', 'audit', 'policyRef');
    const fieldsV1 = { 'f:spec': { 'f:values': { 'f:audit': { 'f:policyRef': { 'f:hash': {} } } } } };
    const time = new Date(this.#now()).toISOString();
    const owner = { manager: 'audit-policy-operator', operation: 'Apply', time, fieldsV1 };
    return mergePatch(found, {
      metadata: { managedFields: policyRef === undefined ? [] : [owner] },
      spec: { values: { audit: { policyRef: policyRef ?? null } } },
    });
  }

  stream(): Promise<void> {
    return Promise.reject(new Error('nothing is watched'));
  }

  close(): void {
    // There is no connection to close.
  }
}

/** Evaluates a label selector that is empty or has the form `key=value`. */
export function isSelected(object: JsonObject, selector = ''): boolean {
  const [key = '', value] = selector.split('=');
  return key === '' || at(object, 'metadata', 'labels', key) === value;
}

/** Returns the target after a JSON merge patch (RFC 7386). */
export function mergePatch(target: unknown, patch: unknown): JsonObject {
  const result = new Map(Object.entries(isObject(target) ? target : {}));
  for (const [key, value] of Object.entries(isObject(patch) ? patch : {})) {
    if (value === null) result.delete(key);
    else result.set(key, isObject(value) ? mergePatch(result.get(key), value) : value);
  }
  return Object.fromEntries(result);
}
