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
import type { OperatorLocation } from '../../fleet/operator.ts';
import { failed, ok, unseen, type Finding } from './finding.ts';

const CHECK = 'rbac';

/** A ServiceAccount. */
export interface Account {
  namespace: string;
  name: string;
}

/** One verb on one resource, as an access review has it. */
interface Question {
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
  /** The ServiceAccount that runs this command, if any: it may always ask for its own permissions. */
  self: Account | undefined;
  operator: OperatorLocation;
  /** The namespaces that the operator works in; all when empty. */
  namespaces: readonly string[];
}

/** Checks the permissions of the operator's ServiceAccount. */
export async function checkPermissions(client: KubeClient, options: PermissionsOptions): Promise<Finding> {
  const { account, self } = options;
  const isSelf = self?.namespace === account.namespace && self.name === account.name;
  const title = `ServiceAccount ${account.namespace}/${account.name}`;
  try {
    const answers = await Promise.all(
      questions(options).map(async (question) => ({
        question,
        isAllowed: await mayDo(client, question, isSelf ? undefined : account),
      })),
    );
    const isLocked = (namespace: string) =>
      answers.every(({ question, isAllowed }) => question.namespace !== namespace || !isAllowed);
    const locked = options.namespaces.filter(isLocked);
    const missing = [
      ...locked.map((namespace) => `all permissions in namespace "${namespace}", so its clusters wait`),
      ...answers
        .filter(({ question, isAllowed }) => !isAllowed && !locked.includes(question.namespace ?? ''))
        .map(({ question }) => describePermission(question)),
    ];
    if (missing.length === 0)
      return ok(CHECK, `${title}: has all ${answers.length} permissions that the operator needs`);
    if (answers.every(({ isAllowed }) => !isAllowed))
      return failed(
        CHECK,
        `${title}: has none of the permissions that the operator needs. Install the operator, or use --operator-name`,
      );
    return failed(CHECK, `${title}: is missing ${missing.join(', ')}`);
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return unseen(
      CHECK,
      `${title}: not checked, because you have no permission. ${error.message}`,
      'matters',
    );
  }
}

function questions({ namespaces, operator }: PermissionsOptions): Question[] {
  const places = namespaces.length === 0 ? [{}] : namespaces.map((namespace) => ({ namespace }));
  const work = WORK_PERMISSIONS.flatMap((permission) =>
    questionsOf(permission).flatMap((question) => places.map((place) => ({ ...question, ...place }))),
  );
  const definitions = questionsOf(DEFINITION_PERMISSIONS).flatMap((question) =>
    DEFINITION_PERMISSIONS.names.map((name) => ({ ...question, name })),
  );
  const { name, namespace } = operator;
  const leases = questionsOf(LEASE_PERMISSION).map((question) => ({
    ...question,
    namespace,
    ...(question.verb === 'create' ? {} : { name }),
  }));
  return [...work, ...definitions, ...leases];
}

function questionsOf({ kind: { group, plural }, subresource, verbs }: Permission): Question[] {
  return verbs.map((verb) => ({
    group,
    resource: plural,
    verb,
    ...(subresource === undefined ? {} : { subresource }),
  }));
}

/** Returns the ServiceAccount that runs this command; undefined for a person, or if the server does not answer. */
export async function ownAccount(client: KubeClient): Promise<Account | undefined> {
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

/** @param account undefined for the own user */
export async function mayDo(
  client: KubeClient,
  question: Question,
  account: Account | undefined,
): Promise<boolean> {
  const kind = account === undefined ? 'SelfSubjectAccessReview' : 'SubjectAccessReview';
  const { body } = await client.transport.request({
    method: 'POST',
    path: `/apis/authorization.k8s.io/v1/${kind.toLowerCase()}s`,
    body: {
      apiVersion: 'authorization.k8s.io/v1',
      kind,
      spec: { resourceAttributes: question, ...(account && subjectOf(account)) },
    },
  });
  return at(body, 'status', 'allowed') === true;
}

function subjectOf({ namespace, name }: Account): object {
  return withImpliedGroups(`system:serviceaccount:${namespace}:${name}`, []);
}

function describePermission({ verb, resource, subresource, name, namespace }: Question): string {
  const thing = subresource === undefined ? resource : `${resource}/${subresource}`;
  const which = name === undefined ? '' : ` "${name}"`;
  const where = namespace === undefined ? '' : ` in namespace "${namespace}"`;
  return `${verb} ${thing}${which}${where}`;
}

/** A permission that the operator needs, as RBAC has it. */
export interface Permission {
  kind: kinds.Resource;
  subresource?: string;
  verbs: readonly string[];
}

/**
 * The permissions that the operator needs in each namespace where it works. A test compares them, and those below, with `config/rbac`.
 */
export const WORK_PERMISSIONS: readonly Permission[] = [
  { kind: kinds.CLUSTER_AUDIT_POLICIES, verbs: ['get', 'list', 'watch'] },
  { kind: kinds.CLUSTER_DEPLOYMENTS, verbs: ['get', 'list', 'watch'] },
  { kind: kinds.CLUSTER_AUDIT_POLICIES, subresource: 'status', verbs: ['patch'] },
  { kind: kinds.CLUSTER_DEPLOYMENTS, subresource: 'status', verbs: ['patch'] },
  { kind: kinds.HELM_RELEASES, verbs: ['get', 'list', 'watch', 'patch'] },
  { kind: kinds.CLUSTER_AUDIT_REPORTS, verbs: ['list', 'watch', 'create', 'patch', 'delete'] },
  { kind: kinds.CAPI_CLUSTER_VERSIONS[0], verbs: ['list', 'watch'] },
  ...SUPPORTED_KINDS.map((kind) => ({ kind: getControlPlaneVersions(kind)[0], verbs: ['get'] })),
  { kind: kinds.MACHINE_VERSIONS[0], verbs: ['list'] },
  { kind: kinds.STATEFUL_SETS, verbs: ['get'] },
  { kind: kinds.CONFIG_MAPS, verbs: ['get', 'list', 'watch', 'create', 'patch', 'delete'] },
  { kind: kinds.CONTROLLER_REVISIONS, verbs: ['get', 'list', 'watch', 'create', 'patch', 'delete'] },
  { kind: kinds.EVENTS, verbs: ['create', 'patch'] },
];

/** The permissions on certain CustomResourceDefinitions, which show the schema of a kind, and whether KCM is installed. */
export const DEFINITION_PERMISSIONS = {
  kind: kinds.CUSTOM_RESOURCE_DEFINITIONS,
  names: WATCHED_CRDS.map(kinds.crdName),
  verbs: ['list', 'watch'],
} satisfies Permission & { names: string[] };

/** The permissions in the operator's own namespace, on the Lease that names the leader. Only `create` is for any name. */
export const LEASE_PERMISSION: Permission = {
  kind: kinds.LEASES,
  verbs: ['get', 'watch', 'update', 'create'],
};
