import { printableLine } from '../../text/escape.ts';

/** A string of safe HTML. Only `html` and `escapeLines` create instances, so untrusted text is always escaped. */
export class Html {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  toString(): string {
    return this.#text;
  }
}

/** A value that can be interpolated into a template. `undefined` and `false` render as nothing. */
export type HtmlValue = Html | string | number | undefined | false | readonly HtmlValue[];

/** A template tag that escapes values for text and double-quoted attributes, and makes invisible control characters visible. */
export function html(parts: TemplateStringsArray, ...values: readonly HtmlValue[]): Html {
  // Strip indentation, which would make up a third of the page. No template contains whitespace-sensitive elements.
  const texts = parts.map((part) => part.replace(/\n\s+/g, '\n'));
  return new Html(texts.reduce((text, part, index) => `${text}${escapeValue(values[index - 1])}${part}`));
}

export function escapeLines(texts: readonly string[]): Html {
  return new Html(texts.map(escapeValue).join('\n'));
}

function escapeValue(value: HtmlValue): string {
  if (value === undefined || value === false) return '';
  if (value instanceof Html) return value.toString();
  if (typeof value === 'object') return value.map(escapeValue).join('');
  return printableLine(String(value)).replace(
    /[&<>"'`]/g,
    (character) => `&#${String(character.charCodeAt(0))};`,
  );
}
