import type { PolicyContent } from '../../policy/content.ts';
import type { Position } from '../../policy/problem.ts';

/** `text` is the source of a policy that is embedded as a string. */
export type QuotedPolicy = Pick<PolicyContent, 'locate'> & { text?: string | undefined };

/** Returns the policy's part of a 1-based line, at its own columns. Returns undefined for a line before or after the policy. */
export type Quote = (line: number) => string | undefined;

/** Matches the start of a mapping or a list in block style. */
const BLOCK_START = /^(?:-|(["']?)[\w.-]+\1 *:)(?:\s|$)/;
/** Matches text before a policy that has no value, such as `- policy: `. */
const ONLY_KEY = /^[\s-]*(?:(["']?)\w[\w.-]*\1 *:\s*)?$/;
const BLANK_OR_COMMENT = /^\s*(?:#|$)/;
/** Matches brackets, and the strings and comments in which brackets do not count. */
const FLOW_TOKEN = /"(?:[^"\\]|\\.)*"|(?<![^\s,:[{])'[^']*'|(?<!\S)#.*|[[\]{}]/g;

/** Finds what may be quoted of a file's lines. The text around a policy can be secret, such as a token on the same line of compact JSON. */
export function quotePolicy(lines: readonly string[], { locate, text }: QuotedPolicy): Quote {
  if (text !== undefined) {
    // Only a block scalar or a here-document has the policy's own lines. Any other string shares its line with unknown text.
    const own = new Set(text.split(/\r\n|\n|\r/).map((line) => line.trim()));
    return (line) => (own.has(lines[line - 1]?.trim() ?? '') ? lines[line - 1] : '');
  }
  const start = locate?.([], 'value');
  if (start === undefined) return () => undefined;
  const [before, first] = splitLine(lines, start);
  const own = selectOwnLines(first, before, (offset) => lines[start.line - 1 + offset]);
  const indent = ONLY_KEY.test(before) ? before : ' '.repeat(start.column - 1);
  return (line) => (line === start.line ? indent + (own[0] ?? '') : own[line - start.line]);
}

function splitLine(lines: readonly string[], { line, column }: Position): [before: string, rest: string] {
  const characters = Array.from(lines[line - 1] ?? '');
  return [characters.slice(0, column - 1).join(''), characters.slice(column - 1).join('')];
}

type GetLine = (offset: number) => string | undefined;

/** Returns the lines of the value that begins with `first`. A string has none, because it can have more than the policy. */
function selectOwnLines(first: string, before: string, getLine: GetLine): string[] {
  if (/^[[{]/.test(first)) return selectFlowLines(first, getLine);
  if (!BLOCK_START.test(first) || !/^[\s-]*$/.test(before)) return [];
  const own = [first];
  const isOwn = (line: string): boolean =>
    BLANK_OR_COMMENT.test(line) || (!line.startsWith('---') && line.search(/\S/) >= before.length);
  for (let line = getLine(1); line !== undefined && isOwn(line); line = getLine(own.length)) own.push(line);
  return own;
}

function selectFlowLines(first: string, getLine: GetLine): string[] {
  const own: string[] = [];
  let depth = 0;
  for (let line: string | undefined = first; line !== undefined; line = getLine(own.length)) {
    for (const { 0: token, index } of line.matchAll(FLOW_TOKEN)) {
      if ('[{'.includes(token)) depth++;
      else if (']}'.includes(token) && --depth === 0) return [...own, line.slice(0, index + 1)];
    }
    own.push(line);
  }
  return own;
}

/** Returns a file's text, in which everything but the policy is blank. */
export function blankAroundPolicy(text: string, policy: QuotedPolicy): string {
  const lines = text.split(/\r\n|\n|\r/);
  const quote = quotePolicy(lines, policy);
  return lines.map((_, index) => quote(index + 1) ?? '').join('\n');
}
