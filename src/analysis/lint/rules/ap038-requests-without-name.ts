import { insertAt, replaceAt } from '../../../policy/change.ts';
import { READS } from '../../../policy/kubernetes-api.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import { type Fix, removeItems } from '../fix.ts';
import { NAMELESS_VERBS } from '../matchable.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP038',
  severity: 'warning',
  profiles: ALL_PROFILES,
  explains: 'empty',
  docs: {
    title: 'resourceNames with verbs whose requests have no name',
    why: 'A create carries the name only in its body, and deletecollection has no name, so a rule with resourceNames never matches either. A list or watch has a name only if the client selects `metadata.name`, as kubelets do.',
    fix: 'Write a separate rule without resourceNames for these verbs. If the rule has level None, remove the verbs instead.',
    bad: `rules:
- level: Request
  verbs: [create, delete]
  resources: [{resources: [configmaps], resourceNames: [app]}]
- level: Metadata`,
    good: `rules:
- level: Request
  verbs: [create]
  resources: [{resources: [configmaps]}]
- level: Request
  verbs: [delete]
  resources: [{resources: [configmaps], resourceNames: [app]}]
- level: Metadata`,
  },
  check: ({ rules }) =>
    rules.flatMap((policyRule, index) => {
      const { level, verbs = [], resources = [] } = policyRule;
      // AP034 recommends copying a rule for read verbs. Do not report such a copy, since it should not match more than the original.
      const isCopy =
        verbs.every((verb) => READS.includes(verb)) &&
        rules.some(
          (later, i) =>
            i > index &&
            later.level === 'RequestResponse' &&
            later.resources?.some((entry) => entry.resourceNames?.length),
        );
      const nameless = verbs.filter(
        (verb) =>
          NAMELESS_VERBS.includes(verb) || (RARELY_NAMED_VERBS.includes(verb) && level !== 'None' && !isCopy),
      );
      if (nameless.length === 0) return [];
      return resources.flatMap(({ resources: names = [], resourceNames = [] }, entry) => {
        const isPlain = names.some((name) => !name.includes('/'));
        if (resourceNames.length === 0 || resourceNames.includes('') || !isPlain) return [];
        return [
          {
            at: ['rules', index, 'resources', entry, 'resourceNames'],
            part: 'key' as const,
            message: `because of resourceNames, ${nameless.map((verb) => `${verb} ${describeMatch(verb)}`).join(', ')}`,
            ...buildAdvice(policyRule, index, entry, nameless),
          },
        ];
      });
    }),
};

const RARELY_NAMED_VERBS = ['list', 'watch'];

function describeMatch(verb: string): string {
  return NAMELESS_VERBS.includes(verb)
    ? 'never matches'
    : 'matches only with a field selector for metadata.name';
}

/** Builds a fix. A None rule never drops more as a result, but other rules are widened to all objects, which may be unwanted. */
function buildAdvice(
  rule: PolicyRule,
  index: number,
  entry: number,
  nameless: readonly string[],
): { hint: string; fix: Fix } {
  const { level, verbs = [], resources: entries = [] } = rule;
  const { resourceNames, ...collection } = entries[entry] ?? {};
  const at = ['rules', index, 'resources', entry];
  const left = verbs.filter((verb) => !nameless.includes(verb));
  const isNone = level === 'None';
  if (left.length === 0 && isNone) {
    const changes = [replaceAt(entries.length > 1 ? at : ['rules', index])];
    return {
      hint: `remove the ${entries.length > 1 ? 'entry' : 'rule'}`,
      fix: { changes },
    };
  }
  if (left.length === 0)
    return {
      hint: 'remove resourceNames',
      fix: { changes: [replaceAt([...at, 'resourceNames'])] },
    };
  const indices = verbs.flatMap((verb, i) => (nameless.includes(verb) ? [i] : []));
  // Split off this entry, so that the other entries keep all their verbs.
  const split =
    entries.length > 1
      ? [
          replaceAt(at),
          insertAt(
            ['rules', index + 1],
            {
              ...rule,
              verbs: left,
              resources: [{ ...collection, resourceNames }],
            },
            'Only requests with these verbs include an object name.',
          ),
        ]
      : removeItems(['rules', index, 'verbs'], verbs, indices);
  if (isNone) {
    const hint =
      entries.length > 1 ? 'move this entry into a separate rule without these verbs' : 'remove these verbs';
    return { hint, fix: { changes: split } };
  }
  const separate = insertAt(
    ['rules', index + 1],
    { ...rule, verbs: nameless, resources: [collection] },
    'resourceNames does not match requests with these verbs.',
  );
  return {
    hint: 'write a separate rule without resourceNames for these verbs',
    fix: { changes: [...split, separate] },
  };
}
