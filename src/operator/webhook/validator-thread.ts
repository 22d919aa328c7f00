import type { Worker } from 'node:worker_threads';
import type { Clock, Timer } from '../../framework/runtime/clock.ts';
import type { Validator, ValidatorTask } from './validator.ts';
import type { Minimums } from './minimum.ts';
import type { PolicyFacts, PolicyResponse } from './policy.ts';
import type { AdmissionResponse, RequestSummary } from './review.ts';

/** More requests than this would wait for longer than the API server does. */
const MAX_WAITING = 16;
/** The API server waits ten seconds for the check of a policy. */
const DEADLINE_MS = 5_000;

/** A request that could not be validated. The message is meant for its author. */
export class NotValidated extends Error {
  override readonly name: string = 'NotValidated';
}

/** The caller may try again at once, and many may do so. */
export class TooManyWaiting extends NotValidated {
  override readonly message = 'webhook: too many objects wait for their check. Try again.';
}

export interface ValidatorThreadOptions {
  startThread: () => Worker;
  clock: Clock;
  /** Limits the work on one request. Default 5,000. */
  deadlineMs?: number | undefined;
}

interface Waiting {
  task: ValidatorTask;
  settle: (answer: unknown) => void;
  refuse: (error: Error) => void;
}

/**
 * Validates requests in a thread of its own, one at a time, so that no request delays the lease or a delivery.
 * The thread is replaced if it crashes, runs out of memory, or takes too long.
 */
export class ValidatorThread implements Validator {
  readonly #options: ValidatorThreadOptions;
  readonly #waiting: Waiting[] = [];
  #current: Waiting | undefined;
  #deadline: Timer | undefined;
  #worker: Worker | undefined;

  constructor(options: ValidatorThreadOptions) {
    this.#options = options;
  }

  read(body: Buffer): Promise<RequestSummary | undefined> {
    if (this.#waiting.length >= MAX_WAITING) return Promise.reject(new TooManyWaiting());
    return this.#ask({ body }, (each) => this.#waiting.push(each)) as Promise<RequestSummary | undefined>;
  }

  admitPolicy(body: Buffer, facts: PolicyFacts): Promise<PolicyResponse> {
    // It has waited already.
    return this.#ask({ body, facts }, (each) => this.#waiting.unshift(each)) as Promise<AdmissionResponse>;
  }

  admitByMinimums(body: Buffer, minimums: Minimums): Promise<AdmissionResponse> {
    return this.#ask({ body, minimums }, (each) => this.#waiting.unshift(each)) as Promise<AdmissionResponse>;
  }

  /** Ends the thread. Requests that still wait get no answer. */
  async close(): Promise<void> {
    const worker = this.#worker;
    this.#worker = undefined;
    this.#waiting.length = 0;
    this.#deadline?.cancel();
    await worker?.terminate();
  }

  #ask(task: ValidatorTask, enqueue: (waiting: Waiting) => void): Promise<unknown> {
    return new Promise((settle, refuse) => {
      enqueue({ task, settle, refuse });
      if (this.#current === undefined) this.#next();
    });
  }

  #next(): void {
    this.#current = this.#waiting.shift();
    if (this.#current === undefined) return;
    let worker: Worker;
    try {
      worker = this.#worker ??= this.#start();
    } catch (error) {
      // The system has no thread left. The next request tries again.
      this.#end(({ refuse }) => refuse(error as Error));
      return;
    }
    const { clock, deadlineMs = DEADLINE_MS } = this.#options;
    const problem = `took longer than ${deadlineMs / 1000} seconds`;
    this.#deadline = clock.setTimeout(() => this.#replace(worker, problem), deadlineMs);
    worker.postMessage(this.#current.task);
  }

  #start(): Worker {
    const worker = this.#options.startThread();
    worker.on('message', (answer) => {
      if (worker === this.#worker) this.#end(({ settle }) => settle(answer));
    });
    worker.on('error', (error) => this.#replace(worker, 'failed', error));
    worker.on('exit', () => this.#replace(worker, 'failed'));
    return worker;
  }

  #replace(worker: Worker, problem: string, cause?: unknown): void {
    if (worker !== this.#worker) return;
    this.#worker = undefined;
    void worker.terminate();
    this.#end(({ refuse }) =>
      refuse(new NotValidated(`webhook: the check of the object ${problem}. Shorten the object.`, { cause })),
    );
  }

  #end(answer: (waiting: Waiting) => void): void {
    this.#deadline?.cancel();
    if (this.#current !== undefined) answer(this.#current);
    this.#next();
  }
}
