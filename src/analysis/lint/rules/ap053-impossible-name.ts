import { fromProblems } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP053',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'a name that can never match',
    why: 'Chat apps, web pages and word processors replace quotes, spaces and dashes with similar-looking characters. In YAML, the curly quotes in `“prod”` are part of the name. Namespace names can contain only `a` to `z`, `0` to `9` and `-`. kube-apiserver accepts other names, but they match no request.',
    fix: 'Write each name as a separate entry, with ordinary characters.',
    bad: `rules:
- level: None
  users: [“system:kube-proxy”]
  verbs: [watch]
- level: Metadata`,
    good: `rules:
- level: None
  users: [system:kube-proxy]
  verbs: [watch]
- level: Metadata`,
  },
  check: fromProblems(({ code }) => code === 'ImpossibleName', 'error'),
};
