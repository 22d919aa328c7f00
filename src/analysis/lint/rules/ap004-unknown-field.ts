import { fromProblems } from '../from-problems.ts';
import type { ProblemCode } from '../../../policy/problem.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

/** The problems of this rule, each with the hint for a case that has no certain correction. */
const HINTS: Partial<Record<ProblemCode, string>> = {
  UnknownField: 'rename the field, move it to where it belongs, or remove it',
  DuplicateField: 'keep one of the two fields, and move the entries of the other into it',
  WrongType: 'replace the value by one of the expected type',
  IgnoredField: 'remove the field',
};

export const rule: LintRule = {
  id: 'AP004',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'a field that is unknown, repeated, or of the wrong type',
    why: 'kube-apiserver drops unknown fields, and reads only the last of repeated ones. The rule then matches more than you meant: with `user:` instead of `users:`, it matches everybody.',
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
