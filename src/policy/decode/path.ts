import { escapeText } from './describe.ts';
import type { Path } from '../yaml/tree.ts';

/** Appends a path to `base` in upstream's notation, such as `rules[0].user`. Keys are untrusted, so they are escaped and truncated. */
export function formatPath(base: string, path: Path): string {
  return path.reduce<string>((text, step) => {
    if (typeof step === 'number') return `${text}[${step}]`;
    return text === '' ? escapeText(step) : `${text}.${escapeText(step)}`;
  }, base);
}
