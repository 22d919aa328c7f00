import { set, renderChart, type Manifest } from '../../support/chart.ts';
import { readConfigObjects } from '../../support/install-rbac.ts';
import { asRecord, dig } from '../../support/json.ts';
import { describePermission, listGrants } from '../../support/permissions.ts';

const NAME = 'audit-policy-operator';
/** Returns the permissions that the chart grants to the operator with these values. */
const listGranted = async (values: Record<string, string | number | boolean> = {}): Promise<string[]> =>
  listGrants(NAME, await renderChart(set(values)))
    .map(describePermission)
    .sort();
const filterByResource = (permissions: string[], ...resources: string[]) =>
  permissions.filter((right) =>
    resources.some((resource) => right.split(' ')[1]?.split('.')[0] === resource),
  );

const WEBHOOKS = 'validatingwebhookconfigurations';

test('by default, the chart grants the same permissions as config/rbac', async () => {
  const permissions = await listGranted();
  expect(permissions.length).toBeGreaterThan(30);
  expect(permissions).toEqual(
    listGrants(NAME, await readConfigObjects('rbac'))
      .map(describePermission)
      .sort(),
  );
});

test('no role in the chart uses a wildcard', async () => {
  const roles = (await renderChart()).filter(({ kind }) => kind === 'Role' || kind === 'ClusterRole');
  expect(roles.length).toBeGreaterThan(5);
  expect(roles.filter(({ rules }) => JSON.stringify(rules).includes('*'))).toEqual([]);
});

test('with self-managed certificates, the operator may patch one Secret and one webhook configuration', async () => {
  expect(filterByResource(await listGranted(), 'secrets', WEBHOOKS)).toEqual([
    'create secrets',
    `get secrets ${NAME}-webhook-tls`,
    `list ${WEBHOOKS}.admissionregistration.k8s.io ${NAME}`,
    `patch secrets ${NAME}-webhook-tls`,
    `patch ${WEBHOOKS}.admissionregistration.k8s.io ${NAME}`,
    `watch ${WEBHOOKS}.admissionregistration.k8s.io ${NAME}`,
  ]);
});

test('with cert-manager, the operator has no access to Secrets or webhook configurations', async () => {
  const permissions = await listGranted({ 'webhook.certManager.enabled': true });
  expect(filterByResource(permissions, 'secrets', WEBHOOKS)).toEqual([]);
  expect(filterByResource(permissions, 'namespaces')).toEqual(['get namespaces']);
});

test('without webhooks, the operator has no access to Secrets, webhook configurations or namespaces', async () => {
  const permissions = await listGranted({ 'webhook.enabled': false });
  expect(filterByResource(permissions, 'secrets', WEBHOOKS, 'namespaces')).toEqual([]);
  expect(filterByResource(permissions, 'leases').length).toBeGreaterThan(0);
});

test('without leader election, the operator has no access to Leases', async () => {
  expect(
    filterByResource(await listGranted({ 'leaderElection.enabled': false, replicaCount: 1 }), 'leases'),
  ).toEqual([]);
});

test('with rbac.create=false, the chart does not create any roles or bindings', async () => {
  const kinds = (await renderChart(set({ 'rbac.create': false }))).map(({ kind }) => String(kind));
  expect(kinds.filter((kind) => kind.includes('Role'))).toEqual([]);
});

describe('the admission policy', () => {
  const filterAdmissionPolicies = (all: readonly Manifest[]) =>
    all.filter(({ kind }) => kind === 'ValidatingAdmissionPolicy');

  test("the admission policy applies to the release's ServiceAccount", async () => {
    const found = filterAdmissionPolicies(await renderChart(set({ 'serviceAccount.name': 'other' })));
    expect(found).toHaveLength(2);
    for (const { spec } of found) {
      expect(dig(spec, 'matchConditions')).toEqual([
        {
          name: 'by-the-operator',
          expression: "request.userInfo.username == 'system:serviceaccount:audit-policy-system:other'",
        },
      ]);
      expect(asRecord(spec, 'spec').failurePolicy).toBe('Fail');
    }
  });

  test('the admission policy can be disabled', async () => {
    expect(filterAdmissionPolicies(await renderChart(set({ 'admissionPolicy.enabled': false })))).toEqual([]);
  });
});
