import { listDecisions, trimWildcards, type Decision } from '../../policy/evaluate.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from '../../policy/types.ts';

/** A field of an event, or of its `user` or `objectRef`. `target` is a resource such as `pods` or `pods/exec`. */
type Field =
  | ('verb' | 'username' | 'groups' | 'path')
  | ('apiGroup' | 'namespace' | 'resource' | 'subresource' | 'target' | 'name');

/** Compares a field with a text. Only requests for resources have a field `resource`. */
export interface Comparison {
  relation: 'is' | 'includes' | 'startsWith' | 'exists' | 'isMissing';
  field: Field;
  text: string;
}

interface Any {
  any: readonly Condition[];
}

export type Condition = Comparison | Any | { all: readonly Condition[] };

/** The first test whose conditions all hold decides about an event. Without one, the event is dropped. */
export interface Test {
  conditions: readonly Condition[];
  decision: Decision;
}

/** Converts a policy into tests that decide like `compilePolicy`. */
export function testsOf(policy: AuditPolicy): Test[] {
  const { byRule } = listDecisions(policy);
  return byRule.map((decision, i) => ({ decision, conditions: conditionsOf(policy.rules?.[i] ?? {}) }));
}

/** Whether a body loses its managed fields. */
export function omitsManagedFields(tests: readonly Test[]): boolean {
  return tests.some(({ decision }) => decision.omitManagedFields && decision.level.startsWith('Request'));
}

function conditionsOf({ resources = [], nonResourceURLs = [], ...rule }: Partial<PolicyRule>): Condition[] {
  const conditions = [
    oneOf('is', 'verb', rule.verbs),
    oneOf('is', 'username', rule.users),
    oneOf('includes', 'groups', rule.userGroups),
    oneOf('is', 'namespace', rule.namespaces),
  ].filter(isNeeded);
  if (rule.namespaces?.length || resources.length > 0) {
    const entries = resources.map((entry) => ({ all: entryConditions(entry) }));
    const isAny = entries.length === 0 || entries.some(({ all }) => all.length === 0);
    return [compare('exists', 'resource'), ...conditions, ...(isAny ? [] : [{ any: entries }])];
  }
  if (nonResourceURLs.length === 0) return conditions;
  const any = nonResourceURLs.map((url) =>
    url.endsWith('*') ? compare('startsWith', 'path', trimWildcards(url)) : compare('is', 'path', url),
  );
  return [compare('isMissing', 'resource'), ...conditions, { any }];
}

/** An entry without conditions fits every resource. */
function entryConditions({ group = '', resources = [], resourceNames }: GroupResources): Condition[] {
  const ofGroup = group === '*' ? [] : [compare('is', 'apiGroup', group)];
  if (resources.length === 0) return ofGroup;
  const any = resources.flatMap((text) => [
    compare('is', 'target', text),
    ...(text.endsWith('/*') ? [compare('is', 'resource', text.slice(0, -2))] : []),
    ...(/^\*\/./s.test(text) ? [compare('is', 'subresource', text.slice(2))] : []),
  ]);
  const names = [oneOf('is', 'name', resourceNames)].filter(isNeeded);
  return [...ofGroup, ...names, ...(resources.includes('*') ? [] : [{ any }])];
}

function compare(relation: Comparison['relation'], field: Field, text = ''): Comparison {
  return { relation, field, text };
}

function oneOf(relation: Comparison['relation'], field: Field, texts: readonly string[] = []): Any {
  return { any: texts.map((text) => compare(relation, field, text)) };
}

function isNeeded({ any }: Any): boolean {
  return any.length > 0;
}
