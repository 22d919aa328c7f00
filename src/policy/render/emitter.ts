import { scalarStyle } from './style.ts';

const WIDTH = 80;

const ESCAPES = new Map<number, string>([
  [0x00, '0'],
  [0x07, 'a'],
  [0x08, 'b'],
  [0x09, 't'],
  [0x0a, 'n'],
  [0x0b, 'v'],
  [0x0c, 'f'],
  [0x0d, 'r'],
  [0x1b, 'e'],
  [0x22, '"'],
  [0x5c, '\\'],
  [0x85, 'N'],
  [0xa0, '_'],
  [0x2028, 'L'],
  [0x2029, 'P'],
]);

/**
 * Writes block-style YAML exactly like go.yaml.in/yaml/v2 v2.4.4, using the same three state variables to place line breaks.
 *
 * Mappings, sequences, scalars, `{}` and `[]` are supported; tags, anchors and other flow styles are not. Indents are measured in columns.
 * Callers must pass strings through `roundTripJson` first.
 */
export class YamlEmitter {
  #pieces: string[] = [];
  #column = 0;
  /** True if the last token counts as whitespace, so the next token needs no leading space. */
  #afterSpace = true;
  /** True if the current line contains only indentation and `-` so far. */
  #inIndentation = true;

  /** Writes a mapping key, which must not require quoting. The caller writes the value next. */
  key(name: string, indent: number): void {
    this.#startLine(indent);
    this.#token(name);
    this.#raw(':');
  }

  /** Writes the `-` of a list item. The caller writes the item next. */
  item(indent: number): void {
    this.#startLine(indent);
    const wasInIndentation = this.#inIndentation;
    this.#token('-');
    this.#inIndentation = wasInIndentation;
  }

  /** Writes an unquoted token: `true`, `null`, `{}` or `[]`. */
  word(text: string): void {
    this.#token(text);
  }

  /** Writes a string in the style that yaml.v2 chooses. Continuation lines start at `indent`. */
  string(text: string, indent: number): void {
    const style = scalarStyle(text);
    if (style === 'plain') this.#plain(text, indent);
    else if (style === 'single') this.#singleQuoted(text, indent);
    else if (style === 'double') this.#doubleQuoted(text, indent);
    else this.#literal(text, indent);
  }

  finish(): string {
    this.#startLine(0);
    return this.#pieces.join('');
  }

  #raw(text: string): void {
    this.#pieces.push(text);
    this.#column += text.length;
  }

  #newline(): void {
    this.#pieces.push('\n');
    this.#column = 0;
  }

  #token(text: string): void {
    if (!this.#afterSpace) this.#raw(' ');
    this.#raw(text);
    this.#afterSpace = false;
    this.#inIndentation = false;
  }

  #startLine(indent: number): void {
    const isPast = this.#column > indent || (this.#column === indent && !this.#afterSpace);
    if (!this.#inIndentation || isPast) this.#newline();
    if (this.#column < indent) this.#raw(' '.repeat(indent - this.#column));
    this.#afterSpace = true;
    this.#inIndentation = true;
  }

  #plain(text: string, indent: number): void {
    this.#token('');
    // Split at single spaces, because those are the only places where a line can be wrapped.
    for (const [i, word] of splitAtSingleSpaces(text).entries()) {
      if (i > 0) {
        if (this.#column > WIDTH) this.#startLine(indent);
        else this.#raw(' ');
      }
      this.#raw(word);
    }
    this.#afterSpace = false;
    this.#inIndentation = false;
  }

  #singleQuoted(text: string, indent: number): void {
    this.#token("'");
    let afterSpace = false;
    let afterBreak = false;
    for (let i = 0; i < text.length; i++) {
      const character = text.charAt(i);
      if (character === ' ') {
        const mayFold =
          !afterSpace && this.#column > WIDTH && i > 0 && i < text.length - 1 && text[i + 1] !== ' ';
        if (mayFold) this.#startLine(indent);
        else this.#raw(' ');
        afterSpace = true;
      } else if (isUnicodeBreak(character)) {
        this.#unicodeBreak(character);
        afterBreak = true;
      } else {
        if (afterBreak) this.#startLine(indent);
        this.#raw(character === "'" ? "''" : character);
        this.#inIndentation = false;
        afterSpace = false;
        afterBreak = false;
      }
    }
    this.#raw("'");
    this.#afterSpace = false;
    this.#inIndentation = false;
  }

  #doubleQuoted(text: string, indent: number): void {
    this.#token('"');
    // Reproduce a yaml.v2 quirk: if a string starts with a byte order mark, every character in it is escaped.
    const escapesAll = text.startsWith('\ufeff');
    let afterSpace = false;
    for (let i = 0; i < text.length; i++) {
      const point = text.codePointAt(i) ?? 0;
      if (escapesAll || mustEscape(point)) {
        this.#raw(escape(point));
        afterSpace = false;
        if (point > 0xffff) i++;
      } else if (point === 0x20) {
        if (!afterSpace && this.#column > WIDTH && i > 0 && i < text.length - 1) {
          this.#startLine(indent);
          if (text[i + 1] === ' ') this.#raw('\\');
        } else {
          this.#raw(' ');
        }
        afterSpace = true;
      } else {
        this.#raw(text.charAt(i));
        afterSpace = false;
      }
    }
    this.#raw('"');
    this.#afterSpace = false;
    this.#inIndentation = false;
  }

  #literal(text: string, indent: number): void {
    this.#token(`|${/^[ \n\u2028\u2029]/.test(text) ? '2' : ''}${getChompingIndicator(text)}`);
    this.#newline();
    this.#inIndentation = true;
    this.#afterSpace = true;
    let afterBreak = true;
    for (const character of text) {
      if (character === '\n' || isUnicodeBreak(character)) {
        if (character === '\n') this.#newline();
        else this.#unicodeBreak(character);
        this.#inIndentation = true;
        afterBreak = true;
      } else {
        if (afterBreak) this.#startLine(indent);
        this.#raw(character);
        this.#inIndentation = false;
        afterBreak = false;
      }
    }
  }

  #unicodeBreak(character: string): void {
    this.#pieces.push(character);
    this.#column = 0;
    this.#inIndentation = true;
  }
}

function splitAtSingleSpaces(text: string): string[] {
  return text.split(/(?<! ) (?! )/);
}

function isUnicodeBreak(character: string): boolean {
  return character === '\u2028' || character === '\u2029';
}

/** Returns `-` if the text has no trailing line break, `+` if it has several or is only a line break, and "" otherwise. */
function getChompingIndicator(text: string): '' | '-' | '+' {
  if (!/[\n\u2028\u2029]$/.test(text)) return '-';
  return text.length === 1 || /[\n\u2028\u2029]{2}$/.test(text) ? '+' : '';
}

function mustEscape(point: number): boolean {
  if (point === 0x22 || point === 0x5c || point === 0x2028 || point === 0x2029 || point === 0xfeff)
    return true;
  return point < 0x20 || (point > 0x7e && point < 0xa0) || point > 0xfffd;
}

function escape(point: number): string {
  const short = ESCAPES.get(point);
  if (short !== undefined) return `\\${short}`;
  const [letter, width] = point <= 0xff ? ['x', 2] : point <= 0xffff ? ['u', 4] : ['U', 8];
  return `\\${letter}${point.toString(16).toUpperCase().padStart(width, '0')}`;
}
