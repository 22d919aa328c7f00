import { HardWrappedEvent } from './hard-wrapped-event.ts';
import { type EventLine, tryReadEventLine } from './event-line.ts';
import { type Decoded, tryParse } from './json-text.ts';
import { MAX_VALUE_BYTES } from './line-framer.ts';
import { identifyOtherFile, type Hint } from './other-files.ts';
import { FragmentBuffer, type Source } from './source.ts';
import { readLeftover, unwrapItems, unwrapJson, unwrapText } from './unwrappers.ts';

/** Receives what a log holds. A place is what `EventFinder.read` was given. */
export interface EventSink<Place> {
  /** @param wrapper the field or line that the event was taken out of; undefined for a line of kube-apiserver */
  event(event: EventLine, place: Place, wrapper: string | undefined): void;
  /**
   * An audit event that cannot be read. The message does not quote the log.
   * @param text the event, perhaps with the rest of its line; empty if the log lacks it
   */
  damaged(place: Place, message: string, text: Decoded): void;
  /** A line without an audit event. The hint says what it has instead. */
  other(hint: Hint | undefined): void;
}

const TOO_LARGE = `the JSON value is larger than ${MAX_VALUE_BYTES / 1024 / 1024} MiB; write one event a line, as jq -c does`;
/** A file that is no audit log shows it sooner, and each hint costs some searches. */
const MAX_HINTS = 1000;
/** The stream of `Pieces` for JSON over many lines. */
const MULTILINE_JSON = 'JSON';
/** `{`, `[` or `[{`, with any indentation. */
const OPENING_LINE = /^\s*(?:\[\s*)?[[{]\s*$/;

/** Finds the audit events in the lines of a file. It joins JSON over many lines, and leaves the rest to the unwrappers. */
export class EventFinder<Place> {
  readonly #sink: EventSink<Place>;
  readonly #file = { fragments: new FragmentBuffer(), isTable: false };
  #wrapped: HardWrappedEvent<Place> | undefined;
  #hints = 0;
  /** The indentation of the first line of the JSON that is being collected. */
  #indent = '';
  /** The previous line, unless it belongs to such JSON. */
  #previous = '';

  constructor(sink: EventSink<Place>) {
    this.#sink = sink;
  }

  /** Whether the next line stands alone, and does not continue an earlier one. */
  get isIdle(): boolean {
    return this.#wrapped === undefined && !this.#file.fragments.has(MULTILINE_JSON);
  }

  /**
   * Reads a line, as `decodeText` returns it.
   * @returns its event if it is a line of kube-apiserver; the sink gets every event
   */
  read(line: Decoded, place: Place): EventLine | undefined {
    const [text, encoding] = line;
    if (this.#wrapped?.canAppend(text) === false) this.#abandonJoin(this.#wrapped);
    if (this.#wrapped !== undefined) this.#join(this.#wrapped, line, place);
    else if (!this.#collectMultiline(text, place)) {
      const event = tryReadEventLine(text);
      if (event !== undefined) this.#sink.event(event, place, undefined);
      else if (/\w/.test(text) && !unwrapText(text, this.#createSource(place, encoding))) {
        if (HardWrappedEvent.startsEvent(text)) this.#join(new HardWrappedEvent(place), line, place);
        else this.#readSingleLine(line, place);
      }
      return event;
    }
    return undefined;
  }

  /** Call it after the last line. */
  end(): void {
    if (this.#wrapped !== undefined) this.#abandonJoin(this.#wrapped);
    this.#file.fragments.flushAll();
  }

  #createSource(place: Place, encoding: Decoded[1] = 'utf8'): Source {
    return {
      event: (event, wrapper) => this.#sink.event(event, place, wrapper),
      damaged: (message, text) => this.#sink.damaged(place, message, text),
      other: (text) => this.#sink.other(this.#hints++ < MAX_HINTS ? identifyOtherFile(text) : undefined),
      file: this.#file,
      stream: '',
      depth: 0,
      encoding,
    };
  }

  /** Adds a line to a broken event, and reads the event after its last one. */
  #join(wrapped: HardWrappedEvent<Place>, line: Decoded, place: Place): void {
    this.#wrapped = wrapped;
    const ended = wrapped.add(line, place);
    if (ended === undefined) return;
    const { whole, rest } = ended;
    // An event within one line is no broken one: a client can send it as its name.
    const isJoined = wrapped.lines.length > 1 && tryParse(whole) !== undefined;
    if (isJoined && unwrapJson(whole, this.#createSource(wrapped.place))) {
      this.#wrapped = undefined;
      // Perhaps a prompt.
      if (rest !== '') this.read([rest, line[1]], place);
    } else this.#abandonJoin(wrapped);
  }

  /** Reads each line of a broken event by itself. */
  #abandonJoin({ lines: [first, ...others] }: HardWrappedEvent<Place>): void {
    this.#wrapped = undefined;
    if (first !== undefined) this.#readSingleLine(first.line, first.place);
    for (const { line, place } of others) this.read(line, place);
  }

  /** Reads a line that no unwrapper could open. It can be a row of a list. */
  #readSingleLine(line: Decoded, place: Place): void {
    const source = this.#createSource(place);
    if (!/^\s*\[|[,\]]\s*$/.test(line[0]) || !unwrapItems(line[0], source)) readLeftover(line, source);
  }

  /**
   * Collects JSON that is laid out over many lines, as `jq` and `aws` print it. It begins with a bracket alone on its
   * line, and ends at the next line that is not indented further.
   * @returns whether the line belongs to such JSON
   */
  #collectMultiline(text: string, place: Place): boolean {
    const { fragments } = this.#file;
    let isLast = false;
    if (fragments.has(MULTILINE_JSON)) {
      const start = text.search(/\S/);
      if (start >= 0 && this.#indent.startsWith(text.slice(0, start))) {
        // The line `}, {` also opens the next item.
        if (/^\s*[\]}]/.test(text)) isLast = !/[[{]\s*$/.test(text);
        else fragments.flush(MULTILINE_JSON);
      }
    }
    if (!fragments.has(MULTILINE_JSON) && !this.#startMultiline(text)) return false;
    fragments.add(MULTILINE_JSON, [`${text}\n`, 'utf8'], ([whole], isTooLarge) => {
      const source = this.#createSource(place);
      if (isTooLarge) source.damaged(TOO_LARGE, ['', 'utf8']);
      else if (/\w/.test(whole) && !unwrapJson(whole, source) && !unwrapItems(whole, source))
        readLeftover([whole.trimEnd(), 'utf8'], source);
    });
    if (isLast) fragments.flush(MULTILINE_JSON);
    return true;
  }

  /** Returns whether the line opens JSON over many lines, and remembers its indentation. */
  #startMultiline(text: string): boolean {
    const previous = this.#previous;
    this.#previous = text;
    if (!OPENING_LINE.test(text)) return false;
    const indent = text.slice(0, text.search(/\S/));
    // If the file begins within an event, an indented bracket can open a list item in a body, which a client has chosen.
    if (indent !== '' && /[[,]\s*$/.test(previous)) return false;
    this.#indent = indent;
    this.#previous = '';
    return true;
  }
}
