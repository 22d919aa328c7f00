import { distance } from 'fastest-levenshtein';
import { stripLookalikes } from './characters.ts';

/** Longer words are no typing errors, and comparing them takes time in proportion to both lengths. */
const MAX_WORD_LENGTH = 40;

/**
 * Returns the candidate that the user probably meant. Differences in case, spaces, `-` and `_` do not count;
 * otherwise the closest candidate by Levenshtein distance wins, if at most 40 % of the longer word differ. Undefined
 * if nothing is close, or if the word is a candidate itself.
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
    // The difference in length is the minimum number of edits.
    if (Math.abs(plain.length - other.length) > allowed) continue;
    const edits = distance(plain, other);
    if (edits <= allowed && edits < (best?.edits ?? Infinity)) best = { candidate, edits };
  }
  return best?.candidate;
}

/**
 * Whether a word can only be a misspelling of another one. Near words can mean the opposite, as `emitStages` and `noNamespaces`
 * do, so the first letter must be right and at most one letter too many.
 */
export function isTypo(word: string, intended: string): boolean {
  const [one, other] = [normalise(stripLookalikes(word)), normalise(intended)];
  return one.startsWith(other.charAt(0)) && one.length <= other.length + 1 && distance(one, other) <= 2;
}

/** Removes differences in case, spaces, `-` and `_`. */
export function normalise(word: string): string {
  return word.toLowerCase().replaceAll(/[\s_-]/g, '');
}
