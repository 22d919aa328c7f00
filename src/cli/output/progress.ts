import { formatBytes } from '../../text/format.ts';
import type { Io } from '../io.ts';

const BAR_WIDTH = 30;
const REDRAW_MS = 100;

/** Shows how much of some files has been read, if standard error is a terminal. */
export class Progress {
  readonly #io: Io;
  /** The number of bytes to read, or 0 if unknown. */
  readonly #total: number;
  #done = 0;
  #dueMs: number;
  #isShown = false;

  constructor(io: Io, files: readonly { bytes: number }[], delayMs = 0) {
    this.#io = io;
    this.#total = files.every(({ bytes }) => bytes > 0)
      ? files.reduce((sum, { bytes }) => sum + bytes, 0)
      : 0;
    this.#dueMs = performance.now() + delayMs;
  }

  add(bytes: number): void {
    this.#done += bytes;
    if (this.#io.isErrTerminal !== true || performance.now() < this.#dueMs) return;
    this.#dueMs = performance.now() + REDRAW_MS;
    this.#isShown = true;
    this.#io.progress?.(`\r${formatBar(this.#done, this.#total)}\x1b[K`);
  }

  clear(): void {
    if (this.#isShown) this.#io.progress?.('\r\x1b[K');
    this.#isShown = false;
  }
}

function formatBar(bytes: number, total: number): string {
  if (total === 0) return `read ${formatBytes(bytes)}`;
  const share = Math.min(1, bytes / total);
  const full = Math.floor(share * BAR_WIDTH);
  const rest = BAR_WIDTH - full;
  return `[${'#'.repeat(full)}${'.'.repeat(rest)}] ${Math.floor(share * 100)} % of ${formatBytes(total)}`;
}
