import { abortReason, type Clock } from './clock.ts';
import type { ListWatcher } from './list-watcher.ts';
import { WatchEndedEarlyError, WatchStalledError } from './list-watch-errors.ts';

export interface WatchStreamOptions {
  readonly listWatcher: Pick<ListWatcher, 'watch'>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** The resourceVersion to resume from, or undefined to start with the initial events. */
  readonly resourceVersion: string | undefined;
  readonly timeoutSeconds: number;
  /** Returns the current stall timeout, which is how long the stream may go without receiving data. */
  readonly stallTimeoutMs: () => number;
  readonly onOpen: () => void;
  readonly onBytes: () => void;
  /** If this callback throws, the stream fails with that error. */
  readonly onEvent: (type: string, object: unknown) => void;
}

// Like client-go, treat a watch that closes this quickly without any events as a failure, to avoid reconnecting in a hot loop.
// https://github.com/kubernetes/client-go/blob/32ce75a7d6bc6960fd048d3d1e3b34185418d8c8/tools/cache/reflector.go#L1303
const MIN_WATCH_MS = 1000;

/**
 * Reads one watch stream until the server closes it. No callbacks run after the returned promise has settled.
 * @throws WatchStalledError if the stream is silent for too long
 * @throws WatchEndedEarlyError if the stream closes immediately without any event
 * @throws the signal's reason, or any error from the watch or `onEvent`
 */
export async function runWatchStream(options: WatchStreamOptions): Promise<void> {
  const { listWatcher, clock, signal, resourceVersion } = options;
  const abort = new AbortController();
  const broken = Promise.withResolvers<never>();
  // Avoids an unhandled rejection if the watch itself fails first.
  broken.promise.catch(() => undefined);
  const startedAt = clock.monotonic();
  let lastContactAt = startedAt;
  let events = 0;

  const end = (error: Error): void => {
    broken.reject(error);
    abort.abort(error);
  };
  const onAbort = (): void => end(abortReason(signal));
  const checkStall = (): void => {
    const idleMs = clock.monotonic() - lastContactAt;
    const remainingMs = options.stallTimeoutMs() - idleMs;
    if (remainingMs <= 0) end(new WatchStalledError(idleMs));
    else timer = clock.setTimeout(checkStall, remainingMs);
  };
  let timer = clock.setTimeout(checkStall, options.stallTimeoutMs());
  if (signal.aborted) onAbort();
  else signal.addEventListener('abort', onAbort, { once: true });

  let isLive = true;
  const ifActive =
    <A extends unknown[]>(callback: (...args: A) => void) =>
    (...args: A): void => {
      if (isLive && !abort.signal.aborted) callback(...args);
    };
  const recordContact = (): void => {
    lastContactAt = clock.monotonic();
  };
  try {
    const watch = listWatcher.watch({
      resourceVersion,
      sendInitialEvents: resourceVersion === undefined,
      timeoutSeconds: options.timeoutSeconds,
      signal: abort.signal,
      onOpen: ifActive(() => {
        recordContact();
        options.onOpen();
      }),
      onBytes: ifActive(() => {
        recordContact();
        options.onBytes();
      }),
      onEvent: ifActive((type, object) => {
        events += 1;
        options.onEvent(type, object);
      }),
    });
    // Do not let a watch that ignores its abort signal block the next watch.
    await Promise.race([watch, broken.promise]);
  } finally {
    isLive = false;
    timer.cancel();
    signal.removeEventListener('abort', onAbort);
  }
  if (events === 0 && clock.monotonic() - startedAt < MIN_WATCH_MS) {
    throw new WatchEndedEarlyError('watch: ended immediately without an event');
  }
}
