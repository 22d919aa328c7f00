import { CREATED, defineRows } from '../define-rows.ts';

const group = 'A required object is missing';

/** Rows about missing objects that a delivery needs. They are created in different orders. */
export const missingRows = defineRows({ group }, [
  {
    id: 'no-policy',
    given: 'The cluster references a policy that does not exist.',
    arrange: (w) => w.createRelease(),
    act: (w) => w.createDeployment(),
    condition: { status: 'False', reason: 'PolicyNotFound' },
    message:
      'ClusterAuditPolicy "no-policy-policy": not found in namespace "<namespace>". Create it, or correct spec.auditPolicy.',
    events: ['Warning ClusterAuditPolicyError'],
    deployed: 'nothing',
  },
  {
    id: 'policy-comes',
    given: 'Someone creates the missing policy.',
    arrange: async (w) => {
      await w.createRelease();
      await w.createDeployment();
      await w.waitForCondition('False', 'PolicyNotFound');
    },
    act: (w) => w.createPolicy(),
    ...CREATED,
  },
  {
    id: 'policy-deleted',
    given: 'Someone deletes the policy that a cluster references.',
    arrange: (w) => w.deliver(),
    act: (w) => w.api.delete(w.paths.policy),
    condition: { status: 'False', reason: 'PolicyNotFound' },
    message:
      'ClusterAuditPolicy "policy-deleted-policy": not found in namespace "<namespace>". Create it, or correct spec.auditPolicy. Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
    eventMessage:
      'ClusterAuditPolicy "policy-deleted-policy": not found in namespace "<namespace>". Create it, or correct spec.auditPolicy. Revision <deployed> stays deployed.',
  },
  {
    id: 'policy-deleting',
    given: 'The policy is being deleted, but a finalizer keeps it.',
    arrange: async (w) => {
      await w.deliver();
      await w.api.mergePatch(w.paths.policy, { metadata: { finalizers: ['example.com/hold'] } });
      w.addCleanup(() =>
        w.api.mergePatch(w.paths.policy, { metadata: { finalizers: null } }).catch(() => undefined),
      );
    },
    act: (w) => w.api.delete(w.paths.policy),
  },
  {
    id: 'no-release',
    given: 'The cluster has no HelmRelease.',
    arrange: (w) => w.createPolicy(),
    act: (w) => w.createDeployment(),
    condition: { status: 'False', reason: 'HelmReleaseNotFound' },
    message: `ClusterDeployment "no-release": no cluster has this name in namespace "<namespace>". Nothing will create the cluster from spec.template, because KCM is not installed. Create the cluster yourself: see "kubectl audit-policy docs how-it-works". Policy "no-release-policy" (revision <hash>) waits for it. If the cluster already exists, give the ClusterDeployment the cluster's name and namespace. To list those, run "kubectl audit-policy status -A". If the cluster was deleted and will not be created again, delete this ClusterDeployment too.`,
    deployed: 'nothing',
    verify: async (w) => expect(await w.configMap()).toBeUndefined(),
  },
  {
    id: 'release-comes',
    given: 'The missing HelmRelease is created.',
    arrange: async (w) => {
      await w.createPolicy();
      await w.createDeployment();
      await w.waitForCondition('False', 'HelmReleaseNotFound');
    },
    act: (w) => w.createRelease(),
    ...CREATED,
  },
  {
    id: 'release-gone',
    given: 'The HelmRelease is deleted after the policy was delivered.',
    arrange: (w) => w.deliver(),
    act: (w) => w.api.delete(w.paths.release),
    condition: { status: 'False', reason: 'HelmReleaseNotFound' },
    deployed: 'nothing',
    verify: async (w) => expect((await w.readDeployed()).content).toContain('release-gone'),
  },
  {
    id: 'release-made-again',
    given: 'The HelmRelease is recreated with a new UID while the ConfigMap still exists.',
    arrange: async (w) => {
      await w.deliver();
      await w.api.delete(w.paths.release);
      await w.waitForCondition('False', 'HelmReleaseNotFound');
    },
    act: (w) => w.createRelease(),
    ...CREATED,
    writes: ['patch ConfigMap', 'apply HelmRelease', 'status'],
    verify: async (w) => {
      const uids = (await w.configMap())?.metadata.ownerReferences?.map(({ uid }) => uid);
      expect(uids).toEqual([
        (await w.release()).metadata.uid,
        (await w.api.get(w.paths.deployment)).metadata.uid,
      ]);
    },
  },
]);
