import { existsSync, readFileSync, renameSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { splitEvents } from './lines.ts';
import type { SavedLog } from './log-reader.ts';
import { Queue } from './queue.ts';
import { parseObject } from './shorten.ts';

/** The numbers of events that have not reached the store unchanged. They survive a restart, so that an alert cannot miss them. */
export interface Counts {
  shortened: number;
  setAside: number;
  givenUp: number;
}

/**
 * The kubelet evicts Pods when less than 15 % of the disk is free.
 * https://kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction/#hard-eviction-thresholds
 */
const MIN_FREE_SHARE_TO_COPY = 0.2;
const MIN_FREE_SHARE_TO_KEEP = 0.16;
/** The queue may always have this much, so that events keep flowing on a full disk. */
const MIN_QUEUE_BYTES = 4_000_000;

export const measureFreeShare = (folder: string): number => {
  const { bavail, blocks } = statfsSync(folder);
  return blocks === 0 ? 1 : bavail / blocks;
};

/** The shipper's own folder: the unsent events, those that were set aside, and how far each log has been copied. */
export class State {
  readonly unsent: Queue;
  readonly setAside: Queue;
  readonly counts: Counts;
  readonly logs: Map<string, SavedLog>;
  readonly #file: string;
  readonly #measureFreeShare: () => number;
  #savedText: string;

  constructor(folder: string, measure = measureFreeShare) {
    this.unsent = new Queue(join(folder, 'unsent'));
    this.setAside = new Queue(join(folder, 'set-aside'));
    this.#file = join(folder, 'state.json');
    this.#measureFreeShare = () => measure(folder);
    this.#savedText = existsSync(this.#file) ? readFileSync(this.#file, 'utf8') : '{}';
    // If the file is damaged, the logs are sent again from their beginning.
    const saved = (parseObject(this.#savedText) ?? {}) as { counts?: Counts; logs?: [string, SavedLog][] };
    this.counts = saved.counts ?? { shortened: 0, setAside: 0, givenUp: 0 };
    this.logs = new Map(saved.logs);
  }

  hasRoom(): boolean {
    return this.unsent.bytes < MIN_QUEUE_BYTES || this.#measureFreeShare() >= MIN_FREE_SHARE_TO_COPY;
  }

  /** Deletes the oldest events until the node is safe from disk pressure, and returns their number. */
  relieveDisk(): number {
    const before = this.counts.givenUp;
    for (;;) {
      // Copying stops after the chunk that crosses the minimum, so the limit for keeping is higher.
      const queues = [this.setAside, this.unsent].filter(({ bytes }) => bytes > 2 * MIN_QUEUE_BYTES);
      const [queue] = queues.sort((a, b) => (a.segments[0]?.id ?? 0) - (b.segments[0]?.id ?? 0));
      const oldest = queue?.segments[0];
      if (
        !queue ||
        !oldest ||
        queue.segments.length === 1 ||
        this.#measureFreeShare() >= MIN_FREE_SHARE_TO_KEEP
      )
        return this.counts.givenUp - before;
      this.counts.givenUp += splitEvents(queue.read(oldest)).length;
      queue.remove(oldest);
    }
  }

  /** The events reach the disk before the positions that skip them. After a crash, events can therefore repeat, but none is missing. */
  save(): void {
    const text = JSON.stringify({ format: 1, counts: this.counts, logs: [...this.logs] });
    if (text === this.#savedText) return;
    this.unsent.sync();
    writeFileSync(`${this.#file}.next`, text, { mode: 0o600, flush: true });
    renameSync(`${this.#file}.next`, this.#file);
    this.#savedText = text;
  }
}
