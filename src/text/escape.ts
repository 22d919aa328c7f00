/** Matches characters that can move the cursor, change colours or reverse text in a terminal. Untrusted input may contain them. */
const UNSAFE_CHARS = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
const ALLOWED_CHARS = new Set(['\n', '\t']);

export function escapeUnsafe(text: string, escape: (character: string) => string): string {
  return text.replace(UNSAFE_CHARS, (character) =>
    ALLOWED_CHARS.has(character) ? character : escape(character),
  );
}

/** Makes unsafe characters visible: U+202E becomes `\u{202e}`. */
export function printable(text: string): string {
  return escapeUnsafe(text, (character) => `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`);
}

/** Like `printable`, but also escapes line feeds and tabs so that the text stays on one line. */
export function printableLine(text: string): string {
  return printable(text).replaceAll('\n', '\\n').replaceAll('\t', '\\t');
}

/** Copies a string for caching. Without the copy, V8 would keep the entire parent of a substring in memory. */
export function copyString(text: string): string {
  // Use UTF-16, because UTF-8 cannot represent lone surrogates.
  return Buffer.from(text, 'utf16le').toString('utf16le');
}

/** Truncates a string without retaining the original in memory. */
export function cutString(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : copyString(text.slice(0, maxLength));
}

/** The API server accepts condition messages of up to 32,768 characters, but such long messages are unreadable. */
export const MAX_MESSAGE_LENGTH = 4096;

/** Formats a condition or Event message as one escaped line of at most 4,096 characters. */
export function formatMessage(text: string): string {
  const line = printableLine(text.slice(0, MAX_MESSAGE_LENGTH + 1));
  return line.length <= MAX_MESSAGE_LENGTH ? line : `${line.slice(0, MAX_MESSAGE_LENGTH - 1)}…`;
}

/** Quotes the first 80 characters of untrusted text. Non-ASCII characters are escaped, because some look like Latin letters. */
export function quoted(text: string): string {
  return JSON.stringify(text.slice(0, 80)).replace(
    /[^\x20-\x7e]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

export function quoteShellWord(word: string): string {
  return /^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
