import { printableLine } from '../../text/escape.ts';

/** Text that is already HTML. Only `html` and `lines` create it, so external text is always escaped. */
export class Html {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  toString(): string {
    return this.#text;
  }
}

/** Values in a template. `undefined` and `false` print nothing. */
export type Value = Html | string | number | undefined | false | readonly Value[];

/**
 * Builds HTML: `` html`<td title="${name}">${name}</td>` ``. Escapes values for text and for attributes in double
 * quotes, and makes invisible and bidirectional control characters visible.
 */
export function html(parts: TemplateStringsArray, ...values: readonly Value[]): Html {
  // The indentation of the source would be a third of the page. No element of a template preserves spaces.
  const texts = parts.map((part) => part.replace(/\n\s+/g, '\n'));
  return new Html(texts.reduce((text, part, index) => `${text}${escapeValue(values[index - 1])}${part}`));
}

/** Escapes several lines and keeps the line breaks. */
export function escapeLines(texts: readonly string[]): Html {
  return new Html(texts.map(escapeValue).join('\n'));
}

function escapeValue(value: Value): string {
  if (value === undefined || value === false) return '';
  if (value instanceof Html) return value.toString();
  if (typeof value === 'object') return value.map(escapeValue).join('');
  return printableLine(String(value)).replace(
    /[&<>"'`]/g,
    (character) => `&#${String(character.charCodeAt(0))};`,
  );
}
