/** Characters that chats, web pages and word processors put in the place of others, and how to write them. */
const COPIED: readonly (readonly [name: string, pattern: RegExp, written: string])[] = [
  ['the typographic quote', /[[\p{Quotation_Mark}´′″]--["']]/v, '"'],
  ['the space', /[[\p{White_Space}\u2800\u3164]--[\t\n\r ]]/v, ' '],
  ['the invisible character', /[[\p{Cc}\p{Cf}]--[\t\n\r\u{e0000}-\u{e007f}]]/v, ''],
  ['the dash', /[\p{Dash}--\-]/v, '-'],
  ['the bullet', /[•‣◦●▪]/, '-'],
  ['the wide character', /[\uff01-\uff5e]/v, ''],
  ['the backtick', /`/, '"'],
];
const ANY_COPIED =
  /[[\p{Quotation_Mark}´′″\p{White_Space}\u2800\u3164\p{Cc}\p{Cf}\p{Dash}•‣◦●▪\uff01-\uff5e`]--["'\-\t\n\r \u{e0000}-\u{e007f}]]/gv;
/** Nobody reads more of a text in a message. */
const MAX_SEARCHED = 2000;

/** Returns `U+201C`. */
export function codeOf(character: string): string {
  return `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
}

/** Returns `the typographic quote “ (U+201C)`. Blanks and invisible characters have only their code. */
export function characterText(character: string): string {
  if (character === ' ') return 'the space';
  if (/\s/.test(character)) return `the space ${codeOf(character)}`;
  if (/[A-Z]/.test(character)) return `the capital letter ${character}`;
  const [name = 'the character'] = COPIED.find(([, pattern]) => pattern.test(character)) ?? [];
  if (name.endsWith('invisible character')) return `${name} ${codeOf(character)}`;
  return /[!-~]/.test(character)
    ? `${name} ${JSON.stringify(character)}`
    : `${name} ${character} (${codeOf(character)})`;
}

/** Returns the place of the first such character; -1 if there is none. */
export function findCopied(text: string): number {
  return text.slice(0, MAX_SEARCHED).search(ANY_COPIED);
}

/** Names the first such character; undefined if there is none. */
export function copiedIn(text: string): string | undefined {
  const index = findCopied(text);
  return index < 0 ? undefined : characterText(text.charAt(index));
}

/** Returns what to write instead of the first such character; undefined if there is none. */
export function copiedAdvice(text: string): string | undefined {
  const character = text.charAt(findCopied(text));
  if (character === '') return undefined;
  const written = ordinary(character);
  const what = characterText(character);
  if (written === '') return `remove ${what}`;
  return `write ${written === ' ' ? 'an ordinary space' : written} instead of ${what}`;
}

/** Replaces such characters, and removes typographic quotes. */
export function plainText(text: string): string {
  return text.replace(ANY_COPIED, (character) => ordinary(character).replace('"', '')).trim();
}

function ordinary(character: string): string {
  const [, , written = ''] = COPIED.find(([, pattern]) => pattern.test(character)) ?? [];
  return /[\uff01-\uff5e]/.test(character) ? character.normalize('NFKC') : written;
}

/** Whether no name begins or ends with the character. */
export function isBlankOrQuote(character: string): boolean {
  return /\s/.test(character) || COPIED.slice(0, 3).some(([, pattern]) => pattern.test(character));
}
