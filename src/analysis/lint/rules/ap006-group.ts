import { fromProblems, isInvalid } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP006',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'unknown API group',
    why: 'An API group is a DNS name such as `apps`, without the version. kube-apiserver fails to start with `apps/v1`. It accepts `core` and `v1`, but they match nothing, because the core group is `""`. Only built-in groups have no dot.',
    fix: 'Write the group as `kubectl api-resources` does, without the version. Write `""` for the core group.',
    bad: `rules:
- level: Metadata
  resources: [{group: apps/v1, resources: [deployments]}]
- level: Metadata`,
    good: `rules:
- level: Request
  resources: [{group: apps, resources: [deployments]}]
- level: Metadata`,
  },
  check: fromProblems(
    (problem) =>
      problem.code === 'UnknownGroup' || (isInvalid(problem, 'group') && problem.reason !== 'WildcardGroup'),
    'error',
  ),
};
