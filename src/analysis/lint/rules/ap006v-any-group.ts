import { fromProblems } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP006v',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'group "*" before Kubernetes 1.36',
    why: '`group: "*"` requires Kubernetes 1.36 or later, and an older kube-apiserver fails to start with it. Without `--kubernetes-version`, this is only a warning.',
    fix: 'Name each group, or remove the resources.',
    bad: `rules:
- level: Metadata
  resources: [{group: "*", resources: [events]}]
- level: Metadata`,
    good: `rules:
- level: Request
  resources: [{group: events.k8s.io, resources: [events]}]
- level: Metadata`,
    version: { major: 1, minor: 35 },
  },
  check: fromProblems(({ reason }) => reason === 'WildcardGroup'),
};
