import { type Minimum, MINIMUM_KEYS, readMinimumKey } from '../../analysis/minimum/minimum.ts';
import { checkMinimum, type Shortfall, describeShortfall } from '../../analysis/minimum/search.ts';
import { MINIMUM_CONFIG_MAP } from '../../api/names.ts';
import { readClusterAuditPolicy } from '../plan/objects/audit-policy.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { count } from '../../text/format.ts';
import { readRequestedRevision } from './known-revisions.ts';
import type { PolicyResponse } from './policy.ts';
import {
  type AdmissionRequest,
  type AdmissionResponse,
  allow,
  isBeingDeleted,
  isSpecChange,
  deny,
} from './review.ts';

/** The parsed ConfigMap of minimum audit requirements. This is plain data, so it can be posted to a worker thread. */
export interface Minimums {
  refuse?: Minimum;
  warn?: Minimum;
  /** Explains why each ignored key is invalid. */
  problems: readonly string[];
  /** True if the requirements under `refuse` are unknown. The webhook then only warns, but the controller starts no new revision. */
  isUnreadable?: boolean;
}

/** Parses the ConfigMap's data. Invalid keys are ignored, so that a mistake in the ConfigMap does not block any requests. */
export function readMinimums(data: Readonly<Record<string, string>>): Minimums {
  const minimums: Minimums & { problems: string[] } = { problems: [] };
  for (const [name, text] of Object.entries(data)) {
    const key = MINIMUM_KEYS.find((known) => known === name);
    const result = readMinimumKey(name, text);
    if (typeof result === 'string')
      minimums.problems.push(`key "${name}" of ConfigMap ${MINIMUM_CONFIG_MAP} is ignored: ${result}`);
    else if (key !== undefined) minimums[key] = result;
  }
  return { ...minimums, ...('refuse' in data && !minimums.refuse && { isUnreadable: true }) };
}

/** The value of `details.causes[].reason` in the Status of a denied request. */
export const MINIMUM_CAUSE = 'BelowMinimum';
const BELOW_MINIMUM = "the policy records less than the platform's minimum";
export const UNDECIDED_MESSAGE =
  'minimum: the comparison reached its work limit, so the policy may record too little. Merge or remove rules.';

/** These bounds limit each search to about one second. */
const SEARCH_BOUNDS = { maxTotal: 10_000_000 };
/**
 * The API server truncates warnings once they exceed 4,096 characters in total:
 * https://github.com/kubernetes/apiserver/blob/24a394e516bfda066d7e2221d7d92c052de27c54/pkg/endpoints/filters/warning.go#L40
 */
const MAX_REQUIREMENT_WARNINGS = 5;

/** Denies a policy that does not meet the `refuse` requirements, and warns about one that does not meet the `warn` requirements. */
export function admitByMinimums(request: AdmissionRequest, minimums: Minimums): PolicyResponse {
  if (isBeingDeleted(request.object) || !isSpecChange(request)) return allow();
  const object = readClusterAuditPolicy(request.object);
  const { accepted } = object.content;
  const response = accepted ? compareWithMinimums(accepted.policy, minimums) : allow();
  if (response.allowed) return response;
  return { ...response, waivable: { ...readRequestedRevision(request, object), warnings: [] } };
}

export function compareWithMinimums(policy: AuditPolicy, minimums: Minimums): AdmissionResponse {
  const search = (minimum: Minimum | undefined) =>
    minimum === undefined
      ? { shortfalls: [], isUndecided: false }
      : checkMinimum(minimum, policy, { bounds: SEARCH_BOUNDS });
  const enforced = search(minimums.refuse);
  const [first, ...others] = dedupeByReason(enforced.shortfalls);
  if (first !== undefined) {
    const more = others.length > 0 ? ` (and ${count(others.length, 'more requirement')})` : '';
    return {
      ...deny(`${BELOW_MINIMUM}: ${describeShortfall(first)}${more}`),
      cause: MINIMUM_CAUSE,
    };
  }
  if (enforced.isUndecided) return deny(UNDECIDED_MESSAGE);
  const advised = search(minimums.warn);
  const unmet = dedupeByReason(advised.shortfalls);
  const hidden = unmet.length - MAX_REQUIREMENT_WARNINGS;
  return allow([
    ...minimums.problems.map((problem) => `minimum: ${problem}`),
    ...unmet
      .slice(0, MAX_REQUIREMENT_WARNINGS)
      .map((shortfall) => `${BELOW_MINIMUM}: ${describeShortfall(shortfall)}`),
    ...(hidden > 0 ? [`minimum: the policy fails ${count(hidden, 'more requirement')}`] : []),
    ...(advised.isUndecided ? [UNDECIDED_MESSAGE] : []),
  ]);
}

function dedupeByReason(shortfalls: readonly Shortfall[]): Shortfall[] {
  const reasons = shortfalls.map(({ reason }) => reason);
  return shortfalls.filter(({ reason }, index) => reasons.indexOf(reason) === index);
}
