import { existsSync, readFileSync, renameSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SavedLog } from './log-reader.ts';
import { Queue, type Segment } from './queue.ts';
import { parseObject } from './shorten.ts';

/** The numbers of events that have not reached the store unchanged. They survive a restart, so that an alert cannot miss them. */
export interface Counts {
  shortened: number;
  setAside: number;
  givenUp: number;
  /** How often a part of a log could not be read. */
  gaps: number;
}

/**
 * The kubelet evicts Pods when less than 15 % of the disk is free.
 * https://kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction/#hard-eviction-thresholds
 */
const MIN_FREE_SHARE_TO_COPY = 0.2;
const MIN_FREE_SHARE_TO_KEEP = 0.16;
/** The queue may always have this much, so that events keep flowing on a full disk. */
const MIN_QUEUE_BYTES = 4_000_000;
/** Copying stops after the chunk that crosses the minimum, so the limit for keeping events is higher. */
const MAX_SHORT_QUEUE_BYTES = 2 * MIN_QUEUE_BYTES;

export const measureFreeShare = (folder: string): number => {
  const { bavail, blocks } = statfsSync(folder);
  return blocks === 0 ? 1 : bavail / blocks;
};

/** The shipper's own folder: the unsent events, those that were set aside, and how far each log has been copied. */
export class State {
  readonly folder: string;
  readonly unsent: Queue;
  readonly setAside: Queue;
  /** One line for each gap that no user has acknowledged yet. */
  readonly gaps: Queue;
  readonly counts: Counts;
  readonly logs: Map<string, SavedLog>;
  /** Whether unsent events were deleted, and their logs have not been rewound yet. */
  needsRewind = false;
  readonly #file: string;
  readonly #measureFreeShare: () => number;
  #savedText: string;

  constructor(folder: string, measure = measureFreeShare) {
    this.folder = folder;
    this.unsent = new Queue(join(folder, 'unsent'));
    this.setAside = new Queue(join(folder, 'set-aside'));
    this.gaps = new Queue(join(folder, 'gaps'));
    this.#file = join(folder, 'state.json');
    this.#measureFreeShare = () => measure(folder);
    this.#savedText = existsSync(this.#file) ? readFileSync(this.#file, 'utf8') : '{}';
    // If the file is damaged, the logs are sent again from their beginning.
    const saved = (parseObject(this.#savedText) ?? {}) as { counts?: Counts; logs?: [string, SavedLog][] };
    this.counts = { shortened: 0, setAside: 0, givenUp: 0, gaps: 0, ...saved.counts };
    this.logs = new Map(saved.logs);
  }

  /** Says which events will not reach the store by waiting. The log does not count as shipped until a user has seen that. */
  describeMissing(): string | undefined {
    for (const queue of [this.gaps, this.setAside]) queue.forgetDeleted();
    if (this.setAside.bytes > 0)
      return 'The store has rejected events, which are in the folder "set-aside". Save and delete its files.';
    const gap = this.gaps.segments.at(-1);
    const line = gap && this.gaps.read(gap).toString().trimEnd().split('\n').at(-1);
    return line && `${line} ${this.describeAcknowledgement()}`;
  }

  describeAcknowledgement(): string {
    return `Fix that cause, and then delete the files in ${join(this.folder, 'gaps')} on the node.`;
  }

  hasRoom(): boolean {
    const { bytes, memoryBytes } = this.unsent;
    return (
      bytes < MIN_QUEUE_BYTES || (memoryBytes === 0 && this.#measureFreeShare() >= MIN_FREE_SHARE_TO_COPY)
    );
  }

  /** Deletes the oldest events until the node is safe from disk and memory pressure, and returns their number. */
  relieveDisk(): number {
    const before = this.counts.givenUp;
    for (let excess = this.#findExcess(); excess; excess = this.#findExcess()) {
      const [queue, segment] = excess;
      this.counts.givenUp +=
        queue
          .read(segment)
          .toString('latin1')
          .match(/[^\n]\n/g)?.length ?? 0;
      this.needsRewind ||= queue === this.unsent;
      queue.remove(segment);
    }
    return this.counts.givenUp - before;
  }

  #findExcess(): [Queue, Segment] | undefined {
    const queues = [this.setAside, this.unsent];
    const [oldest] = queues
      .filter(({ bytes, segments }) => bytes > MAX_SHORT_QUEUE_BYTES && segments.length > 1)
      .flatMap((queue) => queue.segments.slice(0, 1).map((segment): [Queue, Segment] => [queue, segment]))
      .sort(([, a], [, b]) => a.id - b.id);
    if (oldest && this.#measureFreeShare() < MIN_FREE_SHARE_TO_KEEP) return oldest;
    const unwritable = queues.find(
      ({ inMemory, memoryBytes }) => memoryBytes > MAX_SHORT_QUEUE_BYTES && inMemory.size > 1,
    );
    const [segment] = unwritable?.inMemory.keys() ?? [];
    return unwritable && segment && [unwritable, segment];
  }

  /** The events reach the disk before the positions that skip them. After a crash, events can therefore repeat, but none is missing. */
  save(): void {
    const text = JSON.stringify({ format: 1, counts: this.counts, logs: [...this.logs] });
    if (text === this.#savedText) return;
    for (const queue of [this.unsent, this.setAside, this.gaps]) queue.sync();
    writeFileSync(`${this.#file}.next`, text, { mode: 0o600, flush: true });
    renameSync(`${this.#file}.next`, this.#file);
    this.#savedText = text;
  }
}
