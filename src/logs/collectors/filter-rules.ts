import { listDecisions, trimWildcards, type Decision } from '../../policy/evaluate.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from '../../policy/types.ts';
import { CONNECTIONS, CREDENTIAL_RESOURCES, WRITE_VERBS } from '../redaction/errors.ts';
import { WORKLOADS } from './patterns.ts';

/** A field of an event, its `user`, its `objectRef` or its `responseStatus`. `target` combines the resource and subresource, as in `pods/exec`. */
type Field =
  | ('verb' | 'username' | 'groups' | 'path' | 'message')
  | ('apiGroup' | 'namespace' | 'resource' | 'subresource' | 'target' | 'name');

/** Compares a field with a string. The `resource` field exists only for resource requests. */
export interface Comparison {
  relation: 'is' | 'includes' | 'startsWith' | 'exists' | 'isMissing';
  field: Field;
  text: string;
}

interface AnyCondition {
  any: readonly Condition[];
}

export type Condition = Comparison | AnyCondition | { all: readonly Condition[] };

/** A rule in a collector's filter. The first matching rule determines how an event is handled, and unmatched events are dropped. */
export interface FilterRule {
  conditions: readonly Condition[];
  decision: Decision;
}

/** Converts a policy to filter rules that make the same decisions as `compilePolicy`. */
export function toFilterRules(policy: AuditPolicy): FilterRule[] {
  const { byRule } = listDecisions(policy);
  return byRule.map((decision, i) => ({ decision, conditions: buildConditions(policy.rules?.[i] ?? {}) }));
}

const isConnection = matchAny('is', 'subresource', CONNECTIONS);

/** Select the events for each part of the redaction. */
export const REDACTION = {
  isFailedWrite: {
    all: [
      compare('exists', 'message'),
      { any: [...matchAny('is', 'verb', WRITE_VERBS).any, ...isConnection.any] },
    ],
  },
  isCredential: matchAny('is', 'resource', CREDENTIAL_RESOURCES),
  isWorkload: matchAny('is', 'resource', WORKLOADS),
  isConnection,
} satisfies Record<string, Condition>;

/** Whether any rule strips managed fields from the bodies that it records. */
export function omitsManagedFields(rules: readonly FilterRule[]): boolean {
  return rules.some(({ decision }) => decision.omitManagedFields && decision.level.startsWith('Request'));
}

function buildConditions({
  resources = [],
  nonResourceURLs = [],
  ...rule
}: Partial<PolicyRule>): Condition[] {
  const conditions = [
    matchAny('is', 'verb', rule.verbs),
    matchAny('is', 'username', rule.users),
    matchAny('includes', 'groups', rule.userGroups),
    matchAny('is', 'namespace', rule.namespaces),
  ].filter(isNonEmpty);
  if (rule.namespaces?.length || resources.length > 0) {
    const entries = resources.map((entry) => ({ all: buildResourceConditions(entry) }));
    const matchesAll = entries.length === 0 || entries.some(({ all }) => all.length === 0);
    return [compare('exists', 'resource'), ...conditions, ...(matchesAll ? [] : [{ any: entries }])];
  }
  if (nonResourceURLs.length === 0) return conditions;
  const any = nonResourceURLs.map((url) =>
    url.endsWith('*') ? compare('startsWith', 'path', trimWildcards(url)) : compare('is', 'path', url),
  );
  return [compare('isMissing', 'resource'), ...conditions, { any }];
}

/** An empty list of conditions matches every resource. */
function buildResourceConditions({ group = '', resources = [], resourceNames }: GroupResources): Condition[] {
  const groupConditions = group === '*' ? [] : [compare('is', 'apiGroup', group)];
  if (resources.length === 0) return groupConditions;
  const any = resources.flatMap((text) => [
    compare('is', 'target', text),
    ...(text.endsWith('/*') ? [compare('is', 'resource', text.slice(0, -2))] : []),
    ...(/^\*\/./s.test(text) ? [compare('is', 'subresource', text.slice(2))] : []),
  ]);
  const names = [matchAny('is', 'name', resourceNames)].filter(isNonEmpty);
  return [...groupConditions, ...names, ...(resources.includes('*') ? [] : [{ any }])];
}

function compare(relation: Comparison['relation'], field: Field, text = ''): Comparison {
  return { relation, field, text };
}

function matchAny(
  relation: Comparison['relation'],
  field: Field,
  texts: readonly string[] = [],
): AnyCondition {
  return { any: texts.map((text) => compare(relation, field, text)) };
}

function isNonEmpty({ any }: AnyCondition): boolean {
  return any.length > 0;
}
