import { lintPolicy } from '../../../analysis/lint/lint.ts';
import { RBAC_OBJECTS, recordsBodies, matchRequests } from '../../../analysis/lint/sensitive.ts';
import { RequestSpace } from '../../../analysis/request-space/space.ts';
import { joinResource } from '../../../policy/kubernetes-api.ts';
import { readPolicySpec } from '../../../policy/content.ts';
import { listDecisions } from '../../../policy/evaluate.ts';
import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import type { AuditPolicy, PolicyRule } from '../../../policy/types.ts';
import { count, formatNumber } from '../../../text/format.ts';
import { formatActivityKey, toSampleRequest } from '../evaluate/activities.ts';
import { OTHER } from '../model/actors.ts';
import { isChange, isSensitive, classifyRequest } from '../model/security-relevant.ts';
import { toActivityGroup } from '../evaluate/groups.ts';
import type { Activity, PolicyResult, RuleResult } from '../model/result.ts';
import { MANY_ACTIVITIES, MIN_SPREAD_ACTIVITIES, selectTopRows, type TopRow } from '../evaluate/spread.ts';

/** A rule that drops activities which another rule records so far. */
export interface Suggestion {
  rule: PolicyRule;
  activities: readonly Activity[];
  /** Index of the rule that records them. */
  recordedBy: number;
}

/** A rule cannot tell refused requests from others. A robot that is refused more often is of interest. */
const MAX_DENIED_SHARE = 0.05;

const WRITE_REASONS = {
  evidence: 'it changes objects, so an investigation asks for it',
  routine: 'it is routine, but it changes objects',
};

/** Returns a function that says why an activity is kept; undefined if machines repeat it and no investigation asks for it. */
function createKeepCheck(activities: readonly Activity[]): (activity: Activity) => string | undefined {
  // A rule sees only the account.
  const impersonating = new Set(
    activities.filter(({ impersonatedUser }) => impersonatedUser !== undefined).map(formatActivityKey),
  );
  const byAccount = Map.groupBy(activities, ({ who }) => who);
  const findReason = (activity: Activity): string | undefined => {
    const { who, requester, resource, evidence, seen } = activity;
    const request = toSampleRequest(activity);
    if ([who, resource].some((name) => name.includes(OTHER)))
      return 'there are too many names to tell them apart';
    if (impersonating.has(formatActivityKey(activity))) return 'the account acts for others';
    if (requester === 'person')
      return (
        findReason({ ...activity, requester: 'workload' }) ??
        `this may be a human user. If it is a program, add - ${JSON.stringify(buildDropRule([activity]))}`
      );
    if (request.user === null) return 'these are failed logins';
    // A denial among many kinds shows where the permissions of the account end.
    const isSpread = (byAccount.get(who)?.length ?? 0) >= MANY_ACTIVITIES;
    if (evidence > (isSpread ? 0 : seen.events * MAX_DENIED_SHARE))
      return `${count(evidence, 'request was', 'requests were')} denied`;
    const significance = classifyRequest(request, requester);
    if (significance === 'noise') return undefined;
    if (significance === 'evidence' && (!isChange(request) || isSensitive(request)))
      return 'an investigation asks for it';
    if (!isChange(request)) return 'it shows who explores the API';
    return significance === 'evidence' ? WRITE_REASONS.evidence : WRITE_REASONS.routine;
  };
  return findReason;
}

/** Smaller activities are rare enough to be of interest. */
const MIN_ACTIVITY_SHARE = 0.001;
const MIN_RULE_SHARE = 0.01;
/** Fewer events are no habit. */
const MIN_RULE_EVENTS = 20;
const MAX_RULES = 10;

const RECEIVED = 'RequestReceived';

/** A policy without the events that only say that a request arrived. */
export interface LeanPolicy {
  policy: AuditPolicy;
  /** The rules that now omit the stage. Not set if the whole policy omits it. */
  rules?: readonly number[];
}

/**
 * Omits the stage RequestReceived. Returns undefined if the policy has no such events to spare, or if they are the only
 * ones of a request. A policy that omits the stage rule by rule, as the presets do, keeps it for changes of RBAC (AP049).
 */
export function withoutReceived(policy: AuditPolicy): LeanPolicy | undefined {
  const recording = [...listDecisions(policy).byRule.entries()].filter(([, { level }]) => level !== 'None');
  const twice = recording.filter(([, { omitStages }]) => !omitStages.includes(RECEIVED));
  if (twice.length === 0 || recording.some(([, { omitStages }]) => omitStages.includes('ResponseComplete')))
    return undefined;
  const omit = <One extends AuditPolicy | PolicyRule>(one: One): One => ({
    ...one,
    omitStages: [...(one.omitStages ?? []), RECEIVED],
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
 * Returns rules that drop the largest harmless activities, and nothing else of the log but a few refused requests.
 * @param version for lint: a rule that adds an error or a warning is left out
 */
export function suggestRules(
  policy: AuditPolicy,
  result: PolicyResult,
  version?: KubernetesVersion,
): Suggestion[] {
  const minBytes = result.written.bytes * MIN_ACTIVITY_SHARE;
  const findKeepReason = createKeepCheck(result.activities);
  const harmless = result.activities.filter(
    (one) => one.written.bytes > 0 && one.rules.length === 1 && findKeepReason(one) === undefined,
  );
  const isLarge = (some: readonly Activity[]): boolean => isWorthListing(some, result);
  const frequent = mergeActivities(harmless.filter(({ written }) => written.bytes >= minBytes)).filter(
    isLarge,
  );
  const taken = new Set(frequent.flat());
  const small = harmless.filter((one) => !taken.has(one) && isSafeToMerge(one));
  const spread = [...Map.groupBy(small, ({ who }) => who).values()]
    .filter((some) => some.length >= MIN_SPREAD_ACTIVITIES && isLarge(some))
    .flatMap((some) => mergeActivities(removeFlagged(some, version)));
  const candidates = mergeGroups([...frequent, ...spread], ['who', 'verb'])
    .filter(isLarge)
    .map(toActivityGroup)
    .sort((a, b) => b.written.bytes - a.written.bytes)
    .map(({ activities }) => ({
      activities,
      rule: buildDropRule(activities),
      recordedBy: getRecordingRule(activities),
    }));
  const before = countLintWarnings(policy, version);
  const accepted: Suggestion[] = [];
  for (const one of candidates) {
    if (accepted.length === MAX_RULES) break;
    const after = countLintWarnings(withSuggestions(policy, [...accepted, one]), version);
    if (after && [...after].every(([id, count]) => count <= (before?.get(id) ?? 0))) accepted.push(one);
  }
  return accepted.toSorted((a, b) => a.recordedBy - b.recordedBy);
}

function isWorthListing(activities: readonly Activity[], whole: Pick<PolicyResult, 'written'>): boolean {
  const { events, bytes } = toActivityGroup(activities).written;
  return events >= MIN_RULE_EVENTS && bytes >= whole.written.bytes * MIN_RULE_SHARE;
}

/**
 * Whether a rare activity may join the rule for its account. A single request must not put a wildcard into that rule, or
 * a subresource such as the console of a virtual machine.
 */
function isSafeToMerge(activity: Activity): boolean {
  const { subresource } = toSampleRequest(activity);
  return activity.evidence === 0 && !activity.resource.includes('*') && ['', 'status'].includes(subresource);
}

/** Removes the API groups and resources that lint objects to, so that one odd name does not cost the rule for all others. */
function removeFlagged(activities: readonly Activity[], version?: KubernetesVersion): Activity[] {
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
  return activities.filter((one) => {
    const request = toSampleRequest(one);
    const own = joinResource(request);
    return !flagged.some(({ group, name = own }) => group === request.apiGroup && name === own);
  });
}

function getRecordingRule([first]: readonly Activity[]): number {
  return first?.rules[0]?.rule ?? 0;
}

const MERGES = [
  ['who', 'resource'],
  ['verb', 'resource'],
  ['who', 'verb'],
] as const;

/**
 * Merges activities into groups in which every user does everything. A rule for the users, verbs and resources of a group
 * then matches no other activity.
 */
function mergeActivities(activities: readonly Activity[]): Activity[][] {
  return MERGES.reduce(
    (groups, parts) => mergeGroups(groups, parts),
    activities.map((one) => [one]),
  );
}

/** Merges the groups that agree in two of user, verb and resource. */
function mergeGroups(groups: readonly Activity[][], parts: (typeof MERGES)[number]): Activity[][] {
  const toKey = (some: readonly Activity[]) =>
    JSON.stringify([getRuleShape(some), parts.map((part) => distinct(some.map((one) => one[part])))]);
  return [...Map.groupBy(groups, toKey).values()].map((equal) => equal.flat());
}

/** A suggestion relieves one rule, and is for nodes or users, and for URLs or resources. */
function getRuleShape(some: readonly Activity[]): unknown {
  const [first] = some;
  return [getRecordingRule(some), first?.requester === 'node', first?.resource.startsWith('/')];
}

function distinct(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}

function buildDropRule(activities: readonly Activity[]): PolicyRule {
  const users = distinct(activities.map(({ who }) => who));
  const requests = activities.map(toSampleRequest);
  const urls = distinct(requests.flatMap(({ path }) => (path === '' ? [] : [path, `${path}/*`])));
  const byGroup = Map.groupBy(requests, ({ apiGroup }) => apiGroup);
  const resources = [...byGroup].map(([group, some]) => ({
    group,
    resources: distinct(some.map(({ resource, subresource }) => joinResource({ resource, subresource }))),
  }));
  return {
    level: 'None',
    ...(activities[0]?.requester === 'node' ? { userGroups: ['system:nodes'] } : { users }),
    verbs: distinct(requests.map(({ verb }) => verb)),
    ...(urls.length > 0 ? { nonResourceURLs: urls } : { resources }),
  };
}

/** Puts each rule before the one that it relieves. Earlier rules keep what they take. */
export function withSuggestions(policy: AuditPolicy, suggestions: readonly Suggestion[]): AuditPolicy {
  const before = Map.groupBy(suggestions, ({ recordedBy }) => recordedBy);
  const rules = (policy.rules ?? []).flatMap((rule, index) => [
    ...(before.get(index) ?? []).map((one) => one.rule),
    rule,
  ]);
  return { ...policy, rules };
}

/** Returns how many errors and warnings lint has by id; undefined if kube-apiserver refuses the policy. */
function countLintWarnings(
  policy: AuditPolicy,
  version?: KubernetesVersion,
): Map<string, number> | undefined {
  const content = readPolicySpec({ policy });
  if (content.accepted === undefined) return undefined;
  const { findings } = lintPolicy(content, { skipFixTrials: true, ...(version && { version }) });
  const ids = findings.flatMap(({ id, severity }) => (severity === 'info' ? [] : [id]));
  return new Map([...Map.groupBy(ids, (id) => id)].map(([id, some]) => [id, some.length]));
}

/**
 * Returns the policy with the suggested rules in place, but each records as the rule that it relieves. Simulated, each writes
 * exactly what it would save.
 */
export function buildTrialPolicy(policy: AuditPolicy, suggestions: readonly Suggestion[]): AuditPolicy {
  return withSuggestions(
    policy,
    suggestions.map((one) => {
      const { level = 'None', omitStages, omitManagedFields } = policy.rules?.[one.recordedBy] ?? {};
      const settings = {
        ...(omitStages && { omitStages }),
        ...(omitManagedFields !== undefined && { omitManagedFields }),
      };
      return { ...one, rule: { ...one.rule, level, ...settings } };
    }),
  );
}

export interface VerifiedSuggestion {
  suggestion: Suggestion;
  /** The output of its rule in `trialPolicy`. */
  saved: RuleResult;
}

/**
 * Keeps the suggestions that take only their own activities, each with the rule that tells what it saves.
 * @param suggestions in the order of the rules that they relieve
 */
export function verifySuggestions(
  suggestions: readonly Suggestion[],
  { rules, activities }: PolicyResult,
): VerifiedSuggestion[] {
  return suggestions.flatMap((suggestion, index) => {
    const place = suggestion.recordedBy + index;
    const saved = rules.find(({ rule }) => rule === place);
    const names = new Set(suggestion.activities.map(formatActivityKey));
    const own = activities
      .filter((one) => names.has(formatActivityKey(one)))
      .flatMap((one) => one.rules.filter(({ rule }) => rule === place))
      .reduce((sum, { events }) => sum + events, 0);
    return saved !== undefined && own > 0 && own === saved.seen.events ? [{ suggestion, saved }] : [];
  });
}

const MAX_RETAINED = 10;

/** Returns the largest activities that a policy still writes with the suggestions, and the reason for each. */
export function listRetainedActivities(
  { activities, written }: PolicyResult,
  suggestions: readonly Suggestion[],
): (TopRow<Activity> & { reason: string })[] {
  const dropped = new Set(suggestions.flatMap((one) => one.activities.map(formatActivityKey)));
  const retained = activities.filter((one) => one.written.events > 0 && !dropped.has(formatActivityKey(one)));
  const findKeepReason = createKeepCheck(activities);
  const findReason = (one: Activity): string =>
    findKeepReason(one) ??
    (one.rules.length > 1
      ? 'several rules decide about it'
      : suggestions.length >= MAX_RULES
        ? 'the rules above save more'
        : 'a rule would save too little, be invalid, or drop more');
  const similar = Map.groupBy(retained, (one) => JSON.stringify([findReason(one), one.verb, one.resource]));
  const measure = (some: readonly Activity[]): number => toActivityGroup(some).written.bytes;
  const rows = [...similar.values()].sort((a, b) => measure(b) - measure(a));
  return selectTopRows(rows, MAX_RETAINED, measure)
    .shown.filter(({ items }) => isWorthListing(items, { written }))
    .flatMap((row) => {
      const [first] = row.items;
      if (first === undefined) return [];
      if (row.account === undefined) return [{ ...row, reason: withDryRuns(row.items, findReason(first)) }];
      return [{ ...row, reason: `for ${first.verb} ${first.resource}, the largest, ${findReason(first)}` }];
    });
}

/** Corrects the reason to keep activities that have dry runs. A rule does not see the query of a request. */
function withDryRuns(activities: readonly Activity[], reason: string): string {
  const dryRuns = activities.reduce((sum, one) => sum + (one.dryRuns ?? 0), 0);
  if (dryRuns === 0) return reason;
  const { events } = toActivityGroup(activities).seen;
  const part = `${formatNumber(dryRuns)} of ${count(events, 'event')} ${dryRuns === 1 ? 'is a dry run' : 'are dry runs'}`;
  return Object.values(WRITE_REASONS).includes(reason)
    ? `${part}. Dry runs change nothing, but a rule would also drop real changes`
    : `${reason} (${part})`;
}
