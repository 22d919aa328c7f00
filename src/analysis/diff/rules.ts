import { normalizeRule } from '../../policy/render/normalize.ts';
import type { PolicyRule } from '../../policy/types.ts';
import { MATCH_FIELDS, diffRuleFields, listValues, type FieldChange } from './fields.ts';

/**
 * An edit to one rule, with zero-based indices into the old and the new list. A `moved` rule is unchanged but was reordered. A `changed`
 * rule was edited, and has `isMoved` set if it was also reordered.
 */
export type RuleEdit =
  | { kind: 'added'; after: number }
  | { kind: 'removed'; before: number }
  | { kind: 'moved'; before: number; after: number }
  | { kind: 'changed'; before: number; after: number; fields: readonly FieldChange[]; isMoved?: true };

interface RulePair {
  before: number;
  after: number;
}

/** The fraction of conditions that an old and a new rule must share to be reported as an edit. Moved rules need a higher fraction. */
const MIN_SIMILARITY = 1 / 3;
const MIN_SIMILARITY_IF_MOVED = 1 / 2;
/** The maximum number of rule comparisons. Any rules left over are reported as removed and added. */
const MAX_COMPARISONS = 200_000;

/**
 * Returns the edits that turn one list of rules into another, with as few moves as possible. Rules are normalized before comparison. The
 * edits follow the new order, and a removed rule stays at its old position. The work is bounded by n log n plus `MAX_COMPARISONS`.
 */
export function diffRules(before: readonly PolicyRule[], after: readonly PolicyRule[]): RuleEdit[] {
  const same = pairEqualRules(before, after);
  const stable = findOrderedPairs(same);
  const stablePairs = new Set(stable);
  const moved = same.filter((pair) => !stablePairs.has(pair));
  const left = withoutPairs({ before: [...before.keys()], after: [...after.keys()] }, same);
  const work = { left: MAX_COMPARISONS };
  const inPlace = groupByGap(stable, left).flatMap((gap) => pairSimilarRules(before, after, gap, work));
  const elsewhere = pairSimilarRules(before, after, withoutPairs(left, inPlace), work, true);
  const unpaired = withoutPairs(left, [...inPlace, ...elsewhere]);
  const describeChange = (pair: RulePair) => {
    const fields = diffRuleFields(before[pair.before] ?? { level: '' }, after[pair.after] ?? { level: '' });
    return { kind: 'changed' as const, ...pair, fields };
  };
  const edits: RuleEdit[] = [
    ...unpaired.before.map((index): RuleEdit => ({ kind: 'removed', before: index })),
    ...unpaired.after.map((index): RuleEdit => ({ kind: 'added', after: index })),
    ...moved.map((pair): RuleEdit => ({ kind: 'moved', ...pair })),
    ...inPlace.map(describeChange),
    ...elsewhere.map((pair): RuleEdit => ({ ...describeChange(pair), isMoved: true })),
  ];
  return sortEdits(edits, [...stable, ...inPlace]);
}

interface RuleIndices {
  before: readonly number[];
  after: readonly number[];
}

function withoutPairs({ before, after }: RuleIndices, pairs: readonly RulePair[]): RuleIndices {
  const taken = {
    before: new Set(pairs.map((pair) => pair.before)),
    after: new Set(pairs.map((pair) => pair.after)),
  };
  return {
    before: before.filter((index) => !taken.before.has(index)),
    after: after.filter((index) => !taken.after.has(index)),
  };
}

/** Pairs up identical rules. Duplicates are paired in the order in which they appear. */
function pairEqualRules(before: readonly PolicyRule[], after: readonly PolicyRule[]): RulePair[] {
  const places = Map.groupBy([...after.entries()].reverse(), ([, rule]) => serializeRule(rule));
  return before.flatMap((rule, index) => {
    const [place] = places.get(serializeRule(rule))?.pop() ?? [];
    return place === undefined ? [] : [{ before: index, after: place }];
  });
}

function serializeRule(rule: PolicyRule): string {
  return JSON.stringify(normalizeRule(rule));
}

/** Returns the longest increasing subsequence: the largest set of pairs that have the same order in both lists. */
function findOrderedPairs(pairs: readonly RulePair[]): RulePair[] {
  /** `ends[n]` is the lowest pair that ends a sequence of length n + 1. `previous` links each pair to its predecessor. */
  const ends: RulePair[] = [];
  const previous = new Map<RulePair, RulePair | undefined>();
  for (const pair of pairs) {
    let [low, high] = [0, ends.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((ends[middle]?.after ?? Infinity) < pair.after) low = middle + 1;
      else high = middle;
    }
    previous.set(pair, ends[low - 1]);
    ends[low] = pair;
  }
  const found: RulePair[] = [];
  for (let pair = ends.at(-1); pair !== undefined; pair = previous.get(pair)) found.push(pair);
  return found.reverse();
}

/** Groups the unmatched rules by their position between the rules that did not move. */
function groupByGap(stable: readonly RulePair[], left: RuleIndices): { before: number[]; after: number[] }[] {
  const gaps = Array.from({ length: stable.length + 1 }, () => ({
    before: [] as number[],
    after: [] as number[],
  }));
  for (const side of ['before', 'after'] as const) {
    let gap = 0;
    for (const index of left[side]) {
      while ((stable[gap]?.[side] ?? Infinity) < index) gap++;
      gaps[gap]?.[side].push(index);
    }
  }
  return gaps;
}

/** Pairs each old rule with the most similar new rule, best match first. Pairs between the same unmoved rules keep their order. */
function pairSimilarRules(
  before: readonly PolicyRule[],
  after: readonly PolicyRule[],
  gap: RuleIndices,
  work: { left: number },
  isElsewhere = false,
): RulePair[] {
  const pairs = gap.before.length * gap.after.length;
  if (pairs > work.left) return [];
  work.left -= pairs;
  const others = gap.after.map((index) => ({ index, conditions: listConditions(after[index]) }));
  const candidates = gap.before.flatMap((ruleIndex, i) => {
    const own = listConditions(before[ruleIndex]);
    return others.map(({ index, conditions }, j) => ({
      before: ruleIndex,
      after: index,
      similarity: computeSimilarity(own, conditions),
      distance: Math.abs(i - j),
    }));
  });
  const threshold = isElsewhere ? MIN_SIMILARITY_IF_MOVED : MIN_SIMILARITY;
  const found: RulePair[] = [];
  for (const { before: one, after: other, similarity } of candidates.sort(
    (a, b) => b.similarity - a.similarity || a.distance - b.distance,
  )) {
    if (similarity < threshold) break;
    const isFree = found.every((pair) =>
      isElsewhere
        ? pair.before !== one && pair.after !== other
        : (pair.before < one && pair.after < other) || (pair.before > one && pair.after > other),
    );
    if (isFree) found.push({ before: one, after: other });
  }
  return found;
}

/** Returns the fraction of conditions that two rules share, from 0 to 1. The level is ignored. */
function computeSimilarity(first: ReadonlySet<string>, other: ReadonlySet<string>): number {
  const common = [...first].filter((condition) => other.has(condition)).length;
  const all = first.size + other.size - common;
  return all === 0 ? 1 : common / all;
}

function listConditions(rule: PolicyRule = { level: '' }): Set<string> {
  return new Set(
    MATCH_FIELDS.flatMap((field) => listValues(rule[field]).map((value) => `${field}=${value}`)),
  );
}

/** Sorts edits by their new position. A removed rule is placed after the unmoved rule (from `anchors`) that used to precede it. */
function sortEdits(edits: readonly RuleEdit[], anchors: readonly RulePair[]): RuleEdit[] {
  const sorted = [...anchors].sort((a, b) => a.before - b.before);
  let next = 0;
  const placed = edits.map((edit) => {
    if (edit.kind !== 'removed') return { edit, place: edit.after, rank: 0, before: 0 };
    while ((sorted[next]?.before ?? Infinity) < edit.before) next++;
    return { edit, place: sorted[next - 1]?.after ?? -1, rank: 1, before: edit.before };
  });
  return placed
    .sort((a, b) => a.place - b.place || a.rank - b.rank || a.before - b.before)
    .map(({ edit }) => edit);
}
