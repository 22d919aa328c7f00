import { replaceAt } from '../../../policy/change.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import { suggestAccount } from '../../request-space/accounts.ts';
import { hasConditions } from '../decisions.ts';
import { ALL_PROFILES, type LintRule, type RawFinding } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP008',
  severity: 'error',
  profiles: ALL_PROFILES,
  explains: 'empty',
  checksImpossibleNames: true,
  docs: {
    title: 'a wildcard in a field that does not support wildcards',
    why: 'In `verbs`, `users`, `userGroups`, `namespaces` and `resourceNames`, `*` is an ordinary character. No request has such a verb or namespace, so the rule matches nothing.',
    fix: 'Remove the field to match everything. To match only some values, list each of them.',
    bad: `rules:
- level: Request
  verbs: ["*"]
  resources: [{group: apps}]
- level: Metadata`,
    good: `rules:
- level: Request
  verbs: [create, update, patch]
  resources: [{group: apps}]
- level: Metadata`,
  },
  check: ({ rules }) =>
    rules.flatMap((policyRule, index) => [
      ...checkLists(policyRule, index),
      ...checkResourceNames(policyRule, index),
    ]),
};

const LITERAL_FIELDS = ['verbs', 'users', 'userGroups', 'namespaces'] as const;

function checkLists(rule: PolicyRule, index: number): RawFinding[] {
  return LITERAL_FIELDS.flatMap((field) =>
    (rule[field] ?? []).flatMap((value, i) =>
      value.includes('*') && !isAccount(field, value)
        ? [
            reportWildcard(
              ['rules', index, field, i],
              value,
              !hasConditions({ ...rule, [field]: [] }) && rule.level === 'None',
            ),
          ]
        : [],
    ),
  );
}

/** Detects names such as `system:serviceaccount:kube-system:*`. AP015 reports those, because it can suggest the equivalent group. */
function isAccount(field: (typeof LITERAL_FIELDS)[number], value: string): boolean {
  return (field === 'users' || field === 'userGroups') && suggestAccount(field, value) !== undefined;
}

function checkResourceNames(rule: PolicyRule, index: number): RawFinding[] {
  return (rule.resources ?? []).flatMap(({ resourceNames }, entry) =>
    (resourceNames ?? []).flatMap((value, i) =>
      value.includes('*')
        ? [reportWildcard(['rules', index, 'resources', entry, 'resourceNames', i], value)]
        : [],
    ),
  );
}

/** @param isOnlyCondition whether the rule would drop every request if the field were removed */
function reportWildcard(at: RawFinding['at'], value: string, isOnlyCondition = false): RawFinding {
  const message = `${JSON.stringify(value)} is not a wildcard here, so it matches no request`;
  if (value !== '*')
    return { at, message, hint: 'list each value, because this field does not support patterns' };
  if (isOnlyCondition)
    return { at, message, hint: 'remove the rule, because without this field it drops every request' };
  const changes = [replaceAt(at.slice(0, -1))];
  return { at, message, hint: 'remove the field to match everything', fix: { changes } };
}
