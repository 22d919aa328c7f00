import type { Change, Comparison, PolicyResult, RuleResult } from '../model/result.ts';

/** The sign before an estimate or a lower bound, in the terminal and in the HTML report. */
export type Precision = '' | '≈ ' | '≥ ';

/** The reasons that make a number a lower bound. `unreachable` does not, and `stages` and `bodies` are estimated. */
const LOWER_BOUND_REASONS: ReadonlySet<string> = new Set(['unrecorded', 'managed-fields', 'recorder']);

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
export function selectLosses({
  changes,
  detections,
}: Comparison): Pick<Comparison, 'changes' | 'detections'> {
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
  return unknownBodies > 0 || unknown.some(({ reason }) => LOWER_BOUND_REASONS.has(reason));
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

export function choosePrecision(isMinimum: boolean, isEstimated: boolean): Precision {
  if (isMinimum) return '≥ ';
  return isEstimated ? '≈ ' : '';
}

/** For the bytes that a rule writes. */
export function getRulePrecision(rule: RuleResult): Precision {
  return choosePrecision(isLowerBound(rule), rule.estimated.bytes > 0 || rule.estimated.events > 0);
}

/** For the number of events that a rule writes. Missing bodies do not change it. */
export function getEventsPrecision(rule: RuleResult): Precision {
  return choosePrecision(rule.level !== 'None' && hasMissingRequests(rule), rule.estimated.events > 0);
}

/** For the bytes that a policy writes. */
export function getPolicyPrecision(policy: PolicyResult): Precision {
  return choosePrecision(
    isPolicyLowerBound(policy),
    policy.estimated.bytes > 0 || policy.estimated.events > 0,
  );
}

/** A burst of events says little about the usual rate. */
const MAX_BURST = 10;
/** A silence is a gap if at least so many events were due in it. */
const MIN_EXPECTED_EVENTS = 12;

/**
 * Returns the share of the time that is no gap.
 * @param events number in each part of the time; the first and the last part have some
 */
export function computeCoveredShare(events: readonly number[]): number {
  const rate = events.reduce((sum, one) => sum + Math.min(one, MAX_BURST), 0) / events.length;
  const hasMany = events.reduce((sum, one) => sum + one, 0) >= MIN_EXPECTED_EVENTS;
  let [silence, gaps] = [0, 0];
  for (const one of events) {
    // A single event of a wrong clock stretches the log by years.
    const isDominant = hasMany && silence * 2 > events.length;
    if (one > 0 && (isDominant || silence * rate >= MIN_EXPECTED_EVENTS)) gaps += silence;
    silence = one > 0 ? 0 : silence + 1;
  }
  return events.length === 0 ? 0 : 1 - gaps / events.length;
}
