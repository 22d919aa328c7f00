import type { Worker } from 'node:worker_threads';
import type { Clock, Timer } from '../../framework/runtime/clock.ts';
import type { Validator, ValidatorTask } from './validator.ts';
import type { Minimums } from './minimum.ts';
import type { PolicyInput, PolicyResponse } from './policy.ts';
import type { AdmissionResponse, RequestSummary } from './review.ts';
import type { RevisionInput } from './verdicts.ts';

/** With a longer queue, requests would wait past the API server's webhook timeout. */
const MAX_QUEUE_LENGTH = 16;
/** The policy webhook times out after ten seconds. */
const DEADLINE_MS = 5_000;

/** Thrown when a request could not be validated. The message is shown to the user. */
export class ValidationAbortedError extends Error {
  override readonly name: string = 'NotValidated';
}

/** Thrown when the queue is full. This can happen very often, because clients may retry immediately. */
export class QueueFullError extends ValidationAbortedError {
  override readonly message = 'webhook: too many objects are waiting to be checked. Try again.';
}

export interface ValidatorThreadOptions {
  startThread: () => Worker;
  clock: Clock;
  /** The time limit for one task. Defaults to 5,000. */
  deadlineMs?: number | undefined;
}

interface QueuedTask {
  task: ValidatorTask;
  resolve: (answer: unknown) => void;
  reject: (error: Error) => void;
}

/**
 * Validates requests on a worker thread, one at a time, so that a slow request cannot delay lease renewal or reconciles. The worker starts
 * with the first task. If it crashes, runs out of memory or exceeds the deadline, only the current task fails, and the next task starts a
 * new worker.
 */
export class ValidatorThread implements Validator {
  readonly #options: ValidatorThreadOptions;
  readonly #queue: QueuedTask[] = [];
  #current: QueuedTask | undefined;
  #deadline: Timer | undefined;
  #worker: Worker | undefined;

  constructor(options: ValidatorThreadOptions) {
    this.#options = options;
  }

  read(body: Buffer): Promise<RequestSummary | undefined> {
    if (this.#queue.length >= MAX_QUEUE_LENGTH) return Promise.reject(new QueueFullError());
    return this.#submit({ body }, (job) => this.#queue.push(job)) as Promise<RequestSummary | undefined>;
  }

  admitPolicy(body: Buffer, facts: PolicyInput): Promise<PolicyResponse> {
    // This request has already waited its turn for `read`, so put it at the front of the queue.
    return this.#submit({ body, facts }, (job) => this.#queue.unshift(job)) as Promise<AdmissionResponse>;
  }

  admitByMinimums(body: Buffer, minimums: Minimums): Promise<PolicyResponse> {
    return this.#submit({ body, minimums }, (job) => this.#queue.unshift(job)) as Promise<AdmissionResponse>;
  }

  /** The controller submits one revision at a time, so a full queue does not reject it. */
  admitRevision(revision: RevisionInput): Promise<AdmissionResponse> {
    return this.#submit({ revision }, (job) => this.#queue.push(job)) as Promise<AdmissionResponse>;
  }

  /** Terminates the worker. Queued requests are left unanswered. */
  async close(): Promise<void> {
    const worker = this.#worker;
    this.#worker = undefined;
    this.#queue.length = 0;
    this.#deadline?.cancel();
    await worker?.terminate();
  }

  #submit(task: ValidatorTask, enqueue: (queued: QueuedTask) => void): Promise<unknown> {
    return new Promise((resolve, reject) => {
      enqueue({ task, resolve, reject });
      if (this.#current === undefined) this.#runNext();
    });
  }

  #runNext(): void {
    this.#current = this.#queue.shift();
    if (this.#current === undefined) return;
    let worker: Worker;
    try {
      worker = this.#worker ??= this.#startWorker();
    } catch (error) {
      // The system is out of threads. The next request will try again.
      this.#finishTask(({ reject }) => reject(error as Error));
      return;
    }
    const { clock, deadlineMs = DEADLINE_MS } = this.#options;
    const problem = `took longer than ${deadlineMs / 1000} seconds`;
    this.#deadline = clock.setTimeout(() => this.#replaceWorker(worker, problem), deadlineMs);
    worker.postMessage(this.#current.task);
  }

  #startWorker(): Worker {
    const worker = this.#options.startThread();
    worker.on('message', (answer) => {
      if (worker === this.#worker) this.#finishTask(({ resolve }) => resolve(answer));
    });
    worker.on('error', (error) => this.#replaceWorker(worker, 'failed', error));
    worker.on('exit', () => this.#replaceWorker(worker, 'failed'));
    return worker;
  }

  #replaceWorker(worker: Worker, problem: string, cause?: unknown): void {
    if (worker !== this.#worker) return;
    this.#worker = undefined;
    void worker.terminate();
    this.#finishTask(({ reject }) =>
      reject(
        new ValidationAbortedError(
          `webhook: the check of the object ${problem}. Try again, or shorten the object.`,
          {
            cause,
          },
        ),
      ),
    );
  }

  #finishTask(answer: (queued: QueuedTask) => void): void {
    this.#deadline?.cancel();
    if (this.#current !== undefined) answer(this.#current);
    this.#runNext();
  }
}
