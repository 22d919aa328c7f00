import { ALL_PROFILES, type LintRule } from '../rule.ts';

/** This lint rule has no check function of its own. `ignore.ts` reports the findings while it parses the comments. */
export const rule: LintRule = {
  id: 'AP048',
  severity: 'info',
  profiles: ALL_PROFILES,
  checksComments: true,
  docs: {
    title: 'a lint-ignore comment has no reason or no effect',
    why: 'The next reader needs to know why a finding is suppressed. A comment that suppresses nothing now could hide a finding later.',
    fix: 'Write `# lint-ignore: AP034 why`, and remove the comment when the finding is gone. Validation errors cannot be suppressed.',
    bad: `rules:
- level: RequestResponse # lint-ignore: AP034
  resources: [{resources: [pods]}]
- level: Metadata`,
    good: `rules:
- level: RequestResponse # lint-ignore: AP034 a case is open
  resources: [{resources: [pods]}]
- level: Metadata`,
  },
  check: () => [],
};
