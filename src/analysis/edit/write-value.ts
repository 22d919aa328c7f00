import { isObject } from '../../api/json.ts';
import { scalarStyle } from '../../policy/render/style.ts';

/** The formatting style of the existing file. New values are written in the same style. */
export interface Style {
  isJson: boolean;
  /** The quote character used by neighboring values, or "" if they are unquoted. */
  quote: string;
  /** The indentation of a list's dashes relative to its key. */
  listIndent: string;
}

/** Lists longer than this are written with one item per line. */
const MAX_INLINE_LENGTH = 80;

export function formatInline(value: unknown, style: Style): string {
  if (typeof value === 'string') return formatString(value, style);
  if (Array.isArray(value)) return `[${value.map((item) => formatInline(item, style)).join(', ')}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([key, item]) => `${formatKey(key, style)}: ${formatInline(item, style)}`,
  );
  return `{${fields.join(', ')}}`;
}

export function formatKey(key: string, style: Style): string {
  return formatString(key, { ...style, quote: '' });
}

function formatString(word: string, { isJson, quote }: Style): string {
  const isPlain = scalarStyle(word) === 'plain' && !/[,[\]{}?]/.test(word);
  if (!isJson && quote === '' && isPlain) return word;
  return quote === "'" && /^[ -&(-~]*$/.test(word) ? `'${word}'` : JSON.stringify(word);
}

/** Formats an item of a block sequence, including its dash. */
export function formatItem(value: unknown, style: Style): string[] {
  const fields = isObject(value) ? Object.entries(value) : [];
  if (fields.length === 0) return [`- ${formatInline(value, style)}`];
  return fields
    .flatMap(([key, item]) => formatField(key, item, style))
    .map((line, i) => `${i === 0 ? '-' : ' '} ${line}`);
}

/** Formats a field of a block mapping. */
export function formatField(key: string, value: unknown, style: Style): string[] {
  const inline = formatInline(value, style);
  if (!Array.isArray(value) || (inline.length <= MAX_INLINE_LENGTH && !value.some(isObject)))
    return [`${formatKey(key, style)}: ${inline}`];
  const items = value.flatMap((item) => formatItem(item, style));
  return [`${formatKey(key, style)}:`, ...items.map((line) => style.listIndent + line)];
}
