import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { ApiError, sharedApi, type Api } from '../../support/api.ts';
import { OPERATOR_NAME, OPERATOR_NAMESPACE } from '../../support/install-rbac.ts';
import { asArray, asString, dig } from '../../support/json.ts';
import { clusterRoles, configMaps, leases, namespaces } from '../../support/kinds.ts';
import { createNamespace, createToken } from '../../support/namespace.ts';

/** Tests which requests the API server allows and forbids for an attacker who holds the operator's token. */
let api: Api;
let thief: Api;
let elsewhere: string;
beforeAll(async () => {
  api = await sharedApi();
  elsewhere = await createNamespace(api, 'stolen-token');
  thief = api.as(await createToken(api, OPERATOR_NAMESPACE, OPERATOR_NAME));
});
afterAll(() => {
  thief.close();
  api.close();
});

const REVIEWS = '/apis/authorization.k8s.io/v1';
const ANYWHERE = '';

interface Attempt {
  verb: string;
  resource: string;
  group?: string;
  subresource?: string;
  name?: string;
  /** Default: all namespaces, or no namespace for a cluster-scoped resource. */
  namespace?: string;
}

async function isAllowed(attempt: Attempt): Promise<unknown> {
  const answer = await thief.create(`${REVIEWS}/selfsubjectaccessreviews`, {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes: attempt },
  });
  return dig(answer, 'status', 'allowed');
}

const READ = ['get', 'list', 'watch'];
const WRITE = ['create', 'update', 'patch', 'delete', 'deletecollection'];
const ALL = [...READ, ...WRITE];
const RBAC = 'rbac.authorization.k8s.io';
const ADMISSION = 'admissionregistration.k8s.io';
const K0RDENT = 'k0rdent.mirantis.com';
const WEBHOOK_SECRET = 'audit-policy-operator-webhook-tls';

/** Verbs on resources that the API server must forbid. */
const FORBIDDEN: [what: string, verbs: string[], target: Omit<Attempt, 'verb'>][] = [
  ['everything', ['*'], { group: '*', resource: '*' }],
  ['Secrets in all namespaces', ALL, { resource: 'secrets' }],
  ['Secrets in kube-system', ALL, { resource: 'secrets', namespace: 'kube-system' }],
  [
    'other Secrets in its own namespace',
    ['get', 'list', 'watch', 'update', 'patch', 'delete'],
    { resource: 'secrets', namespace: OPERATOR_NAMESPACE, name: 'another' },
  ],
  [
    'the collection of Secrets in its own namespace',
    ['list', 'watch', 'deletecollection'],
    { resource: 'secrets', namespace: OPERATOR_NAMESPACE },
  ],
  [
    "a Secret with its own Secret's name in another namespace",
    ALL,
    { resource: 'secrets', namespace: 'default', name: WEBHOOK_SECRET },
  ],
  ['Pods', ALL, { resource: 'pods' }],
  ['running commands in Pods', ['create', 'get'], { resource: 'pods', subresource: 'exec' }],
  ['Pod logs', ['get'], { resource: 'pods', subresource: 'log' }],
  ['Deployments', ALL, { group: 'apps', resource: 'deployments' }],
  ['StatefulSets, except for get', ['list', 'watch', ...WRITE], { group: 'apps', resource: 'statefulsets' }],
  ['DaemonSets', ALL, { group: 'apps', resource: 'daemonsets' }],
  ['Jobs', ALL, { group: 'batch', resource: 'jobs' }],
  ['nodes', ALL, { resource: 'nodes' }],
  ['namespaces, except for get', ['list', 'watch', ...WRITE], { resource: 'namespaces' }],
  ['Services', ALL, { resource: 'services' }],
  ['NetworkPolicies', ALL, { group: 'networking.k8s.io', resource: 'networkpolicies' }],
  ['ServiceAccounts', ALL, { resource: 'serviceaccounts' }],
  ['tokens of other ServiceAccounts', ['create'], { resource: 'serviceaccounts', subresource: 'token' }],
  ['impersonating a user', ['impersonate'], { resource: 'users' }],
  ['impersonating a group', ['impersonate'], { resource: 'groups' }],
  ['impersonating a ServiceAccount', ['impersonate'], { resource: 'serviceaccounts' }],
  ...['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'].map(
    (resource): (typeof FORBIDDEN)[number] => [resource, ALL, { group: RBAC, resource }],
  ),
  ['granting permissions', ['bind', 'escalate'], { group: RBAC, resource: 'clusterroles' }],
  [
    'certificate signing requests',
    [...ALL, 'approve'],
    { group: 'certificates.k8s.io', resource: 'certificatesigningrequests' },
  ],
  ['changing CRDs', WRITE, { group: 'apiextensions.k8s.io', resource: 'customresourcedefinitions' }],
  [
    'changing the CRDs that it reads',
    WRITE,
    {
      group: 'apiextensions.k8s.io',
      resource: 'customresourcedefinitions',
      name: 'clusterdeployments.k0rdent.mirantis.com',
    },
  ],
  [
    'other webhook configurations',
    ALL,
    { group: ADMISSION, resource: 'validatingwebhookconfigurations', name: 'another' },
  ],
  ['mutating webhooks', ALL, { group: ADMISSION, resource: 'mutatingwebhookconfigurations' }],
  [
    'the admission policies that restrict it',
    ALL,
    {
      group: ADMISSION,
      resource: 'validatingadmissionpolicies',
      name: 'audit-policy-operator-helmreleases',
    },
  ],
  [
    'admission policy bindings',
    ALL,
    {
      group: ADMISSION,
      resource: 'validatingadmissionpolicybindings',
      name: 'audit-policy-operator-helmreleases',
    },
  ],
  [
    'HelmRelease writes other than patch',
    ['create', 'update', 'delete', 'deletecollection'],
    { group: 'helm.toolkit.fluxcd.io', resource: 'helmreleases' },
  ],
  [
    'HelmRelease status',
    [...READ, 'update', 'patch'],
    { group: 'helm.toolkit.fluxcd.io', resource: 'helmreleases', subresource: 'status' },
  ],
  ['deleting ConfigMaps in bulk', ['update', 'deletecollection'], { resource: 'configmaps' }],
  ['policies', WRITE, { group: K0RDENT, resource: 'clusterauditpolicies' }],
  ['ClusterDeployments', WRITE, { group: K0RDENT, resource: 'clusterdeployments' }],
  ['CAPI Clusters', ['get', ...WRITE], { group: 'cluster.x-k8s.io', resource: 'clusters' }],
  ['changing Machines', WRITE, { group: 'cluster.x-k8s.io', resource: 'machines' }],
  // The operator may patch ControllerRevision annotations. The API server never allows changes to the data.
  [
    'replacing stored revisions',
    ['update', 'deletecollection'],
    { group: 'apps', resource: 'controllerrevisions' },
  ],
  ["other components' Events", [...READ, 'update', 'delete', 'deletecollection'], { resource: 'events' }],
  ['Leases in all namespaces', ALL, { group: 'coordination.k8s.io', resource: 'leases' }],
  ['node Leases', ALL, { group: 'coordination.k8s.io', resource: 'leases', namespace: 'kube-node-lease' }],
];

test.each(FORBIDDEN)("the operator's token is denied access to %s", async (_, verbs, target) => {
  const answers = await Promise.all(
    verbs.map(
      async (verb) => `${verb}: ${String(await isAllowed({ verb, namespace: ANYWHERE, ...target }))}`,
    ),
  );
  expect(answers).toEqual(verbs.map((verb) => `${verb}: false`));
});

test('as a sanity check, the API server confirms two permissions that the operator does have', async () => {
  const group = 'helm.toolkit.fluxcd.io';
  expect(await isAllowed({ verb: 'patch', group, resource: 'helmreleases', namespace: ANYWHERE })).toBe(true);
  const secret = { resource: 'secrets', namespace: OPERATOR_NAMESPACE, name: WEBHOOK_SECRET };
  expect(await isAllowed({ verb: 'get', ...secret })).toBe(true);
});

test("the API server responds to the operator's forbidden requests with 403", async () => {
  const requests: [method: string, path: string, body?: object][] = [
    ['GET', '/api/v1/secrets'],
    ['GET', `/api/v1/namespaces/${OPERATOR_NAMESPACE}/secrets`],
    ['GET', namespaces()],
    ['DELETE', configMaps(elsewhere)],
    ['GET', leases('kube-system')],
    ['POST', clusterRoles(), { apiVersion: `${RBAC}/v1`, kind: 'ClusterRole', metadata: { name: 'mine' } }],
  ];
  for (const [method, path, body] of requests) {
    const { status } = await thief.raw(method, path, body === undefined ? {} : { body });
    expect([method, path, status]).toEqual([method, path, 403]);
  }
  await expect(thief.get(configMaps(OPERATOR_NAMESPACE, 'none'))).rejects.toThrow(ApiError);
});

/** Returns the permissions in a namespace like `kubectl auth can-i --list`, one permission per line. */
async function listPermissions(namespace: string): Promise<string[]> {
  const answer = await thief.create(`${REVIEWS}/selfsubjectrulesreviews`, {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectRulesReview',
    spec: { namespace },
  });
  const readStrings = (rule: unknown, field: string) =>
    asArray(dig(rule, field) ?? [], field).map((text) => asString(text, field));
  const lines = asArray(dig(answer, 'status', 'resourceRules'), 'resourceRules').flatMap((rule) =>
    readStrings(rule, 'apiGroups').flatMap((group) =>
      readStrings(rule, 'resources').flatMap((resource) =>
        readStrings(rule, 'verbs').flatMap((verb) => {
          const names = readStrings(rule, 'resourceNames');
          const what = `${resource}${group === '' ? '' : `.${group}`} ${verb}`;
          return names.length === 0 ? [what] : names.map((name) => `${what} ${name}`);
        }),
      ),
    ),
  );
  return [...new Set(lines)].sort();
}

test("the operator's permissions exactly match the golden file", async () => {
  const everywhere = await listPermissions(elsewhere);
  const own = (await listPermissions(OPERATOR_NAMESPACE)).filter((line) => !everywhere.includes(line));
  const text = ['In every namespace, and in none:', ...everywhere, '', 'In its own namespace:', ...own, ''];
  const golden = await readFile(join(REPO_ROOT, 'test/integration/attacks/stolen-token.golden.txt'), 'utf8');
  expect(text.join('\n')).toBe(golden);
});
