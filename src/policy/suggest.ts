import { distance } from 'fastest-levenshtein';
import { stripLookalikes } from './characters.ts';

/** Longer words are skipped, because they are unlikely to be typos and computing the edit distance takes quadratic time. */
const MAX_WORD_LENGTH = 40;

/**
 * Returns the candidate with the smallest Levenshtein distance, ignoring case, spaces, `-` and `_`. At most 40% of the longer word may
 * differ. Returns undefined if no candidate is close enough, or if the word is itself a candidate.
 */
export function findClosest(word: string, candidates: Iterable<string>): string | undefined {
  if (word.length > MAX_WORD_LENGTH) return undefined;
  const plain = normalise(word);
  let best: { candidate: string; edits: number } | undefined;
  for (const candidate of candidates) {
    if (candidate === word) return undefined;
    const other = normalise(candidate);
    if (other === plain) return candidate;
    const allowed = Math.floor(Math.max(plain.length, other.length) * 0.4);
    // The difference in length is a lower bound for the edit distance.
    if (Math.abs(plain.length - other.length) > allowed) continue;
    const edits = distance(plain, other);
    if (edits <= allowed && edits < (best?.edits ?? Infinity)) best = { candidate, edits };
  }
  return best?.candidate;
}

/**
 * Reports whether a word is clearly a typo. The first letter must match and at most one extra letter is allowed, because similar words such
 * as `emitStages` or `noNamespaces` can have the opposite meaning.
 */
export function isTypo(word: string, intended: string): boolean {
  const [first, other] = [normalise(stripLookalikes(word)), normalise(intended)];
  return first.startsWith(other.charAt(0)) && first.length <= other.length + 1 && distance(first, other) <= 2;
}

export function normalise(word: string): string {
  return word.toLowerCase().replaceAll(/[\s_-]/g, '');
}
