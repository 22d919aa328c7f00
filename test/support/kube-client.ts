import { KubeClient } from '../../src/framework/kube/client.ts';
import { KubeError } from '../../src/framework/kube/errors.ts';
import { type ExchangeInfo, HttpTransport } from '../../src/framework/kube/http-transport.ts';
import { loadConnection } from '../../src/framework/kube/kubeconfig.ts';
import { systemClock } from '../../src/framework/runtime/clock.ts';
import type { ListWatcher } from '../../src/framework/runtime/list-watcher.ts';
import { readIdentity } from '../../src/framework/runtime/object-identity.ts';
import { Reflector, type ReflectorOptions } from '../../src/framework/runtime/reflector.ts';
import type { ReflectorFailure, SyncInfo } from '../../src/framework/runtime/collection.ts';
import { Store, type StoreItem } from '../../src/framework/runtime/store.ts';

/** The project's own client for a kubeconfig, and all requests that it has sent. */
export interface TestClient {
  readonly client: KubeClient;
  readonly exchanges: ExchangeInfo[];
  close(): void;
}

export function createTestClient(kubeconfig: string, fieldManager = 'kube-test'): TestClient {
  const exchanges: ExchangeInfo[] = [];
  const transport = new HttpTransport({
    connection: loadConnection({ path: kubeconfig, env: {} }),
    clock: systemClock,
    random: Math.random,
    userAgent: 'audit-policy-operator/test',
    onExchange: (info) => exchanges.push(info),
  });
  const client = new KubeClient({ transport, fieldManager });
  return { client, exchanges, close: () => transport.close() };
}

/** Reads lists in pages of `limit` objects. */
export function withPageSize(limit: number, listWatcher: ListWatcher): ListWatcher {
  return { ...listWatcher, list: (request) => listWatcher.list({ ...request, limit }) };
}

/** Rejects WatchList requests, as an older API server does. */
export function withoutWatchList(listWatcher: ListWatcher): ListWatcher {
  const rejection = new KubeError({
    code: 'Invalid',
    status: 422,
    message: 'sendInitialEvents is forbidden',
  });
  return {
    ...listWatcher,
    watch: (request) => (request.sendInitialEvents ? Promise.reject(rejection) : listWatcher.watch(request)),
  };
}

/** A running reflector, its store, and the changes that it reported. */
export interface RunningReflector {
  readonly store: Store<StoreItem>;
  /** Changes as `key:before>after`, with resource versions, or `-` for none. */
  readonly changes: string[];
  readonly synced: SyncInfo[];
  readonly failures: ReflectorFailure[];
  readonly reflector: Reflector<StoreItem>;
}

const running = new Set<() => Promise<void>>();

/**
 * Stops all reflectors that `startReflector` started. Call it in `afterEach`, because after a failed test they would keep Jest from
 * exiting.
 */
export async function stopReflectors(): Promise<void> {
  for (const stop of running) await stop();
}

/** Starts a reflector that stores only metadata. `stopReflectors` stops it. */
export function startReflector(
  options: Pick<ReflectorOptions<StoreItem>, 'listWatcher'> & Partial<ReflectorOptions<StoreItem>>,
): RunningReflector {
  const store = new Store<StoreItem>();
  const changes: string[] = [];
  store.subscribe(({ after, before, key }) => {
    changes.push(`${key}:${before?.resourceVersion ?? '-'}>${after?.resourceVersion ?? '-'}`);
  });
  const synced: SyncInfo[] = [];
  const failures: ReflectorFailure[] = [];
  const reflector = new Reflector<StoreItem>({
    name: 'test',
    sink: store,
    project: readIdentity,
    clock: systemClock,
    random: Math.random,
    hooks: { onSynced: (info) => synced.push(info), onError: (failure) => failures.push(failure) },
    ...options,
  });
  const abort = new AbortController();
  const done = reflector.run(abort.signal);
  const stop = async (): Promise<void> => {
    running.delete(stop);
    abort.abort();
    await done;
  };
  running.add(stop);
  return { store, changes, synced, failures, reflector };
}
