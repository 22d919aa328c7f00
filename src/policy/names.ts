import { replaceAt } from './change.ts';
import { describeCharacter, isBlankOrQuote, stripLookalikes } from './characters.ts';
import { withFix, fixVerb } from './fixes.ts';
import { quote } from './decode/describe.ts';
import { EXCEPTION_ADVICE } from './decode/field-hints.ts';
import { getGroupResources } from './kubernetes-api.ts';
import type { Remedy } from './problem.ts';
import { isUrl, suggestResource } from './suggest-entries.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from './types.ts';

/** The kinds of names in a rule, as messages call them. */
const FIELD_NOUNS = {
  users: 'user',
  userGroups: 'group',
  verbs: 'verb',
  namespaces: 'namespace',
  nonResourceURLs: 'URL',
  resources: 'resource',
  resourceNames: 'object',
} as const;
type Field = keyof typeof FIELD_NOUNS;

/** A name in a policy that nothing can have. */
export interface InvalidName extends Pick<Remedy, 'changes'> {
  at: readonly (string | number)[];
  message: string;
  /** The names that were probably meant. */
  meant: readonly string[];
  /** Tells the action if no other name is right. */
  advice?: string;
}

const NAME_FIELDS = ['users', 'userGroups', 'verbs', 'namespaces', 'nonResourceURLs'] as const;

/** Finds names that nothing can have, although kube-apiserver accepts them. */
export function* findInvalidNames({ rules = [] }: AuditPolicy): Generator<InvalidName> {
  for (const [i, rule] of rules.entries()) {
    for (const field of NAME_FIELDS) yield* checkNameList(rule[field], field, ['rules', i, field]);
    for (const [entry, one] of (rule.resources ?? []).entries()) {
      const { resources, resourceNames } = one;
      const at = ['rules', i, 'resources', entry];
      yield* checkNameList(resources, 'resources', [...at, 'resources']);
      yield* checkNameList(resourceNames, 'resourceNames', [...at, 'resourceNames'], getNamingGroup(one));
    }
  }
}

function* checkNameList(
  names: readonly string[] = [],
  field: Field,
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

/** Whether the names say all that the written one says, and each is complete. */
function isFixCertain(original: string, field: Field, meant: readonly string[]): boolean {
  // Without its namespace, `prod/db` would match in every namespace.
  if (meant.length === 0 || (field === 'resourceNames' && original.includes('/'))) return false;
  if (field === 'nonResourceURLs') return meant.every(isUrl);
  const isSubjectField = field === 'users' || field === 'userGroups';
  return !isSubjectField || meant.length === 1 || meant.every((name) => name.startsWith('system:'));
}

/** Says what to do about a name that is a wish or a placeholder. */
function adviseOnName(name: string): string | undefined {
  if (name.startsWith('!')) return EXCEPTION_ADVICE;
  const [placeholder] = PLACEHOLDER.exec(name) ?? [];
  return placeholder === undefined ? undefined : `write the real name instead of ${placeholder}`;
}

/** Finds verbs and resources with capital letters, which no request has, and says what to write. */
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

function describeInvalidName(name: string, field: Field, wrong: string): string {
  return `no ${FIELD_NOUNS[field]} is called ${quote(name)}, because of ${wrong}`;
}

/** Removes such names, which changes nothing for any request. Returns undefined if the rule matches none. */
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

/** Returns undefined if no name is left. An empty list allows any name. */
function filterValid(names: readonly string[] = [], field: Field, group?: string): string[] | undefined {
  const left = names.filter((name) => findNameError(name, field, group) === undefined);
  return left.length > 0 || names.length === 0 ? left : undefined;
}

const MAX_LABEL_LENGTH = 63;
/** Kubernetes allows almost any character in the names of their objects. */
const RBAC_GROUPS: readonly unknown[] = ['rbac.authorization.k8s.io', '*'];

/** Returns why nothing has this name; undefined if something can have it. */
function findNameError(name: string, field: Field, group?: string): string | undefined {
  if (field === 'namespaces' && name.length > MAX_LABEL_LENGTH) return `its ${name.length} characters`;
  const character = findInvalidCharacter(name, field, group);
  return character === undefined ? undefined : describeCharacter(character);
}

function findInvalidCharacter(name: string, field: Field, group?: string): string | undefined {
  // AP008 explains patterns with "*".
  if (field === 'namespaces') return (name.includes('*') ? /[^!-~]/u : /[^a-z0-9-]|^-|-$/u).exec(name)?.[0];
  if (name.startsWith('!')) return '!';
  const isRole = field === 'resourceNames' && RBAC_GROUPS.includes(group);
  // AP015 explains "/" in the name of a ServiceAccount.
  const forbiddenInSubject = OBJECT_SUBJECT.test(name) ? /[^a-z0-9.:*/-]/u : PLACEHOLDER;
  const forbiddenInName = requiresLowerCase(field, group) ? /[/%A-Z]/ : /[/%]/;
  const [impossible] = (field === 'resourceNames' ? forbiddenInName : forbiddenInSubject).exec(name) ?? [];
  if (impossible !== undefined) return Array.from(impossible)[0];
  if (!isRole && !isFreeFormSubject(name, field))
    return (field === 'verbs' ? /[^\w*-]/u : /[^!-~]|["',;`|]/u).exec(name)?.[0];
  const inner = isRole ? Array.from(name).filter((character) => character !== ' ') : [];
  const [, pair] = QUOTED.exec(name) ?? [];
  return [name.charAt(0), name.slice(-1), ...inner].find(isBlankOrQuote) ?? pair;
}

/** Resources whose names are as free as those of roles. A real kube-apiserver accepted them. */
const FREE_FORM_RESOURCES: readonly string[] = [
  'certificatesigningrequests',
  'events',
  'poddisruptionbudgets',
];

/** Returns the group whose rules for names count. */
function getNamingGroup({ group, resources = [] }: GroupResources): string | undefined {
  return resources.some((name) => FREE_FORM_RESOURCES.includes(name)) ? '*' : group;
}

/** Whether Kubernetes allows no capital letters. Servers of other API groups have their own rules. */
function requiresLowerCase(field: Field, group = ''): boolean {
  return field === 'resourceNames' && !RBAC_GROUPS.includes(group) && getGroupResources(group) !== undefined;
}

const QUOTED = /^(["'`]).*\1$/s;
/** Accounts with the names of Kubernetes objects. */
const OBJECT_SUBJECT = /^system:(?:serviceaccounts?|node):/;
/** Stands in manuals for a name that the reader has to fill in. */
const PLACEHOLDER = /<[\w .-]+>|\$[A-Z_]{2,}|\bNAMESPACE\b/;

/** Whether the name is free text. Kubernetes chooses those with `system:`. */
function isFreeFormSubject(name: string, field: Field): boolean {
  return (field === 'users' || field === 'userGroups') && !/^\W*system *[:：]/.test(name);
}

function suggestNames(name: string, field: Field, group?: string): readonly string[] {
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

/** Separate the names of several entries that were written as one. */
const SEPARATORS: Partial<Record<Field, RegExp>> = { verbs: /[,;|/\s]/, resources: /[,;|\s]/ };

function trimQuotes(name: string): string {
  const characters = Array.from(QUOTED.test(name) ? name.slice(1, -1) : name);
  const isPart = (character: string) => !isBlankOrQuote(character);
  return characters.slice(characters.findIndex(isPart), characters.findLastIndex(isPart) + 1).join('');
}
