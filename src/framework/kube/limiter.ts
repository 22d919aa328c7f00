import { abortReason } from '../runtime/clock.ts';

/**
 * Limits concurrent requests, first come, first served.
 * Requests of low priority are sent only when no others wait.
 */
export class Limiter {
  readonly #maxInFlight: number;
  /** The functions that let the waiting requests go on. */
  readonly #normal = new Set<() => void>();
  readonly #low = new Set<() => void>();
  #inFlight = 0;

  constructor(maxInFlight: number) {
    this.#maxInFlight = maxInFlight;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  /** Counts the requests that wait. */
  get waiting(): number {
    return this.#normal.size + this.#low.size;
  }

  /**
   * Waits until the request may be sent.
   * @returns a function that must be called once, when the request has ended
   * @throws the signal's reason if it is aborted first
   */
  async acquire(isLowPriority: boolean, signal?: AbortSignal): Promise<() => void> {
    if (signal?.aborted === true) throw abortReason(signal);
    if (this.#inFlight >= this.#maxInFlight || this.waiting > 0) {
      await this.#wait(isLowPriority ? this.#low : this.#normal, signal);
    } else this.#inFlight += 1;
    let isReleased = false;
    return () => {
      if (isReleased) return;
      isReleased = true;
      this.#inFlight -= 1;
      this.#grantNext();
    };
  }

  #wait(lane: Set<() => void>, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const onAbort = (): void => {
        lane.delete(grant);
        reject(abortReason(signal));
      };
      const grant = (): void => {
        signal?.removeEventListener('abort', onAbort);
        lane.delete(grant);
        this.#inFlight += 1;
        resolve();
      };
      lane.add(grant);
      signal?.addEventListener('abort', onAbort, { once: true });
    });
  }

  #grantNext(): void {
    const [next] = this.#normal.size > 0 ? this.#normal : this.#low;
    if (this.#inFlight < this.#maxInFlight) next?.();
  }
}
