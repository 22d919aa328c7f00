import { KNOWN_RESOURCES, type KnownResource, joinResource } from '../../../policy/kubernetes-api.ts';
import type { GroupResources } from '../../../policy/types.ts';
import { formatList } from '../../../text/format.ts';
import { appendItems } from '../fix.ts';
import { suggestOmissionFix, findOmission, listLaterExamples } from '../omissions.ts';
import { type LintRule, WHOLE_CLUSTER_PROFILES } from '../rule.ts';
import { recordsBodies } from '../sensitive.ts';

/** The subresources that users write to in order to modify an object. `status` is excluded because controllers update it constantly. */
const MUTATING_SUBRESOURCES = KNOWN_RESOURCES.filter(({ subresource }) =>
  ['scale', 'resize', 'ephemeralcontainers'].includes(subresource),
);

export const rule: LintRule = {
  id: 'AP039',
  severity: 'info',
  profiles: WHOLE_CLUSTER_PROFILES,
  docs: {
    title: 'a resource without its subresources',
    why: '`deployments` does not match `deployments/scale`. Changes made through such a subresource fall through to a later rule that records less detail.',
    fix: 'Add the subresource to the rule.',
    bad: `rules:
- level: Request
  resources: [{resources: [pods]}]
- level: Metadata`,
    good: `rules:
- level: Request
  resources: [{resources: [pods, pods/ephemeralcontainers, pods/resize, pods/eviction, pods/binding]}]
- level: Metadata`,
  },
  check: (context) => {
    const entries = context.rules.flatMap(({ resources = [] }) => resources);
    const left = MUTATING_SUBRESOURCES.filter((known) =>
      [joinResource(known), `${known.resource}/*`, `*/${known.subresource}`].every(
        (name) => !entries.some((entry) => hasResource(entry, known, name)),
      ),
    );
    return context.rules.flatMap(({ level, verbs = [], resources = [] }, index) => {
      const changing = ['update', 'patch'].filter((verb) => verbs.length === 0 || verbs.includes(verb));
      const added = resources.map((entry) => ({
        ...entry,
        resources: left.filter((known) => hasResource(entry, known, known.resource)).map(joinResource),
      }));
      const missing = added.filter((entry) => entry.resources.length > 0);
      if (!recordsBodies(level) || changing.length === 0 || missing.length === 0) return [];
      const omission = findOmission(context, index, { resources: missing, verbs: changing });
      // AP050 reports requests that are not logged at all.
      const witness = omission && listLaterExamples(omission).find((example) => example.level === 'Metadata');
      if (omission === undefined || witness === undefined) return [];
      // The extended rule would also match reads of these subresources.
      const { examples = [] } = findOmission(context, index, { resources: missing }) ?? {};
      const name = formatList([...new Set(missing.flatMap((entry) => entry.resources))]);
      const changes = added.flatMap((entry, i) =>
        entry.resources.length === 0
          ? []
          : appendItems(
              ['rules', index, 'resources', i, 'resources'],
              resources[i]?.resources,
              entry.resources,
            ),
      );
      return [
        {
          at: ['rules', index],
          alsoAt: resources.flatMap(({ resources: names = [] }, entry) =>
            names.map((_, i) => ['rules', index, 'resources', entry, 'resources', i]),
          ),
          message: `changes through ${name} are recorded without a body, by ${context.formatRule(witness.rule)}`,
          ...suggestOmissionFix(context, { ...omission, examples }, witness, {
            name,
            hint: `add ${name} to this rule`,
            changes,
          }),
        },
      ];
    });
  },
};

function hasResource(
  { group = '', resources = [] }: GroupResources,
  known: KnownResource,
  name: string,
): boolean {
  return group === known.group && resources.includes(name);
}
