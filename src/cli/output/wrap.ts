import { displayWidth, printableLine } from './terminal.ts';

/** Lines are no longer than this, unless the name of a cluster or a command is. */
export const MAX_COLUMNS = 80;

/** A command in a message. People copy it, so it is neither shortened nor wrapped. */
const COMMAND = /("kubectl [^"]*")/;

/**
 * Breaks a text between words, or between parts that stay together.
 * @param indent begins all lines but the first
 */
export function wrap(text: string | readonly string[], indent = ''): string {
  const lines: string[] = [];
  for (const part of typeof text === 'string' ? splitWords(text) : text.map(printableLine)) {
    const last = lines.at(-1);
    const line = last === undefined ? part : `${last} ${part}`;
    if (last === undefined) lines.push(line);
    else if (displayWidth(line) <= MAX_COLUMNS) lines[lines.length - 1] = line;
    else lines.push(`${indent}${part}`);
  }
  return lines.map((line) => `${line}\n`).join('');
}

/** Splits a text at its spaces, except for those within a command. */
function splitWords(text: string): string[] {
  return printableLine(text)
    .split(COMMAND)
    .map((part, index) => (index % 2 === 0 ? part.replaceAll(' ', '\n') : part))
    .join('')
    .split('\n');
}
