import { FALCO_DETECTIONS } from '../../../analysis/detections/falco.ts';
import * as parts from '../../../analysis/presets/parts.ts';
import { trimWildcards } from '../../../policy/evaluate.ts';
import { READS } from '../../../policy/kubernetes-api.ts';
import { findResource } from '../../../policy/resource-name.ts';
import { STAGES, type AuditPolicy, type PolicyRule } from '../../../policy/types.ts';
import { NODE_PREFIX, OTHER } from '../model/actors.ts';
import { BUILT_IN_CONTROLLERS } from '../model/controllers.ts';
import type { RowKey } from '../model/row.ts';
import { clip, mapRequest, MAX_VALUE_LENGTH } from '../model/strings.ts';

/**
 * The categories of names that can be folded (replaced with a placeholder) when the request table is full.
 * - `objects`: names of objects, namespaces and nodes
 * - `accounts`: users and groups
 * - `kinds`: verbs, resources and URLs
 */
export type FoldCategory = 'objects' | 'accounts' | 'kinds';

function listReferencedNames(rules: readonly PolicyRule[]): Record<FoldCategory, string[]> {
  const all = (field: 'users' | 'userGroups' | 'verbs' | 'namespaces' | 'nonResourceURLs'): string[] =>
    rules.flatMap((rule) => rule[field] ?? []);
  const entries = rules.flatMap(({ resources = [] }) => resources);
  return {
    objects: [
      ...all('namespaces'),
      ...entries.flatMap(({ resourceNames = [] }) => resourceNames),
      ...all('users').filter((user) => user.startsWith(NODE_PREFIX)),
    ],
    accounts: [...all('users'), ...all('userGroups')],
    kinds: [
      ...all('verbs'),
      ...all('nonResourceURLs'),
      ...entries.flatMap(({ group = '', resources = [] }) => [
        group,
        ...resources.flatMap((name) => name.split('/')),
      ]),
    ],
  };
}

/** Returns rules that list all of the names used by the security-relevance checks and the Falco detections. */
function listBuiltInRules(): PolicyRule[] {
  const { recordCredentials, recordRemoteAccess, recordRbacChanges, recordApiExtensions } = parts;
  const sensitive = [recordCredentials(), recordRemoteAccess(), recordRbacChanges(), recordApiExtensions()];
  const detections = FALCO_DETECTIONS.flatMap(({ requests }) => requests).map((filter) => {
    const { resource, subresource, group } = findResource(filter.resource ?? '');
    const listNames = (field: 'users' | 'namespaces' | 'names'): string[] => [
      ...(filter[field]?.only ?? []),
      ...(filter[field]?.except ?? []),
    ];
    return {
      level: '',
      users: listNames('users'),
      namespaces: listNames('namespaces'),
      resources: [{ group, resources: [resource, subresource], resourceNames: listNames('names') }],
      nonResourceURLs: [...(filter.exceptPaths ?? [])],
    };
  });
  const verbs = [...READS, 'create', 'update', 'patch', 'delete', 'deletecollection'];
  return [
    ...[parts.dropHealthChecks(), ...sensitive, ...parts.dropInternalTraffic()].map(({ rule }) => rule),
    ...detections,
    { level: '', verbs, users: [...BUILT_IN_CONTROLLERS], resources: [{ resources: ['pods/eviction'] }] },
  ];
}

/** Replaces the names in a row key with `OTHER`. Any name that appears in a rule is kept, so policy decisions do not change. */
export class NameFolder {
  readonly #referenced: Record<FoldCategory, ReadonlySet<string>>;
  /** The URL prefixes that appear in rules, longest first. */
  readonly #prefixes: readonly string[];

  constructor(policies: readonly AuditPolicy[]) {
    const all = [...policies.flatMap(({ rules = [] }) => rules), ...listBuiltInRules()];
    const { objects, accounts, kinds } = listReferencedNames(all);
    this.#referenced = { objects: new Set(objects), accounts: new Set(accounts), kinds: new Set(kinds) };
    this.#prefixes = all
      .flatMap(({ nonResourceURLs = [] }) =>
        nonResourceURLs.filter((url) => url.endsWith('*')).map(trimWildcards),
      )
      .sort((a, b) => b.length - a.length);
  }

  /** Whether a policy makes the same decisions after the names have been replaced with placeholders. */
  preserves({ rules = [] }: AuditPolicy, folds: ReadonlySet<FoldCategory>): boolean {
    return (Object.entries(listReferencedNames(rules)) as [FoldCategory, string[]][]).every(([fold, names]) =>
      names.every(
        (name) => this.#referenced[fold].has(name) || (!folds.has(fold) && name.length < MAX_VALUE_LENGTH),
      ),
    );
  }

  foldObjects(key: RowKey): RowKey {
    const { user, namespace, name } = key.request;
    const request = {
      ...key.request,
      user: user?.startsWith(NODE_PREFIX) === true ? this.#foldName('objects', user, NODE_PREFIX) : user,
      namespace: this.#foldName('objects', namespace),
      name: this.#foldName('objects', name, 'system:'),
    };
    return { ...key, request };
  }

  foldAccounts(key: RowKey, preserved: ReadonlySet<string | null>): RowKey {
    const { user, groups } = key.request;
    const isNode = user?.startsWith(NODE_PREFIX) === true;
    const request = {
      ...key.request,
      user:
        user === null || isNode || preserved.has(user) ? user : this.#foldName('accounts', user, 'system:'),
      groups: groups.filter((group) => this.#referenced.accounts.has(group)),
    };
    const { impersonatedUser, person } = key;
    return { ...key, request, impersonatedUser: impersonatedUser && OTHER, person: person && OTHER };
  }

  foldKinds(key: RowKey): RowKey {
    const { verb, apiGroup, resource, subresource, path } = key.request;
    const request = {
      ...key.request,
      verb: this.#foldName('kinds', verb),
      apiGroup: this.#foldName('kinds', apiGroup),
      resource: this.#foldName('kinds', resource),
      subresource: this.#foldName('kinds', subresource),
      path: this.#foldName('kinds', path, this.#prefixes.find((prefix) => path.startsWith(prefix)) ?? '/'),
    };
    const stage = (STAGES as readonly string[]).includes(key.stage) ? key.stage : OTHER;
    return { ...key, request, stage, status: key.status >= 100 && key.status < 600 ? key.status | 0 : 0 };
  }

  /** Truncates very long names to bound memory use. */
  clipNames(key: RowKey): RowKey {
    const isReferenced = (text: string): boolean =>
      Object.values(this.#referenced).some((names) => names.has(text));
    const cut = (text: string): string => (isReferenced(text) ? text : clip(text, MAX_VALUE_LENGTH));
    const { request, stage, impersonatedUser, person } = key;
    return {
      ...key,
      request: mapRequest(request, cut),
      stage: clip(stage),
      impersonatedUser: impersonatedUser && clip(impersonatedUser),
      person: person && clip(person),
    };
  }

  /** An empty name is kept, as it means cluster scope or a collection. `prefix` is kept, because rules or detections match on it. */
  #foldName(fold: FoldCategory, name: string, prefix = ''): string {
    if (name === '' || this.#referenced[fold].has(name)) return name;
    return name.startsWith(prefix) ? prefix + OTHER : OTHER;
  }
}
