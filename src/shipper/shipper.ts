import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { LogAggregator } from '../framework/observability/log-aggregator.ts';
import type { Logger } from '../framework/observability/logger.ts';
import { Backoff } from '../framework/runtime/backoff.ts';
import { systemClock } from '../framework/runtime/clock.ts';
import { Copier } from './copier.ts';
import type { EventOptions } from './events.ts';
import type { Measurements } from './metrics.ts';
import { readShippedMs } from './progress.ts';
import { Sender, type Answer } from './sender.ts';
import type { State } from './state.ts';
import { Store, type StoreOptions } from './store.ts';

export interface ShipperOptions extends StoreOptions, EventOptions {
  readonly folders: readonly string[];
  readonly node: string;
  readonly state: State;
  readonly logger: Logger;
  /** @throws Error if the name is not known yet */
  readonly findCluster: () => Promise<string>;
}

const POLL_MS = 1000;
const MAX_PAUSE_MS = 200;
const BACKOFF = { baseMs: 100, maxMs: 10_000, resetAfterMs: Infinity };
const REPEATED_LOG_MS = 60_000;
/** The kubelet kills a Pod 30 seconds after SIGTERM. */
const MAX_STOP_MS = 20_000;
const MAX_READY_LAG_MS = 60_000;

/** Runs two loops. One copies the logs into the queue, and keeps doing so during an outage. The other sends the queue. */
export class Shipper {
  /** Why the shipper cannot copy the logs. */
  #problems = ['The shipper is starting.'];
  readonly #options: ShipperOptions;
  readonly #copier: Copier;
  readonly #store: Store;
  readonly #sender: Sender;
  readonly #warnings: LogAggregator;
  /** Ends the work that continues after the signal. */
  readonly #deadline = new AbortController();
  readonly #startMs = Date.now();
  #cluster: string | undefined;
  #sendProblem: string | undefined = 'The shipper has had no event to send yet.';
  #wakeSender = (): void => undefined;
  #wakeCopier = (): void => undefined;

  constructor(options: ShipperOptions) {
    const { logger } = (this.#options = options);
    const { signal } = this.#deadline;
    this.#copier = new Copier({
      ...options,
      signal,
      onCopied: () => this.#wakeSender(),
      waitForSender: () => this.#pauseCopier(MAX_PAUSE_MS, true),
    });
    this.#store = new Store({ ...options, signal });
    this.#sender = new Sender({
      ...options,
      send: (events) => this.#send(events),
      onSetAside: (events, reason) =>
        logger.error({ events, reason }, 'set aside events that the store has rejected'),
    });
    this.#warnings = new LogAggregator(systemClock, REPEATED_LOG_MS, (message, count) =>
      logger.warn({ count }, message),
    );
  }

  /** After the signal, it sends what is left, unless the store rejects that. Unsent events stay in the state folder. */
  async run(): Promise<void> {
    const { signal } = this.#options;
    const loops = Promise.all([this.#copyForever(), this.#sendForever()]);
    if (!signal.aborted) await Promise.race([once(signal, 'abort'), loops]);
    const timer = setTimeout(() => this.#deadline.abort(), MAX_STOP_MS);
    for (const wake of [this.#wakeSender, this.#wakeCopier]) wake();
    await loops;
    await this.#copier.copy();
    while (!this.#deadline.signal.aborted && (await this.#sendNext()) === undefined);
    clearTimeout(timer);
    try {
      this.#copier.save();
    } catch (error) {
      this.#warnings.add(
        `Cannot save the position, so some events will be sent again: ${(error as Error).message}.`,
      );
    }
    this.#copier.close();
    this.#store.close();
    this.#warnings.flush();
  }

  /** Says what keeps this node's events from the store. */
  findProblem(): string | undefined {
    return this.#problems[0] ?? this.#sendProblem ?? this.#options.state.describeMissing();
  }

  /** Says why the Pod is not ready. The kubelet reports that even if the shipper cannot reach the API server. */
  listReadinessProblems(): readonly string[] {
    const lagMs = Date.now() - (readShippedMs(this.#options.state.folder) || this.#startMs);
    if (this.#problems.length > 0 || lagMs <= MAX_READY_LAG_MS) return this.#problems;
    return [`The store is more than a minute behind. ${this.findProblem() ?? ''}`.trimEnd()];
  }

  measure(): Omit<Measurements, 'unshippedNodes'> {
    const { counts, gaps, setAside } = this.#options.state;
    for (const queue of [gaps, setAside]) queue.forgetDeleted();
    const { bytes, sinceMs } = this.#copier.measureBacklog();
    return {
      ...counts,
      backlogBytes: bytes,
      backlogAgeSeconds: Math.max(0, Date.now() - sinceMs) / 1000,
      setAsideBytes: setAside.bytes,
      hasGap: Number(gaps.bytes > 0),
      ready: Number(this.#problems.length === 0),
    };
  }

  async #copyForever(): Promise<void> {
    const { signal, state } = this.#options;
    while (!signal.aborted) {
      this.#problems = await this.#copier.copy();
      for (const problem of this.#problems) this.#warnings.add(problem);
      // On a full disk, the queue is short, so it is refilled as soon as it is empty.
      await this.#pauseCopier(POLL_MS, !state.hasRoom());
    }
  }

  #pauseCopier(ms: number, endsWithEmptyQueue: boolean): Promise<void> {
    const { signal } = this.#options;
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, signal.aborted ? 0 : ms);
      this.#wakeCopier = () => {
        if (!endsWithEmptyQueue && !signal.aborted) return;
        clearTimeout(timer);
        resolve();
      };
    });
  }

  async #sendForever(): Promise<void> {
    const { logger, signal } = this.#options;
    let backoff: Backoff | undefined;
    while (!signal.aborted) {
      const accepted = this.#sender.accepted;
      const outcome = await this.#sendNext();
      if (backoff && this.#sender.accepted > accepted) logger.info('the store accepts events again');
      if (this.#sender.accepted > accepted) backoff = this.#sendProblem = undefined;
      if (outcome === 'idle') await this.#waitForEvents();
      else if (outcome !== undefined) {
        backoff ??= new Backoff(systemClock, Math.random, BACKOFF);
        await sleep(Math.max(backoff.next(), outcome.retryAfterMs ?? 0), undefined, { signal }).catch(
          () => undefined,
        );
      }
    }
  }

  async #sendNext(): ReturnType<Sender['sendNext']> {
    const outcome = await this.#sender
      .sendNext()
      .catch((error: unknown): Answer => ({ result: 'rejected', reason: (error as Error).message }));
    if (typeof outcome !== 'object') return outcome;
    this.#sendProblem = `Cannot send to the store, so the events wait on this node: ${outcome.reason}`;
    this.#warnings.add(this.#sendProblem);
    return outcome;
  }

  async #send(events: readonly Buffer[]): Promise<Answer> {
    const { findCluster, node } = this.#options;
    const answer = await this.#store.send(events, { cluster: (this.#cluster ??= await findCluster()), node });
    if (answer.result === 'accepted' && answer.reason !== '')
      this.#warnings.add(`The store has accepted the events with a warning: ${answer.reason}`);
    return answer;
  }

  async #waitForEvents(): Promise<void> {
    const { signal, state } = this.#options;
    this.#wakeCopier();
    if (!signal.aborted && state.unsent.segments.length === 0)
      await new Promise<void>((resolve) => (this.#wakeSender = resolve));
  }
}
