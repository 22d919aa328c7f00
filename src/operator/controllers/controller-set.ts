import { setMaxListeners } from 'node:events';
import { EVENTS } from '../../api/kinds.ts';
import { FIELD_MANAGER } from '../../api/names.ts';
import type { KubeClient } from '../../framework/kube/client.ts';
import { isKubeError } from '../../framework/kube/errors.ts';
import { withLogFields } from '../../framework/observability/log-scope.ts';
import type { Logger } from '../../framework/observability/logger.ts';
import type { Metrics } from '../../framework/observability/metrics.ts';
import { LogAggregator } from '../../framework/observability/log-aggregator.ts';
import type { PlanSettings } from '../plan/types.ts';
import type { Clock, Random } from '../../framework/runtime/clock.ts';
import { Controller, type Reconcile, type ReconcileOutcome } from '../../framework/runtime/controller.ts';
import { EventRecorder, type EventWriter } from '../../framework/runtime/recorder.ts';
import { WorkQueue } from '../../framework/runtime/workqueue.ts';
import type { ClusterStore } from './cluster-store.ts';
import { ControlPlaneReader } from './cluster/control-plane-reader.ts';
import { observe } from './cluster/observe.ts';
import { ClusterReconciler } from './cluster/reconcile.ts';
import { RolloutLimiter } from './cluster/rollout-limiter.ts';
import { enqueueOnChange, enqueueReports } from './enqueue.ts';
import { enqueuePolicies } from './policy/enqueue.ts';
import { PolicyReconciler } from './policy/reconcile.ts';
import { ReportReconciler } from './report/reconcile.ts';
import { deleteOldRevisions } from './revisions/reconcile.ts';

export interface ControllerSettings {
  clock: Clock;
  random: Random;
  logger: Logger;
  settings: PlanSettings;
  /** The number of clusters reconciled at the same time. */
  workers: number;
  /** The number of unused revisions kept in a namespace. */
  revisionHistoryLimit: number;
  /** How often the counts in the status of a policy are written. Default 30,000. A new result takes a fifteenth of that. */
  countIntervalMs?: number;
  /** Names this process in Events. */
  instance: string;
  /** Called with the outcome of each reconcile of a controller (`clusters`, `policies`, `reports`, `revisions`). */
  onOutcome?: (controller: string, outcome: ReconcileOutcome) => void;
  metrics?: Metrics;
}

export interface ControllerSetOptions extends ControllerSettings {
  /** The client of the controllers. It may refuse writes when this process does not lead. */
  client: KubeClient;
  cache: ClusterStore;
  /** Whether everything in a namespace has been read once. Its objects wait for that. */
  isCacheReady: (namespace: string) => boolean;
  /** Limit for sending the last Events after the stop, in milliseconds. Default: the recorder's. */
  flushTimeoutMs?: number;
  /** Limit for finishing reconciles after the stop, in milliseconds. Default: the controllers'. */
  drainTimeoutMs?: number;
}

/** Repeated errors are logged in one line a minute. */
const LOG_INTERVAL_MS = 60_000;
/** Time between attempts to reconcile in a namespace that is not read yet. */
const UNSYNCED_RETRY_MS = 10_000;
const POLICY_WORKERS = 4;
const REPORT_WORKERS = 4;

/**
 * The controllers for one term of leadership. They know nothing of an earlier term, and begin with every object of the cache.
 */
export class ControllerSet {
  readonly #queues: Record<'clusters' | 'policies' | 'revisions' | 'reports', WorkQueue>;
  readonly #controllers: readonly Controller[];
  readonly #recorder: EventRecorder;
  readonly #aggregators: readonly LogAggregator[];
  readonly #ended = new AbortController();

  constructor(options: ControllerSetOptions) {
    const { cache, client, clock, random, logger, metrics, settings } = options;
    const until = this.#ended.signal;
    // Each listener of the cache adds one.
    setMaxListeners(0, until);
    const dropped = new LogAggregator(clock, LOG_INTERVAL_MS, (why, count) =>
      logger.warn({ why, count }, 'events dropped'),
    );
    const unreachable = new LogAggregator(clock, LOG_INTERVAL_MS, (controller, count) =>
      logger.error({ controller, count }, 'reconciles failed: the API server cannot be reached'),
    );
    this.#aggregators = [dropped, unreachable];
    const queue = (name: string) =>
      new WorkQueue({
        clock,
        random,
        onWaited: (waitedMs) => metrics?.recordQueueWait(name, waitedMs),
      });
    const queues = {
      clusters: queue('clusters'),
      policies: queue('policies'),
      revisions: queue('revisions'),
      reports: queue('reports'),
    };
    this.#queues = queues;
    const recorder = new EventRecorder({
      writer: createEventWriter(client),
      clock,
      random,
      component: FIELD_MANAGER,
      instance: options.instance,
      // More than one for each cluster of the largest fleet.
      capacity: 20_000,
      isBusy: () => queues.clusters.length > 0,
      flushTimeoutMs: options.flushTimeoutMs,
      onError: (error) => logger.debug({ err: error }, 'event not written'),
      onDropped: ({ why }) => {
        metrics?.recordDroppedEvent();
        dropped.add(why);
      },
    });
    this.#recorder = recorder;
    const controller = (name: keyof typeof queues, workers: number, reconcile: Reconcile) =>
      new Controller({
        name,
        queue: queues[name],
        workers,
        // Before a namespace is read completely, missing objects would look deleted.
        reconcile: async (key, signal) => {
          const [namespace = ''] = key.split('/');
          if (!options.isCacheReady(namespace)) return { requeueAfterMs: UNSYNCED_RETRY_MS };
          return (await reconcile(key, signal)) ?? undefined;
        },
        clock,
        ...(options.drainTimeoutMs === undefined ? {} : { drainTimeoutMs: options.drainTimeoutMs }),
        wrap: (work) => withLogFields({ reconcile: createReconcileId(random) }, work),
        onOutcome: (outcome) => {
          metrics?.recordReconcile(name, outcome);
          options.onOutcome?.(name, outcome);
        },
        onFailure: ({ key, error, retryInMs, failures }) => {
          const isUnreachable = isKubeError(error, 'Network', 'Timeout');
          if (isUnreachable) unreachable.add(name);
          const level = isUnreachable ? 'debug' : failures > 3 ? 'error' : 'warn';
          logger[level]({ controller: name, key, err: error, failures, retryInMs }, 'reconcile failed');
        },
      });
    const wake = (key: string) => queues.clusters.add(key);
    const evidence = new ControlPlaneReader({ client, cache, until });
    const observeCluster = (key: string) => {
      const observed = observe(cache, key, clock.now());
      return observed && evidence.withCachedStatus(observed);
    };
    const limiter = new RolloutLimiter({
      cache,
      observe: observeCluster,
      clock,
      logger,
      settings,
      wake,
      until,
    });
    const common = { client, cache, recorder, settings, clock, logger };
    const clusters = new ClusterReconciler({ ...common, evidence, limiter, metrics, until });
    const { countIntervalMs = 30_000 } = options;
    const intervalsMs = { short: countIntervalMs / 15, long: countIntervalMs };
    const findHalt = (namespace: string, hash: string) => limiter.findHalt(namespace, hash);
    const policies = new PolicyReconciler({ ...options, recorder, intervalsMs, findHalt });
    const reports = new ReportReconciler({ client, cache, evidence, settings, clock, random, logger, until });
    const revisions = { client, cache, limit: options.revisionHistoryLimit };
    this.#controllers = [
      controller('clusters', options.workers, (key, stop) => clusters.reconcile(key, stop)),
      controller('policies', POLICY_WORKERS, (key, stop) => policies.reconcile(key, stop)),
      controller('reports', REPORT_WORKERS, (key, stop) => reports.reconcile(key, stop)),
      controller('revisions', 1, (namespace, stop) => deleteOldRevisions(revisions, namespace, stop)),
    ];
    enqueueOnChange(cache, queues, (key, configMap) => clusters.isOwnRetryWrite(key, configMap), until);
    enqueuePolicies(cache, queues.policies, intervalsMs.short, until);
    enqueueReports(cache, queues.reports, until);
  }

  /** Returns the number of waiting keys in each queue. */
  queueDepths(): Record<string, number> {
    return Object.fromEntries(Object.entries(this.#queues).map(([name, queue]) => [name, queue.length]));
  }

  /** Whether no key is queued, no reconcile is running and no Event is waiting. Delayed keys do not count. */
  get isIdle(): boolean {
    return (
      this.#recorder.isIdle && this.#controllers.every(({ active, queue }) => active + queue.length === 0)
    );
  }

  /**
   * Works until `stop` is aborted, and then finishes the present reconciles.
   * @param lost aborts these, too: another process may lead
   */
  async run(stop: AbortSignal, lost?: AbortSignal): Promise<void> {
    const recording = this.#recorder.run(this.#ended.signal);
    try {
      await Promise.all(this.#controllers.map((controller) => controller.run(stop, lost)));
    } finally {
      this.#ended.abort(new Error('the term has ended'));
      await recording;
      for (const aggregator of this.#aggregators) aggregator.flush();
    }
  }
}

/** Eight digits identify the log lines of one reconcile among those of a day. */
function createReconcileId(random: Random): string {
  return Math.floor(random() * 0x1_0000_0000)
    .toString(16)
    .padStart(8, '0');
}

/** Writes Events with low priority, after all other writes. */
function createEventWriter(client: KubeClient): EventWriter {
  return {
    async create(namespace, event, signal) {
      const name = { namespace, name: event.metadata.name };
      await client.create(EVENTS, name, event, { signal, lowPriority: true });
    },
    async update(namespace, name, patch, signal) {
      await client.mergePatch(EVENTS, { namespace, name }, patch, { signal, lowPriority: true });
    },
  };
}
