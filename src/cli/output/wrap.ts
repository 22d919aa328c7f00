import { displayWidth, printableLine } from './terminal.ts';

/** The maximum line width. Only a long cluster name or command can exceed it. */
export const MAX_COLUMNS = 80;

/** Matches a quoted command in a message. Users copy these commands, so they are never truncated or wrapped. */
const COMMAND = /("kubectl [^"]*")/;

/** Wraps text. A string is broken at spaces, and a list is broken between items. Continuation lines start with `indent`. */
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

/** Splits text at spaces, except inside a quoted command. */
function splitWords(text: string): string[] {
  return printableLine(text)
    .split(COMMAND)
    .map((part, index) => (index % 2 === 0 ? part.replaceAll(' ', '\n') : part))
    .join('')
    .split('\n');
}
