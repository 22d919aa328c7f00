import { setTimeout as sleep } from 'node:timers/promises';
import { LogAggregator } from '../framework/observability/log-aggregator.ts';
import type { Logger } from '../framework/observability/logger.ts';
import { Backoff } from '../framework/runtime/backoff.ts';
import { isAborted, systemClock } from '../framework/runtime/clock.ts';
import { Copier } from './copier.ts';
import type { Measurements } from './metrics.ts';
import { Sender } from './sender.ts';
import type { State } from './state.ts';
import { Store, type StoreOptions } from './store.ts';

export interface ShipperOptions extends StoreOptions {
  readonly folders: readonly string[];
  readonly node: string;
  readonly state: State;
  readonly maxEventBytes: number;
  readonly keepEnv?: boolean;
  readonly logger: Logger;
  /** @throws Error if the name is not known yet */
  readonly findCluster: () => Promise<string>;
}

const POLL_MS = 1000;
const BACKOFF = { baseMs: 100, maxMs: 10_000, resetAfterMs: Infinity };
const REPEATED_LOG_MS = 60_000;

/** Runs two loops. One copies the logs into the queue, and keeps doing so during an outage. The other sends the queue. */
export class Shipper {
  /** Why the shipper is not ready. */
  problems = ['The shipper is starting.'];
  readonly #options: ShipperOptions;
  readonly #copier: Copier;
  readonly #warnings: LogAggregator;
  #sendProblem: string | undefined = 'The shipper has had no event to send yet.';
  #wakeSender = (): void => undefined;
  #wakeCopier = (): void => undefined;

  constructor(options: ShipperOptions) {
    this.#options = options;
    this.#copier = new Copier({ ...options, onCopied: () => this.#wakeSender() });
    this.#warnings = new LogAggregator(systemClock, REPEATED_LOG_MS, (message, count) =>
      options.logger.warn({ count }, message),
    );
  }

  /** Resolves after the signal is aborted. Unsent events stay in the state folder. */
  async run(): Promise<void> {
    this.#options.signal.addEventListener('abort', () =>
      [this.#wakeSender, this.#wakeCopier].forEach((wake) => wake()),
    );
    await Promise.all([this.#copyForever(), this.#sendForever()]);
    try {
      this.#copier.save();
    } catch (error) {
      this.#warnings.add(
        `Cannot save the position, so some events will be sent again: ${(error as Error).message}.`,
      );
    }
    this.#copier.close();
    this.#warnings.flush();
  }

  /** Says what keeps this node's events from the store. */
  findProblem(): string | undefined {
    const { setAside } = this.#options.state;
    setAside.forgetDeleted();
    const rejected =
      'The store has rejected events, which are in the folder "set-aside". Save and delete its files.';
    return this.problems[0] ?? this.#sendProblem ?? (setAside.bytes > 0 ? rejected : undefined);
  }

  measure(): Omit<Measurements, 'unshippedNodes'> {
    const { counts, setAside } = this.#options.state;
    setAside.forgetDeleted();
    const { bytes, sinceMs } = this.#copier.measureBacklog();
    return {
      ...counts,
      backlogBytes: bytes,
      backlogAgeSeconds: Math.max(0, Date.now() - sinceMs) / 1000,
      setAsideBytes: setAside.bytes,
      ready: Number(this.problems.length === 0),
    };
  }

  async #copyForever(): Promise<void> {
    const { signal, state } = this.#options;
    while (!signal.aborted) {
      this.problems = await this.#copier.copy();
      for (const problem of this.problems) this.#warnings.add(problem);
      // On a full disk, the queue is short, so it is refilled as soon as it is empty.
      const isWaitingForRoom = !state.hasRoom();
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, signal.aborted ? 0 : POLL_MS);
        this.#wakeCopier = () => {
          if (!isWaitingForRoom && !signal.aborted) return;
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }

  async #sendForever(): Promise<void> {
    const { findCluster, logger, node, signal } = this.#options;
    const store = new Store(this.#options);
    let cluster: string | undefined;
    const sender = new Sender({
      ...this.#options,
      send: async (events) => await store.send(events, { cluster: (cluster ??= await findCluster()), node }),
      onSetAside: (events, reason) =>
        logger.error({ events, reason }, 'set aside events that the store has rejected'),
    });
    let backoff: Backoff | undefined;
    while (!signal.aborted) {
      const accepted = sender.accepted;
      const outcome = await sender
        .sendNext()
        .catch((error: unknown) => ({ reason: (error as Error).message, retryAfterMs: 0 }));
      if (backoff && sender.accepted > accepted) logger.info('the store accepts events again');
      if (sender.accepted > accepted) backoff = this.#sendProblem = undefined;
      if (outcome === 'idle') await this.#waitForEvents();
      else if (outcome !== undefined && !isAborted(signal)) {
        this.#sendProblem = `Cannot send to the store, so the events wait on this node: ${outcome.reason}`;
        this.#warnings.add(this.#sendProblem);
        backoff ??= new Backoff(systemClock, Math.random, BACKOFF);
        await sleep(Math.max(backoff.next(), outcome.retryAfterMs ?? 0), undefined, { signal }).catch(
          () => undefined,
        );
      }
    }
    store.close();
  }

  async #waitForEvents(): Promise<void> {
    const { signal, state } = this.#options;
    this.#wakeCopier();
    if (!signal.aborted && state.unsent.segments.length === 0)
      await new Promise<void>((resolve) => (this.#wakeSender = resolve));
  }
}
