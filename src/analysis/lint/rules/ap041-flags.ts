import type { LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP041',
  severity: 'info',
  profiles: ['cis', 'stig'],
  docs: {
    title: 'kube-apiserver flags that lint cannot check',
    why: 'The CIS benchmark and the STIG (V-242402 and later) also require these kube-apiserver flags: `--audit-log-path`, `--audit-log-maxage` of at least 30, `--audit-log-maxbackup` of at least 10, and `--audit-log-maxsize` of at least 100. The flags are not part of the policy, so every policy gets this reminder.',
    fix: 'Check the flags in the cluster template. If they are correct, add `# lint-ignore: AP041 flags are checked in ...` above `rules`.',
    bad: `rules:
- level: Metadata`,
    good: `# lint-ignore: AP041 the cluster template sets them
rules:
- level: Metadata`,
  },
  check: ({ rules }) =>
    rules.length === 0
      ? []
      : [
          {
            at: ['rules'],
            message: 'the benchmark also requires flags of kube-apiserver, which lint cannot see',
            hint: 'check --audit-log-path, --audit-log-maxage (30), --audit-log-maxbackup (10) and --audit-log-maxsize (100)',
          },
        ],
};
