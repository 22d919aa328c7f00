import { replaceAt } from '../../../policy/change.ts';
import { quote } from '../../../policy/decode/describe.ts';
import { formatList } from '../../../text/format.ts';
import { meansAllVerbs, adviseOnVerb, inferVerbs, getPossibleVerbs } from '../../../policy/suggest-verbs.ts';
import { RESOURCE_VERBS } from '../../../policy/kubernetes-api.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import { correctWords } from '../fix.ts';
import { ALL_PROFILES, type LintRule, type RawFinding } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP009',
  severity: 'error',
  profiles: ALL_PROFILES,
  explains: 'empty',
  docs: {
    title: 'a verb that no request has',
    why: 'Requests for resources have the verbs get, list, watch, create, update, patch, delete and deletecollection. Requests for URLs have the HTTP method in lower case. `exec` is a subresource and `edit` is a kubectl command, so a rule with these verbs matches nothing.',
    fix: 'Write the verb of the API. `kubectl edit` sends a patch. For exec, write the verbs create and get on `pods/exec`.',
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
    rules.flatMap((one, index) => {
      const known = getPossibleVerbs(one);
      const verbs = one.verbs ?? [];
      const wrong = verbs.filter((verb) => !known.includes(verb) && !verb.includes('*'));
      const byEdit = Map.groupBy(wrong, (verb) => adviseOnVerb(verb, one));
      return [...byEdit].map(([edit, some]) => ({
        at: ['rules', index, 'verbs', verbs.indexOf(some[0] ?? '')],
        alsoAt: some.map((verb) => ['rules', index, 'verbs', verbs.indexOf(verb)]),
        message: `no request that this rule could match has the verb ${formatList(some.map(quote), 'or')}`,
        ...(edit === undefined || some.some(meansAllVerbs) ? correction(one, index, some) : { hint: edit }),
      }));
    }),
};

function correction(
  one: PolicyRule,
  index: number,
  wrong: readonly string[],
): Pick<RawFinding, 'hint' | 'fix'> {
  const { verbs = [] } = one;
  const at = ['rules', index, 'verbs'];
  const meant = new Map(
    verbs.flatMap((verb, i) => (wrong.includes(verb) ? [[i, inferVerbs(verb, one)]] : [])),
  );
  const all = [...verbs, ...[...meant.values()].flat()];
  const hasAll = (list: readonly string[]) => RESOURCE_VERBS.every((verb) => list.includes(verb));
  if (wrong.some(meansAllVerbs) || (hasAll(all) && !hasAll(verbs)))
    return { hint: 'remove the field to match every verb', fix: { changes: [replaceAt(at)] } };
  const { hint, changes } = correctWords(at, verbs, meant);
  return { hint, fix: { changes } };
}
