import { type PolicyContent, readPolicyFile, locateRules } from '../../policy/content.ts';
import { type Problem, formatProblemLine } from '../../policy/problem.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { cutString, printableLine } from '../../text/escape.ts';

/**
 * The least that every policy must record. It is a policy itself: the first rule that matches a request says how much. A rule at
 * level None exempts its requests, and so does the end of the rules.
 */
export interface Minimum {
  policy: AuditPolicy;
  /** For each rule, the comment above it. */
  reasons: readonly string[];
  /** Whether it is the key `warn` of the ConfigMap. */
  isWarning?: boolean;
}

const MAX_REASON_LENGTH = 200;

/** Reads a policy file as a minimum. */
export function readMinimum(text: string): { minimum?: Minimum; problems: readonly Problem[] } {
  const content = readPolicyFile(text);
  const minimum = toMinimum(content, text);
  return { ...(minimum && { minimum }), problems: content.problems };
}

/** @param text in which `content` has its lines */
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
  return { policy: content.accepted.policy, reasons };
}

/** The keys of the ConfigMap with the platform's minimum. */
export const MINIMUM_KEYS = ['refuse', 'warn'] as const;
/** A larger minimum would leave the webhook's search too little work for the policy. */
const MAX_RULES = 100;
const MAX_BYTES = 64 * 1024;

/** Reads a key of that ConfigMap as the webhook does. Returns the minimum, or the reason why the key is ignored. */
export function readMinimumKey(key: string, text: string): Minimum | string {
  if (!MINIMUM_KEYS.some((known) => known === key)) return 'only the keys "warn" and "refuse" are read';
  if (Buffer.byteLength(text) > MAX_BYTES) return `it is larger than ${MAX_BYTES / 1024} KiB`;
  const { minimum, problems } = readMinimum(text);
  const error = problems.find(({ severity }) => severity === 'error');
  if (minimum === undefined) return error === undefined ? 'it is not a policy' : formatProblemLine(error);
  return minimum.reasons.length > MAX_RULES ? `it has more than ${MAX_RULES} rules` : minimum;
}
