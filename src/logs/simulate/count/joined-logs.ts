/** Events from a single API server can be out of order by milliseconds, or by up to 30 seconds with webhook batching. */
const MIN_JUMP_MS = 60_000;
/** A sequence with fewer events than this is too short to be attributed to an API server. */
const MIN_RUN_EVENTS = 10;
/** A file with more time-ordered sequences than this is assumed to be an unsorted export. */
const MAX_RUNS = 100;
/** The minimum overlap of two event sequences, as a multiple of their longest pause. A shorter overlap may just fill a pause. */
const MIN_OVERLAP_RATIO = 3;

/** A sequence of consecutive events whose timestamps do not jump backwards. */
interface Run {
  line: number;
  events: number;
  fromMs: number;
  toMs: number;
  lastMs: number;
  longestPauseMs: number;
}

/**
 * Detects a file that concatenates the logs of several API servers. A backward jump in time does not prove this, because a batch can arrive
 * late and rotated files can be concatenated in any order. Two sequences of events must also overlap in time.
 */
export class JoinedLogDetector {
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

  /** Returns the line at which a second API server's log starts, or undefined if the file appears to come from one server. */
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
    overlapMs >= MIN_OVERLAP_RATIO * Math.max(a.longestPauseMs, b.longestPauseMs) &&
    // Require a large overlap, because a clock that was set back repeats only a small part of the time range.
    overlapMs * 2 >= Math.min(a.toMs - a.fromMs, b.toMs - b.fromMs)
  );
}
