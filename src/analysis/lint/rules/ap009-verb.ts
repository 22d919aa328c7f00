import { replaceAt } from '../../../policy/change.ts';
import { quote } from '../../../policy/decode/describe.ts';
import { formatList } from '../../../text/format.ts';
import { meansAllVerbs, adviseOnVerb, inferVerbs, getPossibleVerbs } from '../../../policy/suggest-verbs.ts';
import { RESOURCE_VERBS } from '../../../policy/kubernetes-api.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import { replaceValues } from '../fix.ts';
import { ALL_PROFILES, type LintRule, type RawFinding } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP009',
  severity: 'error',
  profiles: ALL_PROFILES,
  explains: 'empty',
  docs: {
    title: 'unknown verb',
    why: 'Resource requests use the verbs get, list, watch, create, update, patch, delete and deletecollection. Non-resource requests use the HTTP method in lower case. `exec` is a subresource and `edit` is a kubectl command, so a rule with these verbs matches nothing.',
    fix: 'Use the API verb. `kubectl edit` sends a patch. For exec, use the verbs create and get on `pods/exec`.',
    bad: `rules:
- level: Request
  verbs: [POST]
  resources: [{resources: [pods]}]
- level: Metadata`,
    good: `rules:
- level: Request
  verbs: [create]
  resources: [{resources: [pods]}]
- level: Metadata`,
  },
  check: ({ rules }) =>
    rules.flatMap((policyRule, index) => {
      const known = getPossibleVerbs(policyRule);
      const verbs = policyRule.verbs ?? [];
      const wrong = verbs.filter((verb) => !known.includes(verb) && !verb.includes('*'));
      const byEdit = Map.groupBy(wrong, (verb) => adviseOnVerb(verb, policyRule));
      return [...byEdit].map(([edit, group]) => ({
        at: ['rules', index, 'verbs', verbs.indexOf(group[0] ?? '')],
        alsoAt: group.map((verb) => ['rules', index, 'verbs', verbs.indexOf(verb)]),
        message: `no request that this rule could match has the verb ${formatList(group.map(quote), 'or')}`,
        ...(edit === undefined || group.some(meansAllVerbs)
          ? fixVerbs(policyRule, index, group)
          : { hint: edit }),
      }));
    }),
};

function fixVerbs(
  policyRule: PolicyRule,
  index: number,
  wrong: readonly string[],
): Pick<RawFinding, 'hint' | 'fix'> {
  const { verbs = [] } = policyRule;
  const at = ['rules', index, 'verbs'];
  const intended = new Map(
    verbs.flatMap((verb, i) => (wrong.includes(verb) ? [[i, inferVerbs(verb, policyRule)]] : [])),
  );
  const all = [...verbs, ...[...intended.values()].flat()];
  const hasAll = (list: readonly string[]) => RESOURCE_VERBS.every((verb) => list.includes(verb));
  if (wrong.some(meansAllVerbs) || (hasAll(all) && !hasAll(verbs)))
    return { hint: 'remove the field to match every verb', fix: { changes: [replaceAt(at)] } };
  const { hint, changes } = replaceValues(at, verbs, intended);
  return { hint, fix: { changes } };
}
