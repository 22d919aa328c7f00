import type { PolicyRule } from '../../../policy/types.ts';
import { WITHOUT_BODIES } from '../../recorded-bodies.ts';
import { appendItems } from '../fix.ts';
import { suggestOmissionFix, findOmission, listLaterExamples } from '../omissions.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';
import { recordsBodies } from '../sensitive.ts';
import { listProtectedKinds } from './ap021-credentials.ts';

export const rule: LintRule = {
  id: 'AP051',
  severity: 'warning',
  profiles: ALL_PROFILES,
  isHabit: true,
  docs: {
    title: 'a rule has the verb update but not patch',
    why: '`kubectl apply` and `kubectl edit` send `patch`. A rule with `update` but without `patch` misses most changes made by users.',
    fix: 'Add `patch` to the verbs.',
    bad: `rules:
- level: Request
  verbs: [create, update, delete]
  resources: [{group: apps}]
- level: Metadata`,
    good: `rules:
- level: Request
  verbs: [create, update, patch, delete]
  resources: [{group: apps}]
- level: Metadata`,
  },
  check: (context) =>
    context.rules.flatMap((policyRule, index) => {
      const { verbs = [] } = policyRule;
      if (!verbs.includes('update') || verbs.includes('patch') || isForApprovals(policyRule)) return [];
      // Ignore requests that have no body or whose body contains credentials. It is fine for a later rule to log those at Metadata.
      const credentials = listProtectedKinds(context).map(({ resources }) => ({ resources: [...resources] }));
      const omission = findOmission(
        context,
        index,
        { verbs: ['patch'] },
        recordsBodies(policyRule.level) ? [...credentials, ...WITHOUT_BODIES] : [],
      );
      const witness =
        omission && listLaterExamples(omission).find(({ level }) => recordsLess(level, policyRule.level));
      if (omission === undefined || witness === undefined) return [];
      const at = ['rules', index, 'verbs'];
      const advice = {
        name: 'patch',
        hint: 'add patch to the verbs',
        changes: appendItems(at, verbs, ['patch']),
      };
      return [
        {
          at,
          part: 'key' as const,
          message: 'kubectl apply and edit send patch, which this rule does not match',
          ...suggestOmissionFix(context, omission, witness, advice),
        },
      ];
    }),
};

/** Whether the rule only covers `kubectl certificate approve`, which sends an update rather than a patch. */
function isForApprovals({ resources = [] }: PolicyRule): boolean {
  const names = resources.flatMap((entry) => entry.resources ?? ['*']);
  return names.length > 0 && names.every((name) => name.endsWith('/approval'));
}

/** Whether `level` is None or omits bodies that the `other` level records. */
function recordsLess(level: string, other: string): boolean {
  return level === 'None' || (recordsBodies(other) && !recordsBodies(level));
}
