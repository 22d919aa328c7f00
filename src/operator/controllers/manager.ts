import type { KubeClient } from '../../framework/kube/client.ts';
import { KubeError } from '../../framework/kube/errors.ts';
import type { Logger } from '../../framework/observability/logger.ts';
import type { Metrics } from '../../framework/observability/metrics.ts';
import type { Readiness } from '../../framework/observability/readiness.ts';
import { LogAggregator } from '../../framework/observability/log-aggregator.ts';
import { abortReason, type Clock, type Random } from '../../framework/runtime/clock.ts';
import {
  LeaderElector,
  type LeaderElectorOptions,
  type Leadership,
} from '../../framework/runtime/leader-election.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { countByState, listProblems, measureLongestWait } from './cluster-states.ts';
import { ClusterStore } from './cluster-store.ts';
import { observe } from './cluster/observe.ts';
import { createContradictionLister } from './contradictions.ts';
import { ControllerSet, type ControllerSettings } from './controller-set.ts';
import { watchControlPlanes } from './control-plane-watches.ts';
import { Reflectors } from './reflectors.ts';
import { countUnenrolled, listUnenrolled } from './unenrolled.ts';

export interface ManagerOptions extends ControllerSettings {
  client: KubeClient;
  /** The namespaces to watch. Defaults to all namespaces. */
  namespaces?: readonly string[];
  /** True if no cluster's edit waits for shipping. */
  areLogsWaived?: boolean;
  services?: readonly ServiceFactory[];
  /** Enables leader election. Omit this option if only one replica runs. */
  election?: Pick<
    LeaderElectorOptions,
    'leases' | 'identity' | 'leaseDurationMs' | 'renewDeadlineMs' | 'retryPeriodMs'
  >;
  /** The manager registers its `/readyz` checks here. */
  readiness?: Readiness;
  /** Tells the metrics whether a policy has a recording rule, and yet records nothing. The controllers may not import the analysis. */
  isContradictory?: (policy: AuditPolicy) => boolean;
  /** Called when the controllers start. Tests use it to wait until the operator is idle. */
  onStarted?: (controllers: ControllerSet, cache: ClusterStore) => void;
}

/** A component, such as the webhook server, that runs on every replica regardless of leadership. */
export interface Service {
  /** Identifies the service in logs and in the `/readyz` response. */
  readonly name: string;
  isReady(): boolean;
  /** Runs until `signal` is aborted, which happens after the controllers stop. A rejection terminates the process. */
  run(signal: AbortSignal): Promise<void>;
}

/** The dependencies of a service. The client can write even when this replica is not the leader. */
export interface ServiceContext {
  cache: ClusterStore;
  /** Whether the cache has synced for a namespace, so that an object missing from the cache really does not exist. */
  isCacheReady: (namespace: string) => boolean;
  client: KubeClient;
  clock: Clock;
  random: Random;
  logger: Logger;
  metrics?: Metrics;
}

export type ServiceFactory = (context: ServiceContext) => Service;

const LOG_INTERVAL_MS = 60_000;
/** Release the lease within a second on shutdown. The next leader finishes any interrupted work. */
const HANDOVER_TIMEOUTS = { drainTimeoutMs: 600, flushTimeoutMs: 300 };

/**
 * Runs the operator until `signal` is aborted. Watches and services run on every replica, and controllers run only on the leader. The
 * controllers start after the cache has synced, and on shutdown they finish before the watches stop.
 */
export async function runManager(options: ManagerOptions, signal: AbortSignal): Promise<void> {
  const { client, clock, random, logger, metrics, readiness } = options;
  const cache = new ClusterStore();
  cache.areLogsWaived = () => options.areLogsWaived === true;
  const reflectors = new Reflectors(cache, { ...options, injection: options.settings.injection });
  const isCacheReady = (namespace: string): boolean => reflectors.isSynced(namespace);
  readiness?.add('cache', () => reflectors.isReady);
  let controllers: ControllerSet | undefined;
  const observeAll = () => cache.deployments.keys().flatMap((key) => observe(cache, key, clock.now()) ?? []);
  const listContradictions = createContradictionLister(options.isContradictory ?? (() => false));
  metrics?.setSources({
    queueDepths: () => controllers?.queueDepths() ?? {},
    watchAges: () => reflectors.watchAges(),
    unreadableNamespaces: () => reflectors.unreadableNamespaces(),
    clusters: () => countByState(observeAll()),
    unenrolledClusters: () =>
      countUnenrolled(
        listUnenrolled(cache).filter(({ cluster }) => isCacheReady(cluster.namespace)),
        clock.now(),
      ),
    problems: () => {
      const clusters = observeAll();
      return [
        ...listProblems(clusters, clock.now()),
        ...listContradictions(clusters),
        ...(controllers?.listLogProblems(clusters) ?? []),
      ];
    },
    longestWaitSeconds: () => measureLongestWait(observeAll()),
    clustersAwaitingCanary: () => controllers?.countAwaitingCanary() ?? 0,
    isLeading: () => controllers !== undefined,
  });
  const work = async (writer: KubeClient, stop: AbortSignal, leadership?: Leadership): Promise<void> => {
    if (leadership !== undefined) reflectors.takeOver(leadership.resourceVersion);
    const limits = leadership === undefined ? {} : HANDOVER_TIMEOUTS;
    const lost = leadership === undefined ? [] : [leadership.lost];
    // The controllers start over after an etcd restore, because they remember rollouts that the backup does not contain.
    while (await reflectors.waitUntilReady(AbortSignal.any([stop, ...lost]))) {
      controllers = new ControllerSet({ ...options, ...limits, client: writer, cache, isCacheReady });
      options.onStarted?.(controllers, cache);
      const abortNow = AbortSignal.any([reflectors.nextRestore, ...lost]);
      await controllers.run(stop, abortNow).finally(() => (controllers = undefined));
    }
  };

  // The watches keep running during shutdown, because the controllers still need to see their own writes.
  const watches = new AbortController();
  const watching = Promise.all([
    reflectors.run(watches.signal),
    watchControlPlanes(cache, options, watches.signal),
  ]);
  const failed = new AbortController();
  const context = { cache, isCacheReady, client, clock, random, logger, ...(metrics ? { metrics } : {}) };
  const serving = runServices(options, context, watches.signal);
  serving.catch((error: unknown) => failed.abort(error));
  const stop = AbortSignal.any([signal, failed.signal]);
  try {
    const isUp = await waitForCacheSync(cache, reflectors, logger, stop);
    if (isUp && options.election === undefined) await work(client, stop);
    if (isUp && options.election !== undefined) {
      const { elector, flush } = createElector(options, options.election);
      const writer = client.guarded(() => requireLease(elector));
      await elector.run(
        (leadership) => runAsLeader(logger, leadership, () => work(writer, stop, leadership)),
        stop,
      );
      flush();
    }
  } finally {
    watches.abort(new Error('the manager has stopped'));
    await Promise.all([watching, serving]);
    logger.info('stopped');
  }
}

/** Runs all services. Rejects with the first failure. */
async function runServices(
  { readiness, services = [] }: ManagerOptions,
  context: ServiceContext,
  signal: AbortSignal,
): Promise<void> {
  await Promise.all(
    services.map(async (create) => {
      const service = create(context);
      readiness?.add(service.name, () => service.isReady());
      await service.run(signal);
    }),
  );
}

function createElector(
  { clock, random, logger }: ManagerOptions,
  election: NonNullable<ManagerOptions['election']>,
): { elector: LeaderElector; flush: () => void } {
  const errors = new LogAggregator(clock, LOG_INTERVAL_MS, (error, count) =>
    logger.warn({ error, count }, 'the lease could not be read or renewed'),
  );
  const elector = new LeaderElector({
    ...election,
    clock,
    random,
    onError: (error) => errors.add(error instanceof Error ? error.message : String(error)),
    onHolder: (holder) => {
      if (holder !== election.identity) logger.info({ holder }, 'another process leads');
    },
  });
  return { elector, flush: () => errors.flush() };
}

async function runAsLeader(logger: Logger, { lost }: Leadership, work: () => Promise<void>): Promise<void> {
  logger.info('leading');
  await work();
  if (lost.aborted)
    logger.error({ reason: abortReason(lost).message }, 'no longer leading: the lease was lost');
  else logger.info('no longer leading');
}

/** Rejects writes if the lease may have expired, so that this process cannot undo the new leader's work. */
function requireLease(elector: LeaderElector): void {
  if (elector.isHeld()) return;
  throw new KubeError({
    code: 'Aborted',
    message: 'not sent: this process may have lost the lease',
  });
}

/** @returns false if `signal` was aborted before the cache synced */
async function waitForCacheSync(
  cache: ClusterStore,
  reflectors: Reflectors,
  logger: Logger,
  signal: AbortSignal,
): Promise<boolean> {
  if (!(await reflectors.waitUntilReady(signal))) return false;
  const notServed = reflectors.listNotServed();
  if (notServed.length > 0) {
    logger.warn(
      { kinds: notServed },
      'the API server does not serve these kinds yet. Trying again periodically',
    );
  }
  logger.info({ clusters: cache.deployments.size, policies: cache.policies.size }, 'ready');
  logModeChanges(cache, logger);
  return true;
}

const MODES = {
  writer: 'KCM is not installed: the operator delivers the policies of all clusters',
  observer: 'KCM is installed: the operator only observes the clusters whose HelmReleases KCM manages',
  impossible:
    'the ClusterDeployment CRD drops spec.auditPolicy (KCM before 1.10), so no cluster can reference a policy. Upgrade KCM to 1.10 or newer',
} as const;

/** Logs the operating mode now and whenever it changes, because KCM can be installed, upgraded or removed at any time. */
function logModeChanges(cache: ClusterStore, logger: Logger): void {
  let logged = '';
  const announce = () => {
    const mode = detectMode(cache);
    if (mode === logged) return;
    logged = mode;
    logger[mode === 'impossible' ? 'warn' : 'info']({ mode }, MODES[mode]);
  };
  cache.crds.subscribe(announce);
  announce();
}

function detectMode(cache: ClusterStore): keyof typeof MODES {
  if (cache.isReferencePruned) return 'impossible';
  return cache.kcmPresent ? 'observer' : 'writer';
}
