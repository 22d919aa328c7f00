import type { DecodedText } from './json-text.ts';

/** Limits the amount of text held in memory. Events that users paste from a terminal are shorter than this. */
const MAX_LENGTH = 1024 * 1024;

/** Matches an optional shell prompt before an event. The prompt cannot contain quotes, as kube-apiserver quotes client-supplied names. */
const START = /^[^"{]{0,200}(?=\{"kind": ?"Event")/;

interface Line<Place> {
  line: DecodedText;
  place: Place;
}

/** Reassembles an event that a terminal hard-wrapped across several lines. Each character is scanned only once. */
export class HardWrappedEvent<Place> {
  readonly place: Place;
  readonly lines: Line<Place>[] = [];
  /** The text before the event. In quoted text, every line repeats this prefix. */
  #prefix = '';
  #text = '';
  #depth = 0;
  #isInString = false;
  #isEscaped = false;

  constructor(place: Place) {
    this.place = place;
  }

  static startsEvent(text: string): boolean {
    return START.test(text);
  }

  /** Appends a line. Returns the complete event and the rest of the line, or undefined if more lines are needed. */
  add(line: DecodedText, place: Place): { whole: string; rest: string } | undefined {
    if (this.lines.length === 0) this.#prefix = START.exec(line[0])?.[0] ?? '';
    const text = line[0].startsWith(this.#prefix) ? line[0].slice(this.#prefix.length) : line[0];
    this.lines.push({ line, place });
    const end = this.#findEnd(text);
    this.#text += text.slice(0, end);
    return end === undefined ? undefined : { whole: this.#text, rest: text.slice(end) };
  }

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
