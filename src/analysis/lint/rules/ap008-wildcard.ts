import { replaceAt } from '../../../policy/change.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import { correctAccount } from '../../request-space/accounts.ts';
import { hasConditions } from '../decisions.ts';
import { ALL_PROFILES, type LintRule, type RawFinding } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP008',
  severity: 'error',
  profiles: ALL_PROFILES,
  explains: 'empty',
  checksImpossibleNames: true,
  docs: {
    title: 'a wildcard in a field without wildcards',
    why: 'In `verbs`, `users`, `userGroups`, `namespaces` and `resourceNames`, `*` is an ordinary character. No request has a verb or a namespace of that name, so the rule matches nothing.',
    fix: 'Remove the field to match everything. To match only some values, name each of them.',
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
  check: ({ rules }) => rules.flatMap((one, index) => [...inLists(one, index), ...inNames(one, index)]),
};

const LISTS = ['verbs', 'users', 'userGroups', 'namespaces'] as const;

function inLists(rule: PolicyRule, index: number): RawFinding[] {
  return LISTS.flatMap((field) =>
    (rule[field] ?? []).flatMap((value, i) =>
      value.includes('*') && !isAccount(field, value)
        ? [
            literal(
              ['rules', index, field, i],
              value,
              !hasConditions({ ...rule, [field]: [] }) && rule.level === 'None',
            ),
          ]
        : [],
    ),
  );
}

/** AP015 knows the group that `system:serviceaccount:kube-system:*` stands for. */
function isAccount(field: (typeof LISTS)[number], value: string): boolean {
  return (field === 'users' || field === 'userGroups') && correctAccount(field, value) !== undefined;
}

function inNames(rule: PolicyRule, index: number): RawFinding[] {
  return (rule.resources ?? []).flatMap(({ resourceNames }, entry) =>
    (resourceNames ?? []).flatMap((value, i) =>
      value.includes('*') ? [literal(['rules', index, 'resources', entry, 'resourceNames', i], value)] : [],
    ),
  );
}

/** @param isOnlyLimit whether the rule would drop every request without the field */
function literal(at: RawFinding['at'], value: string, isOnlyLimit = false): RawFinding {
  const message = `${JSON.stringify(value)} is not a wildcard here, so it matches no request`;
  if (value !== '*') return { at, message, hint: 'name each value, because this field has no patterns' };
  if (isOnlyLimit)
    return { at, message, hint: 'remove the rule, because without this field it drops every request' };
  const changes = [replaceAt(at.slice(0, -1))];
  return { at, message, hint: 'remove the field to match everything', fix: { changes } };
}
