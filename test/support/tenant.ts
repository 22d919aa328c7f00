import type { Api } from './api.ts';
import { roleBindings, roles } from './kinds.ts';
import { createServiceAccount, createToken } from './namespace.ts';

const NAME = 'tenant';

/** Permissions of a team in the namespace of its clusters: all verbs on ConfigMaps, and read access to the other objects. */
const RULES = [
  { apiGroups: [''], resources: ['configmaps'], verbs: ['*'] },
  {
    apiGroups: ['k0rdent.mirantis.com', 'helm.toolkit.fluxcd.io'],
    resources: ['clusterdeployments', 'clusterauditpolicies', 'helmreleases'],
    verbs: ['get', 'list', 'watch'],
  },
];

/** Returns a client that may write ConfigMaps in one namespace, but none of the objects that determine the audit policy. */
export async function createTenantApi(api: Api, namespace: string): Promise<Api> {
  await createServiceAccount(api, namespace, NAME);
  const rbac = 'rbac.authorization.k8s.io';
  const metadata = { name: NAME };
  await api.create(roles(namespace), { apiVersion: `${rbac}/v1`, kind: 'Role', metadata, rules: RULES });
  await api.create(roleBindings(namespace), {
    apiVersion: `${rbac}/v1`,
    kind: 'RoleBinding',
    metadata,
    roleRef: { apiGroup: rbac, kind: 'Role', name: NAME },
    subjects: [{ kind: 'ServiceAccount', name: NAME, namespace }],
  });
  return api.as(await createToken(api, namespace, NAME));
}
