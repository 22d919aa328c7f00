import type { Reason } from '../../../api/reasons.ts';

const FAILED_REASON: Reason = 'RolloutFailed';

/** This spelling differs from the condition's reason, but it has already been released in the JSON output. */
export const FAILED_STATE = 'RollOutFailed';

export function toState(reason: string): string {
  return reason === FAILED_REASON ? FAILED_STATE : reason;
}

/** Converts a state name to the spelling used in conditions, Events and all text output. */
export function formatState(state: string): string {
  return state === FAILED_STATE ? FAILED_REASON : state;
}
