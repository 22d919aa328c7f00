import { type RequestAttributes, compilePolicy, listDecisions } from '../../policy/evaluate.ts';
import { type AuditPolicy, levelRank, type Stage } from '../../policy/types.ts';
import { STAGE_WITHOUT_USER } from '../recorded-stages.ts';
import { toRequestPath } from '../../policy/request-path.ts';
import { ANONYMOUS } from '../request-space/accounts.ts';
import { PolicyPair } from '../request-space/pair.ts';
import { type Answer, findFirst } from '../request-space/solver.ts';
import { RequestSpace, type Witness } from '../request-space/space.ts';
import { type Detection, compileDetection } from './detection.ts';
import { EXAMPLE_NAMES, buildCoverageQueries, collectNames } from './patterns.ts';

/** Whether the policy logs all, some or none of the requests that a detection needs in enough detail. Shown by `simulate -o json`. */
export type Coverage = 'sees' | 'partly' | 'blind' | 'undecided';

/** Returns a predicate that tests whether a rule (-1: no rule) records enough detail for the detection. */
export function compileCoverageCheck(
  policy: AuditPolicy,
  detection: Detection,
): (rule: number, isUnauthenticated?: boolean) => boolean {
  const { byRule } = listDecisions(policy);
  const checkRules = (stages: readonly Stage[]) =>
    byRule.map(
      ({ level, omitStages }) =>
        levelRank(level) >= levelRank(detection.level) && stages.some((stage) => !omitStages.includes(stage)),
    );
  const coversUsers = checkRules(detection.stages);
  const coversFailedLogins = checkRules(detection.stages.filter((stage) => stage === STAGE_WITHOUT_USER));
  return (rule, isUnauthenticated = false) =>
    (isUnauthenticated ? coversFailedLogins : coversUsers)[rule] ?? false;
}

/** Classifies coverage from two example requests, one covered and one not covered. Either example may be missing. */
function classifyCoverage(seen: Answer<object>, unseen: Answer<object>): Coverage {
  if (seen === 'undecided' || unseen === 'undecided') return 'undecided';
  if (unseen === undefined) return 'sees';
  return seen === undefined ? 'blind' : 'partly';
}

interface DetectionCoverage {
  detection: Detection;
  coverage: Coverage;
  /** An example request that the detection misses because of the policy. */
  unseen?: Witness;
}

/** Checks the coverage of each detection across all possible requests. The result is `undecided` if the search hits its work limit. */
export function checkCoverage(policy: AuditPolicy, detections: readonly Detection[]): DetectionCoverage[] {
  const names = collectNames([policy]);
  const space = new RequestSpace(policy);
  const indices = [...(policy.rules ?? []).keys(), -1];
  const decide = compilePolicy(policy);
  return detections.map((detection) => {
    const isCovered = compileCoverageCheck(policy, detection);
    const queries = buildCoverageQueries(detection, names);
    const find = (selectsRule: typeof isCovered) =>
      findFirst(queries, ({ pattern, isUnauthenticated, except }) =>
        findFirst(
          indices.filter((rule) => selectsRule(rule, isUnauthenticated)),
          (rule) => space.findRequest(rule, pattern, except),
        ),
      );
    const unseen = find((rule, isUnauthenticated) => !isCovered(rule, isUnauthenticated));
    const seen = unseen === undefined ? undefined : find(isCovered);
    const coverage = classifyCoverage(seen, unseen);
    if (unseen === undefined || unseen === 'undecided' || coverage === 'undecided')
      return { detection, coverage };
    const request = simplifyExample(
      detection,
      unseen.request,
      (candidate) => decide(candidate).rule === unseen.rule,
    );
    return { detection, coverage, unseen: { ...unseen, request } };
  });
}

/** A request and the decision that each of two policies makes for it. Rule -1 means that no rule matches. */
export interface ChangeWitness {
  request: RequestAttributes;
  before: { rule: number; level: string };
  after: { rule: number; level: string };
}

interface CoverageChange {
  detection: Detection;
  before: Coverage;
  after: Coverage;
  /** A request that the detection sees before the change, but not after it. */
  lost: Answer<ChangeWitness>;
  /** A request that the detection sees only after the change. */
  gained: Answer<ChangeWitness>;
}

/** Compares two policies request by request, because they can cover different requests even if both are rated `partly`. */
export function compareDetections(
  before: AuditPolicy,
  after: AuditPolicy,
  detections: readonly Detection[],
): CoverageChange[] {
  const names = collectNames([before, after]);
  const pair = new PolicyPair(before, after);
  const [coveredBefore, coveredAfter] = [before, after].map((policy) => checkCoverage(policy, detections));
  const [decideBefore, decideAfter] = [compilePolicy(before), compilePolicy(after)];
  return detections.map((detection, i) => {
    const [isSeenBefore, isSeenAfter] = [
      compileCoverageCheck(before, detection),
      compileCoverageCheck(after, detection),
    ];
    const queries = buildCoverageQueries(detection, names);
    const findChange = (wasSeen: boolean): Answer<ChangeWitness> => {
      const found = findFirst(queries, ({ pattern, isUnauthenticated, except }) =>
        pair.find(
          { any: [pattern], none: except },
          (a, b) =>
            isSeenBefore(a, isUnauthenticated) === wasSeen && isSeenAfter(b, isUnauthenticated) !== wasSeen,
        ),
      );
      if (found === undefined || found === 'undecided') return found;
      const { request } = found;
      const [before, after] = [decideBefore(request), decideAfter(request)];
      const isEquivalent = (candidate: RequestAttributes): boolean =>
        decideBefore(candidate).rule === before.rule && decideAfter(candidate).rule === after.rule;
      return { request: simplifyExample(detection, request, isEquivalent), before, after };
    };
    return {
      detection,
      before: coveredBefore?.[i]?.coverage ?? 'undecided',
      after: coveredAfter?.[i]?.coverage ?? 'undecided',
      lost: findChange(true),
      gained: findChange(false),
    };
  });
}

/** Replaces arbitrary values in an example with familiar ones, as long as `isEquivalent` confirms that the decision stays the same. */
function simplifyExample(
  detection: Detection,
  request: RequestAttributes,
  isEquivalent: (request: RequestAttributes) => boolean,
): RequestAttributes {
  const isRelevant = compileDetection(detection);
  let best = request;
  for (const change of listSimplifications(request)) {
    const changed = { ...best, ...change };
    const better = changed.isResourceRequest ? { ...changed, path: toRequestPath(changed) } : changed;
    if (isRelevant(better) && isEquivalent(better)) best = better;
  }
  return best;
}

/** Lists candidate replacements for the values of a request. Later candidates override earlier ones. */
function listSimplifications({
  user,
  resource,
  name,
  namespace,
}: RequestAttributes): Partial<RequestAttributes>[] {
  const isNamespace = resource === 'namespaces' && name !== '';
  return [
    ...(user === null || user === ANONYMOUS ? [] : [{ user: EXAMPLE_NAMES.users[0] }]),
    ...(name === '' ? [] : [{ name: `system:${EXAMPLE_NAMES.names[0]}` }, { name: EXAMPLE_NAMES.names[0] }]),
    ...(namespace === '' ? [] : [{ namespace: EXAMPLE_NAMES.namespaces[0] }]),
    // For a request to a Namespace object, kube-apiserver sets the namespace attribute to the object's name.
    ...(isNamespace
      ? [{ name: namespace }, { namespace: name }, { name: 'default', namespace: 'default' }]
      : []),
  ];
}
