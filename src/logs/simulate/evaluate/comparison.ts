import { compareDetections, compileCoverageCheck } from '../../../analysis/detections/coverage.ts';
import { compileDetection, type Detection } from '../../../analysis/detections/detection.ts';
import { FALCO_DETECTIONS } from '../../../analysis/detections/falco.ts';
import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { LEVELS, type AuditPolicy, type Level } from '../../../policy/types.ts';
import { formatActor } from '../model/actors.ts';
import {
  hasRelevantBody,
  isDeletion,
  isSecurityRelevant,
  isNewWorkload,
  isRead,
  isSensitive,
  isSuspicious,
} from '../model/security-relevant.ts';
import { isFailure } from '../model/failures.ts';
import { differInBodies, type EvaluatedRow, type PredictedEvent, sumRecorded } from '../model/outcome.ts';
import type { Change, Comparison, DetectionChange } from '../model/result.ts';
import type { Row } from '../model/row.ts';
import { compareStrings } from '../model/strings.ts';

export interface EvaluatedPolicy {
  policy: AuditPolicy;
  evaluated: readonly EvaluatedRow[];
}

/** Counts the requests that two policies record differently, based on each request's last event in the log. */
function listChanges(first: readonly EvaluatedRow[], second: readonly EvaluatedRow[]): Change[] {
  const changes = new Map<string, Change>();
  const unfinished = countOpenRequests(first.map(({ row }) => row));
  for (const [index, before] of first.entries()) {
    const [{ row }, after] = [before, second[index]];
    const requests = row.isEnd ? row.sums.events : (unfinished.get(row) ?? 0);
    if (after === undefined || requests === 0) continue;
    const kind = classifyChange(row, before.outcome, after.outcome);
    // Omitting an early stage loses an open exec session, which can last for days. Other requests produce their final event soon.
    const isLost =
      after.decision.level === 'None' || (row.stage === 'ResponseStarted' && row.verb !== 'watch');
    if (kind === undefined || (!row.isEnd && (kind !== 'lost' || !isLost))) continue;
    const { requester, verb, resource, example } = row;
    const isRoutine = !isRelevantChange(kind, row);
    const failureCode = isFailure(row.status) ? row.status : undefined;
    const marks = [isRoutine, isSuspicious(row), row.isDryRun, failureCode].join();
    // Report deletions separately for each user, because the first question after an incident is who deleted the object.
    const actor = isDeletion(row.request) ? formatActor(row) : '';
    const key = [kind, requester, before.decision.rule, after.decision.rule, marks, row.kind, actor].join(
      ' ',
    );
    const change = changes.get(key) ?? {
      kind,
      requester,
      verb,
      resource,
      before: summarizeDecision(before),
      after: summarizeDecision(after),
      example,
      isRoutine,
      ...(row.isDryRun && { isDryRun: true as const }),
      ...(failureCode !== undefined && { failureCode }),
      requests: 0,
    };
    changes.set(key, { ...change, requests: change.requests + requests });
  }
  return [...changes.values()];
}

/** Counts the requests in each row that have not reached their final stage by the end of the log. */
function countOpenRequests(rows: readonly Row[]): Map<Row, number> {
  const unfinished = new Map<Row, number>();
  const toKey = ({ request: { user, namespace, name }, kind }: Row) =>
    JSON.stringify([user, namespace, name, kind]);
  for (const similar of Map.groupBy(rows, toKey).values()) {
    let known = similar.reduce((sum, { isEnd, sums }) => sum + (isEnd ? sums.events : 0), 0);
    for (const stage of ['ResponseStarted', 'RequestReceived']) {
      let events = 0;
      for (const row of similar.filter((row) => !row.isEnd && row.stage === stage)) {
        events += row.sums.events;
        unfinished.set(row, Math.max(0, events - known));
        known = Math.max(known, events);
      }
    }
  }
  return unfinished;
}

function classifyChange(
  event: Row,
  before: PredictedEvent | undefined,
  after: PredictedEvent | undefined,
): Change['kind'] | undefined {
  if (before === undefined) return after === undefined ? undefined : 'gained';
  if (after === undefined) return 'lost';
  if (!differInBodies(event, before, after)) return undefined;
  return after.depth < before.depth ? 'less-body' : 'more-body';
}

function summarizeDecision({ decision: { rule, level } }: EvaluatedRow): { rule: number; level: Level } {
  return { rule, level: level as Level };
}

const ORDER: readonly Change['kind'][] = ['lost', 'less-body', 'more-body', 'gained'];

function isRelevantChange(kind: Change['kind'], row: Row): boolean {
  const { example, requester, isDryRun } = row;
  return kind === 'lost' || kind === 'gained'
    ? isSuspicious(row) || isSecurityRelevant(example, requester, isDryRun)
    : hasRelevantBody(example, requester, isDryRun);
}

/** Ranks losses before gains. Within each, user actions come first, then automated deletions and workload changes, then reads. */
function rankChange({ kind, requester, isRoutine, example }: Change): number {
  const isPerson = requester === 'person';
  const interest = [
    isPerson && isSensitive(example),
    isPerson && !isRead(example),
    isDeletion(example),
    isNewWorkload(example),
    !isRead(example),
    isSensitive(example),
    true,
  ].indexOf(true);
  return (isRoutine ? 100 : 0) + ORDER.indexOf(kind) * 10 + interest;
}

/** Sorts the most frequent changes first. The order is reversed for automated deletions, as controllers delete pods constantly. */
function byFrequency(a: Change, b: Change): number {
  const isRareFirst = a.requester !== 'person' && isDeletion(a.example);
  return isRareFirst ? a.requests - b.requests : b.requests - a.requests;
}

/**
 * Compares two policies. Security-relevant losses are listed first.
 * @param isCollector if true, both policies only filter the log, so only losses that occur in this log are reported
 */
export function comparePolicyOutput(
  before: EvaluatedPolicy,
  after: EvaluatedPolicy,
  to: number,
  isCollector = false,
): Omit<Comparison, 'saving'> {
  const changes = listChanges(before.evaluated, after.evaluated).sort(
    (a, b) =>
      rankChange(a) - rankChange(b) ||
      byFrequency(a, b) ||
      compareStrings(a.resource, b.resource) ||
      compareStrings(a.verb, b.verb) ||
      compareStrings(a.requester, b.requester) ||
      a.before.rule - b.before.rule ||
      a.after.rule - b.after.rule,
  );
  const countRequests = (kind: Change['kind']): number =>
    changes.reduce((sum, change) => sum + (change.kind === kind ? change.requests : 0), 0);
  return {
    from: 0,
    to,
    lost: countRequests('lost'),
    gained: countRequests('gained'),
    lessBody: countRequests('less-body'),
    moreBody: countRequests('more-body'),
    changes,
    detections: diffDetections(before, after, isCollector),
  };
}

/** Returns the detections whose coverage changes, each with the number of affected requests in the log. */
function diffDetections(
  before: EvaluatedPolicy,
  after: EvaluatedPolicy,
  isCollector: boolean,
): DetectionChange[] {
  // Skip the rules that Falco disables by default.
  const detections = FALCO_DETECTIONS.filter(
    (detection) =>
      detection.isDisabled !== true &&
      (!isCollector || countDetections(detection, after) < countDetections(detection, before)),
  );
  return compareDetections(before.policy, after.policy, detections).flatMap((change) => {
    if (change.lost === undefined && change.gained === undefined) return [];
    const witness = change.lost === 'undecided' ? undefined : change.lost;
    return [
      {
        name: change.detection.name,
        before: change.before,
        after: change.after,
        ...(change.lost === 'undecided' ? { isUndecided: true } : {}),
        ...(witness && { witness: describeRequest(witness.request) }),
        requestsBefore: countDetections(change.detection, before),
        requestsAfter: countDetections(change.detection, after),
      },
    ];
  });
}

/** Counts the requests that match a Falco detection and that the policy records in enough detail to trigger it. */
function countDetections(detection: Detection, { policy, evaluated }: EvaluatedPolicy): number {
  const [matches, covers] = [compileDetection(detection), compileCoverageCheck(policy, detection)];
  const seen = evaluated.filter(
    ({ row: { isEnd, request, status }, decision }) =>
      isEnd &&
      matches(request) &&
      detection.firesOn?.(status) !== false &&
      covers(decision.rule, request.user === null) &&
      // In a collector, the effective level can be lower than the rule's level.
      LEVELS.indexOf(decision.level as Level) >= LEVELS.indexOf(detection.level),
  );
  return sumRecorded(seen).events;
}
