import type { Change, Comparison, PolicyResult, RuleResult } from '../model/result.ts';

/** The prefix that marks a figure as an estimate or a lower bound, in the terminal and in the HTML report. */
export type Precision = '' | '≈ ' | '≥ ';

/** Excludes `stages` and `bodies`, which are estimated, and `unreachable`, which does not affect the figures. */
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

/** Returns the changes that an investigation would miss and the detections that may lose coverage. */
export function selectLosses(comparison: Comparison): Pick<Comparison, 'changes' | 'detections'> {
  const { changes, detections } = comparison;
  return {
    changes: changes.filter(({ kind, isRoutine }) => !isRoutine && (kind === 'lost' || kind === 'less-body')),
    detections: detections.filter(({ witness, isUndecided }) => witness !== undefined || isUndecided),
  };
}

/** Whether this side of a change is the raw log. A policy cannot produce this combination, as it drops unmatched requests. */
export function isAsRecorded({ rule, level }: Change['before']): boolean {
  return rule < 0 && level !== 'None';
}

/** A rule with level None does not write anything, so its figure is always exact. */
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

/** Returns the fraction of the time range that is not in a gap. `events` holds the counts per bucket, from first to last event. */
export function computeCoveredShare(events: readonly number[]): number {
  const rate = events.reduce((sum, count) => sum + Math.min(count, MAX_BURST), 0) / events.length;
  const hasMany = events.reduce((sum, count) => sum + count, 0) >= MIN_EXPECTED_EVENTS;
  let [silence, gaps] = [0, 0];
  for (const count of events) {
    // A single event with a wrong timestamp can stretch the log by years.
    const isDominant = hasMany && silence * 2 > events.length;
    if (count > 0 && (isDominant || silence * rate >= MIN_EXPECTED_EVENTS)) gaps += silence;
    silence = count > 0 ? 0 : silence + 1;
  }
  return events.length === 0 ? 0 : 1 - gaps / events.length;
}
