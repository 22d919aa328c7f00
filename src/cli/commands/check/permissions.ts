import { withImpliedGroups } from '../../../analysis/request-space/accounts.ts';
import { at, getString } from '../../../api/json.ts';
import * as kinds from '../../../api/kinds.ts';
import {
  getControlPlaneVersions,
  SUPPORTED_KINDS,
} from '../../../operator/plan/objects/control-plane-kinds.ts';
import { WATCHED_CRDS } from '../../../operator/controllers/watched-kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { OperatorLocation } from '../../fleet/read/operator.ts';
import { failed, ok, reportSkipped, warn, type Finding } from './finding.ts';

const CHECK = 'rbac';
const CONTROL_PLANES = SUPPORTED_KINDS.map((kind) => getControlPlaneVersions(kind)[0]);

export interface Account {
  namespace: string;
  name: string;
}

interface ResourceAttributes {
  group: string;
  resource: string;
  subresource?: string;
  verb: string;
  namespace?: string;
  name?: string;
}

export interface PermissionsOptions {
  /** The operator's ServiceAccount. */
  account: Account;
  /** The ServiceAccount running this command, if any. A ServiceAccount can always review its own permissions. */
  self: Account | undefined;
  operator: OperatorLocation;
  /** The namespaces that the operator watches. An empty list means all namespaces. */
  namespaces: readonly string[];
  injection?: boolean | undefined;
  electsLeader?: boolean | undefined;
}

export async function checkPermissions(client: KubeClient, options: PermissionsOptions): Promise<Finding> {
  const { account, self } = options;
  const isSelf = self?.namespace === account.namespace && self.name === account.name;
  const title = `ServiceAccount ${account.namespace}/${account.name}`;
  try {
    const reviews = await Promise.all(
      buildAccessReviews(options).map(async (attributes) => ({
        question: attributes,
        isAllowed: await checkAccess(client, attributes, isSelf ? undefined : account),
      })),
    );
    const hasNoAccess = (namespace: string) =>
      reviews.every(
        ({ question: attributes, isAllowed }) => attributes.namespace !== namespace || !isAllowed,
      );
    const locked = options.namespaces.filter(hasNoAccess);
    const denied = reviews
      .filter(({ isAllowed }) => !isAllowed)
      .map(({ question }) => question)
      .filter(({ namespace }) => !locked.includes(namespace ?? ''));
    const missing = [
      ...locked.map((namespace) => `all permissions in namespace "${namespace}", so its clusters wait`),
      ...denied.map(describePermission),
    ];
    if (missing.length === 0)
      return ok(CHECK, `${title}: has all ${reviews.length} permissions that the operator needs`);
    if (reviews.every(({ isAllowed }) => !isAllowed))
      return failed(
        CHECK,
        `${title}: has none of the permissions that the operator needs. Install the operator, or use --operator-name`,
      );
    const message = `${title}: is missing ${missing.join(', ')}`;
    const effects = new Set(denied.map((each) => describeLimitedWork(each, options)));
    if (locked.length > 0 || effects.has(undefined)) return failed(CHECK, message);
    return warn(
      CHECK,
      `${message}. ${[...effects].join(' ')} An upgrade of the chart adds them. If you manage its role yourself, add them there`,
    );
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return reportSkipped(CHECK, title, error.message, 'matters');
  }
}

/** Says what the operator does without a permission. Returns undefined if the operator cannot work without that permission. */
function describeLimitedWork(
  { group, resource, verb }: ResourceAttributes,
  { injection }: PermissionsOptions,
): string | undefined {
  if (group === kinds.RESOURCE_SETS.group)
    return 'The operator cannot see that a cluster has shipped its log.';
  return !injection && verb !== 'get' && CONTROL_PLANES.some(({ plural }) => plural === resource)
    ? 'The operator polls these control planes every three minutes instead, so it notices later when a cluster stops auditing.'
    : undefined;
}

function buildAccessReviews({
  electsLeader = true,
  injection,
  namespaces,
  operator,
}: PermissionsOptions): ResourceAttributes[] {
  const places = namespaces.length === 0 ? [{}] : namespaces.map((namespace) => ({ namespace }));
  const optional = injection ? [{ kind: kinds.KUBEADM_CONTROL_PLANES, verbs: ['patch'] }] : [];
  const work = [...NAMESPACE_PERMISSIONS, ...optional].flatMap((permission) =>
    expandPermission(permission).flatMap((attributes) =>
      places.map((place) => ({ ...attributes, ...place })),
    ),
  );
  const definitions = expandPermission(CRD_PERMISSIONS).flatMap((attributes) =>
    CRD_PERMISSIONS.names.map((name) => ({ ...attributes, name })),
  );
  const { name, namespace } = operator;
  const leases = expandPermission(LEASE_PERMISSION).map((attributes) => ({
    ...attributes,
    namespace,
    ...(attributes.verb === 'create' ? {} : { name }),
  }));
  return [...work, ...definitions, ...(electsLeader ? leases : [])];
}

function expandPermission({ kind: { group, plural }, subresource, verbs }: Permission): ResourceAttributes[] {
  return verbs.map((verb) => ({
    group,
    resource: plural,
    verb,
    ...(subresource === undefined ? {} : { subresource }),
  }));
}

/** Returns the ServiceAccount running this command. Undefined for other users, or if SelfSubjectReview is unavailable. */
export async function findOwnAccount(client: KubeClient): Promise<Account | undefined> {
  const review = { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' };
  const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
  try {
    const { body } = await client.transport.request({ method: 'POST', path, body: review });
    const username = getString(body, 'status', 'userInfo', 'username') ?? '';
    const [, namespace, name] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(username) ?? [];
    return namespace === undefined || name === undefined ? undefined : { namespace, name };
  } catch (error) {
    if (isKubeError(error, 'Forbidden', 'NotFound')) return undefined;
    throw error;
  }
}

/** Submits an access review for `account`, or for the current user if `account` is undefined. */
export async function checkAccess(
  client: KubeClient,
  attributes: ResourceAttributes,
  account: Account | undefined,
): Promise<boolean> {
  const kind = account === undefined ? 'SelfSubjectAccessReview' : 'SubjectAccessReview';
  const { body } = await client.transport.request({
    method: 'POST',
    path: `/apis/authorization.k8s.io/v1/${kind.toLowerCase()}s`,
    body: {
      apiVersion: 'authorization.k8s.io/v1',
      kind,
      spec: { resourceAttributes: attributes, ...(account && toSubject(account)) },
    },
  });
  return at(body, 'status', 'allowed') === true;
}

function toSubject({ namespace, name }: Account): object {
  return withImpliedGroups(`system:serviceaccount:${namespace}:${name}`, []);
}

function describePermission({ verb, resource, subresource, name, namespace }: ResourceAttributes): string {
  const target = subresource === undefined ? resource : `${resource}/${subresource}`;
  const which = name === undefined ? '' : ` "${name}"`;
  const where = namespace === undefined ? '' : ` in namespace "${namespace}"`;
  return `${verb} ${target}${which}${where}`;
}

export interface Permission {
  kind: kinds.Resource;
  subresource?: string;
  verbs: readonly string[];
}

/** The permissions needed in every watched namespace. A test compares all permission lists in this file with `config/rbac`. */
export const NAMESPACE_PERMISSIONS: readonly Permission[] = [
  { kind: kinds.CLUSTER_AUDIT_POLICIES, verbs: ['get', 'list', 'watch'] },
  { kind: kinds.CLUSTER_DEPLOYMENTS, verbs: ['get', 'list', 'watch'] },
  { kind: kinds.CLUSTER_AUDIT_POLICIES, subresource: 'status', verbs: ['patch'] },
  { kind: kinds.CLUSTER_DEPLOYMENTS, subresource: 'status', verbs: ['patch'] },
  { kind: kinds.HELM_RELEASES, verbs: ['get', 'list', 'watch', 'patch'] },
  { kind: kinds.CLUSTER_AUDIT_REPORTS, verbs: ['list', 'watch', 'create', 'patch', 'delete'] },
  { kind: kinds.CAPI_CLUSTER_VERSIONS[0], verbs: ['list', 'watch'] },
  ...CONTROL_PLANES.map((kind) => ({ kind, verbs: ['get', 'list', 'watch'] })),
  { kind: kinds.MACHINE_VERSIONS[0], verbs: ['list'] },
  { kind: kinds.STATEFUL_SETS, verbs: ['get'] },
  { kind: kinds.RESOURCE_SETS, verbs: ['get'] },
  { kind: kinds.RESOURCE_SET_BINDINGS, verbs: ['get'] },
  { kind: kinds.CONFIG_MAPS, verbs: ['get', 'list', 'watch', 'create', 'patch', 'delete'] },
  { kind: kinds.CONTROLLER_REVISIONS, verbs: ['get', 'list', 'watch', 'create', 'patch', 'delete'] },
  { kind: kinds.EVENTS, verbs: ['create', 'patch'] },
];

/** The operator watches a few CRDs to learn their schemas and to detect whether KCM is installed. */
export const CRD_PERMISSIONS = {
  kind: kinds.CUSTOM_RESOURCE_DEFINITIONS,
  names: WATCHED_CRDS.map(kinds.crdName),
  verbs: ['list', 'watch'],
} satisfies Permission & { names: string[] };

/** The permissions on the leader election Lease in the operator's namespace. All verbs except `create` are restricted by name. */
export const LEASE_PERMISSION: Permission = {
  kind: kinds.LEASES,
  verbs: ['get', 'watch', 'update', 'create'],
};
