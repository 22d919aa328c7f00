import type { Logger } from '../framework/observability/logger.ts';
import { findLogs, isPodLog } from './find-logs.ts';
import { LogReader, type SavedLog, type Sink } from './log-reader.ts';
import { Progress } from './progress.ts';
import type { State } from './state.ts';

export interface CopierOptions {
  readonly folders: readonly string[];
  readonly node: string;
  readonly state: State;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  readonly onCopied: () => void;
}

/** Copies new events from all logs of the node into the queue, where they outlive the logs' own files. */
export class Copier {
  readonly #options: CopierOptions;
  readonly #readers: Map<string, LogReader>;
  #progress: Progress;
  /** How far the logs had been copied when the queue was last empty. */
  #delivered = new Map<string, SavedLog>();

  constructor(options: CopierOptions) {
    this.#options = options;
    this.#progress = new Progress(options.state);
    this.#readers = new Map(
      [...options.state.logs].map(([path, saved]) => [path, new LogReader(path, saved)]),
    );
  }

  /** Copies what the logs have now. Returns what is wrong, so that one unreadable log does not stop the others. */
  async copy(): Promise<string[]> {
    const problems: string[] = [];
    const attempt = async (step: () => unknown): Promise<void> => {
      try {
        await step();
      } catch (error) {
        problems.push(`Cannot copy the log: ${(error as Error).message}.`);
      }
    };
    // Saving comes first, because the store has usually accepted the previous events by now, so that they need no flush.
    await attempt(() => this.save());
    await attempt(() => this.#relieveDisk());
    const saveProblems = problems.length;
    const { folders, node, state } = this.#options;
    if (state.unsent.segments.length === 0 && !state.needsRewind) this.#delivered = new Map(state.logs);
    const startMs = Date.now();
    const found = new Map<string, { paths: string[]; list: () => string[] }>();
    for (const folder of folders)
      await attempt(() => {
        for (const [path, paths] of findLogs(folder, node))
          found.set(path, { paths, list: () => findLogs(folder, node).get(path) ?? [] });
      });
    const gone =
      problems.length > saveProblems ? [] : [...this.#readers.keys()].filter((path) => !found.has(path));
    for (const path of [...gone, ...found.keys()]) await attempt(() => this.#copyLog(path, found.get(path)));
    if (state.needsRewind) this.#rewind();
    const isComplete =
      problems.length === saveProblems && [...this.#readers.values()].every((each) => each.isAtEnd);
    // Without a log, nothing says that the store has the node's events.
    const isFound = this.hasLog() || [...found.keys()].some((path) => !isPodLog(path));
    await attempt(() => this.#progress.advance(isComplete && isFound ? startMs : undefined));
    if (!this.hasLog() && problems.length === 0)
      problems.push(
        `Found no audit log in ${folders.join(', ')}. Give this node's API server an audit policy, or mount its log's folder and add it with --folder. In a fleet, run "enrol" again.`,
      );
    return problems;
  }

  hasLog(): boolean {
    return [...this.#readers.values()].some(({ hasEvents }) => hasEvents);
  }

  /** Returns the size of the events that the store does not have yet, and the time since which the oldest has waited. */
  measureBacklog(): { bytes: number; sinceMs: number } {
    const { bytes, segments } = this.#options.state.unsent;
    const parts = [...this.#readers.values()].map((reader) => reader.measureUnread());
    return {
      bytes: parts.reduce((sum, part) => sum + part.bytes, bytes),
      sinceMs: Math.min(segments[0]?.id ?? Infinity, ...parts.map(({ sinceMs }) => sinceMs)),
    };
  }

  save(): void {
    const { state } = this.#options;
    for (const [path, reader] of this.#readers) state.logs.set(path, reader.save());
    state.save();
  }

  close(): void {
    for (const reader of this.#readers.values()) reader.close();
  }

  async #copyLog(path: string, log: { paths: string[]; list: () => string[] } | undefined): Promise<void> {
    const { folders, logger, node, onCopied, signal, state } = this.#options;
    const reader = this.#readers.getOrInsertComputed(path, () => new LogReader(path));
    const sink: Sink = {
      hasRoom: () => !signal.aborted && state.hasRoom(),
      append: (lines) => {
        state.unsent.append(lines);
        this.#relieveDisk();
        onCopied();
      },
      onGap: () => {
        state.counts.gaps++;
        logger.error(
          { log: path },
          'events may be missing, because their files were deleted before they could be copied',
        );
      },
      onDamage: (error) =>
        logger.error({ log: path, err: error }, 'skipped the rest of a damaged compressed file'),
    };
    const listAnywhere = () => folders.flatMap((folder) => findLogs(folder, node).get(path) ?? []);
    const { paths, list } = log ?? { paths: [], list: listAnywhere };
    // During a rotation, a log can have no file for a moment.
    if (!log && list().length > 0) return;
    await reader.copy(paths, list, sink);
    if (log) return;
    reader.close();
    this.#readers.delete(path);
    state.logs.delete(path);
  }

  /** The logs' own files often still have the events that the queue has given up. */
  #rewind(): void {
    const { state } = this.#options;
    this.close();
    for (const path of this.#readers.keys())
      this.#readers.set(path, new LogReader(path, this.#delivered.get(path)));
    this.#progress = new Progress(state);
    state.needsRewind = false;
  }

  #relieveDisk(): void {
    const events = this.#options.state.relieveDisk();
    if (events > 0)
      this.#options.logger.error(
        { events },
        'deleted the oldest unsent events, because the disk is nearly full. They are lost unless the log still has them',
      );
  }
}
