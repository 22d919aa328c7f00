import type { Position } from '../problem.ts';

/** Maps a position in embedded text to the position in the enclosing file. */
export type PositionMapper = (position: Position) => Position;

/**
 * Converts UTF-16 offsets to 1-based lines and columns, with columns counted in code points. Line starts are computed lazily, and the last
 * result is cached so that nearby lookups on one huge line stay cheap.
 */
export class TextLocation {
  readonly #text: string;
  #lineStarts: number[] | undefined;
  #last = { line: 0, offset: 0, column: 1 };
  readonly #mapPosition: PositionMapper;

  constructor(text: string, mapPosition: PositionMapper = (position) => position) {
    this.#text = text;
    this.#mapPosition = mapPosition;
  }

  /** Returns the 1-based line of an offset. Offsets past the end map to the last line. */
  getLine(offset: number): number {
    return this.#mapPosition({ line: this.#findLine(offset), column: 1 }).line;
  }

  #findLine(offset: number): number {
    const starts = this.#starts();
    let low = 0;
    let high = starts.length - 1;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((starts[middle] ?? 0) <= offset) low = middle;
      else high = middle - 1;
    }
    return low + 1;
  }

  getPosition(offset: number): Position {
    const bounded = Math.min(Math.max(offset, 0), this.#text.length);
    const line = this.#findLine(bounded);
    const isSameLine = this.#last.line === line;
    let { offset: index, column } = isSameLine
      ? this.#last
      : { offset: this.#starts()[line - 1] ?? 0, column: 1 };
    for (; index < bounded; column++) index += (this.#text.codePointAt(index) ?? 0) > 0xffff ? 2 : 1;
    for (; index > bounded; column--) index -= (this.#text.codePointAt(index - 2) ?? 0) > 0xffff ? 2 : 1;
    this.#last = { line, offset: index, column };
    return this.#mapPosition({ line, column });
  }

  #starts(): readonly number[] {
    if (this.#lineStarts) return this.#lineStarts;
    this.#lineStarts = [0];
    for (const { 0: found, index } of this.#text.matchAll(/\r\n|\n|\r/g))
      this.#lineStarts.push(index + found.length);
    return this.#lineStarts;
  }
}
