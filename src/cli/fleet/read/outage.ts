import { isKubeError } from '../../../framework/kube/errors.ts';
import type { ExchangeInfo } from '../../../framework/kube/http-transport.ts';
import type { Clock } from '../../../framework/runtime/clock.ts';
import type { Io } from '../../io.ts';

const WARN_AFTER_MS = 30_000;

/** Tells the user when the API server is lost, and when it is back. `--watch` retries forever, so that would look like a slow rollout. */
export class Outage {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #io: Pick<Io, 'err'>;
  #current: { sinceMs: number; cause: string; isReported: boolean } | undefined;

  constructor(clock: Pick<Clock, 'monotonic'>, io: Pick<Io, 'err'>) {
    this.#clock = clock;
    this.#io = io;
  }

  /** Why the last request has failed, or undefined if the server has answered since. */
  get cause(): string | undefined {
    return this.#current?.cause;
  }

  onStatus = (status: number): void => {
    if (isLost(status)) return;
    if (this.#current?.isReported) this.#io.err('note: the API server answers again.\n');
    this.#current = undefined;
  };

  /** A watch that ends after a good response says nothing about the next request. */
  onExchange = ({ error, status }: Pick<ExchangeInfo, 'error' | 'status'>): void => {
    if (
      !isKubeError(error) ||
      (status === undefined ? !isKubeError(error, 'Network', 'Timeout', 'Unauthorized') : !isLost(status))
    )
      return;
    const now = this.#clock.monotonic();
    const current = (this.#current ??= { sinceMs: now, cause: '', isReported: false });
    current.cause = error.message.replace(/\.$/, '');
    if (current.isReported || now - current.sinceMs < WARN_AFTER_MS) return;
    current.isReported = true;
    this.#io.err(
      `warning: the connection to the API server is lost (${current.cause}). Retrying, so the output is out of date.\n`,
    );
  };
}

/** A proxy answers for a server that it cannot reach. */
function isLost(status: number): boolean {
  return status === 401 || status >= 502;
}
