import { KNOWN_RESOURCES, getGroupResources, joinResource } from '../../policy/kubernetes-api.ts';
import { dropInvalidNames } from '../../policy/names.ts';
import { getPossibleVerbs } from '../../policy/suggest-verbs.ts';
import type { GroupResources, PolicyRule } from '../../policy/types.ts';
import { checkGroups, checkUrls } from '../../policy/validate.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';

/** Requests with these verbs never include an object name. */
export const NAMELESS_VERBS: readonly string[] = ['create', 'deletecollection'];
/** Matches forms such as `*`, `pods`, `pods/log` and `pods/*`. */
export const WELL_FORMED_RESOURCE = /^(?:\*|[^*/.]+)(?:\/(?:\*|[^*/]+))?$/;

/** Matches cluster-scoped resources. Namespaces are excluded, because a request for one has its name in the namespace attribute. */
export const CLUSTER_SCOPED: RequestPattern = {
  resources: KNOWN_RESOURCES.filter(
    ({ isNamespaced, resource }) => !isNamespaced && resource !== 'namespaces',
  ).map((known) => ({ group: known.group, resources: [joinResource(known)] })),
};
const CLUSTER_SCOPED_NAMES = new Set(
  CLUSTER_SCOPED.resources?.map(({ group, resources }) => [group, resources].join('/')),
);

/** Removes the values that can never match a request, such as the verb `*`. Returns undefined if the whole rule can never match. */
export function toMatchable(input: PolicyRule): PolicyRule | undefined {
  const rule = dropInvalidNames(input);
  if (rule === undefined) return undefined;
  const { verbs = [], namespaces = [], nonResourceURLs = [], resources = [] } = rule;
  const left = {
    verbs: verbs.filter((verb) => getPossibleVerbs(rule).includes(verb)),
    namespaces: namespaces.filter(hasNoWildcard),
    nonResourceURLs: nonResourceURLs.filter((url) => hasNoWarnings(checkUrls, { nonResourceURLs: [url] })),
    resources: resources.flatMap((entry) => toMatchableEntry(entry, rule)),
  };
  const fields = Object.keys(left) as (keyof typeof left)[];
  return fields.some((field) => left[field].length === 0 && rule[field]?.length)
    ? undefined
    : { ...rule, ...left };
}

function toMatchableEntry(entry: GroupResources, rule: PolicyRule): GroupResources[] {
  const { group = '', resources = [], resourceNames = [] } = entry;
  const { verbs = [] } = rule;
  if (!hasNoWarnings(checkGroups, { resources: [{ group }] })) return [];
  if (resources.length === 0) return [entry];
  const names = resourceNames.filter(hasNoWildcard);
  const isNameless = verbs.length > 0 && verbs.every((verb) => NAMELESS_VERBS.includes(verb));
  const needsName = isNameless && names.length > 0 && !names.includes('');
  const left = resources.filter(
    (name) =>
      isValidResource(group, name) &&
      !isOutsideNamespaces(rule, group, name) &&
      !(needsName && !/[/*]/.test(name)),
  );
  if (left.length === 0 || (names.length === 0 && resourceNames.length > 0)) return [];
  return [{ group, resources: left, resourceNames: names }];
}

/** Whether a name can be a resource in the group. Any well-formed name is accepted for groups that are not built into Kubernetes. */
export function isValidResource(group: string, input: string): boolean {
  const names = getGroupResources(group);
  if (input === '*' || names?.has(input.replace(/\/\*$/, ''))) return true;
  const isWellFormed = WELL_FORMED_RESOURCE.test(input) && input === input.toLowerCase();
  return isWellFormed && (input.startsWith('*/') || names === undefined);
}

/** Whether a rule can never match the resource because the resource is cluster-scoped and the rule is limited to namespaces. */
export function isOutsideNamespaces(rule: RequestPattern, group: string, name: string): boolean {
  return needsNamespace(rule) && CLUSTER_SCOPED_NAMES.has(`${group}/${name}`);
}

export function needsNamespace({ namespaces = [] }: RequestPattern = {}): boolean {
  return namespaces.length > 0 && !namespaces.includes('');
}

function hasNoWildcard(word: string): boolean {
  return !word.includes('*');
}

function hasNoWarnings(warnings: typeof checkUrls, conditions: Partial<PolicyRule>): boolean {
  return warnings({ rules: [{ level: 'None', ...conditions }] }).length === 0;
}
