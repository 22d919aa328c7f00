import { fromProblems, isInvalid } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP005',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'an invalid URL',
    why: 'A URL must start with `/` or be `*`, and may contain `*` only at the end. A rule with URLs cannot also have resources or namespaces. kube-apiserver fails to start otherwise.',
    fix: 'Begin the URL with `/`, put `*` last, and move URLs to a separate rule.',
    bad: `rules:
- level: None
  nonResourceURLs: [healthz]
- level: Metadata`,
    good: `rules:
- level: None
  nonResourceURLs: [/healthz]
- level: Metadata`,
  },
  check: (context) =>
    fromProblems((problem) => isInvalid(problem, 'nonResourceURLs'))(context).map((finding) =>
      finding.problem?.reason === 'ResourcesAndUrls'
        ? { ...finding, hint: 'move the URLs to a separate rule' }
        : finding,
    ),
};
