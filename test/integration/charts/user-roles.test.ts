import { ApiError, sharedApi, sharedKubeconfig, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, policyManifest } from '../../support/fleet.ts';
import { readConfigObjects, installConfig, installObjects } from '../../support/install-rbac.ts';
import { asRecord, dig } from '../../support/json.ts';
import {
  auditPolicies,
  auditReports,
  clusterDeployments,
  helmReleases,
  roleBindings,
} from '../../support/kinds.ts';
import { createNamespace, createServiceAccount, createToken } from '../../support/namespace.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { readShellBlock } from '../../support/shown-commands.ts';
import { run } from '../../unit/cli/run.ts';

/** Tests the roles that ship for users, with one ServiceAccount for each role. */
const RBAC = 'rbac.authorization.k8s.io';
const K0RDENT = 'k0rdent.mirantis.com';

let api: Api;
let namespace: string;
const people = new Map<string, Api>();

/** Returns the shipped roles that a label aggregates into another role. */
async function findRoles(label: string, folders = ['rbac']): Promise<string[]> {
  return (await Promise.all(folders.map(readConfigObjects)))
    .flat()
    .filter(({ metadata }) => dig(metadata, 'labels', label) === 'true')
    .map(({ metadata }) => String(dig(metadata, 'name')));
}

beforeAll(async () => {
  api = await sharedApi();
  namespace = await createNamespace(api, 'user-roles');
  for (const person of ['admin', 'editor', 'viewer']) {
    await createServiceAccount(api, namespace, person);
    for (const name of await findRoles(`${K0RDENT}/aggregate-to-namespace-${person}`)) {
      await api.create(roleBindings(namespace), {
        apiVersion: `${RBAC}/v1`,
        kind: 'RoleBinding',
        metadata: { name: `${person}-${name}` },
        roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name },
        subjects: [{ kind: 'ServiceAccount', name: person, namespace }],
      });
    }
    people.set(person, api.as(await createToken(api, namespace, person)));
  }
  await api.create(auditReports(namespace), {
    apiVersion: 'auditpolicy.dev/v1alpha1',
    kind: 'ClusterAuditReport',
    metadata: { name: 'c' },
  });
  await api.create(auditPolicies(namespace), policyManifest('p', [{ level: 'Metadata' }]));
  // The API server applies new permissions with a delay.
  for (const person of people.values()) {
    await eventually(async () => {
      await person.get(auditPolicies(namespace, 'p'));
      await person.get(auditReports(namespace, 'c'));
    });
  }
});
afterAll(() => {
  for (const person of people.values()) person.close();
  api.close();
});

function as(person: string): Api {
  const found = people.get(person);
  if (found === undefined) throw new Error(`no ${person}`);
  return found;
}

async function expectForbidden(request: Promise<unknown>): Promise<void> {
  const error: unknown = await request.catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(ApiError);
  expect(error).toMatchObject({ status: 403 });
}

test.each([['admin'], ['editor'], ['viewer']])('%s can read reports but not change them', async (person) => {
  const user = as(person);
  const path = auditReports(namespace, 'c');
  const report = await user.get(path);
  expect(await user.list(auditReports(namespace))).toHaveLength(1);
  await expectForbidden(user.create(auditReports(namespace), { ...report, metadata: { name: 'd' } }));
  await expectForbidden(user.mergePatch(path, { metadata: { labels: { a: 'b' } } }));
  await expectForbidden(user.mergePatch(path, { status: { conditions: [] } }));
  await expectForbidden(user.patchStatus(path, { conditions: [] }));
  await expectForbidden(user.replace(path, report));
  await expectForbidden(user.apply(path, report, { fieldManager: 'tenant', force: true }));
  await expectForbidden(user.delete(path));
  await expectForbidden(user.delete(auditReports(namespace)));
  expect((await api.get(path)).metadata.resourceVersion).toBe(report.metadata.resourceVersion);
});

test('a namespace administrator can write policies', async () => {
  const admin = as('admin');
  const path = auditPolicies(namespace, 'mine');
  await admin.create(auditPolicies(namespace), policyManifest('mine', [{ level: 'Metadata' }]));
  await admin.mergePatch(path, { spec: { policy: { rules: [{ level: 'Request' }] } } });
  expect(dig((await admin.get(path)).spec, 'policy', 'rules', 0, 'level')).toBe('Request');
  await admin.delete(path);
  expect(await api.find(path)).toBeUndefined();
});

test('a namespace administrator cannot write the status of a policy', async () => {
  await expectForbidden(as('admin').patchStatus(auditPolicies(namespace, 'p'), { clusters: 0 }));
  await expectForbidden(as('admin').list(clusterDeployments(namespace)));
});

test.each([['editor'], ['viewer']])('the role %s can read policies but not write them', async (person) => {
  const user = as(person);
  const path = auditPolicies(namespace, 'p');
  expect(await user.list(auditPolicies(namespace))).toHaveLength(1);
  await expectForbidden(user.create(auditPolicies(namespace), policyManifest('q', [])));
  await expectForbidden(user.mergePatch(path, { spec: { policy: { rules: [{ level: 'None' }] } } }));
  await expectForbidden(user.delete(path));
});

test('the user roles are aggregated into the built-in admin, edit and view roles', async () => {
  for (const [k0rdent, kubernetes] of [
    ['admin', 'admin'],
    ['editor', 'edit'],
    ['viewer', 'view'],
  ]) {
    const roles = await findRoles(`${K0RDENT}/aggregate-to-namespace-${k0rdent ?? ''}`);
    expect(roles.length).toBeGreaterThan(0);
    expect(await findRoles(`${RBAC}/aggregate-to-${kubernetes ?? ''}`)).toEqual(roles);
    // Kubernetes itself must use this label.
    const role = await api.get(`/apis/${RBAC}/v1/clusterroles/${kubernetes ?? ''}`);
    expect(JSON.stringify(asRecord(role.aggregationRule, 'rule'))).toContain(
      `aggregate-to-${kubernetes ?? ''}`,
    );
  }
});

describe('without KCM', () => {
  /** Creates a user with the roles that would be aggregated into a built-in role. No controller manager runs here to aggregate them. */
  async function createUser(role: 'admin' | 'edit' | 'view'): Promise<Api> {
    const name = `kubernetes-${role}`;
    await createServiceAccount(api, namespace, name);
    const shipped = await findRoles(`${RBAC}/aggregate-to-${role}`, ['rbac', 'rbac-standalone']);
    for (const bound of [...shipped, 'system:aggregate-to-view', FLUX_VIEW]) {
      await api.create(roleBindings(namespace), {
        apiVersion: `${RBAC}/v1`,
        kind: 'RoleBinding',
        metadata: { generateName: `${name}-` },
        roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: bound },
        subjects: [{ kind: 'ServiceAccount', name, namespace }],
      });
    }
    const user = api.as(await createToken(api, namespace, name));
    people.set(name, user);
    // The API server applies new permissions with a delay. The last binding grants this request.
    await eventually(() => user.list(helmReleases(namespace)));
    return user;
  }

  /** Stands in for flux-view, the role that Flux aggregates to admin, edit and view. */
  const FLUX_VIEW = 'user-roles-flux-view';

  beforeAll(async () => {
    await installConfig(api, 'rbac-standalone');
    await installObjects(api, [
      {
        apiVersion: `${RBAC}/v1`,
        kind: 'ClusterRole',
        metadata: { name: FLUX_VIEW },
        rules: [{ apiGroups: ['helm.toolkit.fluxcd.io'], resources: ['helmreleases'], verbs: ['list'] }],
      },
    ]);
    await api.create(clusterDeployments(namespace), deploymentManifest('edge'));
  });

  test("the admin role can reference a policy and run the status command, but cannot write a cluster's status", async () => {
    const user = await createUser('admin');
    const path = clusterDeployments(namespace, 'mine');
    await user.create(clusterDeployments(namespace), deploymentManifest('mine'));
    await user.mergePatch(path, { spec: { auditPolicy: 'p' } });
    const connection = [
      '--kubeconfig',
      sharedKubeconfig(),
      '--as',
      `system:serviceaccount:${namespace}:kubernetes-admin`,
    ];
    const { code, out } = await run(['status', '-n', namespace, ...connection]);
    // No operator has delivered the policy, which is exit code 1. A missing permission is exit code 2.
    expect({ code, out }).toEqual({
      code: 1,
      out: expect.stringMatching(/^mine .* Waiting for its cluster$/m) as unknown,
    });
    await expectForbidden(user.patchStatus(path, { conditions: [] }));
    await user.delete(path);
  });

  test.each(['edit', 'view'] as const)('%s can read clusters but not change their policy', async (role) => {
    const user = await createUser(role);
    const path = clusterDeployments(namespace, 'edge');
    await user.get(path);
    await expectForbidden(user.mergePatch(path, { spec: { auditPolicy: 'p' } }));
    await expectForbidden(user.create(clusterDeployments(namespace), deploymentManifest('other')));
    await expectForbidden(user.delete(path));
  });
});

test("the guide's Role lets a team edit only its own policy", async () => {
  const command = readShellBlock('docs/operations.md', 'Permissions').replace('fleet', namespace);
  await runPrintedCommand(` ${command}`, 'create role');
  await api.create(auditPolicies(namespace), policyManifest('shop', [{ level: 'Metadata' }]));
  await api.create(roleBindings(namespace), {
    metadata: { name: 'shop' },
    roleRef: { apiGroup: RBAC, kind: 'Role', name: 'edit-shop-policy' },
    subjects: [{ kind: 'ServiceAccount', name: 'viewer', namespace }],
  });
  const edit = (name: string) =>
    as('viewer').mergePatch(auditPolicies(namespace, name), {
      spec: { policy: { rules: [{ level: 'Request' }] } },
    });
  await eventually(() => edit('shop'));
  await expect(edit('p')).rejects.toThrow('forbidden');
});
