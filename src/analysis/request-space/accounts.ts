import type { RequestAttributes } from '../../policy/evaluate.ts';

export const ANONYMOUS = 'system:anonymous';
export const AUTHENTICATED = 'system:authenticated';
export const UNAUTHENTICATED = 'system:unauthenticated';

/** The groups of one user. */
export interface Account {
  /** The user is always in these. */
  groups: readonly string[];
  /** Whether the user can be in another group, too. */
  mayJoin: (group: string) => boolean;
}

/** Accounts that Kubernetes creates. `$1` is the namespace in the name of a ServiceAccount. */
const KUBERNETES_ACCOUNTS: readonly (readonly [name: RegExp, groups: readonly string[]])[] = [
  [/^system:anonymous$/, [UNAUTHENTICATED]],
  [/^system:apiserver$/, ['system:masters', AUTHENTICATED]],
  [/^system:node:[^:*]+$/, ['system:nodes', AUTHENTICATED]],
  [
    /^system:serviceaccount:([^:*]+):[^:*]+$/,
    ['system:serviceaccounts', 'system:serviceaccounts:$1', AUTHENTICATED],
  ],
  [/^system:bootstrap:[^:*]+$/, ['system:bootstrappers', AUTHENTICATED]],
];
/** Groups that only these accounts can be in. */
const RESERVED_GROUP = /^system:(?:unauthenticated|nodes|serviceaccounts(?::[^:*]+)?|bootstrappers(?::.+)?)$/;
/** More groups of Kubernetes, whose members an administrator chooses. */
const OPEN_GROUP = /^(?:system:(?:authenticated|masters|monitoring)|kubeadm:cluster-admins)$/;
/** Further groups of Kubernetes' own accounts. EKS puts its nodes into these. */
const EXTRA_GROUPS: readonly (readonly [name: RegExp, groups: RegExp])[] = [
  [/^system:bootstrap:/, /^system:bootstrappers:/],
  [/^system:node:/, /^(?:system:bootstrappers|system:node-proxier|eks:.+)$/],
];

/** Names that people write for an account or a group of Kubernetes, and the right names. */
const MISSPELLINGS: readonly (readonly [written: RegExp, right: string])[] = [
  [/^system:serviceaccounts?:([^:*/]+)\/([^:*/]+)$/, 'system:serviceaccount:$1:$2'],
  [/^system:serviceaccounts?(?::\*){1,2}$|^system:serviceaccount:?$/, 'system:serviceaccounts'],
  [/^system:serviceaccounts?:([^:*]+):\*?$|^system:serviceaccount:([^:*]+)$/, 'system:serviceaccounts:$1$2'],
  [/^system:serviceaccounts:([^:*]+:[^:*]+)$/, 'system:serviceaccount:$1'],
  [/^system:nodes?:\*?$|^system:node$/, 'system:nodes'],
  [/^system:bootstrap:\*?$/, 'system:bootstrappers'],
];

/** The fields of a rule that select accounts. */
export type AccountField = 'users' | 'userGroups';

/**
 * Returns the right name and field for a name of Kubernetes that matches nobody in this field; undefined for other
 * names. Components such as `system:kube-scheduler` can be both: some distributions have groups of these names.
 */
export function suggestAccount(
  field: AccountField,
  written: string,
): { field: AccountField; name: string } | undefined {
  const whole = written.replace(/^(?=serviceaccounts?(?::|$))/, 'system:');
  if (!/^(?:system|kubeadm):/.test(whole)) return undefined;
  const [pattern, right = ''] = MISSPELLINGS.find(([one]) => one.test(whole)) ?? [];
  const name = pattern === undefined ? whole : whole.replace(pattern, right);
  const isGroup = RESERVED_GROUP.test(name) || OPEN_GROUP.test(name);
  if (!isGroup && !KUBERNETES_ACCOUNTS.some(([one]) => one.test(name))) return undefined;
  const rightField = isGroup ? 'userGroups' : 'users';
  return rightField === field && name === written ? undefined : { field: rightField, name };
}

/** `kube-system/coredns`, `kube-system:coredns`. */
const SHORT_ACCOUNT_NAME = /^(?:([a-z0-9-]+)\/|(default|kube-[a-z-]+):)?([a-z0-9.-]+)$/;
/** Names that only ServiceAccounts usually have. GKE has a user `cluster-autoscaler`. */
const TYPICAL_SERVICE_ACCOUNT = /^(?:default|coredns|.+-(?:controller|operator|provisioner|collector))$/;
const COMPONENT = /^kube-(?:proxy|scheduler|controller-manager)$/;

/**
 * Returns the full name of a component or a ServiceAccount that is probably written by its short name. An unknown namespace is
 * `NAMESPACE`.
 */
export function suggestFullName(user: string): string | undefined {
  if (COMPONENT.test(user)) return `system:${user}`;
  const [, first, second, name = ''] = SHORT_ACCOUNT_NAME.exec(user) ?? [];
  const namespace = first ?? second;
  if (namespace === undefined && !TYPICAL_SERVICE_ACCOUNT.test(name)) return undefined;
  return `system:serviceaccount:${namespace ?? 'NAMESPACE'}:${name}`;
}

/**
 * Returns the groups of a user; undefined if no user can have that name. People can be in any group that is not
 * reserved. Other names with `system:` count as people: distributions add accounts such as `system:k3s-controller`, and
 * choose the groups of components. k0s has its scheduler in group `system:kube-scheduler`.
 */
export function findAccount(user: string): Account | undefined {
  const account = KUBERNETES_ACCOUNTS.find(([name]) => name.test(user));
  if (account !== undefined) {
    const [name, groups] = account;
    return {
      groups: groups.map((group) => user.replace(name, group)),
      mayJoin: (group) => EXTRA_GROUPS.some(([one, extra]) => one.test(user) && extra.test(group)),
    };
  }
  if (suggestAccount('users', user) !== undefined || user.includes('*')) return undefined;
  return {
    groups: [AUTHENTICATED],
    mayJoin: (group) =>
      !group.includes('*') &&
      suggestAccount('userGroups', group) === undefined &&
      !RESERVED_GROUP.test(group),
  };
}

/** Whether an account exists that is one of these users and in one of these groups. */
export function canBeMember(users: readonly string[], groups: readonly string[]): boolean {
  return users.some((user) => {
    const account = findAccount(user);
    return (
      account !== undefined && groups.some((one) => account.groups.includes(one) || account.mayJoin(one))
    );
  });
}

/**
 * Returns an account in a reserved group, with `word` for the variable part of its name; undefined for other groups.
 */
export function inventMember(group: string, word: string): string | undefined {
  if (!RESERVED_GROUP.test(group)) return undefined;
  const [, kind, namespace = word] = group.split(':');
  if (kind === 'unauthenticated') return ANONYMOUS;
  if (kind === 'nodes') return `system:node:${word}`;
  return kind === 'bootstrappers' ? `system:bootstrap:${word}` : `system:serviceaccount:${namespace}:${word}`;
}

export type RequestUser = Pick<RequestAttributes, 'user' | 'groups'>;

/** A user that no rule names. */
export const UNNAMED_USER = 'someone';

/** A request that failed to authenticate (401) has no user and no groups. */
export const NO_USER: RequestUser = { user: null, groups: [] };

const SERVICE_ACCOUNT = /^system:serviceaccount:([^:]+):[^:]+$/;

/**
 * Adds the groups that kube-apiserver adds automatically: `system:authenticated`, or `system:unauthenticated` for the
 * anonymous user. A ServiceAccount also gets the group of all ServiceAccounts and that of its namespace.
 */
export function withImpliedGroups(user: string, groups: readonly string[]): RequestUser {
  const namespace = SERVICE_ACCOUNT.exec(user)?.[1];
  const implied = [
    ...(namespace === undefined ? [] : ['system:serviceaccounts', `system:serviceaccounts:${namespace}`]),
    ...(groups.includes(AUTHENTICATED) || groups.includes(UNAUTHENTICATED)
      ? []
      : [user === ANONYMOUS ? UNAUTHENTICATED : AUTHENTICATED]),
  ];
  return { user, groups: [...new Set([...groups, ...implied])] };
}
