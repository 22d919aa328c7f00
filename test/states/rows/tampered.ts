import { capiClusters } from '../../support/kinds.ts';
import { REPAIRED, rowsOf } from '../rows-of.ts';
import type { World } from '../world.ts';

const group = 'Somebody changes the ConfigMap';
const OTHER = { data: { policy: 'rules: [{level: None}]' } };
const TYPO = [{ level: 'None', user: ['x'] }];

async function createCluster(w: World): Promise<void> {
  await w.api.create(capiClusters(w.namespace), {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: { name: w.name, labels: { 'helm.toolkit.fluxcd.io/name': w.name } },
    spec: { controlPlaneEndpoint: { host: '127.0.0.1', port: 6443 } },
  });
}

async function owners(w: World): Promise<unknown[] | undefined> {
  return (await w.configMap())?.metadata.ownerReferences?.map(({ kind, uid }) => [kind, uid]);
}

async function expectOwner(w: World, kind: string, uid: string): Promise<void> {
  expect(await owners(w)).toEqual([[kind, uid]]);
}

async function expectMetadata(w: World): Promise<void> {
  const metadata = (await w.configMap())?.metadata;
  expect(metadata?.labels).toEqual({ 'app.kubernetes.io/managed-by': 'audit-policy-operator' });
  expect(metadata?.annotations).toHaveProperty(['auditpolicy.dev/sha256']);
  expect(metadata?.annotations).toHaveProperty(['auditpolicy.dev/cluster-deployment-uid']);
  await expectOwner(w, 'HelmRelease', (await w.release()).metadata.uid);
}

/** Edits the policy, and names another policy during the rollout, so that the other one waits. */
async function waitsForRollout(w: World): Promise<void> {
  await w.delivered();
  await w.createOtherPolicy();
  w.pauseFlux();
  await w.editPolicy([{ level: 'None', users: [w.name] }, ...w.first]);
  await w.untilWanted();
  await w.setReference(w.otherPolicy);
  await w.until('False', 'RollInProgress');
}

/**
 * Rows about a changed, deleted or stripped ConfigMap. The operator restores the content that the values name, even if
 * another one is desired by now.
 */
export const tampered = rowsOf({ group }, [
  {
    id: 'changed',
    given: 'Somebody changes the content.',
    arrange: (w) => w.delivered(),
    act: (w) => w.patchConfigMap({ data: { policy: 'rules: [{level: None}]', extra: 'x' } }),
    ...REPAIRED,
    proves: async (w) => expect(Object.keys((await w.configMap())?.data ?? {})).toEqual(['policy']),
  },
  {
    id: 'changed-many-keys',
    matrix: ['A26'],
    given: 'The same, with more keys and owners than the operator keeps in memory.',
    arrange: (w) => w.delivered(),
    act: (w) => {
      const keys = Array.from({ length: 200 }, (_, i) => `key-${i}`);
      return w.patchConfigMap({
        metadata: {
          ownerReferences: keys.map((uid) => ({ apiVersion: 'v1', kind: 'Secret', name: 'x', uid })),
        },
        data: { policy: 'x', ...Object.fromEntries(keys.map((key) => [key, 'x'])) },
        binaryData: Object.fromEntries(keys.map((key) => [`binary-${key}`, 'eA=='])),
      });
    },
    ...REPAIRED,
    proves: async (w) => {
      const configMap = await w.configMap();
      expect(Object.keys(configMap?.data ?? {})).toEqual(['policy']);
      expect(configMap).not.toHaveProperty('binaryData');
      await expectMetadata(w);
    },
  },
  {
    id: 'deleted',
    given: 'Somebody deletes the ConfigMap.',
    arrange: (w) => w.delivered(),
    act: (w) => w.api.delete(w.paths.configMap),
    writes: ['create ConfigMap'],
    events: ['Warning AuditPolicyConfigMapRepaired'],
  },
  {
    id: 'immutable',
    given: 'Somebody changes the content and makes the ConfigMap immutable.',
    arrange: (w) => w.delivered(),
    act: (w) => w.patchConfigMap({ ...OTHER, immutable: true }),
    writes: ['delete ConfigMap', 'create ConfigMap'],
    events: ['Warning AuditPolicyConfigMapRepaired'],
  },
  {
    id: 'replaced',
    given:
      'Somebody deletes the ConfigMap and creates another one, with other content and without our marks.',
    arrange: (w) => w.delivered(),
    act: async (w) => {
      const made = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `${w.name}-audit-policy` } };
      await w.api.replace(w.paths.configMap, { ...made, ...OTHER });
    },
    ...REPAIRED,
    proves: expectMetadata,
  },
  {
    id: 'owner-stripped',
    matrix: ['F12'],
    given: 'Somebody removes the owner and the annotations.',
    arrange: (w) => w.delivered(),
    act: (w) => w.patchConfigMap({ metadata: { ownerReferences: null, annotations: null } }),
    writes: ['patch ConfigMap'],
    proves: expectMetadata,
  },
  {
    id: 'label-stripped',
    matrix: ['F12'],
    given: 'Somebody removes the label, so the watch no longer shows the ConfigMap.',
    arrange: (w) => w.delivered(),
    act: (w) => w.patchConfigMap({ metadata: { labels: null } }),
    writes: ['patch ConfigMap'],
    proves: expectMetadata,
  },
  {
    id: 'changed-policy-refused',
    given: 'Somebody changes the content while the policy is refused.',
    arrange: async (w) => {
      await w.delivered();
      await w.editPolicy(TYPO);
      await w.until('False', 'PolicyRefused');
    },
    act: (w) => w.patchConfigMap(OTHER),
    ...REPAIRED,
  },
  {
    id: 'immutable-policy-refused',
    given: 'The same, and the ConfigMap is made immutable.',
    arrange: async (w) => {
      await w.delivered();
      await w.editPolicy(TYPO);
      await w.until('False', 'PolicyRefused');
    },
    act: (w) => w.patchConfigMap({ ...OTHER, immutable: true }),
    writes: ['delete ConfigMap', 'create ConfigMap'],
    events: ['Warning AuditPolicyConfigMapRepaired'],
  },
  {
    id: 'immutable-more-keys',
    given: 'The same, but the policy in the ConfigMap is right, and only another key is added.',
    arrange: async (w) => {
      await w.delivered();
      await w.editPolicy(TYPO);
      await w.until('False', 'PolicyRefused');
    },
    act: (w) => w.patchConfigMap({ data: { extra: 'x' }, immutable: true }),
    writes: ['delete ConfigMap', 'create ConfigMap'],
    events: ['Warning AuditPolicyConfigMapRepaired'],
    proves: async (w) => expect(Object.keys((await w.configMap())?.data ?? {})).toEqual(['policy']),
  },
  {
    id: 'changed-policy-deleted',
    matrix: ['F24'],
    given: 'Somebody deletes the policy, and then the ConfigMap.',
    arrange: async (w) => {
      await w.delivered();
      await w.api.delete(w.paths.policy);
      await w.until('False', 'PolicyNotFound');
    },
    act: (w) => w.api.delete(w.paths.configMap),
    writes: ['create ConfigMap'],
    events: ['Warning AuditPolicyConfigMapRepaired'],
  },
  {
    id: 'changed-suspended',
    given:
      'Somebody changes the content while an edit waits for a suspended HelmRelease. The deployed content is restored.',
    arrange: async (w) => {
      await w.delivered();
      await w.patchRelease({ spec: { suspend: true } });
      await w.idle();
      await w.editPolicy();
      await w.until('False', 'HelmReleaseSuspended');
    },
    act: (w) => w.patchConfigMap(OTHER),
    ...REPAIRED,
  },
  {
    id: 'changed-rolling',
    given: 'Somebody changes the content while an edit waits for a rollout.',
    arrange: waitsForRollout,
    act: (w) => w.patchConfigMap(OTHER),
    ...REPAIRED,
    requeue: 'at the roll deadline',
  },
  {
    id: 'deleted-rolling',
    matrix: ['F11'],
    given: 'Somebody deletes the ConfigMap while an edit waits for a rollout.',
    arrange: waitsForRollout,
    act: (w) => w.api.delete(w.paths.configMap),
    writes: ['create ConfigMap'],
    events: ['Warning AuditPolicyConfigMapRepaired'],
    requeue: 'at the roll deadline',
  },
  {
    id: 'kept-copy-deleted',
    given: 'Somebody deletes the kept copy of the deployed content (ControllerRevision).',
    arrange: (w) => w.delivered(),
    act: async (w) => w.api.delete(await w.revisionPath()),
    writes: ['create ControllerRevision'],
  },
  {
    id: 'both-copies-lost',
    given:
      'Somebody deletes the policy, the kept copy and the ConfigMap. The condition says that nothing can be restored.',
    arrange: async (w) => {
      await w.delivered();
      await w.api.delete(w.paths.policy);
      await w.until('False', 'PolicyNotFound');
      await w.api.delete(await w.revisionPath());
      await w.idle();
    },
    act: (w) => w.api.delete(w.paths.configMap),
    condition: { status: 'False', reason: 'PolicyNotFound', says: ['No copy of hash'] },
    events: ['Warning ClusterAuditPolicyError'],
    inPlace: 'hash only',
  },
  {
    id: 'kept-copy-damaged',
    given: 'Somebody changes the kept copy, and deletes the policy and the ConfigMap.',
    arrange: async (w) => {
      await w.delivered();
      const path = await w.revisionPath();
      const revision = await w.api.get(path);
      await w.api.delete(w.paths.policy);
      await w.until('False', 'PolicyNotFound');
      await w.api.delete(path);
      await w.idle();
      const { name, labels } = revision.metadata;
      await w.api.create(path.slice(0, path.lastIndexOf('/')), {
        apiVersion: 'apps/v1',
        kind: 'ControllerRevision',
        metadata: { name, labels },
        data: { policy: 'other bytes' },
        revision: 1,
      });
    },
    act: (w) => w.api.delete(w.paths.configMap),
    condition: { status: 'False', reason: 'WriteRefused', says: ['is deleted, or its content was changed'] },
    events: ['Warning AuditPolicyConfigMapError'],
    requeue: 'after 5m',
    inPlace: 'hash only',
  },
  {
    id: 'cluster-appears',
    given: 'The Cluster of Cluster API is created, and becomes the owner of the ConfigMap.',
    arrange: (w) => w.delivered(),
    act: createCluster,
    writes: ['patch ConfigMap'],
    proves: async (w) => {
      const cluster = await w.api.get(capiClusters(w.namespace, w.name));
      await expectOwner(w, 'Cluster', cluster.metadata.uid);
    },
  },
  {
    id: 'cluster-goes',
    given: 'The Cluster is deleted, but the HelmRelease stays. The HelmRelease owns the ConfigMap again.',
    arrange: async (w) => {
      await w.delivered();
      await createCluster(w);
      await w.idle();
      expect(await owners(w)).toEqual([['Cluster', expect.anything()]]);
    },
    act: (w) => w.api.delete(capiClusters(w.namespace, w.name)),
    writes: ['patch ConfigMap'],
    proves: expectMetadata,
  },
  {
    id: 'restored-from-backup',
    given: 'After a restore from a backup, the owner and the ClusterDeployment have new uids.',
    arrange: (w) => w.delivered(),
    act: async (w) => {
      const [owner] = (await w.configMap())?.metadata.ownerReferences ?? [];
      const uid = '00000000-0000-0000-0000-000000000000';
      await w.patchConfigMap({
        metadata: {
          ownerReferences: [{ ...owner, uid }],
          annotations: { 'auditpolicy.dev/cluster-deployment-uid': uid },
        },
      });
    },
    writes: ['patch ConfigMap'],
    proves: expectMetadata,
  },
]);
