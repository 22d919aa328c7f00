import type { Change, Comparison, PolicyResult, RuleResult } from '../model/result.ts';

/** The prefix that marks a figure as an estimate or a lower bound, in the terminal and in the HTML report. */
export type Precision = '' | '≈ ' | '≥ ';

/** The caveats that make a figure a lower bound. Missing stages and bodies are estimated, and `unreachable` has no effect. */
const LOWER_BOUND_REASONS: ReadonlySet<string> = new Set(['unrecorded', 'managed-fields', 'recorder']);

function hasMissingRequests({ unknown }: RuleResult): boolean {
  return unknown.some(({ reason }) => reason === 'unrecorded' || reason === 'recorder');
}

export function writesMissingRequests({ rules }: PolicyResult): boolean {
  return rules.some((rule) => rule.level !== 'None' && hasMissingRequests(rule));
}

/** Policies can be compared only if the log contains completed requests. */
export function hasCompletedRequests({ rules }: PolicyResult): boolean {
  return rules.some(({ requests }) => requests > 0);
}

/** Returns the security-relevant losses in a comparison, and the Falco detections that may lose coverage. */
export function selectLosses(comparison: Comparison): Pick<Comparison, 'changes' | 'detections'> {
  const { changes, detections } = comparison;
  return {
    changes: changes.filter(({ kind, isRoutine }) => !isRoutine && (kind === 'lost' || kind === 'less-body')),
    detections: detections.filter(({ witness, isUndecided }) => witness !== undefined || isUndecided),
  };
}

/** Whether `before` or `after` describes the raw log. Only the raw log has a level other than None without a matching rule. */
export function isRawLog({ rule, level }: Change['before']): boolean {
  return rule < 0 && level !== 'None';
}

/** Whether a rule's volume is a lower bound. The volume of a None rule is always exact, because the rule does not write anything. */
export function isLowerBound({ level, unknown, unknownBodies, usualBodies }: RuleResult): boolean {
  // A figure that relies on typical body sizes is not a lower bound, because the real bodies may be smaller.
  if (level === 'None' || usualBodies > 0) return false;
  return unknownBodies > 0 || unknown.some(({ reason }) => LOWER_BOUND_REASONS.has(reason));
}

export function isPolicyLowerBound({ rules, usualBodies }: PolicyResult): boolean {
  return usualBodies === 0 && rules.some(isLowerBound);
}

/** Returns the written bytes, including estimates. */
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

export function getRulePrecision(rule: RuleResult): Precision {
  return choosePrecision(isLowerBound(rule), rule.estimated.bytes > 0 || rule.estimated.events > 0);
}

/** Returns the precision of a rule's event count. Missing bodies do not affect the count. */
export function getEventsPrecision(rule: RuleResult): Precision {
  return choosePrecision(rule.level !== 'None' && hasMissingRequests(rule), rule.estimated.events > 0);
}

export function getPolicyPrecision(policy: PolicyResult): Precision {
  const { bytes, events } = policy.estimated;
  return choosePrecision(isPolicyLowerBound(policy), bytes > 0 || events > 0);
}

/** Caps the events per bucket when computing the typical rate, so that bursts do not inflate it. */
const MAX_BURST = 10;
/** A quiet period counts as a gap if at least this many events were expected during it. */
const MIN_EXPECTED_EVENTS = 12;

/** Returns the fraction of the time range that is not in a gap. `events` holds the event count for each time bucket of the log. */
export function computeCoveredShare(events: readonly number[]): number {
  const rate = events.reduce((sum, count) => sum + Math.min(count, MAX_BURST), 0) / events.length;
  const hasMany = events.reduce((sum, count) => sum + count, 0) >= MIN_EXPECTED_EVENTS;
  let [silence, gaps] = [0, 0];
  for (const count of events) {
    // Treat any pause longer than half of the log as a gap, because one wrong timestamp can extend the time range by years.
    const isDominant = hasMany && silence * 2 > events.length;
    if (count > 0 && (isDominant || silence * rate >= MIN_EXPECTED_EVENTS)) gaps += silence;
    silence = count > 0 ? 0 : silence + 1;
  }
  return events.length === 0 ? 0 : 1 - gaps / events.length;
}
