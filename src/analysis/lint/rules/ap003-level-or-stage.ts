import { fromProblems, isInvalid } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP003',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'unknown level or stage',
    why: 'The levels are None, Metadata, Request and RequestResponse. The stages are RequestReceived, ResponseStarted, ResponseComplete and Panic. kube-apiserver fails to start with any other value.',
    fix: 'Use a level under `level` and stages under `omitStages`. The values are case-sensitive.',
    bad: `rules:
- level: metadata`,
    good: `rules:
- level: Metadata`,
  },
  check: fromProblems((problem) => isInvalid(problem, 'level', 'omitStages')),
};
