import { RESOURCE_VERBS, WRITES } from '../../policy/kubernetes-api.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from '../../policy/types.ts';

/** Older Kubernetes versions ignore `omitManagedFields`. */
export const MANAGED_FIELDS_SINCE = { major: 1, minor: 23 };

export const RBAC_OBJECTS: readonly GroupResources[] = [
  {
    group: 'rbac.authorization.k8s.io',
    resources: ['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'],
  },
];

export const VERBS_WITH_BODY = ['create', 'update', 'patch'];

export function recordsBodies(level: string): boolean {
  return level === 'Request' || level === 'RequestResponse';
}

/** Returns a pattern for requests that have a user and match the given resources and verbs. */
export function matchRequests(
  resources: readonly GroupResources[],
  verbs: readonly string[],
): RequestPattern {
  return { hasUser: true, verbs: [...verbs], resources: [...resources] };
}

/** A kind of object that contains credentials, and whether they appear in the request body, the response body or both. */
export interface CredentialKind {
  name: string;
  resources: readonly GroupResources[];
  request: boolean;
  response: boolean;
}

/** The built-in kinds that contain credentials. CSRs are not secret, and secret management CRDs hold only references or ciphertext. */
const CREDENTIAL_KINDS: readonly CredentialKind[] = [
  { name: 'secrets', resources: [{ resources: ['secrets'] }], request: true, response: true },
  {
    name: 'ServiceAccount tokens',
    resources: [{ resources: ['serviceaccounts/token'] }],
    request: false,
    response: true,
  },
  {
    name: 'TokenReviews',
    resources: [{ group: 'authentication.k8s.io', resources: ['tokenreviews'] }],
    request: true,
    response: true,
  },
];

/** These kinds exist only on OpenShift. OpenShift's tokens are not listed because they are stored as hashes. */
const OPENSHIFT_KINDS: readonly CredentialKind[] = [
  {
    name: 'OAuth clients',
    resources: [{ group: 'oauth.openshift.io', resources: ['oauthclients'] }],
    request: true,
    response: true,
  },
];

/** Lists the credential kinds that are relevant to a policy, including OpenShift's if the policy references an OpenShift group. */
export function listCredentialKinds({ rules = [] }: AuditPolicy): readonly CredentialKind[] {
  const groups = rules.flatMap(({ resources = [] }) => resources.map(({ group = '' }) => group));
  const isOpenShift = groups.some((group) => group.endsWith('openshift.io'));
  return [...CREDENTIAL_KINDS, ...(isOpenShift ? OPENSHIFT_KINDS : [])];
}

/** Returns a pattern for the requests whose credentials are logged at the given level, or undefined if there are none. */
export function matchExposed(level: string, kind: CredentialKind): RequestPattern | undefined {
  if (level === 'RequestResponse' && kind.response) return matchRequests(kind.resources, RESOURCE_VERBS);
  return recordsBodies(level) && kind.request ? matchRequests(kind.resources, VERBS_WITH_BODY) : undefined;
}

/** The components that cannot read Secrets or tokens. `system:apiserver` is included because its token exists only in memory. */
export const UNPRIVILEGED_COMPONENTS: readonly RequestPattern[] = [
  { users: ['system:apiserver', 'system:kube-proxy', 'system:kube-scheduler'] },
];

/** The components that are not permitted to exec into pods or to change workloads or RBAC. */
export const SYSTEM_COMPONENTS: readonly RequestPattern[] = [
  ...UNPRIVILEGED_COMPONENTS,
  { users: ['system:kube-controller-manager'] },
  { userGroups: ['system:nodes'] },
];

/** Builds a rule that records RBAC changes with their request bodies. */
export function buildRbacRule({ omitManagedFields }: AuditPolicy): PolicyRule {
  const resources = RBAC_OBJECTS.map(({ group = '' }) => ({ group }));
  return {
    level: 'Request',
    verbs: WRITES,
    resources,
    ...(omitManagedFields === undefined && { omitManagedFields: true }),
  };
}
