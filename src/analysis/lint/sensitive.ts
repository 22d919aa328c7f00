import { RESOURCE_VERBS, WRITES } from '../../policy/kubernetes-api.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from '../../policy/types.ts';

/** Older versions drop `omitManagedFields`. */
export const MANAGED_FIELDS_SINCE = { major: 1, minor: 23 };

export const RBAC_OBJECTS: readonly GroupResources[] = [
  {
    group: 'rbac.authorization.k8s.io',
    resources: ['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'],
  },
];

/** The verbs whose requests have an object as their body. */
export const VERBS_WITH_BODY = ['create', 'update', 'patch'];

export function recordsBodies(level: string): boolean {
  return level === 'Request' || level === 'RequestResponse';
}

/** Selects requests with a user. */
export function matchRequests(
  resources: readonly GroupResources[],
  verbs: readonly string[],
): RequestPattern {
  return { hasUser: true, verbs: [...verbs], resources: [...resources] };
}

/** A kind of object, and which of its bodies hold a credential. */
export interface CredentialKind {
  /** For people. */
  name: string;
  resources: readonly GroupResources[];
  request: boolean;
  response: boolean;
}

/**
 * Kinds whose bodies hold a credential in any cluster. A certificate request holds none, and the objects of secret operators hold
 * references or encrypted text.
 */
const CREDENTIAL_KINDS: readonly CredentialKind[] = [
  { name: 'secrets', resources: [{ resources: ['secrets'] }], request: true, response: true },
  {
    name: 'ServiceAccount tokens',
    resources: [{ resources: ['serviceaccounts/token'] }],
    request: false,
    response: true,
  },
  {
    name: 'tokens under review',
    resources: [{ group: 'authentication.k8s.io', resources: ['tokenreviews'] }],
    request: true,
    response: true,
  },
];

/** Only clusters of OpenShift have these. Its tokens are kept as hashes. */
const OPENSHIFT_KINDS: readonly CredentialKind[] = [
  {
    name: 'OAuth clients',
    resources: [{ group: 'oauth.openshift.io', resources: ['oauthclients'] }],
    request: true,
    response: true,
  },
];

/** Returns the kinds of credentials that the clusters of a policy have. */
export function listCredentialKinds({ rules = [] }: AuditPolicy): readonly CredentialKind[] {
  const groups = rules.flatMap(({ resources = [] }) => resources.map(({ group = '' }) => group));
  const isOpenShift = groups.some((group) => group.endsWith('openshift.io'));
  return [...CREDENTIAL_KINDS, ...(isOpenShift ? OPENSHIFT_KINDS : [])];
}

/** Selects the requests of a kind whose credential a level records; undefined if there are none. */
export function matchExposed(level: string, kind: CredentialKind): RequestPattern | undefined {
  if (level === 'RequestResponse' && kind.response) return matchRequests(kind.resources, RESOURCE_VERBS);
  return recordsBodies(level) && kind.request ? matchRequests(kind.resources, VERBS_WITH_BODY) : undefined;
}

/** Components that cannot read secrets or tokens. Nobody can log in as `system:apiserver`: its token exists only in memory. */
export const UNPRIVILEGED_COMPONENTS: readonly RequestPattern[] = [
  { users: ['system:apiserver', 'system:kube-proxy', 'system:kube-scheduler'] },
];

/** Components whose permissions allow no shell, and no change of workloads or RBAC. */
export const SYSTEM_COMPONENTS: readonly RequestPattern[] = [
  ...UNPRIVILEGED_COMPONENTS,
  { users: ['system:kube-controller-manager'] },
  { userGroups: ['system:nodes'] },
];

/** Returns a rule that records changes of RBAC with their content. */
export function buildRbacRule({ omitManagedFields }: AuditPolicy): PolicyRule {
  const resources = RBAC_OBJECTS.map(({ group = '' }) => ({ group }));
  return {
    level: 'Request',
    verbs: WRITES,
    resources,
    ...(omitManagedFields === undefined && { omitManagedFields: true }),
  };
}
