import { type Change, insertAt, replaceAt } from '../../../policy/change.ts';
import { isSwapped } from '../../../policy/fixes.ts';
import { quote } from '../../../policy/decode/describe.ts';
import { formatList } from '../../../text/format.ts';
import {
  compareVersions,
  formatVersion,
  type KubernetesVersion,
} from '../../../policy/kubernetes-version.ts';
import { findClosest } from '../../../policy/suggest.ts';
import { inferSubresource } from '../../../policy/suggest-verbs.ts';
import type { NamedResource } from '../../../policy/resource-name.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import { getGroupResources, findRemovalVersion } from '../../../policy/kubernetes-api.ts';
import {
  formatEntries,
  resolveResourceName,
  isUrl,
  inferResource,
  type ResolvedResource,
  adviseUrlRule,
} from '../../../policy/suggest-entries.ts';
import { replaceValues, removeItems } from '../fix.ts';
import { isValidResource, WELL_FORMED_RESOURCE } from '../matchable.ts';
import { ALL_PROFILES, type LintContext, type LintRule, type RawFinding } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP010',
  severity: 'warning',
  profiles: ALL_PROFILES,
  explains: 'empty',
  docs: {
    title: 'the resource does not exist in this API group',
    why: 'A policy must use the full plural name of a resource, under the correct group. `deployments` in the core group, `deploy` and `apps/deployments` match no request, and kube-apiserver does not report an error. Custom resources are not checked.',
    fix: 'Use the name and group that `kubectl api-resources` shows.',
    bad: `rules:
- level: Request
  resources: [{resources: [deployments]}]
- level: Metadata`,
    good: `rules:
- level: Request
  resources: [{group: apps, resources: [deployments]}]
- level: Metadata`,
  },
  check: (context) =>
    context.rules.flatMap((policyRule, index) =>
      (policyRule.resources ?? []).flatMap((_, entry) => checkEntry(context, policyRule, index, entry)),
    ),
};

interface ResourceMistake {
  /** The correct resource name and its API groups. If no replacement is known, this is omitted and `hint` is set instead. */
  right?: ResolvedResource;
  hint?: string;
  /** The Kubernetes version that removed the resource. */
  removed?: KubernetesVersion;
}

/** Checks the resource names in one entry. Names that need the same edit are reported as a single finding. */
function checkEntry({ version }: LintContext, rule: PolicyRule, index: number, entry: number): RawFinding[] {
  const { group = '', resources = [] } = rule.resources?.[entry] ?? {};
  // AP006 already reports a swapped group and resource.
  if (isSwapped({ group, resources })) return [];
  const mistakes = resources.flatMap((written, i) => {
    const mistake = findMistake(group, written, version);
    return mistake === undefined ? [] : [{ written, i, mistake }];
  });
  const byEdit = Map.groupBy(mistakes, ({ mistake: { right, hint, removed } }) =>
    JSON.stringify([right?.groups, hint, removed]),
  );
  return [...byEdit.values()].map((related) => {
    const [{ i, mistake }] = related as [(typeof related)[0], ...typeof related];
    const names = formatList(
      related.map(({ written }) => quote(written)),
      'or',
    );
    const toPath = (name: number) => ['rules', index, 'resources', entry, 'resources', name];
    const place = { at: toPath(i), alsoAt: related.map((occurrence) => toPath(occurrence.i)) };
    const removal = removeNames(
      rule,
      [index, entry],
      related.map((occurrence) => occurrence.i),
    );
    if (mistake.removed !== undefined) {
      const message = `Kubernetes ${formatVersion(mistake.removed)} removed ${names}, so this matches no request`;
      return { ...place, message, hint: removal.hint, fix: { changes: removal.changes }, severity: 'info' };
    }
    const where = group === '' ? 'the core group' : group === '*' ? 'any group' : `group ${group}`;
    const message = `${where} has no ${names}, so this matches no request`;
    if (mistake.hint !== undefined) return { ...place, message, hint: mistake.hint };
    const right = related.flatMap((occurrence) => occurrence.mistake.right ?? []);
    if (right.every((rightName) => isListed(rule, rightName))) {
      const hint = `${removal.hint}, because the rule already has the correct name`;
      return { ...place, message, hint, fix: { changes: removal.changes }, severity: 'info' };
    }
    const intended = related.map(({ i, written, mistake }): [number, string[]] => [
      i,
      [`${mistake.right?.name ?? ''}${written.endsWith('/*') ? '/*' : ''}`],
    ]);
    const { hint, changes } = fixNames(rule, [index, entry], right[0]?.groups ?? [], new Map(intended));
    return { ...place, message, hint, fix: { changes } };
  });
}

type EntryIndex = readonly [rule: number, entry: number];

/** Removes names from an entry. If that empties the list, removes the entry or rule instead, as an empty list matches more requests. */
function removeNames(
  { resources: entries = [] }: PolicyRule,
  [index, entry]: EntryIndex,
  wrong: readonly number[],
): { hint: string; changes: Change[] } {
  const names = entries[entry]?.resources ?? [];
  const at = ['rules', index, 'resources', entry];
  if (wrong.length < names.length)
    return {
      hint: `remove the ${wrong.length > 1 ? 'names' : 'name'}`,
      changes: removeItems([...at, 'resources'], names, wrong),
    };
  return entries.length > 1
    ? { hint: 'remove the entry', changes: [replaceAt(at)] }
    : { hint: 'remove the rule', changes: [replaceAt(['rules', index])] };
}

/** @param groups the API groups that contain the intended resources */
function fixNames(
  { resources: entries = [] }: PolicyRule,
  [index, entry]: EntryIndex,
  groups: readonly string[],
  intended: ReadonlyMap<number, string[]>,
): { hint: string; changes: Change[] } {
  const { group = '', resources = [], resourceNames } = entries[entry] ?? {};
  const at = ['rules', index, 'resources', entry];
  if (groups.includes(group)) return replaceValues([...at, 'resources'], resources, intended);
  const names = [...new Set([...intended.values()].flat())];
  const right = groups.map((apiGroup) => ({
    group: apiGroup,
    resources: names,
    ...(resourceNames && { resourceNames }),
  }));
  const isWhole = intended.size === resources.length;
  const isRenamed = names.join() !== resources.join();
  const own = isWhole
    ? [replaceAt([...at, 'group'], groups[0]), ...(isRenamed ? [replaceAt([...at, 'resources'], names)] : [])]
    : removeItems([...at, 'resources'], resources, [...intended.keys()]);
  const added = right
    .slice(isWhole ? 1 : 0)
    .map((newEntry, i) => insertAt(at.with(-1, entry + 1 + i), newEntry));
  return { hint: `write ${formatEntries(right, isWhole)}`, changes: [...own, ...added] };
}

/** Whether the rule also lists the correct name, which makes the wrong name harmless. */
function isListed({ resources = [] }: PolicyRule, { groups, name }: ResolvedResource): boolean {
  return groups.every((expected) =>
    resources.some(
      ({ group = '', resources: names = [] }) =>
        group === expected && (names.length === 0 || names.includes(name)),
    ),
  );
}

function findMistake(
  group: string,
  written: string,
  version: KubernetesVersion,
): ResourceMistake | undefined {
  const names = getGroupResources(group);
  const name = written.endsWith('/*') ? written.slice(0, -2) : written;
  const removed = findRemovalVersion(group, name);
  if (removed !== undefined) return compareVersions(version, removed) < 0 ? undefined : { removed };
  if (isValidResource(group, written)) return undefined;
  const right = inferResource(name, group);
  if (right !== undefined) return { right };
  if (isUrl(written)) return { hint: adviseUrlRule([written]) };
  const found = resolveResourceName(name, group);
  if (found.isKnown) return checkSubresource(found);
  const subresource = group === '' ? inferSubresource(name) : undefined;
  if (subresource !== undefined) return { right: { groups: [group], name: subresource } };
  if (/^(?:all|any)$/i.test(name)) return { right: { groups: [group], name: '*' } };
  if (names === undefined && WELL_FORMED_RESOURCE.test(written))
    return { hint: 'write the lower-case plural, as kubectl api-resources does' };
  if (!WELL_FORMED_RESOURCE.test(written))
    return { hint: 'wildcards are *, */sub and res/*, and a name has at most two parts' };
  const intended = findClosest(name, names?.keys() ?? []);
  if (intended !== undefined) return { right: { groups: [group], name: intended } };
  return { hint: 'kubectl api-resources lists the names and their groups' };
}

/** These subresources exist only in kubelet authorization. kube-apiserver sees such requests as `nodes/proxy`. */
const KUBELET_SUBRESOURCE = /^(?:checkpoint|configz|healthz|metrics|pods|spec|stats)$/;

function checkSubresource({ resource, subresource, group }: NamedResource): ResourceMistake {
  if (resource === 'nodes' && KUBELET_SUBRESOURCE.test(subresource))
    return { right: { groups: [''], name: 'nodes/proxy' } };
  const names = [...(getGroupResources(group)?.keys() ?? [])].filter((name) =>
    name.startsWith(`${resource}/`),
  );
  const intended = findClosest(
    subresource,
    names.map((name) => name.slice(resource.length + 1)),
  );
  if (intended !== undefined) return { right: { groups: [group], name: `${resource}/${intended}` } };
  return {
    hint:
      names.length > 0
        ? `the subresources are ${names.join(', ')}`
        : `${resource} has no subresources. Put object names under resourceNames`,
  };
}
