import { adviseOnLookalike, describeLookalike, findLookalike } from '../characters.ts';
import { isGoPrintable } from '../go-printable.ts';
import type { ProblemCode } from '../problem.ts';

const MAX_QUOTED = 80;
/** Stops at the next opening, so that thousands of them without an end are read once. */
const PLACEHOLDER =
  /[$%]\{(?:(?![$%]\{)[^}]){0,200}\}|\{[{%#](?:(?!\{[{%#]).){0,200}?[}%#]\}|<%(?:(?!<%).){0,200}?%>/su;
/** Unindented, so that it is no part of a text in a block, where both are right. */
const TEMPLATE_LINE = /^(?:\{[{%#]|<%)/m;
/** The languages of templates, by the marks that begin a placeholder. The first match counts. */
const TEMPLATE_LANGUAGES: readonly (readonly [RegExp, string])[] = [
  [/^<%-?\s*\||^<%.*\$\w/s, 'Puppet (EPP)'],
  [/^<%/, 'ERB'],
  [/^\{\{(?:[#^>&{!]|\/\w)/, 'Mustache'],
  [/^\{\{/, 'Helm, Ansible or Mustache'],
  [/^\{/, 'Ansible'],
  [/^%/, 'Terraform'],
  [/^\$/, 'a shell script or Terraform'],
];
const HEREDOC = /^\w[^:\n]*<<-?[ \t]*["']?[A-Za-z_]+.*|^[A-Z][A-Z_]{2,}(?=[ \t\r]*$)/m;

/**
 * A text from a user in quotes, fit for terminals and logs: what is not printable (control characters, line breaks, marks that
 * turn the direction of writing) is escaped as `\u{...}`, and more than 80 characters are cut.
 */
export function quote(text: string): string {
  if (text.length <= MAX_QUOTED && /^[ !#-[\]-~]*$/.test(text)) return `"${text}"`;
  let quoted = '';
  let length = 0;
  for (const character of text) {
    if (++length > MAX_QUOTED) return `"${quoted}…"`;
    quoted += escapeCharacter(character);
  }
  return `"${quoted}"`;
}

/** As `quote`, without the quotes: for names within a path. */
export function escapeText(text: string): string {
  return quote(text).slice(1, -1);
}

function escapeCharacter(character: string): string {
  if (character === '"' || character === '\\') return `\\${character}`;
  const point = character.codePointAt(0) ?? 0;
  return isGoPrintable(point) ? character : `\\u{${point.toString(16)}}`;
}

/** Describes a JSON value, for "found ...": `the string "admin"`, `a list`. */
export function describe(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (typeof value === 'string') {
    const lookalike = describeLookalike(value);
    return value === ''
      ? 'an empty string'
      : `the string ${quote(value)}${lookalike === undefined ? '' : ` with ${lookalike}`}`;
  }
  if (typeof value === 'number') return `the number ${value}`;
  if (typeof value === 'boolean') return `the boolean ${String(value)}`;
  return typeof value === 'object' ? 'an object' : 'nothing';
}

/** The first `${...}`, `{{...}}`, `{%...%}` or `<%...%>` of a text: what a shell script or a template engine was to fill in. */
export function findPlaceholder(text: string): string | undefined {
  return PLACEHOLDER.exec(text.slice(0, 4096))?.[0];
}

/** Returns the message about a placeholder. */
export function describePlaceholder(placeholder: string): string {
  const [, language = ''] = TEMPLATE_LANGUAGES.find(([mark]) => mark.test(placeholder)) ?? [];
  return (
    `${quote(placeholder)} is a placeholder that was never filled in: this text is a template (of ${language}), ` +
    'not a policy. Render it first'
  );
}

/** `userGroups: system: nodes`, `- system: node: a`. */
const SPACED_NAME =
  /(?:\b(?:users|userGroups|resourceNames): +(?:\[ *)?(?!name:)|(?=\b(?:system|kubeadm): ))((?:[\w.-]+: +)+[\w.@/-]+)/;
const CODE_BLOCK = /^(?:`{3,}|~{3,}).*/m;
/** Texts in ordinary quotes, comments and apostrophes: there, any character is readable. */
const STRING_OR_COMMENT = /"[^"\n]*"|'[^'\n]*'|(?<=[ \t])#.*|^#.*|(?<=\p{L})’(?=\p{L})/gu;

/** Text that is no YAML, but often stands around it. */
export interface ForeignText {
  code: ProblemCode;
  message: string;
  offset: number;
}

/** Finds the template or the shell script to which a text belongs that is not readable at `offset`. */
export function findForeignText(text: string, offset: number): ForeignText | undefined {
  const start = Math.max(text.lastIndexOf('\n', Math.max(0, offset - 1)) + 1, offset - 1000);
  const [line = ''] = text.slice(start, offset + 1000).split('\n', 1);
  const templateStart = text.search(TEMPLATE_LINE);
  const inLine = findPlaceholder(line);
  const placeholder = inLine ?? (templateStart < 0 ? undefined : findPlaceholder(text.slice(templateStart)));
  if (placeholder !== undefined)
    return {
      code: 'UnsubstitutedPlaceholder',
      message: describePlaceholder(placeholder),
      offset: inLine === undefined ? templateStart : offset,
    };
  const marks = CODE_BLOCK.exec(line.trimStart()) ?? CODE_BLOCK.exec(text);
  if (marks !== null)
    return {
      code: 'SyntaxError',
      message: `${quote(marks[0])} marks a code block of Markdown. Keep only the policy`,
      offset: marks.input === text ? marks.index : offset,
    };
  const lookalike = findLookalikeError(text, start, line);
  if (lookalike !== undefined) return lookalike;
  const [, name] = SPACED_NAME.exec(line) ?? [];
  if (name !== undefined)
    return {
      code: 'SyntaxError',
      message: `not readable as YAML: write ${name.replaceAll(/: +/g, ':')}, without a space after a colon`,
      offset,
    };
  const leftover = HEREDOC.exec(line.trimStart()) ?? HEREDOC.exec(text);
  if (leftover === null) return undefined;
  return {
    code: 'SyntaxError',
    message: `${quote(leftover[0])} is left over from a shell script (a here-document). Keep only the policy`,
    offset: leftover.input === text ? leftover.index : offset,
  };
}

function blankOutStrings(line: string): string {
  return line.replaceAll(STRING_OR_COMMENT, (any) => ' '.repeat(any.length));
}

/** Whether a copied character stands for a mark of YAML, so that the line is part of a text that goes on in the next one. */
function isContinued(line: string): boolean {
  const index = findLookalike(line);
  return index >= 0 && (/^\s*$|[:-]$/.test(line.slice(0, index)) || line.charAt(index) === '：');
}

/** Finds characters of chats and web pages that made a line unreadable, or the line before it. */
function findLookalikeError(text: string, start: number, line: string): ForeignText | undefined {
  const before = text.lastIndexOf('\n', start - 2) + 1;
  const previous = blankOutStrings(start === 0 ? '' : text.slice(before, start - 1));
  const [code, offset] = isContinued(previous) ? [previous, before] : [blankOutStrings(line), start];
  const advice = adviseOnLookalike(code);
  if (advice === undefined) return undefined;
  return {
    code: 'SyntaxError',
    message: `not readable as YAML: ${advice}`,
    offset: offset + findLookalike(code),
  };
}
