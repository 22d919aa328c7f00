import { adviseOnLookalike, describeLookalike, findLookalike } from '../characters.ts';
import { isGoPrintable } from '../go-printable.ts';
import type { ProblemCode } from '../problem.ts';

const MAX_QUOTED = 80;
/** The pattern stops at the next opening delimiter, so matching takes linear time even with thousands of unclosed delimiters. */
const PLACEHOLDER =
  /[$%]\{(?:(?![$%]\{)[^}]){0,200}\}|\{[{%#](?:(?!\{[{%#]).){0,200}?[}%#]\}|<%(?:(?!<%).){0,200}?%>/su;
/** Only unindented lines match, because an indented line could be valid content of a block scalar. */
const TEMPLATE_LINE = /^(?:\{[{%#]|<%)/m;
/** Identifies the template language from a placeholder's opening delimiter. The first match wins. */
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
 * Quotes user input safely for terminals and logs. Unprintable characters, including line breaks and bidirectional marks, are escaped as
 * `\u{...}`, and the result is truncated to 80 characters.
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

/** Like `quote`, but without the surrounding quotes, for use in field paths. */
export function escapeText(text: string): string {
  return quote(text).slice(1, -1);
}

function escapeCharacter(character: string): string {
  if (character === '"' || character === '\\') return `\\${character}`;
  const point = character.codePointAt(0) ?? 0;
  return isGoPrintable(point) ? character : `\\u{${point.toString(16)}}`;
}

/** Describes a JSON value for an error message, as in `the string "admin"` or `a list`. */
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

/** Returns the first unexpanded shell or template placeholder: `${...}`, `{{...}}`, `{%...%}` or `<%...%>`. */
export function findPlaceholder(text: string): string | undefined {
  return PLACEHOLDER.exec(text.slice(0, 4096))?.[0];
}

export function describePlaceholder(placeholder: string): string {
  const [, language = ''] = TEMPLATE_LANGUAGES.find(([mark]) => mark.test(placeholder)) ?? [];
  return (
    `${quote(placeholder)} is a placeholder that was never filled in: this text is a template (of ${language}), ` +
    'not a policy. Render it first'
  );
}

/** Matches a name with stray spaces after its colons, as in `userGroups: system: nodes` or `- system: node: a`. */
const SPACED_NAME =
  /(?:\b(?:users|userGroups|resourceNames): +(?:\[ *)?(?!name:)|(?=\b(?:system|kubeadm): ))((?:[\w.-]+: +)+[\w.@/-]+)/;
const CODE_BLOCK = /^(?:`{3,}|~{3,}).*/m;
/** Matches quoted strings, comments and apostrophes. Lookalike characters in those places cannot cause a syntax error. */
const STRING_OR_COMMENT = /"[^"\n]*"|'[^'\n]*'|(?<=[ \t])#.*|^#.*|(?<=\p{L})’(?=\p{L})/gu;

/** Non-YAML text that is often copied along with a policy, such as template or shell syntax. */
export interface NonYamlText {
  code: ProblemCode;
  message: string;
  offset: number;
}

/** Checks whether the syntax error at `offset` was caused by a surrounding template, Markdown block or shell script. */
export function findNonYamlText(text: string, offset: number): NonYamlText | undefined {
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

/** Reports whether YAML would parse the line as the start of a multi-line scalar because a lookalike character replaced `-` or `:`. */
function startsMultilineScalar(line: string): boolean {
  const index = findLookalike(line);
  return index >= 0 && (/^\s*$|[:-]$/.test(line.slice(0, index)) || line.charAt(index) === '：');
}

/** Finds a lookalike character on this line or the previous one that explains the syntax error. */
function findLookalikeError(text: string, start: number, line: string): NonYamlText | undefined {
  const before = text.lastIndexOf('\n', start - 2) + 1;
  const previous = blankOutStrings(start === 0 ? '' : text.slice(before, start - 1));
  const [code, offset] = startsMultilineScalar(previous)
    ? [previous, before]
    : [blankOutStrings(line), start];
  const advice = adviseOnLookalike(code);
  if (advice === undefined) return undefined;
  return {
    code: 'SyntaxError',
    message: `not readable as YAML: ${advice}`,
    offset: offset + findLookalike(code),
  };
}
