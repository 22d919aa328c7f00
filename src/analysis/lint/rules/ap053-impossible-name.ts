import { fromProblems } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP053',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'a name that nothing can have',
    why: 'Chats, web pages and word processors replace quotes, spaces and dashes by similar characters. For YAML, `“prod”` has its quotes in the name. Names of namespaces have only the characters `a` to `z`, `0` to `9` and `-`. kube-apiserver accepts other names, but they match no request.',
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
