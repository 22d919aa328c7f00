import type { EventLine } from './event-line.ts';
import { type Decoded, decodeText } from './json-text.ts';
import { MAX_VALUE_BYTES } from './line-framer.ts';

/** Where a text or a value stands. Each unwrapper hands it on to what it has taken out. */
export interface Source {
  /** The methods of `EventSink`, for the line in which the content begins. */
  event: (event: EventLine, wrapper: string | undefined) => void;
  damaged: (message: string, text: Decoded) => void;
  other: (text: string) => void;
  /** The state that all lines of the file share. */
  file: { pieces: Pieces; isTable: boolean; lineColumn?: { index: number; separator: string } };
  /** Tells apart the lines of several programs in one file. */
  stream: string;
  depth: number;
  /** The field that holds the content, if any. */
  wrapper?: string;
  encoding: Decoded[1];
}

/** Receives a joined text. If it is too large, its end is missing. */
type Read = (whole: Decoded, isTooLarge: boolean) => void;

/** Joins texts that stand in several lines, one text for each stream. */
export class Pieces {
  readonly #streams = new Map<string, { pieces: Decoded[]; size: number; read: Read }>();

  has(stream: string): boolean {
    return this.#streams.has(stream);
  }

  /** @param read counts only for the first piece of a text */
  add(stream: string, piece: Decoded, read: Read): void {
    const text = this.#streams.get(stream) ?? { pieces: [], size: 0, read };
    this.#streams.set(stream, text);
    text.size += piece[0].length;
    if (text.size <= MAX_VALUE_BYTES) text.pieces.push(piece);
  }

  /** Ends the text of a stream, if it has one. */
  flush(stream: string): void {
    const text = this.#streams.get(stream);
    this.#streams.delete(stream);
    text?.read(joined(text.pieces), text.size > MAX_VALUE_BYTES);
  }

  /** Ends all texts. A joined text can be a piece of another, which the loop then visits, too. */
  flushAll(): void {
    for (const stream of this.#streams.keys()) this.flush(stream);
  }
}

/** Only their bytes restore a character that is split between two pieces. */
function joined(pieces: readonly Decoded[]): Decoded {
  if (pieces.every(([, encoding]) => encoding === 'utf8'))
    return [pieces.map(([text]) => text).join(''), 'utf8'];
  return decodeText(Buffer.concat(pieces.map((piece) => Buffer.from(...piece))));
}
