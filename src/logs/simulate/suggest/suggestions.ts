import { lintPolicy } from '../../../analysis/lint/lint.ts';
import { RBAC_OBJECTS, recordsBodies, matchRequests } from '../../../analysis/lint/sensitive.ts';
import { RequestSpace } from '../../../analysis/request-space/space.ts';
import { joinResource } from '../../../policy/kubernetes-api.ts';
import { readPolicySpec } from '../../../policy/content.ts';
import { listDecisions } from '../../../policy/evaluate.ts';
import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import type { AuditPolicy, PolicyRule } from '../../../policy/types.ts';
import { count, formatNumber } from '../../../text/format.ts';
import { toActivityKey, toSampleRequest } from '../evaluate/activities.ts';
import { OTHER } from '../model/actors.ts';
import { isChange, isSensitive, classifyRequest } from '../model/security-relevant.ts';
import { toActivityGroup } from '../evaluate/groups.ts';
import type { Activity, PolicyResult, RuleResult } from '../model/result.ts';
import { MANY_ACTIVITIES, MERGE_THRESHOLD, selectTopRows, type TopRow } from '../evaluate/spread.ts';

/** A suggested rule that drops some of the activities that the policy currently records. */
export interface Suggestion {
  rule: PolicyRule;
  activities: readonly Activity[];
  /** The index of the rule that currently records the activities. */
  recordedBy: number;
}

/** Keep logging an account if more than this share of its requests are denied, because a rule cannot single out denied requests. */
const MAX_DENIED_SHARE = 0.05;

const WRITE_REASONS = {
  evidence: 'these writes are security-relevant',
  routine: 'these requests are routine, but they modify objects',
};

/** Returns a function that explains why an activity should still be recorded, or gives undefined if the activity is noise. */
function createReasonLookup(activities: readonly Activity[]): (activity: Activity) => string | undefined {
  // Audit rules match only the authenticated account, not the impersonated user.
  const impersonating = new Set(
    activities.filter(({ impersonatedUser }) => impersonatedUser !== undefined).map(toActivityKey),
  );
  const byAccount = Map.groupBy(activities, ({ who }) => who);
  const findReason = (activity: Activity): string | undefined => {
    const { who, requester, resource, evidence, seen } = activity;
    const request = toSampleRequest(activity);
    if ([who, resource].some((name) => name.includes(OTHER)))
      return 'the log has too many distinct names to track';
    if (impersonating.has(toActivityKey(activity))) return 'the account impersonates other users';
    if (requester === 'person')
      return (
        findReason({ ...activity, requester: 'workload' }) ??
        `this may be a human user. If it is automation, add - ${JSON.stringify(buildDropRule([activity]))}`
      );
    if (request.user === null) return 'these requests failed authentication';
    // For an account that accesses many kinds of resources, even one denial matters: it reveals the limits of the account's access.
    const isSpread = (byAccount.get(who)?.length ?? 0) >= MANY_ACTIVITIES;
    if (evidence > (isSpread ? 0 : seen.events * MAX_DENIED_SHARE))
      return `${count(evidence, 'request was', 'requests were')} denied`;
    const significance = classifyRequest(request, requester);
    if (significance === 'noise') return undefined;
    if (significance === 'evidence' && (!isChange(request) || isSensitive(request)))
      return 'these requests are security-relevant';
    if (!isChange(request)) return 'these requests can reveal reconnaissance';
    return significance === 'evidence' ? WRITE_REASONS.evidence : WRITE_REASONS.routine;
  };
  return findReason;
}

/** An activity with less than this share of the total volume is not worth dropping. */
const MIN_ACTIVITY_SHARE = 0.001;
const MIN_RULE_SHARE = 0.01;
/** Fewer events than this do not establish a pattern. */
const MIN_RULE_EVENTS = 20;
/** In a shorter log, an activity can reach `MIN_RULE_SHARE` with too few events for a rule. */
export const MIN_CONCLUSIVE_EVENTS = MIN_RULE_EVENTS / MIN_RULE_SHARE;
const MAX_RULES = 10;

const RECEIVED = 'RequestReceived';

export interface ReducedPolicy {
  policy: AuditPolicy;
  /** The indices of the rules that now omit the stage. Not set if the stage is omitted at the policy level. */
  rules?: readonly number[];
}

/**
 * Adds RequestReceived to `omitStages`. Returns undefined if the stage is already omitted, or if omitting it would leave some requests
 * unlogged. If the policy sets `omitStages` per rule, as the presets do, the stage is still recorded for RBAC changes (AP049).
 */
export function omitReceivedStage(policy: AuditPolicy): ReducedPolicy | undefined {
  const recording = [...listDecisions(policy).byRule.entries()].filter(([, { level }]) => level !== 'None');
  const twice = recording.filter(([, { omitStages }]) => !omitStages.includes(RECEIVED));
  if (twice.length === 0 || recording.some(([, { omitStages }]) => omitStages.includes('ResponseComplete')))
    return undefined;
  const omit = <T extends AuditPolicy | PolicyRule>(target: T): T => ({
    ...target,
    omitStages: [...(target.omitStages ?? []), RECEIVED],
  });
  if (twice.length === recording.length) return { policy: omit(policy) };
  const space = new RequestSpace(policy);
  const applies = matchRequests(RBAC_OBJECTS, ['patch']);
  const rules = twice
    .filter(([index, { level }]) => !recordsBodies(level) || space.findRequest(index, applies) === undefined)
    .map(([index]) => index);
  if (rules.length === twice.length) return { policy: omit(policy) };
  const changed = (policy.rules ?? []).map((rule, index) => (rules.includes(index) ? omit(rule) : rule));
  return rules.length === 0 ? undefined : { policy: { ...policy, rules: changed }, rules };
}

/**
 * Suggests rules that drop the largest harmless activities. Apart from a few denied requests, the rules do not drop anything else in the
 * log.
 * @param version the Kubernetes version to lint against; rules that introduce an error or a warning are left out
 */
export function suggestRules(
  policy: AuditPolicy,
  result: PolicyResult,
  version?: KubernetesVersion,
): Suggestion[] {
  const minBytes = result.written.bytes * MIN_ACTIVITY_SHARE;
  const findKeepReason = createReasonLookup(result.activities);
  const harmless = result.activities.filter(
    (activity) =>
      activity.written.bytes > 0 && activity.rules.length === 1 && findKeepReason(activity) === undefined,
  );
  const isLarge = (group: readonly Activity[]): boolean => isWorthListing(group, result);
  const frequent = mergeActivities(harmless.filter(({ written }) => written.bytes >= minBytes)).filter(
    isLarge,
  );
  const taken = new Set(frequent.flat());
  const small = harmless.filter((activity) => !taken.has(activity) && isSafeToMerge(activity));
  const spread = [...Map.groupBy(small, ({ who }) => who).values()]
    .filter((group) => group.length >= MERGE_THRESHOLD && isLarge(group))
    .flatMap((group) => mergeActivities(applyLintFilter(group, version)));
  const candidates = mergeGroups([...frequent, ...spread], ['who', 'verb'])
    .filter(isLarge)
    .map(toActivityGroup)
    .sort((a, b) => b.written.bytes - a.written.bytes)
    .map(({ activities }) => ({
      activities,
      rule: buildDropRule(activities),
      recordedBy: getRecordingRule(activities),
    }));
  const before = countWarnings(policy, version);
  const accepted: Suggestion[] = [];
  for (const candidate of candidates) {
    if (accepted.length === MAX_RULES) break;
    const after = countWarnings(withSuggestions(policy, [...accepted, candidate]), version);
    if (after && [...after].every(([id, count]) => count <= (before?.get(id) ?? 0))) accepted.push(candidate);
  }
  return accepted.toSorted((a, b) => a.recordedBy - b.recordedBy);
}

function isWorthListing(activities: readonly Activity[], whole: Pick<PolicyResult, 'written'>): boolean {
  const { events, bytes } = toActivityGroup(activities).written;
  return events >= MIN_RULE_EVENTS && bytes >= whole.written.bytes * MIN_RULE_SHARE;
}

/** Prevents a single request from widening an account's suggested rule to a wildcard or a subresource, such as a VM console. */
function isSafeToMerge(activity: Activity): boolean {
  const { subresource } = toSampleRequest(activity);
  return activity.evidence === 0 && !activity.resource.includes('*') && ['', 'status'].includes(subresource);
}

/** Removes the API groups and resources that have lint findings, so that one bad name does not disqualify the whole rule. */
function applyLintFilter(activities: readonly Activity[], version?: KubernetesVersion): Activity[] {
  const resourceActivities = activities.filter(({ resource }) => !resource.startsWith('/'));
  if (resourceActivities.length === 0) return [...activities];
  const rule = buildDropRule(resourceActivities);
  const content = readPolicySpec({ policy: { rules: [rule, { level: 'Metadata' }] } });
  const { findings } = lintPolicy(content, { skipFixTrials: true, ...(version && { version }) });
  const flagged = findings.flatMap(({ path, severity }) => {
    const [, entry, name] = /rules\[0\]\.resources\[(\d+)\](?:\.resources\[(\d+)\])?/.exec(path) ?? [];
    const { group, resources } = rule.resources?.[Number(entry)] ?? {};
    return severity === 'info' || group === undefined ? [] : [{ group, name: resources?.[Number(name)] }];
  });
  return activities.filter((activity) => {
    const request = toSampleRequest(activity);
    const target = joinResource(request);
    return !flagged.some(({ group, name = target }) => group === request.apiGroup && name === target);
  });
}

function getRecordingRule([first]: readonly Activity[]): number {
  return first?.rules[0]?.rule ?? 0;
}

const MERGE_DIMENSIONS = [
  ['who', 'resource'],
  ['verb', 'resource'],
  ['who', 'verb'],
] as const;

/** Merges activities only if they cover every combination of their users, verbs and resources, so the merged rule is no broader. */
function mergeActivities(activities: readonly Activity[]): Activity[][] {
  return MERGE_DIMENSIONS.reduce(
    (groups, parts) => mergeGroups(groups, parts),
    activities.map((activity) => [activity]),
  );
}

/** Merges groups that are equal in two of the three dimensions: user, verb and resource. */
function mergeGroups(groups: readonly Activity[][], parts: (typeof MERGE_DIMENSIONS)[number]): Activity[][] {
  const toKey = (group: readonly Activity[]) =>
    JSON.stringify([
      getRuleShape(group),
      parts.map((part) => distinct(group.map((activity) => activity[part]))),
    ]);
  return [...Map.groupBy(groups, toKey).values()].map((equal) => equal.flat());
}

/** A suggestion overrides exactly one rule, and cannot mix nodes with users or URLs with resources. */
function getRuleShape(group: readonly Activity[]): unknown {
  const [first] = group;
  return [getRecordingRule(group), first?.requester === 'node', first?.resource.startsWith('/')];
}

function distinct(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}

function buildDropRule(activities: readonly Activity[]): PolicyRule {
  const users = distinct(activities.map(({ who }) => who));
  const requests = activities.map(toSampleRequest);
  const urls = distinct(requests.flatMap(({ path }) => (path === '' ? [] : [path, `${path}/*`])));
  const byGroup = Map.groupBy(requests, ({ apiGroup }) => apiGroup);
  const resources = [...byGroup].map(([group, members]) => ({
    group,
    resources: distinct(members.map(({ resource, subresource }) => joinResource({ resource, subresource }))),
  }));
  return {
    level: 'None',
    ...(activities[0]?.requester === 'node' ? { userGroups: ['system:nodes'] } : { users }),
    verbs: distinct(requests.map(({ verb }) => verb)),
    ...(urls.length > 0 ? { nonResourceURLs: urls } : { resources }),
  };
}

/** Inserts each suggested rule directly before the rule that it overrides. Earlier rules are not affected. */
export function withSuggestions(policy: AuditPolicy, suggestions: readonly Suggestion[]): AuditPolicy {
  const before = Map.groupBy(suggestions, ({ recordedBy }) => recordedBy);
  const rules = (policy.rules ?? []).flatMap((rule, index) => [
    ...(before.get(index) ?? []).map((suggestion) => suggestion.rule),
    rule,
  ]);
  return { ...policy, rules };
}

/** Counts lint errors and warnings by ID. Returns undefined if the policy is invalid. */
function countWarnings(policy: AuditPolicy, version?: KubernetesVersion): Map<string, number> | undefined {
  const content = readPolicySpec({ policy });
  if (content.accepted === undefined) return undefined;
  const { findings } = lintPolicy(content, { skipFixTrials: true, ...(version && { version }) });
  const ids = findings.flatMap(({ id, severity }) => (severity === 'info' ? [] : [id]));
  return new Map([...Map.groupBy(ids, (id) => id)].map(([id, matches]) => [id, matches.length]));
}

/** Builds a policy for measuring savings. Each suggested rule records the events it would drop, using the overridden rule's settings. */
export function buildTrialPolicy(policy: AuditPolicy, suggestions: readonly Suggestion[]): AuditPolicy {
  return withSuggestions(
    policy,
    suggestions.map((suggestion) => {
      const { level = 'None', omitStages, omitManagedFields } = policy.rules?.[suggestion.recordedBy] ?? {};
      const settings = {
        ...(omitStages && { omitStages }),
        ...(omitManagedFields !== undefined && { omitManagedFields }),
      };
      return { ...suggestion, rule: { ...suggestion.rule, level, ...settings } };
    }),
  );
}

export interface VerifiedSuggestion {
  suggestion: Suggestion;
  /** The output of the suggested rule in the trial policy. */
  saved: RuleResult;
}

/** Returns the suggestions that match only the intended activities, along with their savings. `suggestions` must be in rule order. */
export function verifySuggestions(
  suggestions: readonly Suggestion[],
  { rules, activities }: PolicyResult,
): VerifiedSuggestion[] {
  return suggestions.flatMap((suggestion, index) => {
    const place = suggestion.recordedBy + index;
    const saved = rules.find(({ rule }) => rule === place);
    const names = new Set(suggestion.activities.map(toActivityKey));
    const matched = activities
      .filter((activity) => names.has(toActivityKey(activity)))
      .flatMap((activity) => activity.rules.filter(({ rule }) => rule === place))
      .reduce((sum, { events }) => sum + events, 0);
    return saved !== undefined && matched > 0 && matched === saved.seen.events ? [{ suggestion, saved }] : [];
  });
}

const MAX_RETAINED_ROWS = 10;

/** Returns the largest activities that the suggested rules do not drop, each with the reason why it is kept. */
export function listRetainedActivities(
  { activities, written }: PolicyResult,
  suggestions: readonly Suggestion[],
): (TopRow<Activity> & { reason: string })[] {
  const dropped = new Set(suggestions.flatMap((suggestion) => suggestion.activities.map(toActivityKey)));
  const retained = activities.filter(
    (activity) => activity.written.events > 0 && !dropped.has(toActivityKey(activity)),
  );
  const findKeepReason = createReasonLookup(activities);
  const findReason = (activity: Activity): string =>
    findKeepReason(activity) ??
    (activity.rules.length > 1
      ? 'these requests match several rules'
      : suggestions.length >= MAX_RULES
        ? 'the rules above save more'
        : 'a rule would save too little, be invalid, or drop more');
  const similar = Map.groupBy(retained, (activity) =>
    JSON.stringify([findReason(activity), activity.verb, activity.resource]),
  );
  const measure = (group: readonly Activity[]): number => toActivityGroup(group).written.bytes;
  const rows = [...similar.values()].sort((a, b) => measure(b) - measure(a));
  return selectTopRows(rows, MAX_RETAINED_ROWS, measure)
    .shown.filter(({ items }) => isWorthListing(items, { written }))
    .flatMap((row) => {
      const [first] = row.items;
      if (first === undefined) return [];
      if (row.account === undefined) return [{ ...row, reason: withDryRuns(row.items, findReason(first)) }];
      return [{ ...row, reason: `for ${first.verb} ${first.resource}, the largest, ${findReason(first)}` }];
    });
}

/** Mentions any dry runs in the reason. Audit rules ignore the query string, so they cannot single out dry runs. */
function withDryRuns(activities: readonly Activity[], reason: string): string {
  const dryRuns = activities.reduce((sum, activity) => sum + (activity.dryRuns ?? 0), 0);
  if (dryRuns === 0) return reason;
  const { events } = toActivityGroup(activities).seen;
  const part = `${formatNumber(dryRuns)} of ${count(events, 'event')} ${dryRuns === 1 ? 'is a dry run' : 'are dry runs'}`;
  return Object.values(WRITE_REASONS).includes(reason)
    ? `${part}. Dry runs change nothing, but a rule would also drop real changes`
    : `${reason} (${part})`;
}
