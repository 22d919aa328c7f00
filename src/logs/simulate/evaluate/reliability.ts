import type { Change, Comparison, PolicyResult, RuleResult } from '../model/result.ts';

/** The sign before an estimate or a lower bound, in the terminal and in the HTML report. */
export type Precision = '' | '≈ ' | '≥ ';

/** The reasons that make a number a lower bound. `unreachable` does not, and `stages` and `bodies` are estimated. */
const MISSING: ReadonlySet<string> = new Set(['unrecorded', 'managed-fields', 'recorder']);

/** The log may lack requests that the rule matches. */
function hasMissingRequests({ unknown }: RuleResult): boolean {
  return unknown.some(({ reason }) => reason === 'unrecorded' || reason === 'recorder');
}

/** The policy would write requests missing from the log. */
export function writesMissingRequests({ rules }: PolicyResult): boolean {
  return rules.some((rule) => rule.level !== 'None' && hasMissingRequests(rule));
}

/** Without completed requests, policies cannot be compared. */
export function hasCompletedRequests({ rules }: PolicyResult): boolean {
  return rules.some(({ requests }) => requests > 0);
}

/** Returns what an investigation would miss, and the detections that can see less. */
export function lossesOf({ changes, detections }: Comparison): Pick<Comparison, 'changes' | 'detections'> {
  return {
    changes: changes.filter(({ kind, isRoutine }) => !isRoutine && (kind === 'lost' || kind === 'less-body')),
    detections: detections.filter(({ witness, isUndecided }) => witness !== undefined || isUndecided),
  };
}

/** Whether a side of a change is the log itself. A policy records nothing without a rule. */
export function isAsRecorded({ rule, level }: Change['before']): boolean {
  return rule < 0 && level !== 'None';
}

/** A rule with level None writes nothing, so its number is always exact. */
export function isLowerBound({ level, unknown, unknownBodies, usualBodies }: RuleResult): boolean {
  // Bodies of usual size can be smaller than estimated.
  if (level === 'None' || usualBodies > 0) return false;
  return unknownBodies > 0 || unknown.some(({ reason }) => MISSING.has(reason));
}

export function isPolicyLowerBound({ rules, usualBodies }: PolicyResult): boolean {
  return usualBodies === 0 && rules.some(isLowerBound);
}

/** Includes estimates. */
export function totalBytes({ written, estimated }: Pick<RuleResult, 'written' | 'estimated'>): number {
  return written.bytes + estimated.bytes;
}

export function totalEvents({ written, estimated }: Pick<RuleResult, 'written' | 'estimated'>): number {
  return written.events + estimated.events;
}

export function precisionOf(isLeast: boolean, isEstimated: boolean): Precision {
  if (isLeast) return '≥ ';
  return isEstimated ? '≈ ' : '';
}

/** For the bytes that a rule writes. */
export function rulePrecision(rule: RuleResult): Precision {
  return precisionOf(isLowerBound(rule), rule.estimated.bytes > 0 || rule.estimated.events > 0);
}

/** For the number of events that a rule writes. Missing bodies do not change it. */
export function eventsPrecision(rule: RuleResult): Precision {
  return precisionOf(rule.level !== 'None' && hasMissingRequests(rule), rule.estimated.events > 0);
}

/** For the bytes that a policy writes. */
export function policyPrecision(policy: PolicyResult): Precision {
  return precisionOf(isPolicyLowerBound(policy), policy.estimated.bytes > 0 || policy.estimated.events > 0);
}

/** A burst of events says little about the usual rate. */
const MAX_BURST = 10;
/** A silence is a gap if at least so many events were due in it. */
const MIN_DUE = 12;

/**
 * Returns the share of the time that is no gap.
 * @param events number in each part of the time; the first and the last part have some
 */
export function coveredShare(events: readonly number[]): number {
  const rate = events.reduce((sum, one) => sum + Math.min(one, MAX_BURST), 0) / events.length;
  const hasMany = events.reduce((sum, one) => sum + one, 0) >= MIN_DUE;
  let [silence, gaps] = [0, 0];
  for (const one of events) {
    // A single event of a wrong clock stretches the log by years.
    const isMost = hasMany && silence * 2 > events.length;
    if (one > 0 && (isMost || silence * rate >= MIN_DUE)) gaps += silence;
    silence = one > 0 ? 0 : silence + 1;
  }
  return events.length === 0 ? 0 : 1 - gaps / events.length;
}
