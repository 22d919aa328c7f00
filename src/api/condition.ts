import { cutString, MAX_MESSAGE_LENGTH } from '../text/escape.ts';
import { at, isObject, getShortString, getList, getNumber, getString } from './json.ts';

/** A `metav1.Condition`. */
export interface Condition {
  type: string;
  status: 'True' | 'False' | 'Unknown';
  reason: string;
  message: string;
  /** An RFC 3339 timestamp that changes only when the status changes. */
  lastTransitionTime: string;
  observedGeneration?: number;
  /** The content of the condition `WAITING_CONDITION`, which is written together with this one. */
  wait?: Pick<Condition, 'reason' | 'message'>;
  /** The content of the condition `FACTS_CONDITION`, which is also written together with this one. */
  facts?: WaitFacts;
}

/** What the message of a waiting cluster says, in a form that programs can read. */
export interface WaitFacts {
  /** The revision that waits, or `none` for a removal. */
  hash: string;
  /** True if a cluster of the canary wave has the revision and is not working, so that forcing the revision could break this cluster too. */
  isRevisionSuspect: boolean;
  /** True if the cluster runs without a policy while it waits. */
  isUnaudited: boolean;
  /** True if the cluster is new, and had to start without its policy. */
  hasStartedUnaudited: boolean;
}

/** A condition without `lastTransitionTime`, which is added by `stampCondition`. */
export type ConditionContent = Omit<Condition, 'lastTransitionTime'>;

/** Reports whether two conditions are equal, ignoring their transition times. */
export function isSameCondition(a: ConditionContent, b: ConditionContent): boolean {
  return (
    a.type === b.type &&
    a.status === b.status &&
    a.reason === b.reason &&
    a.message === b.message &&
    a.wait?.reason === b.wait?.reason &&
    formatFacts(a.facts) === formatFacts(b.facts) &&
    a.observedGeneration === b.observedGeneration
  );
}

/** Adds `lastTransitionTime` to a condition. The previous timestamp is kept unless the status has changed. */
export function stampCondition(
  before: Condition | undefined,
  next: ConditionContent,
  nowMs: number,
): Condition {
  const lastTransitionTime =
    before?.status === next.status
      ? before.lastTransitionTime
      : new Date(nowMs).toISOString().replace(/\.\d+Z$/, 'Z');
  return { ...next, lastTransitionTime };
}

export function readCondition(raw: unknown): Condition | undefined {
  if (!isObject(raw)) return undefined;
  const status = getString(raw, 'status');
  const observedGeneration = getNumber(raw, 'observedGeneration');
  return {
    type: getShortString(raw, 'type') ?? '',
    status: status === 'True' || status === 'False' ? status : 'Unknown',
    reason: getShortString(raw, 'reason') ?? '',
    // Keep one character more than the longest message the operator writes, so a truncated message never matches an expected one.
    message: cutString(getString(raw, 'message') ?? '', MAX_MESSAGE_LENGTH + 1),
    lastTransitionTime: getShortString(raw, 'lastTransitionTime') ?? '',
    ...(observedGeneration !== undefined ? { observedGeneration } : {}),
  };
}

export function readConditions(object: unknown): Condition[] {
  return getList(object, 'status', 'conditions').flatMap((raw) => readCondition(raw) ?? []);
}

/**
 * Tells programs what a change waits for, where one released reason covers several waits. A new reason would break the alerts and scripts
 * that use the old one. The message is empty, or the time at which the wait ends (RFC 3339).
 */
export const WAITING_CONDITION = 'ClusterAuditPolicyWaiting';

/** Has the `WaitFacts` as JSON in its message. They need a condition, because KCM's CRD prunes every other field of the status. */
export const FACTS_CONDITION = 'ClusterAuditPolicyFacts';

/** Returns the entries of `status.conditions` that store a condition. */
export function splitCondition({ facts, wait, ...condition }: Condition): Condition[] {
  const added = { ...condition, status: 'True' } as const;
  return [
    condition,
    ...(wait ? [{ ...added, type: WAITING_CONDITION, ...wait }] : []),
    ...(facts ? [{ ...added, type: FACTS_CONDITION, reason: 'Reported', message: formatFacts(facts) }] : []),
  ];
}

/** The reverse of `splitCondition`. An older operator may have left the added entries behind, so all must have the same timestamp. */
export function joinCondition(
  condition: Condition | undefined,
  ...added: (Condition | undefined)[]
): Condition | undefined {
  if (condition === undefined) return undefined;
  const find = (type: string) =>
    added.find((each) => each?.type === type && each.lastTransitionTime === condition.lastTransitionTime);
  const [waiting, facts] = [find(WAITING_CONDITION), parseFacts(find(FACTS_CONDITION)?.message)];
  return {
    ...condition,
    ...(waiting && { wait: { reason: waiting.reason, message: waiting.message } }),
    ...(facts && { facts }),
  };
}

const FLAGS = ['isRevisionSuspect', 'isUnaudited', 'hasStartedUnaudited'] as const;

function formatFacts(facts: WaitFacts | undefined): string {
  return facts ? JSON.stringify(facts, ['hash', ...FLAGS]) : '';
}

/** Returns undefined unless every fact is there, so that a missing fact is never taken for false. */
function parseFacts(text: string | undefined): WaitFacts | undefined {
  if (text === undefined) return undefined;
  try {
    const raw: unknown = JSON.parse(text);
    const hash = getShortString(raw, 'hash');
    const isComplete = hash !== undefined && FLAGS.every((name) => typeof at(raw, name) === 'boolean');
    return isComplete
      ? ({ hash, ...Object.fromEntries(FLAGS.map((name) => [name, at(raw, name)])) } as WaitFacts)
      : undefined;
  } catch {
    return undefined;
  }
}
