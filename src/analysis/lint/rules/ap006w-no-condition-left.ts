import { DESCRIPTIVE_FIELD } from '../../../policy/decode/field-hints.ts';
import { hasConditions } from '../decisions.ts';
import { ALL_PROFILES, type LintContext, type LintRule, type RawFinding } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP006w',
  severity: 'warning',
  profiles: ALL_PROFILES,
  checksInvalidPolicy: true,
  docs: {
    title: 'a misspelled or duplicate field leaves a rule without conditions',
    why: 'kube-apiserver ignores the field and starts normally. The rule is left without conditions, so it matches every request.',
    fix: 'Restore the condition by writing the field once, with the correct name.',
    bad: `rules:
- level: None
  user: [system:kube-proxy]
- level: Metadata`,
    good: `rules:
- level: None
  users: [system:kube-proxy]
- level: Metadata`,
  },
  check,
};

const RULE_FIELD_PATH = /(?:^|\.)(?:rules|Rules)\[(\d+)\]\.([^.[\]]+)$/;
const NON_CONDITION_FIELD = /^(?:level|omit|stages?$)/i;

function check({ problems, rules }: LintContext): RawFinding[] {
  const seen = new Set<number>();
  return problems.flatMap(({ code, path, suggestion, changes }) => {
    if (code !== 'UnknownField' && code !== 'DuplicateField') return [];
    const [, rule, key = ''] = RULE_FIELD_PATH.exec(path) ?? [];
    if (NON_CONDITION_FIELD.test(suggestion ?? key) || DESCRIPTIVE_FIELD.test(key.toLowerCase())) return [];
    const index = Number(rule ?? NaN);
    const left = rules[index];
    if (left === undefined || seen.has(index) || hasConditions(left)) return [];
    seen.add(index);
    const remedy =
      code === 'DuplicateField'
        ? `write ${key} once, with its entries`
        : `rename ${key} to ${suggestion ?? 'a condition, such as users, verbs or resources'}`;
    return [
      {
        at: ['rules', index],
        message: 'kube-apiserver ignores the wrong field, so this rule matches every request',
        hint: `restore the condition: ${remedy}`,
        ...(changes && suggestion !== undefined && { fix: { changes } }),
      },
    ];
  });
}
