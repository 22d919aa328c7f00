import { cutString, MAX_MESSAGE_LENGTH } from '../text/escape.ts';
import { isObject, getShortString, getList, getNumber, getString } from './json.ts';

/** A condition of metav1. */
export interface Condition {
  type: string;
  status: 'True' | 'False' | 'Unknown';
  reason: string;
  message: string;
  /** RFC 3339; changes only when the status does. */
  lastTransitionTime: string;
  observedGeneration?: number;
}

/** A condition as a plan writes it; `transition` adds the time. */
export type ConditionContent = Omit<Condition, 'lastTransitionTime'>;

/** Reports whether two conditions are the same, apart from their transition times. */
export function isSameCondition(a: ConditionContent, b: ConditionContent): boolean {
  return (
    a.type === b.type &&
    a.status === b.status &&
    a.reason === b.reason &&
    a.message === b.message &&
    a.observedGeneration === b.observedGeneration
  );
}

/** Returns the condition to write after `before`, at `nowMs` (epoch). The transition time changes only with the status. */
export function transition(before: Condition | undefined, next: ConditionContent, nowMs: number): Condition {
  const lastTransitionTime =
    before?.status === next.status
      ? before.lastTransitionTime
      : new Date(nowMs).toISOString().replace(/\.\d+Z$/, 'Z');
  return { ...next, lastTransitionTime };
}

/** Reads one entry of a `conditions` list; undefined when it is not an object. */
export function readCondition(raw: unknown): Condition | undefined {
  if (!isObject(raw)) return undefined;
  const status = getString(raw, 'status');
  const observedGeneration = getNumber(raw, 'observedGeneration');
  return {
    type: getShortString(raw, 'type') ?? '',
    status: status === 'True' || status === 'False' ? status : 'Unknown',
    reason: getShortString(raw, 'reason') ?? '',
    // One character more than our own messages have, so that a cut message differs from them.
    message: cutString(getString(raw, 'message') ?? '', MAX_MESSAGE_LENGTH + 1),
    lastTransitionTime: getShortString(raw, 'lastTransitionTime') ?? '',
    ...(observedGeneration !== undefined ? { observedGeneration } : {}),
  };
}

/** Reads the `status.conditions` of an object. */
export function readConditions(object: unknown): Condition[] {
  return getList(object, 'status', 'conditions').flatMap((raw) => readCondition(raw) ?? []);
}
