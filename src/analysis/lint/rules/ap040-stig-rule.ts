import { hasConditions } from '../decisions.ts';
import type { RawFinding, LintContext, LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP040',
  severity: 'error',
  profiles: ['stig'],
  docs: {
    title: 'the policy is not the single rule that the STIG requires',
    why: 'V-242403 requires a policy with one rule: RequestResponse for everything. The log then contains every Secret and token, which CIS 3.2.2 forbids (AP021). A policy that follows the STIG gets this finding with severity info.',
    fix: 'Use the single rule, and protect the log as carefully as your Secrets. Alternatively, use the `cis` profile and document the exception.',
    bad: `rules:
- level: Metadata`,
    good: `rules:
- level: RequestResponse`,
  },
  check,
};

function check({ rules }: LintContext): RawFinding[] {
  const [only, ...more] = rules;
  if (only === undefined) return [];
  if (more.length === 0 && !hasConditions(only) && only.level === 'RequestResponse')
    return [
      {
        at: ['rules', 0, 'level'],
        severity: 'info',
        message: 'the log holds secrets and tokens, as V-242403 requires and CIS 3.2.2 forbids (AP021)',
        hint: 'protect the log like your secrets, because no policy satisfies both',
      },
    ];
  return [
    {
      at: ['rules'],
      message:
        'V-242403 requires exactly one rule: RequestResponse for everything. CIS 3.2.2 (AP021) forbids that for secrets',
      hint: 'write the single rule "- level: RequestResponse", or document the exception and use --profile cis',
    },
  ];
}
