import { quote } from '../policy/decode/describe.ts';
import { type Decision, type RequestAttributes, compileRule, evaluate } from '../policy/evaluate.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from '../policy/types.ts';
import { formatList } from '../text/format.ts';
import { joinResource } from '../policy/kubernetes-api.ts';
import { MAX_LISTED } from './diff/fields.ts';
import { sendsObject, explainMissingBody } from './recorded-bodies.ts';
import { getRequestKind, listRecordedStages } from './recorded-stages.ts';

interface RuleVerdict {
  /** The zero-based index of the rule. */
  rule: number;
  level: string;
  /** `decides` marks the first matching rule, and `late` marks a matching rule that is shadowed by an earlier one. */
  verdict: 'decides' | 'late' | 'no';
  mismatch?: Mismatch;
}

export interface Explanation {
  decision: Decision;
  stages: readonly string[];
  /** Explains why no audit level records a body for this request, or why the Request level does not record an object. */
  whyNoBody?: string;
  rules: readonly RuleVerdict[];
}

/** Finds the rule that decides a request, and explains why each of the other rules does not. */
export function explain(policy: AuditPolicy, request: RequestAttributes): Explanation {
  const decision = evaluate(policy, request);
  const rules = (policy.rules ?? []).map((rule, index): RuleVerdict => {
    const mismatch = findMismatch(rule, request);
    if (mismatch !== undefined) return { rule: index, level: rule.level, verdict: 'no', mismatch };
    return { rule: index, level: rule.level, verdict: index === decision.rule ? 'decides' : 'late' };
  });
  const reason =
    explainMissingBody(request) ?? (decision.level === 'Request' ? explainMissingObject(request) : undefined);
  return {
    decision,
    stages: listRecordedStages(decision, getRequestKind(request)),
    ...(reason === undefined ? {} : { whyNoBody: reason }),
    rules,
  };
}

function explainMissingObject(request: RequestAttributes): string | undefined {
  if (sendsObject(request)) return undefined;
  return request.verb.startsWith('delete')
    ? 'a delete request contains only its options'
    : 'a read sends none';
}

/** The first rule condition that a request fails. Conditions are checked in the same order as in kube-apiserver. */
interface Mismatch {
  field: 'users' | 'userGroups' | 'verbs' | 'namespaces' | 'resources' | 'nonResourceURLs';
  /** Describes how the request's value differs from the rule's values. */
  reason: string;
  /** A one-line summary of the mismatch, for use in a table. */
  text: string;
}

const FIELDS = ['users', 'userGroups', 'verbs', 'namespaces', 'resources', 'nonResourceURLs'] as const;

/** Returns undefined if the rule matches. Each condition is evaluated as a separate rule, to avoid duplicating the matching logic. */
export function findMismatch(rule: PolicyRule, request: RequestAttributes): Mismatch | undefined {
  const isForResources = Boolean(rule.namespaces?.length) || Boolean(rule.resources?.length);
  for (const field of FIELDS) {
    // kube-apiserver ignores the URLs of a rule that also has resources or namespaces.
    if (field === 'nonResourceURLs' && isForResources) continue;
    const formatValues = rule[field];
    if (!formatValues?.length) continue;
    if (compileRule({ level: rule.level, [field]: formatValues })(request)) continue;
    const reason = describeMismatch(field, rule, request);
    const isMissingGroup = field === 'userGroups' && request.user !== null;
    const text = isMissingGroup ? `user is not in ${formatLiterals(rule.userGroups)}` : `${field}: ${reason}`;
    return { field, reason, text };
  }
  return undefined;
}

function describeMismatch(field: Mismatch['field'], rule: PolicyRule, request: RequestAttributes): string {
  switch (field) {
    case 'users':
      return request.user === null
        ? 'the request has no user'
        : `${quote(request.user)} is not among ${formatLiterals(rule.users)}`;
    case 'userGroups':
      if (request.user === null) return 'the request has no user';
      return request.groups.length === 0
        ? 'the user is in no group'
        : `none of ${formatLiterals(request.groups)} is among ${formatLiterals(rule.userGroups)}`;
    case 'verbs':
      return `${quote(request.verb)} is not among ${formatLiterals(rule.verbs)}`;
    case 'namespaces':
      if (!request.isResourceRequest) return 'the request is for a URL, but the rule is for resources';
      return request.namespace === ''
        ? `cluster scope (""), which is not among ${formatLiterals(rule.namespaces)}`
        : `${quote(request.namespace)} is not among ${formatLiterals(rule.namespaces)}`;
    case 'resources':
      return request.isResourceRequest
        ? describeResourceMismatch(rule.resources ?? [], request)
        : 'the request is for a URL, but the rule is for resources';
    case 'nonResourceURLs':
      return request.isResourceRequest
        ? 'the request is for a resource, but the rule is for URLs'
        : `${quote(request.path)} matches none of ${formatValues(rule.nonResourceURLs)}`;
  }
}

/** Describes the closest mismatch: either the group matches but the resource does not, or the resource matches but the name does not. */
function describeResourceMismatch(entries: readonly GroupResources[], request: RequestAttributes): string {
  const { apiGroup, resource, subresource, name } = request;
  const groupEntries = entries.filter(({ group = '' }) => group === '*' || group === apiGroup);
  if (groupEntries.length === 0) {
    const groups = [...new Set(entries.map(({ group = '' }) => formatGroup(group)))];
    return `the rule is for ${formatList(groups)}, not for ${formatGroup(apiGroup)}`;
  }
  const entry = groupEntries.find(({ resources = [] }) =>
    compileRule({ level: 'None', resources: [{ group: apiGroup, resources }] })(request),
  );
  if (entry !== undefined)
    return name === ''
      ? `the request has no object name, but the entry requires ${formatLiterals(entry.resourceNames)}`
      : `the name ${quote(name)} is not among ${formatLiterals(entry.resourceNames)}`;
  const ruleResources = groupEntries.flatMap(({ resources = [] }) => resources);
  const requested = joinResource({ resource, subresource });
  const hint =
    subresource !== '' && ruleResources.includes(resource)
      ? `; ${quote(resource)} does not include its subresources, "${resource}/*" does`
      : '';
  return `${quote(requested)} is not among ${formatValues(ruleResources)} of ${formatGroup(apiGroup)}${hint}`;
}

function formatGroup(group: string): string {
  return group === '' ? 'the core group' : `group ${quote(group)}`;
}

/** Formats a list of literal values, with a note that `*` is not a wildcard if the list contains it. */
function formatLiterals(items: readonly string[] = []): string {
  return formatValues(items) + (items.includes('*') ? ' ("*" is not a wildcard here)' : '');
}

function formatValues(items: readonly string[] = []): string {
  const shown = items.slice(0, MAX_LISTED).map(quote).join(', ');
  const more = items.length - MAX_LISTED;
  return more > 0 ? `${shown} and ${more} more` : shown;
}
