import type { VerdictSource } from '../../src/operator/controllers/enqueue.ts';
import { runManager } from '../../src/operator/controllers/manager.ts';
import { KubeClient, type WriteRequest } from '../../src/framework/kube/client.ts';
import { HttpTransport, type ExchangeInfo } from '../../src/framework/kube/http-transport.ts';
import { loadConnection } from '../../src/framework/kube/kubeconfig.ts';
import { createLogger, type Logger } from '../../src/framework/observability/logger.ts';
import type { Metrics } from '../../src/framework/observability/metrics.ts';
import { DEFAULT_SETTINGS } from '../../src/operator/plan/defaults.ts';
import type { PlanSettings } from '../../src/operator/plan/types.ts';
import { type Clock, ServerClock, systemClock } from '../../src/framework/runtime/clock.ts';
import type { ReconcileOutcome } from '../../src/framework/runtime/controller.ts';
import { sharedOperatorKubeconfig } from './api.ts';
import { IdleDetector } from './idle.ts';
import { isRecord } from './json.ts';

export interface OperatorOptions {
  namespace: string;
  /** Additional namespaces, each with its own watches. */
  alsoNamespaces?: readonly string[];
  /** Whether the operator watches all namespaces. Such a test needs a separate server. */
  isEverywhere?: boolean;
  kubeconfig?: string;
  settings?: Partial<PlanSettings>;
  verdicts?: VerdictSource;
  revisionHistoryLimit?: number;
  dryRun?: boolean;
  /** The default is so long that cluster progress alone never triggers a policy status write during a test. */
  countIntervalMs?: number;
  clock?: Clock;
  metrics?: Metrics;
  /** By default, the operator logs nothing unless AUDIT_POLICY_TEST_LOG sets a level. */
  logger?: Logger;
}

/** The operator, running in this process against a real API server, and all its requests. */
export interface RunningOperator {
  /** Every write, in the order of sending. In a dry run, the writes that the operator would have sent. */
  readonly writes: readonly WriteRequest[];
  /** Whether the API server has accepted one of `writes` that has a body. */
  isAccepted(write: WriteRequest): boolean;
  /** Every completed request. */
  readonly exchanges: readonly ExchangeInfo[];
  /** The results of all reconciles of clusters. The key is `namespace/name`. */
  readonly outcomes: readonly ReconcileOutcome[];
  readonly idle: IdleDetector;
  /** Resolves when the current work is done and all connections are closed. */
  stop(): Promise<void>;
}

/** Starts the operator like `manager`, but for one namespace, so that test files can share a server. */
export function startOperator(options: OperatorOptions): RunningOperator {
  const { namespace, kubeconfig = sharedOperatorKubeconfig(), settings = {} } = options;
  const { clock = new ServerClock(systemClock) } = options;
  const writes: WriteRequest[] = [];
  const exchanges: ExchangeInfo[] = [];
  const outcomes: ReconcileOutcome[] = [];
  const transport = new HttpTransport({
    connection: loadConnection({ path: kubeconfig, env: {} }),
    clock,
    random: Math.random,
    userAgent: 'audit-policy-operator/test',
    onExchange: (info) => exchanges.push(info),
    onDate: (date, tookMs) => {
      if (clock instanceof ServerClock) clock.synchronize(date, tookMs);
    },
  });
  // `exchanges` cannot tell a write from its dry run, so a write is recognised by its body.
  const acceptedBodies = new WeakSet<object>();
  const send = transport.request.bind(transport);
  transport.request = async (request) => {
    const response = await send(request);
    if (isRecord(request.body) || Array.isArray(request.body)) acceptedBodies.add(request.body);
    return response;
  };
  const client = new KubeClient({
    transport,
    fieldManager: 'audit-policy-operator',
    dryRun: options.dryRun === true ? 'client' : 'none',
    onWrite: (write) => writes.push(write),
  });
  const namespaces = options.isEverywhere === true ? [] : [namespace, ...(options.alsoNamespaces ?? [])];
  const idle = new IdleDetector(namespaces);
  const stop = new AbortController();
  const done = runManager(
    {
      client,
      clock: idle.track(clock),
      onStarted: idle.onStarted,
      random: Math.random,
      logger: options.logger ?? createLogger(process.env.AUDIT_POLICY_TEST_LOG ?? 'silent'),
      settings: { ...DEFAULT_SETTINGS, ...settings },
      verdicts: options.verdicts,
      workers: 8,
      revisionHistoryLimit: options.revisionHistoryLimit ?? 10,
      namespaces,
      instance: 'test',
      ...(options.metrics ? { metrics: options.metrics } : {}),
      countIntervalMs: options.countIntervalMs ?? 7 * 24 * 3_600_000,
      onOutcome: (controller, outcome) => {
        if (controller === 'clusters') outcomes.push(outcome);
      },
    },
    stop.signal,
  );
  return {
    writes,
    isAccepted: ({ body }) => acceptedBodies.has(body as object),
    exchanges,
    outcomes,
    idle,
    async stop() {
      stop.abort(new Error('the test is over'));
      await done;
      transport.close();
    },
  };
}
