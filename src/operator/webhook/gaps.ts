import { formatAcceptance, selectUnaccepted } from '../../analysis/lint/enforcement/acceptance.ts';
import { findContradiction } from '../../analysis/lint/enforcement/contradiction.ts';
import { describeGap, explainGaps } from '../../analysis/lint/enforcement/describe.ts';
import { findGaps, type Gap } from '../../analysis/lint/enforcement/search.ts';
import type { Profile } from '../../analysis/lint/rule.ts';
import { ANNOTATION_ACCEPTED_GAPS } from '../../api/names.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { type AdmissionResponse, allow, deny } from './review.ts';

/** The values of `details.causes[].reason` in the Status of a denied request. */
export const CONTRADICTION_CAUSE = 'RecordsNothing';
export const GAP_CAUSE = 'UnacceptedGap';

/** These bounds limit each search to about one second. */
const SEARCH_BOUNDS = { maxTotal: 10_000_000 };
/** The API server and Flux cut long messages. */
const MAX_ACCEPTANCE_LENGTH = 2_000;

const LINT_COMMAND = 'kubectl audit-policy lint --fail-on denial';
const SKIPPED = `lint: not enforced completely, because the policy is too large. It may drop security-relevant requests or record credentials. Run ${LINT_COMMAND}.`;

export interface PolicyChange {
  acceptedGaps: readonly string[];
  policy: AuditPolicy;
  /** Returns undefined for a new policy, and if the earlier one was invalid. */
  readBefore: () => AuditPolicy | undefined;
}

/**
 * Denies a change that makes a policy contradict itself, or that opens a gap which the annotation does not accept.
 * @param profiles the lint profiles to enforce. Without them, only a contradiction is denied.
 */
export function admitByGaps(
  { acceptedGaps, policy, readBefore }: PolicyChange,
  profiles: readonly Profile[] | undefined,
): AdmissionResponse {
  const contradiction = findContradiction(policy);
  if (contradiction !== undefined) {
    if (findContradiction(readBefore() ?? {}) !== undefined) return allow();
    const message = `the policy records nothing: ${contradiction}. To turn auditing off on purpose, keep only one rule, with level None.`;
    return { ...deny(message), cause: CONTRADICTION_CAUSE };
  }
  if (profiles === undefined) return allow();
  const whole = findGaps(policy, { profiles, bounds: SEARCH_BOUNDS });
  const [unaccepted] = selectUnaccepted(whole.gaps, acceptedGaps);
  if (unaccepted === undefined && !whole.isUndecided) return allow();
  const before = readBefore();
  const added = before === undefined ? whole : findGaps(policy, { profiles, bounds: SEARCH_BOUNDS, before });
  const denied = selectUnaccepted(added.gaps, acceptedGaps);
  if (denied.length > 0) {
    const kept = whole.gaps.filter(({ id }) => acceptedGaps.includes(id));
    return { ...deny(`${explainGaps(denied)} ${offerAcceptance([...kept, ...denied])}`), cause: GAP_CAUSE };
  }
  if (added.isUndecided || unaccepted === undefined) return allow([SKIPPED]);
  return allow([
    `lint: this edit opens no gap, but the policy could not be created again, because ${describeGap(unaccepted)}. Run ${LINT_COMMAND}.`,
  ]);
}

function offerAcceptance(gaps: readonly Gap[]): string {
  const line = formatAcceptance(gaps);
  return line.length > MAX_ACCEPTANCE_LENGTH
    ? `If this is deliberate, set the annotation ${ANNOTATION_ACCEPTED_GAPS} that ${LINT_COMMAND} prints.`
    : `If this is deliberate, set this annotation in the policy's manifest: ${line}`;
}
