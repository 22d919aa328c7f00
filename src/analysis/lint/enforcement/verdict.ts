import type { AuditPolicy } from '../../../policy/types.ts';
import type { Profile } from '../rule.ts';
import { selectUnaccepted } from './acceptance.ts';
import { findContradiction } from './contradiction.ts';
import { describeGap, explainGaps, type RuleFormatter } from './describe.ts';
import { findGaps, type Gap, type GapResult } from './search.ts';

/** These bounds limit each search to about one second. */
const SEARCH_BOUNDS = { maxTotal: 10_000_000 };

/** The stored policy from which a new policy has copied an id. It changes only the explanation. */
export interface Predecessor {
  name: string;
  policy: AuditPolicy;
}

export interface PolicyChange {
  policy: AuditPolicy;
  acceptedGaps?: readonly string[] | undefined;
  /** Returns undefined for a new policy, and if the earlier one was invalid. */
  readBefore?: () => AuditPolicy | undefined;
  predecessor?: Predecessor | undefined;
}

/** `acceptable` lists the gaps of an annotation that would admit the policy. No annotation admits a contradiction. */
export type Verdict =
  { isDenied: false; warning?: string } | { isDenied: true; message: string; acceptable?: Gap[] };

/**
 * The one verdict of the webhook, `lint`, `diff -f` and `check`. It denies a change that makes a policy contradict itself, or that opens a
 * gap which the annotation does not accept.
 * @param profiles the lint profiles to enforce. Without them, only a contradiction is denied.
 */
export function judgePolicy(
  { acceptedGaps = [], policy, predecessor, readBefore }: PolicyChange,
  profiles: readonly Profile[] | undefined,
  formatName?: RuleFormatter,
): Verdict {
  const contradiction = findContradiction(policy);
  if (contradiction !== undefined && findContradiction(readBefore?.() ?? {}) === undefined)
    return {
      isDenied: true,
      message: `the policy records nothing: ${contradiction}. To turn auditing off on purpose, keep only one rule, with level None${profiles ? ', and accept that gap' : ''}.`,
    };
  if (contradiction !== undefined || profiles === undefined) return { isDenied: false };

  const search = (before?: AuditPolicy) => findGaps(policy, { profiles, bounds: SEARCH_BOUNDS, before });
  const whole = search();
  const [unaccepted] = selectUnaccepted(whole.gaps, acceptedGaps);
  if (unaccepted === undefined && !whole.isUndecided) return { isDenied: false };

  const before = readBefore?.();
  const added = before ? search(before) : whole;
  const denied = selectUnaccepted(added.gaps, acceptedGaps);
  if (denied.length === 0)
    return { isDenied: false, warning: describeLeftover(added.isUndecided ? undefined : unaccepted) };
  const comparison =
    predecessor && !before ? explainNews(predecessor, search(predecessor.policy), formatName) : undefined;
  return {
    isDenied: true,
    message: comparison ?? explainGaps(denied, formatName),
    acceptable: [...whole.gaps.filter(({ id }) => acceptedGaps.includes(id)), ...denied],
  };
}

function describeLeftover(gap: Gap | undefined): string {
  return gap
    ? `this edit opens no gap, but the policy could not be created again, because ${describeGap(gap)}.`
    : 'not enforced completely, because the policy is too large. It may drop security-relevant requests or record credentials.';
}

/** Returns undefined if the comparison is incomplete. */
function explainNews(
  { name }: Predecessor,
  { gaps, isUndecided }: GapResult,
  formatName?: RuleFormatter,
): string | undefined {
  if (isUndecided) return undefined;
  return gaps.length > 0
    ? `unlike in the stored policy "${name}", ${explainGaps(gaps, formatName)}`
    : `nothing more is lost than in the stored policy "${name}", and only the id of its gaps changes.`;
}
