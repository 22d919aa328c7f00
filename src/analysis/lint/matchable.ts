import { KNOWN_RESOURCES, getGroupResources, joinResource } from '../../policy/kubernetes-api.ts';
import { dropInvalidNames } from '../../policy/names.ts';
import { getPossibleVerbs } from '../../policy/suggest-verbs.ts';
import type { GroupResources, PolicyRule } from '../../policy/types.ts';
import { checkGroups, checkUrls } from '../../policy/validate.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';

/** Verbs whose requests never have the name of an object. */
export const NAMELESS_VERBS: readonly string[] = ['create', 'deletecollection'];
/** `*`, `pods`, `pods/log`, `pods/*`. */
export const WELL_FORMED_RESOURCE = /^(?:\*|[^*/.]+)(?:\/(?:\*|[^*/]+))?$/;

/** Namespaces are an exception: the name of the requested namespace counts as the request's namespace. */
export const CLUSTER_WIDE: RequestPattern = {
  resources: KNOWN_RESOURCES.filter(
    ({ isNamespaced, resource }) => !isNamespaced && resource !== 'namespaces',
  ).map((known) => ({ group: known.group, resources: [joinResource(known)] })),
};
const CLUSTER_WIDE_NAMES = new Set(
  CLUSTER_WIDE.resources?.map(({ group, resources }) => [group, resources].join('/')),
);

/**
 * Removes the values of a rule that no request has, such as the verb `*` or `deployments` in the core group.
 * @returns undefined if the rule matches no request because of them
 */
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

/** Whether a name can be a resource of the group. The resources of other groups than those of Kubernetes are not known. */
export function isValidResource(group: string, input: string): boolean {
  const names = getGroupResources(group);
  if (input === '*' || names?.has(input.replace(/\/\*$/, ''))) return true;
  const isWellFormed = WELL_FORMED_RESOURCE.test(input) && input === input.toLowerCase();
  return isWellFormed && (input.startsWith('*/') || names === undefined);
}

/** Whether a resource belongs to no namespace, while the rule asks for one. */
export function isOutsideNamespaces(rule: RequestPattern, group: string, name: string): boolean {
  return needsNamespace(rule) && CLUSTER_WIDE_NAMES.has(`${group}/${name}`);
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
