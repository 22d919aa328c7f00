import { getString } from '../../../api/json.ts';
import { ANNOTATION_ACCEPTED_GAPS } from '../../../api/names.ts';
import type { Gap } from './search.ts';

export function readAcceptedGaps(object: unknown): string[] {
  return parseGapIds(getString(object, 'metadata', 'annotations', ANNOTATION_ACCEPTED_GAPS));
}

export function parseGapIds(annotation = ''): string[] {
  return annotation.split(/[\s,]+/).filter((id) => id !== '');
}

export function isGapId(text: string): boolean {
  return /^(?:drops|records)(?:-[a-z]+)*-[0-9a-f]{8}$/.test(text);
}

export function selectUnaccepted(gaps: readonly Gap[], accepted: readonly string[] = []): Gap[] {
  return gaps.filter(({ id }) => !accepted.includes(id));
}

/** Formats the annotation's value that accepts exactly these gaps. */
export function formatGapIds(gaps: readonly Gap[]): string {
  return [...new Set(gaps.map(({ id }) => id))].join(',');
}

/** Formats a line for `metadata.annotations`. */
export function formatAcceptance(gaps: readonly Gap[]): string {
  return `${ANNOTATION_ACCEPTED_GAPS}: "${formatGapIds(gaps)}"`;
}
