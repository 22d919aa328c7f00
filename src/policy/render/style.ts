import { isBase60Float, resolvePlainScalar } from '../yaml/yaml11-scalar.ts';

export type ScalarStyle = 'plain' | 'single' | 'double' | 'literal';

const SIMPLE_WORD = /^[A-Za-z][A-Za-z0-9./_-]{5,}$/;
const SPECIAL = /[^\n\x20-\x7e\xa0-\ud7ff\ue000-\ufffd]|\ufeff/;
const ANY_BREAK = /[\n\u2028\u2029]/;
const SPACE_THEN_BREAK = / [\n\u2028\u2029]/;
const BREAK_THEN_SPACE = /[\n\u2028\u2029] /;
const INDICATOR = /^(?:---|\.\.\.|[#,[\]{}&*!|>'"%@`]|[?-](?: |$))|:(?: |$)| #/;

/**
 * Chooses the scalar style like yaml.v2 (encode.go `stringv`, emitterc.go `analyze_scalar` and `select_scalar_style`).
 *
 * The encoder prefers literal style for multi-line text, double quotes for text that would parse as another type, and plain style
 * otherwise. If a style cannot represent the text, plain falls back to single quotes, and the other styles to double quotes.
 */
export function scalarStyle(text: string): ScalarStyle {
  // Fast path: YAML 1.1 always parses such a word as a string.
  if (SIMPLE_WORD.test(text)) return 'plain';
  const isSpecial = SPECIAL.test(text) || SPACE_THEN_BREAK.test(text);
  if (isSpecial) return 'double';
  if (text.includes('\n')) return text.endsWith(' ') ? 'double' : 'literal';
  if (parsesAsNonString(text)) return 'double';
  if (BREAK_THEN_SPACE.test(text)) return 'double';
  const isPlain =
    !ANY_BREAK.test(text) && !INDICATOR.test(text) && !text.startsWith(' ') && !text.endsWith(' ');
  return isPlain ? 'plain' : 'single';
}

function parsesAsNonString(text: string): boolean {
  const { kind } = resolvePlainScalar(text);
  return (kind !== 'str' && kind !== 'merge') || isBase60Float(text);
}
