/** The lookalike characters that chat tools, web pages and word processors substitute for ASCII, with their ASCII replacements. */
const LOOKALIKES: readonly (readonly [name: string, pattern: RegExp, written: string])[] = [
  ['the typographic quote', /[[\p{Quotation_Mark}´′″]--["']]/v, '"'],
  ['the space', /[[\p{White_Space}\u2800\u3164]--[\t\n\r ]]/v, ' '],
  ['the invisible character', /[[\p{Cc}\p{Cf}]--[\t\n\r\u{e0000}-\u{e007f}]]/v, ''],
  ['the dash', /[\p{Dash}--\-]/v, '-'],
  ['the bullet', /[•‣◦●▪]/, '-'],
  ['the wide character', /[\uff01-\uff5e]/v, ''],
  ['the backtick', /`/, '"'],
];
const ANY_LOOKALIKE =
  /[[\p{Quotation_Mark}´′″\p{White_Space}\u2800\u3164\p{Cc}\p{Cf}\p{Dash}•‣◦●▪\uff01-\uff5e`]--["'\-\t\n\r \u{e0000}-\u{e007f}]]/gv;
/** Only this many characters are searched, because messages never show more of a string than that. */
const MAX_SEARCH_LENGTH = 2000;

/** Formats a character as its code point, such as `U+201C`. */
export function formatCodePoint(character: string): string {
  return `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
}

/** Describes a character, as in `the typographic quote “ (U+201C)`. Whitespace and invisible characters are shown by code point only. */
export function describeCharacter(character: string): string {
  if (character === ' ') return 'the space';
  if (/\s/.test(character)) return `the space ${formatCodePoint(character)}`;
  if (/[A-Z]/.test(character)) return `the capital letter ${character}`;
  const [name = 'the character'] = LOOKALIKES.find(([, pattern]) => pattern.test(character)) ?? [];
  if (name.endsWith('invisible character')) return `${name} ${formatCodePoint(character)}`;
  return /[!-~]/.test(character)
    ? `${name} ${JSON.stringify(character)}`
    : `${name} ${character} (${formatCodePoint(character)})`;
}

/** Returns the index of the first lookalike character, or -1. */
export function findLookalike(text: string): number {
  return text.slice(0, MAX_SEARCH_LENGTH).search(ANY_LOOKALIKE);
}

/** Describes the first lookalike character, if there is one. */
export function describeLookalike(text: string): string | undefined {
  const index = findLookalike(text);
  return index < 0 ? undefined : describeCharacter(text.charAt(index));
}

/** Explains how to replace the first lookalike character, if there is one. */
export function adviseOnLookalike(text: string): string | undefined {
  const character = text.charAt(findLookalike(text));
  if (character === '') return undefined;
  const replacement = toAscii(character);
  const what = describeCharacter(character);
  if (replacement === '') return `remove ${what}`;
  return `write ${replacement === ' ' ? 'an ordinary space' : replacement} instead of ${what}`;
}

/** Replaces lookalike characters with ASCII, and removes typographic quotes. */
export function stripLookalikes(text: string): string {
  return text.replace(ANY_LOOKALIKE, (character) => toAscii(character).replace('"', '')).trim();
}

function toAscii(character: string): string {
  const [, , replacement = ''] = LOOKALIKES.find(([, pattern]) => pattern.test(character)) ?? [];
  return /[\uff01-\uff5e]/.test(character) ? character.normalize('NFKC') : replacement;
}

/** Reports whether a character is whitespace, invisible, or a typographic quote. A valid name never starts or ends with one. */
export function isBlankOrQuote(character: string): boolean {
  return /\s/.test(character) || LOOKALIKES.slice(0, 3).some(([, pattern]) => pattern.test(character));
}
