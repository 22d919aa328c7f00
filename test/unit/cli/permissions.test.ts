import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import {
  checkPermissions,
  CRD_PERMISSIONS,
  LEASE_PERMISSION,
  NAMESPACE_PERMISSIONS,
  type Permission,
} from '../../../src/cli/commands/check/permissions.ts';
import { getString } from '../../../src/api/json.ts';
import type { KubeClient } from '../../../src/framework/kube/client.ts';

interface Rule {
  apiGroups: string[];
  resources: string[];
  resourceNames?: string[];
  verbs: string[];
}

const FILE = join(import.meta.dirname, '..', '..', '..', 'config', 'rbac', 'role.yaml');
const roles = parseAllDocuments(readFileSync(FILE, 'utf8')).map(
  (document) => document.toJS() as { kind: string; metadata: { name: string }; rules: Rule[] },
);

/** Returns the permissions that a role grants, as `verb group/resource`. */
function listGranted(kind: string, name: string): string[] {
  return roles
    .filter((role) => role.kind === kind && role.metadata.name === name)
    .flatMap(({ rules }) => rules)
    .flatMap(({ apiGroups, resources, verbs }) =>
      apiGroups.flatMap((group) =>
        resources.flatMap((resource) => verbs.map((verb) => `${verb} ${group}/${resource}`)),
      ),
    );
}

function listRequired(permissions: readonly Permission[]): string[] {
  return permissions.flatMap(({ kind: { group, plural }, subresource, verbs }) =>
    verbs.map((verb) => `${verb} ${group}/${[plural, subresource].filter(Boolean).join('/')}`),
  );
}

/** Only the webhook needs this permission. `check` does not test it, because the webhook is optional. */
const WEBHOOK_ONLY = ['get /namespaces'];

test('the check command verifies exactly the permissions in the ClusterRole, except those for the webhook', () => {
  const all = listGranted('ClusterRole', 'audit-policy-operator');
  expect([...listRequired(NAMESPACE_PERMISSIONS), ...WEBHOOK_ONLY].sort()).toEqual(all.sort());
});

test('the roles grant the CRD and Lease permissions that the check command verifies', () => {
  expect(listGranted('ClusterRole', 'audit-policy-operator-cluster')).toEqual(
    expect.arrayContaining(listRequired([CRD_PERMISSIONS])),
  );
  expect(listGranted('Role', 'audit-policy-operator')).toEqual(
    expect.arrayContaining(listRequired([LEASE_PERMISSION])),
  );
  const named = roles
    .flatMap(({ rules }) => rules)
    .find(({ resources }) => resources.includes('customresourcedefinitions'));
  expect(named?.resourceNames).toEqual(CRD_PERMISSIONS.names);
});

/** Runs the check against an API server that denies the permissions that match, written as `verb resource`. */
function checkWithout(denied: RegExp) {
  const request = ({ body }: { body: unknown }) => {
    const read = (field: string) => getString(body, 'spec', 'resourceAttributes', field) ?? '';
    const allowed = !denied.test(`${read('verb')} ${read('resource')}`);
    return Promise.resolve({ body: { status: { allowed } } });
  };
  const account = { namespace: 'audit-policy-system', name: 'audit-policy-operator' };
  const client = { transport: { request } } as unknown as KubeClient;
  return checkPermissions(client, { account, self: undefined, operator: account, namespaces: [] });
}

test('a role that cannot watch control planes gets a warning that lists the permissions', async () => {
  const { message, status, unseen } = await checkWithout(/^(list|watch) .*controlplanes$/);
  expect({ status, unseen }).toEqual({ status: 'info', unseen: undefined });
  expect(message).toContain('list kubeadmcontrolplanes, watch kubeadmcontrolplanes');
  expect(message).toContain('polls these control planes every three minutes');
});

test.each([/^get k0scontrolplanes$/, /^watch (k0scontrolplanes|helmreleases)$/])(
  'a role that is missing a required permission fails the check: %s',
  async (denied) => {
    expect((await checkWithout(denied)).status).toBe('failed');
  },
);
