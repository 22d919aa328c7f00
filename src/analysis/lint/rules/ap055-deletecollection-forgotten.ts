import { isVerbSupported } from '../../../policy/kubernetes-api.ts';
import type { GroupResources } from '../../../policy/types.ts';
import { appendItems } from '../fix.ts';
import { suggestOmissionFix, findOmission, listLaterExamples } from '../omissions.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

const VERB = 'deletecollection';

export const rule: LintRule = {
  id: 'AP055',
  severity: 'warning',
  profiles: ALL_PROFILES,
  isHabit: true,
  docs: {
    title: 'a rule has the verb delete but not deletecollection',
    why: 'A single request can delete all pods in a namespace. Its verb is `deletecollection`, which `delete` does not match, and no other rule records it.',
    fix: 'Add `deletecollection` to the verbs.',
    bad: `rules:
- level: Metadata
  verbs: [create, update, patch, delete]
  resources: [{resources: [pods]}]
- level: None`,
    good: `rules:
- level: Metadata
  verbs: [create, update, patch, delete, deletecollection]
  resources: [{resources: [pods]}]
- level: None`,
  },
  check: (context) =>
    context.rules.flatMap(({ verbs = [], resources = [] }, index) => {
      if (!verbs.includes('delete') || verbs.includes(VERB)) return [];
      const collections = resources.flatMap(selectCollections);
      if (resources.length > 0 && collections.length === 0) return [];
      const omission = findOmission(context, index, { resources: collections, verbs: [VERB] });
      const witness = omission && listLaterExamples(omission).find(({ level }) => level === 'None');
      if (omission === undefined || witness?.request.subresource !== '') return [];
      const at = ['rules', index, 'verbs'];
      const advice = {
        name: VERB,
        hint: `add ${VERB} to the verbs`,
        changes: appendItems(at, verbs, [VERB]),
      };
      return [
        {
          at,
          part: 'key' as const,
          message: `a request that deletes all ${witness.request.resource} at once has the verb ${VERB}, which no rule records`,
          ...suggestOmissionFix(context, omission, witness, advice),
        },
      ];
    }),
};

/** Narrows an entry to the resources that support deletecollection. A deletecollection request never has an object name. */
function selectCollections({
  group = '',
  resources = [],
  resourceNames = [],
}: GroupResources): GroupResources[] {
  if (resources.length === 0) return [{ group }];
  const names = resources
    .map((name) => name.replace(/\/\*$/, ''))
    .filter((resource) => {
      const target = { apiGroup: group, resource, subresource: '', verb: VERB };
      return !resource.includes('/') && isVerbSupported({ ...target, isResourceRequest: true });
    });
  return names.length === 0 || resourceNames.length > 0 ? [] : [{ group, resources: names }];
}
