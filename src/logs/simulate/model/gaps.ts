interface TimedFile {
  name: string;
  fromMs: number;
  toMs: number;
}

/** A period between two log files that is not covered by any file. */
export interface Gap {
  /** The gap starts after the file named `after` and ends before the file named `before`. */
  after: string;
  before: string;
  fromMs: number;
  toMs: number;
}

/** The minimum length of a gap. A file with only a few events can span less time than a normal pause between events. */
const MIN_GAP_MS = 10 * 60_000;

/** Returns the gaps that are longer than the time spans of both adjacent files. Overlapping files are treated as one file. */
export function findFileGaps(files: readonly TimedFile[]): Gap[] {
  const runs: { first: TimedFile; last: TimedFile }[] = [];
  const timed = files.filter(({ fromMs, toMs }) => toMs >= fromMs);
  for (const period of timed.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const run = runs.at(-1);
    if (run === undefined || period.fromMs - run.last.toMs >= MIN_GAP_MS)
      runs.push({ first: period, last: period });
    else if (period.toMs > run.last.toMs) run.last = period;
  }
  return runs.flatMap(({ first, last }, index) => {
    const next = runs[index + 1];
    if (next === undefined) return [];
    const longestMs = Math.max(last.toMs - first.fromMs, next.last.toMs - next.first.fromMs);
    const gap = { after: last.name, before: next.first.name, fromMs: last.toMs, toMs: next.first.fromMs };
    return gap.toMs - gap.fromMs > longestMs ? [gap] : [];
  });
}
