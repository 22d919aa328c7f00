import { deny, dropAuditValues } from '../../support/admission.ts';
import { namespaces, roleBindings } from '../../support/kinds.ts';
import { CREATED, defineRows } from '../define-rows.ts';
import type { World } from '../world.ts';

const group = 'The API server rejects a write';
const stage = 'whole';

const quotaPath = (w: World): string => `/api/v1/namespaces/${w.namespace}/resourcequotas`;

/**
 * Creates a quota that allows no more ConfigMaps in the namespace. Tests have no quota controller, so this function
 * also writes the used count.
 */
async function exhaustQuota(w: World): Promise<void> {
  await w.prepare();
  const none = { 'count/configmaps': '0' };
  await w.api.create(quotaPath(w), {
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { name: 'none-left' },
    spec: { hard: none },
  });
  await w.api.patchStatus(`${quotaPath(w)}/none-left`, { hard: none, used: none });
}

/** Removes the operator's permission to write ConfigMaps in this namespace. It may still read them. */
async function revokeWriteAccess(w: World): Promise<void> {
  await w.prepare();
  await w.api.delete(roleBindings(w.namespace, 'writer'));
}

/** Checks that another cluster, in another namespace, still gets its policy. */
async function expectOthersToProceed(w: World): Promise<void> {
  const other = await w.createNeighbour('elsewhere');
  await other.deliver();
  expect((await other.readDeployed()).hash).toBe(await other.policyHash());
}

/** Rows about writes that are rejected by quotas, RBAC, admission or a terminating namespace. */
export const rejectedWriteRows = defineRows({ group, stage }, [
  {
    id: 'quota',
    given: 'A ResourceQuota leaves no room for the ConfigMap.',
    arrange: exhaustQuota,
    act: (w) => w.setReference(),
    writes: ['create ControllerRevision', 'create ConfigMap (refused)', 'status'],
    condition: { status: 'False', reason: 'Forbidden' },
    message:
      'ConfigMap "quota-audit-policy": the operator is not allowed to write it. …exceeded quota: none-left…',
    events: ['Warning AuditPolicyConfigMapError'],
    requeue: 'after 5m',
    deployed: 'nothing',
    again: ['create ConfigMap (refused)'],
    verify: expectOthersToProceed,
  },
  {
    id: 'quota-raised',
    given: 'Someone raises the quota, and the operator retries.',
    arrange: async (w) => {
      await exhaustQuota(w);
      await w.setReference();
      await w.waitForCondition('False', 'Forbidden');
      // Waits until the first reconcile has ended, so that the test does not mistake it for the next one.
      await w.waitUntilIdle();
      await w.api.delete(`${quotaPath(w)}/none-left`);
      await w.s.writesAfterQuiet(1_000);
    },
    act: (w) => w.touch(),
    ...CREATED,
    writes: ['create ConfigMap', 'apply HelmRelease', 'status'],
  },
  {
    id: 'no-permission-to-write',
    given: 'RBAC does not let the operator write ConfigMaps in this namespace.',
    arrange: revokeWriteAccess,
    act: (w) => w.setReference(),
    writes: ['create ControllerRevision', 'create ConfigMap (refused)', 'status'],
    condition: { status: 'False', reason: 'Forbidden' },
    message:
      'ConfigMap "no-permission-to-write-audit-policy": the operator is not allowed to write it. …cannot create resource "configmaps"…',
    events: ['Warning AuditPolicyConfigMapError'],
    requeue: 'after 5m',
    deployed: 'nothing',
    again: ['create ConfigMap (refused)'],
    verify: expectOthersToProceed,
  },
  {
    id: 'namespace-terminating',
    given: 'The namespace is being deleted, so nothing can be created in it.',
    arrange: async (w) => {
      await w.prepare();
      await w.api.delete(namespaces(w.namespace));
    },
    act: (w) => w.setReference(),
    writes: ['create ControllerRevision (refused)', 'status'],
    condition: { status: 'False', reason: 'Forbidden' },
    message:
      'ControllerRevision "audit-policy-<sha256>": the operator is not allowed to write it. …because it is being terminated',
    // The API server also rejects new Events in that namespace.
    events: [],
    requeue: 'after 5m',
    deployed: 'nothing',
    again: ['create ControllerRevision (refused)'],
    verify: expectOthersToProceed,
  },
  {
    id: 'change-freeze',
    given: 'An admission policy denies the new values. The operator restores the old ConfigMap content.',
    arrange: async (w) => {
      await w.deliver();
      const allow = await deny(w.api, w.namespace, 'freeze', {
        apiGroup: 'helm.toolkit.fluxcd.io',
        apiVersion: 'v2',
        resource: 'helmreleases',
        operations: ['UPDATE'],
        unless: 'object.spec == oldObject.spec',
        message: "'change freeze'",
      });
      w.addCleanup(allow);
    },
    act: (w) => w.editPolicy(),
    writes: [
      'create ControllerRevision',
      'patch ConfigMap',
      'apply HelmRelease (refused)',
      'patch ConfigMap',
      'status',
    ],
    condition: { status: 'False', reason: 'WriteRefused' },
    message:
      'HelmRelease "change-freeze": the write was rejected. …change freeze. Let that admission rule allow …',
    events: ['Warning AuditPolicyConfigMapError'],
    requeue: 'after 5m',
  },
  {
    id: 'values-not-kept',
    given: 'A mutating webhook or policy removes the values, but reports success.',
    arrange: async (w) => {
      await w.prepare({ other: 1 });
      w.addCleanup(await dropAuditValues(w.api, w.namespace));
    },
    act: (w) => w.setReference(),
    writes: ['create ControllerRevision', 'create ConfigMap', 'apply HelmRelease', 'status'],
    condition: { status: 'False', reason: 'WriteRefused' },
    message:
      'HelmRelease "values-not-kept": the write was rejected. A mutating webhook or admission policy changes or removes spec.values.audit.policyRef.',
    events: ['Warning AuditPolicyConfigMapError'],
    requeue: 'after 5m',
    deployed: 'nothing',
  },
  {
    id: 'status-refused',
    given:
      'An admission policy denies the condition update. The operator delivers the policy and emits its Event.',
    arrange: async (w) => {
      await w.prepare({ other: 1 });
      const allow = await deny(w.api, w.namespace, 'mute', {
        apiGroup: 'k0rdent.mirantis.com',
        apiVersion: 'v1beta1',
        resource: 'clusterdeployments/status',
        operations: ['UPDATE'],
        unless: 'false',
        message: "'not now'",
      });
      w.addCleanup(allow);
    },
    act: (w) => w.setReference(),
    writes: ['create ControllerRevision', 'create ConfigMap', 'apply HelmRelease', 'status (refused)'],
    condition: 'none',
    events: ['Normal AuditPolicyConfigMapCreated'],
    requeue: 'with back-off',
    deployed: 'desired',
    again: ['status (refused)'],
  },
  {
    id: 'release-in-another-namespace',
    group: 'A required object is missing',
    given: 'A HelmRelease with this name exists only in another namespace.',
    arrange: async (w) => {
      await w.createPolicy();
      const elsewhere = await w.createNeighbour('elsewhere');
      await elsewhere.createRelease({}, {}, {}, w.name);
    },
    act: (w) => w.createDeployment(),
    condition: { status: 'False', reason: 'HelmReleaseNotFound' },
    deployed: 'nothing',
  },
]);
