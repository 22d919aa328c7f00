import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import {
  CRD_PERMISSIONS,
  LEASE_PERMISSION,
  NAMESPACE_PERMISSIONS,
  type Permission,
} from '../../../src/cli/commands/check/permissions.ts';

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
