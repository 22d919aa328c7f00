import { abortReason } from '../runtime/clock.ts';

/** Limits the number of concurrent requests, in FIFO order. Low-priority requests are sent only when no others are waiting. */
export class Limiter {
  readonly #maxInFlight: number;
  /** Each set holds the callbacks that unblock the waiting requests of one priority. */
  readonly #normal = new Set<() => void>();
  readonly #low = new Set<() => void>();
  #inFlight = 0;

  constructor(maxInFlight: number) {
    this.#maxInFlight = maxInFlight;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  get waiting(): number {
    return this.#normal.size + this.#low.size;
  }

  /**
   * Waits for a free slot.
   * @returns a function that releases the slot; call it when the request has finished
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
