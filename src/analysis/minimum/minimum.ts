import { type PolicyContent, readPolicyFile, locateRules } from '../../policy/content.ts';
import { type Problem, formatProblemLine } from '../../policy/problem.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { cutString, printableLine } from '../../text/escape.ts';

/**
 * A minimum policy defines what every other policy must log. It is written as an audit policy, and the first matching rule sets the
 * required level. Requests are exempt if they match a rule at level None or do not match any rule.
 */
export interface Minimum {
  policy: AuditPolicy;
  /** The comment above each rule. Messages quote it as the reason for the requirement. */
  reasons: readonly string[];
  /** The comment lines at the top of the file, if any. In the built-in minimum policies, they explain the limits of audit logging. */
  preamble?: readonly string[];
  /** Whether the minimum comes from the ConfigMap's `warn` key. */
  isWarning?: boolean;
}

const MAX_REASON_LENGTH = 200;

export function readMinimum(text: string): { minimum?: Minimum; problems: readonly Problem[] } {
  const content = readPolicyFile(text);
  const minimum = toMinimum(content, text);
  return { ...(minimum && { minimum }), problems: content.problems };
}

/** @param text the source text that the positions in `content` refer to */
export function toMinimum(content: PolicyContent, text: string): Minimum | undefined {
  if (content.accepted === undefined) return undefined;
  const lines = text.split(/\r\n|\r|\n/).map((line) => line.trim());
  const reasons = locateRules(content).map((line = 1, index) => {
    const first = lines.slice(0, line - 1).findLastIndex((above) => !above.startsWith('#')) + 1;
    const comment = lines.slice(first, line - 1).map((above) => above.replace(/^#+/, '').trim());
    const reason = comment.join(' ').trim().replace(/\.$/, '');
    return reason === ''
      ? `rule ${index + 1} of the minimum`
      : printableLine(cutString(reason, MAX_REASON_LENGTH));
  });
  const preamble = lines.slice(
    0,
    lines.findIndex((line) => !line.startsWith('#')),
  );
  return { policy: content.accepted.policy, reasons, ...(preamble.length > 0 && { preamble }) };
}

/** The keys that are read from the ConfigMap that holds the platform's minimum policies. */
export const MINIMUM_KEYS = ['refuse', 'warn'] as const;
/** A minimum policy with more rules would use up too much of the webhook's search budget. */
const MAX_RULES = 100;
const MAX_BYTES = 64 * 1024;

/** Parses one ConfigMap key the way the webhook does. Returns the minimum policy, or the reason why the key is ignored. */
export function readMinimumKey(key: string, text: string): Minimum | string {
  if (!MINIMUM_KEYS.some((known) => known === key)) return 'only the keys "warn" and "refuse" are read';
  const excess = describeExcess(text);
  if (excess !== undefined) return excess;
  const { minimum, problems } = readMinimum(text);
  const error = problems.find(({ severity }) => severity === 'error');
  if (minimum === undefined) return error === undefined ? 'it is not a policy' : formatProblemLine(error);
  return describeExcess(text, minimum) ?? minimum;
}

/** Returns the reason why a minimum is too large for the webhook. Without `minimum`, only the size of the text is checked. */
export function describeExcess(text: string, minimum?: Minimum): string | undefined {
  if (Buffer.byteLength(text) > MAX_BYTES) return `it is larger than ${MAX_BYTES / 1024} KiB`;
  return minimum && minimum.reasons.length > MAX_RULES ? `it has more than ${MAX_RULES} rules` : undefined;
}
