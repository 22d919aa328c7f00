import { fromProblems } from '../from-problems.ts';
import type { ProblemCode } from '../../../policy/problem.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

/** The problem codes that this rule reports, each with a fallback hint for cases where the fix is not obvious. */
const HINTS: Partial<Record<ProblemCode, string>> = {
  UnknownField: 'rename the field, move it to where it belongs, or remove it',
  DuplicateField: 'keep one of the two fields, and move the entries of the other into it',
  WrongType: 'use a value of the expected type',
  IgnoredField: 'remove the field',
};

export const rule: LintRule = {
  id: 'AP004',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'unknown, duplicate or wrongly typed field',
    why: 'kube-apiserver ignores unknown fields and uses only the last of any duplicate fields. The rule then matches more than you intended: with `user:` instead of `users:`, it matches every user.',
    fix: 'Rename, move or remove an unknown field. Merge repeated fields into one. Replace a value of the wrong type.',
    bad: `rules:
- level: None
  user: [system:kube-proxy]
- level: Metadata`,
    good: `rules:
- level: None
  users: [system:kube-proxy]
- level: Metadata`,
  },
  check: (context) =>
    fromProblems(({ code }) => code in HINTS)(context).map((find) => ({
      ...find,
      hint: find.hint || ((find.problem && HINTS[find.problem.code]) ?? ''),
    })),
};
