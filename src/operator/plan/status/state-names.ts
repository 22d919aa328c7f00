import type { Reason } from '../../../api/reasons.ts';

const FAILED_REASON: Reason = 'RolloutFailed';

/** JSON was released with this spelling of the condition's reason. */
export const FAILED_STATE = 'RollOutFailed';

/** Returns the state that JSON has for the reason of a condition. */
export function toState(reason: string): string {
  return reason === FAILED_REASON ? FAILED_STATE : reason;
}

/** Spells a state as conditions and events do. All text output uses this spelling. */
export function formatState(state: string): string {
  return state === FAILED_STATE ? FAILED_REASON : state;
}
