/** One API server writes its events out of order by milliseconds, and a webhook by the 30 seconds of a batch. */
const MIN_JUMP_MS = 60_000;
/** Fewer events say nothing about a server. */
const MIN_RUN_EVENTS = 10;
/** A file with more runs is an export that is not sorted by time. */
const MAX_RUNS = 100;
/** An overlap must be so many times as long as the pauses of both runs. Otherwise one run only fills a pause of the other. */
const MIN_OVERLAP_PAUSES = 3;

/** Consecutive events between which time does not jump back. */
interface Run {
  /** The line of the first event. */
  line: number;
  events: number;
  fromMs: number;
  toMs: number;
  lastMs: number;
  longestPauseMs: number;
}

/**
 * Detects a file that has the logs of several API servers, one after the other. A jump back in time is not enough: a batch
 * can arrive late, and rotated files can be joined in any order. Two runs must also cover the same time.
 */
export class JoinedLogs {
  readonly #runs: Run[] = [];
  #run: Run | undefined;

  /** @param timeMs NaN if unknown */
  add(timeMs: number, line: number): void {
    if (Number.isNaN(timeMs)) return;
    const run = this.#run;
    if (run === undefined || timeMs < run.toMs - MIN_JUMP_MS) {
      this.#run = { line, events: 1, fromMs: timeMs, toMs: timeMs, lastMs: timeMs, longestPauseMs: 0 };
      if (this.#runs.length <= MAX_RUNS) this.#runs.push(this.#run);
      return;
    }
    run.events++;
    if (timeMs > run.toMs) run.toMs = timeMs;
    else if (timeMs < run.fromMs) run.fromMs = timeMs;
    if (timeMs - run.lastMs > run.longestPauseMs) run.longestPauseMs = timeMs - run.lastMs;
    run.lastMs = timeMs;
  }

  /** Returns the line at which the log of a second API server begins; undefined if there is no sign of one. */
  findSecondLog(): number | undefined {
    if (this.#runs.length > MAX_RUNS) return undefined;
    const runs = this.#runs.filter(({ events }) => events >= MIN_RUN_EVENTS);
    return runs.find((run, index) => runs.slice(0, index).some((other) => areConcurrent(run, other)))?.line;
  }
}

function areConcurrent(a: Run, b: Run): boolean {
  const overlapMs = Math.min(a.toMs, b.toMs) - Math.max(a.fromMs, b.fromMs);
  return (
    overlapMs >= MIN_JUMP_MS &&
    overlapMs >= MIN_OVERLAP_PAUSES * Math.max(a.longestPauseMs, b.longestPauseMs) &&
    // A clock that is set back repeats only a small part of the time.
    overlapMs * 2 >= Math.min(a.toMs - a.fromMs, b.toMs - b.fromMs)
  );
}
