import { displayWidth, printableLine } from './terminal.ts';

/** The maximum line width. Only a long cluster name or command can exceed it. */
export const MAX_COLUMNS = 80;
const MAX_FLEET_COLUMNS = 100;
/** The width of `status`, `get` and `diff`, and of their `-o wide`. */
export let FLEET_COLUMNS = MAX_FLEET_COLUMNS;
export const WIDE_COLUMNS = 160;

/** Narrows `FLEET_COLUMNS` for the whole process. A pipe has no width, and some terminals report 0. */
export function fitToTerminal(columns = 0): void {
  FLEET_COLUMNS = Math.min(MAX_FLEET_COLUMNS, columns > 0 ? columns : Infinity);
}

/** Matches what is never wrapped: a quoted command, because users copy it, and a time. */
const UNBROKEN = /("kubectl [^"]*"|\d{4}-\d\d-\d\d \d\d:\d\d UTC)/;

/** Wraps text. A string is broken at spaces, and a list is broken between items. Continuation lines start with `indent`. */
export function wrap(text: string | readonly string[], indent = '', width = MAX_COLUMNS): string {
  return wrapLines(text, width, indent)
    .map((line) => `${line}\n`)
    .join('');
}

export function wrapLines(text: string | readonly string[], width: number, indent = ''): string[] {
  const lines: string[] = [];
  for (const part of typeof text === 'string' ? splitWords(text) : text.map(printableLine)) {
    const last = lines.at(-1);
    const line = last === undefined ? part : `${last} ${part}`;
    if (last === undefined) lines.push(line);
    else if (displayWidth(line) <= width) lines[lines.length - 1] = line;
    else lines.push(`${indent}${part}`);
  }
  return lines;
}

/** Splits text at spaces, except inside a quoted command or a time. */
function splitWords(text: string): string[] {
  return printableLine(text)
    .split(UNBROKEN)
    .map((part, index) => (index % 2 === 0 ? part.replaceAll(' ', '\n') : part))
    .join('')
    .split('\n');
}
