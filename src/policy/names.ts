import { replaceAt } from './change.ts';
import { characterText, isBlankOrQuote, plainText } from './characters.ts';
import { corrected, correctVerb } from './corrections.ts';
import { quote } from './decode/describe.ts';
import { EXCEPTION } from './decode/field-hints.ts';
import { knownNames } from './kubernetes-api.ts';
import type { Remedy } from './problem.ts';
import { isUrl, resourceRemedy } from './suggest-entries.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from './types.ts';

/** The kinds of names in a rule, as messages call them. */
const KINDS = {
  users: 'user',
  userGroups: 'group',
  verbs: 'verb',
  namespaces: 'namespace',
  nonResourceURLs: 'URL',
  resources: 'resource',
  resourceNames: 'object',
} as const;
type Field = keyof typeof KINDS;

/** A name in a policy that nothing can have. */
export interface ImpossibleName extends Pick<Remedy, 'changes'> {
  at: readonly (string | number)[];
  message: string;
  /** The names that were probably meant. */
  meant: readonly string[];
  /** Tells the action if no other name is right. */
  advice?: string;
}

const LISTS = ['users', 'userGroups', 'verbs', 'namespaces', 'nonResourceURLs'] as const;

/** Finds names that nothing can have, although kube-apiserver accepts them. */
export function* impossibleNames({ rules = [] }: AuditPolicy): Generator<ImpossibleName> {
  for (const [i, rule] of rules.entries()) {
    for (const field of LISTS) yield* namesIn(rule[field], field, ['rules', i, field]);
    for (const [entry, one] of (rule.resources ?? []).entries()) {
      const { resources, resourceNames } = one;
      const at = ['rules', i, 'resources', entry];
      yield* namesIn(resources, 'resources', [...at, 'resources']);
      yield* namesIn(resourceNames, 'resourceNames', [...at, 'resourceNames'], namingGroup(one));
    }
  }
}

function* namesIn(
  names: readonly string[] = [],
  field: Field,
  at: ImpossibleName['at'],
  group?: string,
): Generator<ImpossibleName> {
  for (const [i, name] of names.entries()) {
    const wrong = wrongIn(name, field, group);
    if (wrong === undefined) continue;
    const advice = adviceAbout(name);
    const meant = advice === undefined ? meantBy(name, field, group) : [];
    yield {
      at: [...at, i],
      message: messageFor(name, field, wrong),
      meant,
      ...(advice === undefined ? {} : { advice }),
      ...(isSure(name, field, meant) && { changes: [replaceAt([...at, i], ...meant)] }),
    };
  }
}

/** Whether the names say all that the written one says, and each is complete. */
function isSure(written: string, field: Field, meant: readonly string[]): boolean {
  // Without its namespace, `prod/db` would match in every namespace.
  if (meant.length === 0 || (field === 'resourceNames' && written.includes('/'))) return false;
  if (field === 'nonResourceURLs') return meant.every(isUrl);
  const isOfAccounts = field === 'users' || field === 'userGroups';
  return !isOfAccounts || meant.length === 1 || meant.every((name) => name.startsWith('system:'));
}

/** Says what to do about a name that is a wish or a placeholder. */
function adviceAbout(name: string): string | undefined {
  if (name.startsWith('!')) return EXCEPTION;
  const [placeholder] = PLACEHOLDER.exec(name) ?? [];
  return placeholder === undefined ? undefined : `write the real name instead of ${placeholder}`;
}

/** Finds verbs and resources with capital letters, which no request has, and says what to write. */
export function* capitalNames({
  rules = [],
}: AuditPolicy): Generator<Pick<ImpossibleName, 'at' | 'message'> & Remedy> {
  for (const [i, rule] of rules.entries()) {
    yield* capitalsIn(rule.verbs, 'verbs', ['rules', i, 'verbs'], (verb, at) => correctVerb(verb, rule, at));
    for (const [entry, group] of (rule.resources ?? []).entries()) {
      const at = ['rules', i, 'resources', entry, 'resources'];
      yield* capitalsIn(group.resources, 'resources', at, (name, place) =>
        corrected(resourceRemedy(name, group), place),
      );
    }
  }
}

function* capitalsIn(
  names: readonly string[] = [],
  field: 'verbs' | 'resources',
  at: ImpossibleName['at'],
  remedyFor: (name: string, at: ImpossibleName['at']) => Remedy,
): ReturnType<typeof capitalNames> {
  for (const [i, name] of names.entries()) {
    const [capital] = /[A-Z]/.exec(name) ?? [];
    if (capital === undefined || isUrl(name) || wrongIn(name, field) !== undefined) continue;
    const place = [...at, i];
    yield { at: place, message: messageFor(name, field, characterText(capital)), ...remedyFor(name, place) };
  }
}

function messageFor(name: string, field: Field, wrong: string): string {
  return `no ${KINDS[field]} is called ${quote(name)}, because of ${wrong}`;
}

/** Removes such names, which changes nothing for any request. Returns undefined if the rule matches none. */
export function withPossibleNames(rule: PolicyRule): PolicyRule | undefined {
  const lists = LISTS.map((field) => [field, possible(rule[field], field)] as const);
  const entries = (rule.resources ?? []).flatMap((entry): GroupResources[] => {
    const resources = possible(entry.resources, 'resources');
    const resourceNames = possible(entry.resourceNames, 'resourceNames', namingGroup(entry));
    return resources && resourceNames ? [{ ...entry, resources, resourceNames }] : [];
  });
  if (lists.some(([, names]) => !names) || (entries.length === 0 && rule.resources?.length)) return undefined;
  return { ...rule, ...Object.fromEntries(lists), resources: entries };
}

/** Returns undefined if no name is left. An empty list allows any name. */
function possible(names: readonly string[] = [], field: Field, group?: string): string[] | undefined {
  const left = names.filter((name) => wrongIn(name, field, group) === undefined);
  return left.length > 0 || names.length === 0 ? left : undefined;
}

const MAX_LABEL_LENGTH = 63;
/** Kubernetes allows almost any character in the names of their objects. */
const GROUPS_OF_ROLES: readonly unknown[] = ['rbac.authorization.k8s.io', '*'];

/** Returns why nothing has this name; undefined if something can have it. */
function wrongIn(name: string, field: Field, group?: string): string | undefined {
  if (field === 'namespaces' && name.length > MAX_LABEL_LENGTH) return `its ${name.length} characters`;
  const character = wrongCharacter(name, field, group);
  return character === undefined ? undefined : characterText(character);
}

function wrongCharacter(name: string, field: Field, group?: string): string | undefined {
  // AP008 explains patterns with "*".
  if (field === 'namespaces') return (name.includes('*') ? /[^!-~]/u : /[^a-z0-9-]|^-|-$/u).exec(name)?.[0];
  if (name.startsWith('!')) return '!';
  const isRole = field === 'resourceNames' && GROUPS_OF_ROLES.includes(group);
  // AP015 explains "/" in the name of a ServiceAccount.
  const ofObject = OF_OBJECT.test(name) ? /[^a-z0-9.:*/-]/u : PLACEHOLDER;
  const ofName = isLowerCase(field, group) ? /[/%A-Z]/ : /[/%]/;
  const [impossible] = (field === 'resourceNames' ? ofName : ofObject).exec(name) ?? [];
  if (impossible !== undefined) return Array.from(impossible)[0];
  if (!isRole && !isAccount(name, field))
    return (field === 'verbs' ? /[^\w*-]/u : /[^!-~]|["',;`|]/u).exec(name)?.[0];
  const inner = isRole ? Array.from(name).filter((character) => character !== ' ') : [];
  const [, pair] = QUOTED.exec(name) ?? [];
  return [name.charAt(0), name.slice(-1), ...inner].find(isBlankOrQuote) ?? pair;
}

/** Resources whose names are as free as those of roles. A real kube-apiserver accepted them. */
const FREELY_NAMED: readonly string[] = ['certificatesigningrequests', 'events', 'poddisruptionbudgets'];

/** Returns the group whose rules for names count. */
function namingGroup({ group, resources = [] }: GroupResources): string | undefined {
  return resources.some((name) => FREELY_NAMED.includes(name)) ? '*' : group;
}

/** Whether Kubernetes allows no capital letters. Servers of other API groups have their own rules. */
function isLowerCase(field: Field, group = ''): boolean {
  return field === 'resourceNames' && !GROUPS_OF_ROLES.includes(group) && knownNames(group) !== undefined;
}

const QUOTED = /^(["'`]).*\1$/s;
/** Accounts with the names of Kubernetes objects. */
const OF_OBJECT = /^system:(?:serviceaccounts?|node):/;
/** Stands in manuals for a name that the reader has to fill in. */
const PLACEHOLDER = /<[\w .-]+>|\$[A-Z_]{2,}|\bNAMESPACE\b/;

/** Whether the name is free text. Kubernetes chooses those with `system:`. */
function isAccount(name: string, field: Field): boolean {
  return (field === 'users' || field === 'userGroups') && !/^\W*system *[:：]/.test(name);
}

function meantBy(name: string, field: Field, group?: string): readonly string[] {
  if (name.includes('*') && field !== 'resources' && field !== 'nonResourceURLs') return [];
  const plain = plainText(name).replaceAll(/["']/g, '').replaceAll(/ ?: ?/g, ':');
  const parts = isAccount(name, field)
    ? [trimmed(name)]
    : plain
        .split(SEPARATORS[field] ?? /[,;]/)
        .map((part) => part.trim())
        .filter((part) => part !== '');
  const meant = parts.map((part) => {
    const name = field === 'resourceNames' ? part.slice(part.lastIndexOf('/') + 1) : part;
    return field === 'namespaces' || isLowerCase(field, group) || OF_OBJECT.test(name)
      ? name.toLowerCase()
      : name;
  });
  return meant.every((part) => part !== '' && wrongIn(part, field, group) === undefined) ? meant : [];
}

/** Separate the names of several entries that were written as one. */
const SEPARATORS: Partial<Record<Field, RegExp>> = { verbs: /[,;|/\s]/, resources: /[,;|\s]/ };

function trimmed(name: string): string {
  const characters = Array.from(QUOTED.test(name) ? name.slice(1, -1) : name);
  const isPart = (character: string) => !isBlankOrQuote(character);
  return characters.slice(characters.findIndex(isPart), characters.findLastIndex(isPart) + 1).join('');
}
