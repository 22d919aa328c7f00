import { cutString, MAX_MESSAGE_LENGTH } from '../text/escape.ts';
import { isObject, getShortString, getList, getNumber, getString } from './json.ts';

/** A `metav1.Condition`. */
export interface Condition {
  type: string;
  status: 'True' | 'False' | 'Unknown';
  reason: string;
  message: string;
  /** An RFC 3339 timestamp that changes only when the status changes. */
  lastTransitionTime: string;
  observedGeneration?: number;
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
