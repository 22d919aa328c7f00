import { fromProblems } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP052',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'a URL that nonResourceURLs never matches',
    why: 'kube-apiserver compares `nonResourceURLs` with the request path, without the query string, whereas `requestURI` in the log includes both. Paths such as `/api/v1/nodes` are resource requests, which `nonResourceURLs` never matches.',
    fix: 'Write the URL up to the `?`. Write a resource under `resources`.',
    bad: `rules:
- level: None
  nonResourceURLs: ["/api/v1/nodes*", "/readyz?verbose"]
- level: Metadata`,
    good: `rules:
- level: None
  verbs: [get]
  resources: [{resources: [nodes]}]
- level: None
  nonResourceURLs: [/readyz]
- level: Metadata`,
  },
  check: fromProblems(({ code }) => code === 'UnmatchedUrl', 'error'),
};
