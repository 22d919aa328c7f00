import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Logger } from '../framework/observability/logger.ts';
import { findLogs, hasLaterContainer, isPodLog, isSelected } from './find-logs.ts';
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
  /** Resolves when the queue is empty, or after a short time. */
  readonly waitForSender: () => Promise<void>;
}

/** A kill repeats what was copied since the last save. */
const MAX_UNSAVED_BYTES = 3_000_000;

/** Copies new events from all logs of the node into the queue, where they outlive the logs' own files. */
export class Copier {
  readonly #options: CopierOptions;
  readonly #readers = new Map<string, LogReader>();
  #progress: Progress;
  /** How far the logs had been copied when the queue was last empty. */
  #delivered = new Map<string, SavedLog>();
  #unsavedBytes = 0;

  constructor(options: CopierOptions) {
    const { folders, state } = (this.#options = options);
    this.#progress = new Progress(state);
    for (const [path, saved] of state.logs)
      if (isSelected(path, folders)) this.#readers.set(path, new LogReader(path, saved));
      else state.logs.delete(path);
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
    const found = new Map<string, string[]>();
    for (const folder of folders)
      await attempt(() => findLogs(folder, node).forEach((paths, path) => found.set(path, paths)));
    const gone =
      problems.length > saveProblems ? [] : [...this.#readers.keys()].filter((path) => !found.has(path));
    for (const path of [...gone, ...found.keys()]) await attempt(() => this.#copyLog(path, found));
    if (state.needsRewind) this.#rewind();
    const isComplete =
      problems.length === saveProblems && [...this.#readers.values()].every((each) => each.isAtEnd);
    // Without a log, nothing says that the store has the node's events.
    await attempt(() => this.#progress.advance(isComplete && this.hasLog() ? startMs : undefined));
    if (!this.hasLog() && problems.length === 0)
      problems.push(
        `Found no audit log in ${folders.join(', ')}. Give this node's API server an audit policy, or mount its log's folder and add it with --folder. If the log was deleted or renamed, restart the API server. In a fleet, run "enrol" again.`,
      );
    return problems;
  }

  hasLog(): boolean {
    return [...this.#readers.values()].some((reader) => reader.hasEvents && reader.isLive());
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
    this.#unsavedBytes = 0;
    for (const [path, reader] of this.#readers) state.logs.set(path, reader.save());
    state.save();
  }

  close(): void {
    for (const reader of this.#readers.values()) reader.close();
  }

  async #copyLog(path: string, found: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const { node, state } = this.#options;
    const reader = this.#readers.getOrInsertComputed(path, () => new LogReader(path));
    const sink = this.#createSink(path);
    await reader.copy(found.get(path) ?? [], () => findLogs(path, node).get(path) ?? [], sink);
    // A container runtime also keeps writing to a deleted file, but not after its container has ended.
    const hasEnded = isPodLog(path) && (hasLaterContainer(path, found.keys()) || !existsSync(dirname(path)));
    reader.isFinished = hasEnded && reader.isAtEnd;
    if (found.has(path) || !reader.isAtEnd || (reader.isLive() && !hasEnded)) return;
    reader.end(sink);
    this.#readers.delete(path);
    state.logs.delete(path);
  }

  #createSink(path: string): Sink {
    const { logger, onCopied, signal, state } = this.#options;
    return {
      hasRoom: () => !signal.aborted && state.hasRoom(),
      append: (lines) => {
        state.unsent.append(lines);
        this.#relieveDisk();
        this.#unsavedBytes += lines.reduce((sum, { length }) => sum + length, 0);
        onCopied();
      },
      pause: () => (this.#unsavedBytes < MAX_UNSAVED_BYTES ? setImmediate() : this.#saveDuringPass()),
      onGap: (cause) => {
        state.counts.gaps++;
        state.gaps.keep(`${new Date().toISOString()} Events of ${path} may be missing, because ${cause}.\n`);
        logger.error(
          { log: path },
          `events may be missing, because ${cause}. ${state.describeAcknowledgement()}`,
        );
      },
    };
  }

  async #saveDuringPass(): Promise<void> {
    // Events that the store has accepted need not be flushed to the disk.
    await this.#options.waitForSender();
    try {
      this.save();
    } catch {
      // The next pass tries again, and reports the error.
    }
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
