import { existsSync, globSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { State } from './state.ts';

const locate = (folder: string): string => join(folder, 'shipped');

/** Returns the time before which all events of this node have reached the store, in epoch milliseconds. */
export function readShippedMs(folder: string): number {
  return statSync(locate(folder), { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** Reports whether the shipper has ever found a log on this node. */
export function hasCopiedEvents(folder: string): boolean {
  return existsSync(locate(folder)) || globSync('unsent/*', { cwd: folder }).length > 0;
}

/** Tells the guard how far the store has the log. That time is a file's timestamp, which can also be set on a full disk. */
export class Progress {
  readonly #state: State;
  /** Everything that was logged before `sinceMs` is in the segments up to `lastId`. */
  #pending: { sinceMs: number; lastId: number } | undefined;

  constructor(state: State) {
    this.#state = state;
  }

  /** @param sinceMs when a pass began that has copied all logs to their end, if the last pass did so */
  advance(sinceMs: number | undefined): void {
    const { folder, unsent } = this.#state;
    if (this.#pending && (unsent.segments[0]?.id ?? Infinity) > this.#pending.lastId) {
      const time = new Date(this.#pending.sinceMs);
      this.#pending = undefined;
      if (this.#state.describeMissing() === undefined) setTime(locate(folder), time);
    }
    if (sinceMs !== undefined) this.#pending ??= { sinceMs, lastId: unsent.segments.at(-1)?.id ?? 0 };
  }
}

/** A new file must never appear with the present time. */
function setTime(path: string, time: Date): void {
  const target = existsSync(path) ? path : `${path}.next`;
  if (target !== path) writeFileSync(target, '');
  utimesSync(target, time, time);
  if (target !== path) renameSync(target, path);
}
