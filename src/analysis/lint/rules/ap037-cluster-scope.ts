import { insertAt, replaceAt } from '../../../policy/change.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import { formatList } from '../../../text/format.ts';
import { removeItems } from '../fix.ts';
import { isOutsideNamespaces } from '../matchable.ts';
import { ALL_PROFILES, type LintRule, type RawFinding } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP037',
  severity: 'info',
  profiles: ALL_PROFILES,
  explains: 'empty',
  docs: {
    title: 'namespaces in a rule for cluster-scoped resources',
    why: 'A request for a cluster-scoped resource has the namespace `""`. A rule with namespaces matches the request only if the list includes `""`.',
    fix: 'Write a separate rule without namespaces for the resource. Adding `""` would also match requests for the other resources across all namespaces.',
    bad: `rules:
- level: None
  verbs: [get]
  namespaces: [kube-system]
  resources: [{resources: [nodes]}]
- level: Metadata`,
    good: `rules:
- level: None
  verbs: [get]
  resources: [{resources: [nodes]}]
- level: Metadata`,
  },
  check: ({ rules }) => rules.flatMap(check),
};

function check(rule: PolicyRule, index: number): RawFinding[] {
  const { resources: entries = [] } = rule;
  const at = ['rules', index, 'resources'];
  const found = entries.flatMap(({ group = '', resources = [], ...entry }, place) => {
    const indices = resources.flatMap((name, i) => (isOutsideNamespaces(rule, group, name) ? [i] : []));
    const moved = { group, resources: resources.filter((_, i) => indices.includes(i)), ...entry };
    return indices.length === 0
      ? []
      : [{ place, resources, indices, moved, isWhole: indices.length === resources.length }];
  });
  const places = found.flatMap(({ place, indices }) => indices.map((i) => [...at, place, 'resources', i]));
  const [first] = places;
  if (first === undefined) return [];
  const names = found.flatMap(({ moved }) => moved.resources);
  const isAll = found.length === entries.length && found.every(({ isWhole }) => isWhole);
  const separate = { ...rule, resources: found.map(({ moved }) => moved) };
  delete separate.namespaces;
  const removals = found
    .toReversed()
    .flatMap(({ place, resources, indices, isWhole }) =>
      isWhole ? [replaceAt([...at, place])] : removeItems([...at, place, 'resources'], resources, indices),
    );
  const them = names.length > 1 ? 'them' : 'it';
  return [
    {
      at: first,
      alsoAt: places,
      message: `${formatList(names)} ${names.length > 1 ? 'belong' : 'belongs'} to no namespace, so this rule never matches ${them}`,
      hint: isAll ? 'remove namespaces' : `move ${them} into a separate rule without namespaces`,
      fix: {
        changes: isAll
          ? [replaceAt(['rules', index, 'namespaces'])]
          : [
              ...removals,
              insertAt(['rules', index + 1], separate, 'These resources belong to no namespace.'),
            ],
      },
    },
  ];
}
