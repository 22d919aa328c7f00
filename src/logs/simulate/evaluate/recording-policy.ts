import { listDecisions, type Decision } from '../../../policy/evaluate.ts';
import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { PolicyPair } from '../../../analysis/request-space/pair.ts';
import { RequestSpace } from '../../../analysis/request-space/space.ts';
import { LEVELS, type AuditPolicy, type Level } from '../../../policy/types.ts';
import { formatList, formatRule } from '../../../text/format.ts';
import type { Caveat } from '../model/result.ts';

/** Finds the events that a rule would write but the log's original policy omitted. Gives an example request for each difference. */
export class RecordingPolicy {
  readonly #policy: AuditPolicy;
  readonly #space: RequestSpace;
  readonly #recordedWith: AuditPolicy | undefined;
  readonly #byRule = new Map<number, Caveat[]>();

  constructor(policy: AuditPolicy, recordedWith: AuditPolicy | undefined) {
    this.#policy = policy;
    this.#recordedWith = recordedWith;
    this.#space = new RequestSpace(policy);
    if (recordedWith !== undefined) this.#compareWith(recordedWith);
  }

  listUnknowns(rule: number): readonly Caveat[] {
    return this.#byRule.get(rule) ?? [];
  }

  /** Returns the rules that match only requests that the log's original policy dropped. */
  findUnrecorded(rules: readonly number[]): number[] {
    if (this.#recordedWith === undefined || rules.length === 0) return [];
    const [candidates, getRecorded] = [new Set(rules), indexDecisions(this.#recordedWith)];
    const { found, undecided } = new PolicyPair(this.#policy, this.#recordedWith).overlaps({
      isRelevant: (a, b) => candidates.has(a) && getRecorded(b).level !== 'None',
    });
    const recorded = new Set([...found, ...undecided].map(({ a }) => a));
    return rules.filter((rule) => !recorded.has(rule));
  }

  /** Explains why no request can reach a rule. Returns undefined if the rule is reachable. */
  explainUnreachable(rule: number): Caveat | undefined {
    if (rule < 0) return undefined;
    const reach = this.#space.reach(rule);
    if (reach.state === 'empty')
      return {
        reason: 'unreachable',
        message: 'No request matches this rule, regardless of the rules before it.',
      };
    if (reach.state !== 'unreachable') return undefined;
    const earlier = formatList(reach.coveredBy.map((index) => formatRule(index)));
    return { reason: 'unreachable', message: `No request reaches this rule, because of ${earlier}.` };
  }

  #compareWith(recordedWith: AuditPolicy): void {
    const [getDecision, getRecorded] = [indexDecisions(this.#policy), indexDecisions(recordedWith)];
    const { found, undecided } = new PolicyPair(this.#policy, recordedWith).overlaps({
      isRelevant: (a, b) => listUnrecordedParts(getDecision(a), getRecorded(b)).length > 0,
    });
    for (const { a, b, request } of found) {
      for (const [reason, what] of listUnrecordedParts(getDecision(a), getRecorded(b))) {
        const message = `The recording policy does not write ${what}, such as ${describeRequest(request)}${
          b < 0 ? '' : ` (its ${formatRule(b)})`
        }.`;
        this.#add(a, { reason, message });
      }
    }
    for (const { a } of undecided) {
      const message =
        'The policies are too large to compare, so the recording policy may write less than this rule.';
      this.#add(a, { reason: 'unrecorded', message });
    }
  }

  #add(rule: number, unknown: Caveat): void {
    const known = this.#byRule.get(rule) ?? [];
    if (!known.some(({ reason }) => reason === unknown.reason)) known.push(unknown);
    this.#byRule.set(rule, known);
  }
}

/** Returns a function that maps a rule index to its decision. The index -1 means that no rule matches. */
function indexDecisions(policy: AuditPolicy): (rule: number) => Decision {
  const { byRule, noMatch } = listDecisions(policy);
  return (rule) => byRule[rule] ?? noMatch;
}

/** Whether two policies agree on how to record everything that the log's original policy omitted. */
export function agreeOnOmissions(
  policy: AuditPolicy,
  other: AuditPolicy,
  recordedWith: AuditPolicy,
): boolean {
  const { rules = [] } = recordedWith;
  const [getFirst, getSecond] = [indexDecisions(policy), indexDecisions(other)];
  const getRecorded = indexDecisions(recordedWith);
  const pair = new PolicyPair(policy, other);
  const toKey = (decision: Decision): string =>
    decision.level === 'None'
      ? ''
      : JSON.stringify([decision.level, decision.omitStages, omitsManagedFields(decision)]);
  return [...rules, {}].every((pattern, rule) => {
    const recorded = getRecorded(rule);
    if (recorded.level !== 'None' && !omitsManagedFields(recorded)) return true;
    const within = { any: [pattern], none: rules.slice(0, rule) };
    return pair.find(within, (a, b) => toKey(getFirst(a)) !== toKey(getSecond(b))) === undefined;
  });
}

/** `omitManagedFields` has an effect only at levels that record bodies. */
function omitsManagedFields({ level, omitManagedFields }: Decision): boolean {
  return omitManagedFields && level.startsWith('Request');
}

/** Returns the parts of a request that `desired` records but `recorded` does not. */
function listUnrecordedParts(desired: Decision, recorded: Decision): [Caveat['reason'], string][] {
  const depth = LEVELS.indexOf(desired.level as Level);
  const recordedDepth = LEVELS.indexOf(recorded.level as Level);
  if (depth <= 0)
    return recordedDepth <= 0 ? [['unrecorded', 'some of the requests that this rule drops']] : [];
  if (recordedDepth <= 0) return [['unrecorded', 'some of the requests that this rule matches']];
  const stages = recorded.omitStages.filter((stage) => !desired.omitStages.includes(stage));
  const hasBodies = depth >= LEVELS.indexOf('Request');
  return [
    ...(stages.length > 0
      ? [['stages', `stage ${stages.join(', ')} of some requests`] satisfies [Caveat['reason'], string]]
      : []),
    ...(hasBodies && omitsManagedFields(recorded) && !desired.omitManagedFields
      ? [['managed-fields', 'managed fields of some requests'] satisfies [Caveat['reason'], string]]
      : []),
  ];
}

/** The caveat that is added to every rule if the log's original policy is unknown. */
export const UNKNOWN_RECORDING_POLICY: Caveat = {
  reason: 'recorder',
  message:
    'The policy that recorded the log is unknown (--recorded-with). The log is missing what that policy omitted, so the figures are lower bounds.',
};

/** @param isCounted whether the bodies are included in the estimate, using typical sizes */
export function describeUnknownBodies(kinds: readonly string[], isCounted: boolean): Caveat {
  const named = kinds.slice(0, 3).join(', ') + (kinds.length > 3 ? ` and ${kinds.length - 3} more` : '');
  return {
    reason: 'bodies',
    message: `The log does not show the size of these bodies: ${named}. They ${isCounted ? 'are counted at typical sizes' : 'are not counted'}.`,
  };
}
