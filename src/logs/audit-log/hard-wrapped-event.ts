import type { Decoded } from './json-text.ts';

/** Longer events are not pasted, and their lines stay in memory. */
const MAX_LENGTH = 1024 * 1024;

/** An event, perhaps behind a prompt. A name of a client in a message of kube-apiserver stands behind quotation marks. */
const START = /^[^"{]{0,200}(?=\{"kind": ?"Event")/;

interface Line<Place> {
  line: Decoded;
  place: Place;
}

/** An event that a terminal has broken into lines, at its width. Looks at each character once, whatever follows. */
export class HardWrappedEvent<Place> {
  /** The place of its first line. */
  readonly place: Place;
  readonly lines: Line<Place>[] = [];
  /** The text before the event. In a quotation, it stands before each line. */
  #prefix = '';
  #text = '';
  #depth = 0;
  #isInString = false;
  #isEscaped = false;

  constructor(place: Place) {
    this.place = place;
  }

  /** Whether an event begins in the line. */
  static startsEvent(text: string): boolean {
    return START.test(text);
  }

  /**
   * Adds a line.
   * @returns the whole text and what follows it in the line; undefined if more lines are needed
   */
  add(line: Decoded, place: Place): { whole: string; rest: string } | undefined {
    if (this.lines.length === 0) this.#prefix = START.exec(line[0])?.[0] ?? '';
    const text = line[0].startsWith(this.#prefix) ? line[0].slice(this.#prefix.length) : line[0];
    this.lines.push({ line, place });
    const end = this.#findEnd(text);
    this.#text += text.slice(0, end);
    return end === undefined ? undefined : { whole: this.#text, rest: text.slice(end) };
  }

  /** Whether the line can be a part of the event. */
  canAppend(text: string): boolean {
    return this.#text.length + text.length <= MAX_LENGTH && !HardWrappedEvent.startsEvent(text);
  }

  #findEnd(text: string): number | undefined {
    for (let at = 0; at < text.length; at++) {
      const char = text[at];
      if (this.#isEscaped) this.#isEscaped = false;
      else if (char === '\\') this.#isEscaped = true;
      else if (char === '"') this.#isInString = !this.#isInString;
      else if (this.#isInString) continue;
      else if (char === '{' || char === '[') this.#depth++;
      else if ((char === '}' || char === ']') && --this.#depth === 0) return at + 1;
    }
    return undefined;
  }
}
