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
  file: { fragments: FragmentBuffer; isTable: boolean; lineColumn?: { index: number; separator: string } };
  /** Tells apart the lines of several programs in one file. */
  stream: string;
  depth: number;
  /** The field that holds the content, if any. */
  wrapper?: string;
  encoding: Decoded[1];
}

/** Receives a joined text. If it is too large, its end is missing. */
type OnJoined = (whole: Decoded, isTooLarge: boolean) => void;

/** Joins texts that stand in several lines, one text for each stream. */
export class FragmentBuffer {
  readonly #streams = new Map<string, { fragments: Decoded[]; size: number; read: OnJoined }>();

  has(stream: string): boolean {
    return this.#streams.has(stream);
  }

  /** @param read counts only for the first piece of a text */
  add(stream: string, fragment: Decoded, read: OnJoined): void {
    const text = this.#streams.get(stream) ?? { fragments: [], size: 0, read };
    this.#streams.set(stream, text);
    text.size += fragment[0].length;
    if (text.size <= MAX_VALUE_BYTES) text.fragments.push(fragment);
  }

  /** Ends the text of a stream, if it has one. */
  flush(stream: string): void {
    const text = this.#streams.get(stream);
    this.#streams.delete(stream);
    text?.read(joinFragments(text.fragments), text.size > MAX_VALUE_BYTES);
  }

  /** Ends all texts. A joined text can be a piece of another, which the loop then visits, too. */
  flushAll(): void {
    for (const stream of this.#streams.keys()) this.flush(stream);
  }
}

/** Only their bytes restore a character that is split between two pieces. */
function joinFragments(fragments: readonly Decoded[]): Decoded {
  if (fragments.every(([, encoding]) => encoding === 'utf8'))
    return [fragments.map(([text]) => text).join(''), 'utf8'];
  return decodeText(Buffer.concat(fragments.map((fragment) => Buffer.from(...fragment))));
}
