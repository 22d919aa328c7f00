import { replaceAt } from './change.ts';
import { describeCharacter, isBlankOrQuote, stripLookalikes } from './characters.ts';
import { withFix, fixVerb } from './fixes.ts';
import { quote } from './decode/describe.ts';
import { EXCEPTION_ADVICE } from './decode/field-hints.ts';
import { getGroupResources } from './kubernetes-api.ts';
import type { Remedy } from './problem.ts';
import { isUrl, suggestResource } from './suggest-entries.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from './types.ts';

/** The noun that messages use for the values in each field. */
const FIELD_NOUNS = {
  users: 'user',
  userGroups: 'group',
  verbs: 'verb',
  namespaces: 'namespace',
  nonResourceURLs: 'URL',
  resources: 'resource',
  resourceNames: 'object',
} as const;
type NameField = keyof typeof FIELD_NOUNS;

/** A name in a policy that can never match, because it is not valid in Kubernetes. */
export interface InvalidName extends Pick<Remedy, 'changes'> {
  at: readonly (string | number)[];
  message: string;
  /** The names that the author probably intended. */
  meant: readonly string[];
  /** The advice to show if there is no replacement name to suggest. */
  advice?: string;
}

const NAME_FIELDS = ['users', 'userGroups', 'verbs', 'namespaces', 'nonResourceURLs'] as const;

/** Finds names that kube-apiserver accepts in a policy, but that can never match a request. */
export function* findInvalidNames({ rules = [] }: AuditPolicy): Generator<InvalidName> {
  for (const [i, rule] of rules.entries()) {
    for (const field of NAME_FIELDS) yield* checkNameList(rule[field], field, ['rules', i, field]);
    for (const [entry, groupResources] of (rule.resources ?? []).entries()) {
      const { resources, resourceNames } = groupResources;
      const at = ['rules', i, 'resources', entry];
      yield* checkNameList(resources, 'resources', [...at, 'resources']);
      yield* checkNameList(
        resourceNames,
        'resourceNames',
        [...at, 'resourceNames'],
        getNamingGroup(groupResources),
      );
    }
  }
}

function* checkNameList(
  names: readonly string[] = [],
  field: NameField,
  at: InvalidName['at'],
  group?: string,
): Generator<InvalidName> {
  for (const [i, name] of names.entries()) {
    const wrong = findNameError(name, field, group);
    if (wrong === undefined) continue;
    const advice = adviseOnName(name);
    const meant = advice === undefined ? suggestNames(name, field, group) : [];
    yield {
      at: [...at, i],
      message: describeInvalidName(name, field, wrong),
      meant,
      ...(advice === undefined ? {} : { advice }),
      ...(isFixCertain(name, field, meant) && { changes: [replaceAt([...at, i], ...meant)] }),
    };
  }
}

/** Reports whether the suggested names are complete and preserve the full meaning of the original. */
function isFixCertain(original: string, field: NameField, meant: readonly string[]): boolean {
  // Do not shorten `prod/db` to `db` automatically, because the rule would then match that name in every namespace.
  if (meant.length === 0 || (field === 'resourceNames' && original.includes('/'))) return false;
  if (field === 'nonResourceURLs') return meant.every(isUrl);
  const isSubjectField = field === 'users' || field === 'userGroups';
  return !isSubjectField || meant.length === 1 || meant.every((name) => name.startsWith('system:'));
}

/** Returns advice for a name that is a negation or a placeholder. */
function adviseOnName(name: string): string | undefined {
  if (name.startsWith('!')) return EXCEPTION_ADVICE;
  const [placeholder] = PLACEHOLDER.exec(name) ?? [];
  return placeholder === undefined ? undefined : `write the real name instead of ${placeholder}`;
}

/** Finds verbs and resources with upper-case letters, which never match, and suggests replacements. */
export function* findUppercaseNames({
  rules = [],
}: AuditPolicy): Generator<Pick<InvalidName, 'at' | 'message'> & Remedy> {
  for (const [i, rule] of rules.entries()) {
    yield* checkUppercase(rule.verbs, 'verbs', ['rules', i, 'verbs'], (verb, at) => fixVerb(verb, rule, at));
    for (const [entry, group] of (rule.resources ?? []).entries()) {
      const at = ['rules', i, 'resources', entry, 'resources'];
      yield* checkUppercase(group.resources, 'resources', at, (name, place) =>
        withFix(suggestResource(name, group), place),
      );
    }
  }
}

function* checkUppercase(
  names: readonly string[] = [],
  field: 'verbs' | 'resources',
  at: InvalidName['at'],
  suggestFix: (name: string, at: InvalidName['at']) => Remedy,
): ReturnType<typeof findUppercaseNames> {
  for (const [i, name] of names.entries()) {
    const [capital] = /[A-Z]/.exec(name) ?? [];
    if (capital === undefined || isUrl(name) || findNameError(name, field) !== undefined) continue;
    const place = [...at, i];
    yield {
      at: place,
      message: describeInvalidName(name, field, describeCharacter(capital)),
      ...suggestFix(name, place),
    };
  }
}

function describeInvalidName(name: string, field: NameField, wrong: string): string {
  return `no ${FIELD_NOUNS[field]} is called ${quote(name)}, because of ${wrong}`;
}

/** Removes invalid names from a rule. The rule still matches the same requests. Returns undefined if it can never match. */
export function dropInvalidNames(rule: PolicyRule): PolicyRule | undefined {
  const lists = NAME_FIELDS.map((field) => [field, filterValid(rule[field], field)] as const);
  const entries = (rule.resources ?? []).flatMap((entry): GroupResources[] => {
    const resources = filterValid(entry.resources, 'resources');
    const resourceNames = filterValid(entry.resourceNames, 'resourceNames', getNamingGroup(entry));
    return resources && resourceNames ? [{ ...entry, resources, resourceNames }] : [];
  });
  if (lists.some(([, names]) => !names) || (entries.length === 0 && rule.resources?.length)) return undefined;
  return { ...rule, ...Object.fromEntries(lists), resources: entries };
}

/** Returns undefined if all names are invalid, because an empty list would match any name. */
function filterValid(names: readonly string[] = [], field: NameField, group?: string): string[] | undefined {
  const left = names.filter((name) => findNameError(name, field, group) === undefined);
  return left.length > 0 || names.length === 0 ? left : undefined;
}

const MAX_LABEL_LENGTH = 63;
/** Objects in these groups can have almost any character in their names. */
const RBAC_GROUPS: readonly unknown[] = ['rbac.authorization.k8s.io', '*'];

/** Describes what makes a name invalid, or returns undefined if the name is valid. */
function findNameError(name: string, field: NameField, group?: string): string | undefined {
  if (field === 'namespaces' && name.length > MAX_LABEL_LENGTH) return `its ${name.length} characters`;
  const character = findInvalidCharacter(name, field, group);
  return character === undefined ? undefined : describeCharacter(character);
}

function findInvalidCharacter(name: string, field: NameField, group?: string): string | undefined {
  // Patterns with "*" are reported by lint rule AP008.
  if (field === 'namespaces') return (name.includes('*') ? /[^!-~]/u : /[^a-z0-9-]|^-|-$/u).exec(name)?.[0];
  if (name.startsWith('!')) return '!';
  const isRole = field === 'resourceNames' && RBAC_GROUPS.includes(group);
  // A "/" in a ServiceAccount name is reported by lint rule AP015.
  const forbiddenInSubject = OBJECT_SUBJECT.test(name) ? /[^a-z0-9.:*/-]/u : PLACEHOLDER;
  const forbiddenInName = requiresLowerCase(field, group) ? /[/%A-Z]/ : /[/%]/;
  const [impossible] = (field === 'resourceNames' ? forbiddenInName : forbiddenInSubject).exec(name) ?? [];
  if (impossible !== undefined) return Array.from(impossible)[0];
  if (!isRole && !isFreeFormSubject(name, field))
    return (field === 'verbs' ? /[^\w*-]/u : /[^!-~]|["',;`|]/u).exec(name)?.[0];
  const inner = isRole ? Array.from(name).filter((character) => character !== ' ') : [];
  const [, pair] = QUOTED_NAME.exec(name) ?? [];
  return [name.charAt(0), name.slice(-1), ...inner].find(isBlankOrQuote) ?? pair;
}

/** The resources that follow the same relaxed naming rules as RBAC roles. This was verified against a real kube-apiserver. */
const FREE_FORM_RESOURCES: readonly string[] = [
  'certificatesigningrequests',
  'events',
  'poddisruptionbudgets',
];

/** Returns the API group whose naming rules apply to the entry's `resourceNames`. */
function getNamingGroup({ group, resources = [] }: GroupResources): string | undefined {
  return resources.some((name) => FREE_FORM_RESOURCES.includes(name)) ? '*' : group;
}

/** Reports whether a name must be lower case. This applies only to built-in groups, since other API servers may use different rules. */
function requiresLowerCase(field: NameField, group = ''): boolean {
  return field === 'resourceNames' && !RBAC_GROUPS.includes(group) && getGroupResources(group) !== undefined;
}

const QUOTED_NAME = /^(["'`]).*\1$/s;
/** Matches users and groups that are derived from the names of ServiceAccounts or Nodes. */
const OBJECT_SUBJECT = /^system:(?:serviceaccounts?|node):/;
/** Matches placeholders that were copied from documentation without being filled in. */
const PLACEHOLDER = /<[\w .-]+>|\$[A-Z_]{2,}|\bNAMESPACE\b/;

/** Reports whether a user or group name can be arbitrary text. Names that start with `system:` are assigned by Kubernetes. */
function isFreeFormSubject(name: string, field: NameField): boolean {
  return (field === 'users' || field === 'userGroups') && !/^\W*system *[:：]/.test(name);
}

function suggestNames(name: string, field: NameField, group?: string): readonly string[] {
  if (name.includes('*') && field !== 'resources' && field !== 'nonResourceURLs') return [];
  const plain = stripLookalikes(name).replaceAll(/["']/g, '').replaceAll(/ ?: ?/g, ':');
  const parts = isFreeFormSubject(name, field)
    ? [trimQuotes(name)]
    : plain
        .split(SEPARATORS[field] ?? /[,;]/)
        .map((part) => part.trim())
        .filter((part) => part !== '');
  const meant = parts.map((part) => {
    const name = field === 'resourceNames' ? part.slice(part.lastIndexOf('/') + 1) : part;
    return field === 'namespaces' || requiresLowerCase(field, group) || OBJECT_SUBJECT.test(name)
      ? name.toLowerCase()
      : name;
  });
  return meant.every((part) => part !== '' && findNameError(part, field, group) === undefined) ? meant : [];
}

/** The separators that authors use when they put several names into one list item. */
const SEPARATORS: Partial<Record<NameField, RegExp>> = { verbs: /[,;|/\s]/, resources: /[,;|\s]/ };

function trimQuotes(name: string): string {
  const characters = Array.from(QUOTED_NAME.test(name) ? name.slice(1, -1) : name);
  const isNameCharacter = (character: string) => !isBlankOrQuote(character);
  return characters
    .slice(characters.findIndex(isNameCharacter), characters.findLastIndex(isNameCharacter) + 1)
    .join('');
}
