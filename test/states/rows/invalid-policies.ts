import { CREATED, UPDATED, defineRows } from '../define-rows.ts';
import { sha256Hex } from '../world.ts';
import { controllerRevisions } from '../../support/kinds.ts';

const group = 'The policy is invalid';
const TYPO = [{ level: 'None', user: ['system:kube-proxy'] }, { level: 'Metadata' }];
const LEAK = [{ level: 'Request', resources: [{ resources: ['secrets'] }] }, { level: 'Metadata' }];
/** kube-apiserver accepts the group `*` since 1.36. */
const ANY_GROUP = [{ level: 'Metadata', resources: [{ group: '*' }] }];

/** Rows about policies and references that must not reach a control plane. */
export const invalidPolicyRows = defineRows({ group }, [
  {
    id: 'has-errors',
    given: 'A cluster without a policy references an invalid policy.',
    arrange: async (w) => {
      await w.createPolicy(TYPO);
      await w.createRelease();
    },
    act: (w) => w.createDeployment(),
    condition: { status: 'False', reason: 'PolicyRefused' },
    message:
      'ClusterAuditPolicy "has-errors-policy": invalid. rule 1: unknown field "user", did you mean "users"?',
    events: ['Warning ClusterAuditPolicyError'],
    deployed: 'nothing',
  },
  {
    id: 'edited-into-errors',
    given: 'Someone edits a deployed policy and adds an error.',
    arrange: (w) => w.deliver(),
    act: (w) => w.editPolicy(TYPO),
    condition: { status: 'False', reason: 'PolicyRefused' },
    message:
      'ClusterAuditPolicy "edited-into-errors-policy": invalid. rule 1: unknown field "user", did you mean "users"? Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
  },
  {
    id: 'edited-into-a-gap',
    given: 'Someone edits a deployed policy so that it logs Secrets, and no webhook denies the edit.',
    arrange: (w) => w.deliver(),
    act: (w) => w.editPolicy(LEAK),
    condition: { status: 'False', reason: 'PolicyDenied' },
    message:
      'ClusterAuditPolicy "edited-into-a-gap-policy": rule 1 writes the content of … auditpolicy.dev/accepted-gaps: "…". Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
    requeue: 'after 1m',
  },
  {
    id: 'corrected',
    given: 'Someone fixes the invalid policy.',
    arrange: async (w) => {
      await w.deliver();
      await w.editPolicy(TYPO);
      await w.waitForCondition('False', 'PolicyRefused');
    },
    act: (w) => w.editPolicy(),
    ...UPDATED,
  },
  {
    id: 'no-rules',
    given: 'The policy has no rules, so kube-apiserver would not start with it.',
    arrange: (w) => w.deliver(),
    act: (w) => w.editPolicy([]),
    condition: { status: 'False', reason: 'PolicyRefused' },
    message:
      'ClusterAuditPolicy "no-rules-policy": invalid. rules: loaded illegal policy with 0 rules… Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
  },
  {
    id: 'template-syntax',
    given: 'Someone adds a user name that cloud-init would run as a template.',
    arrange: (w) => w.deliver(),
    act: (w) => w.editPolicy([{ level: 'Metadata', users: [`robot-{{ 6*7${'+0'.repeat(150)} }}`] }]),
    condition: { status: 'False', reason: 'PolicyRefused' },
    message:
      'ClusterAuditPolicy "template-syntax-policy": invalid. rule 1, users[0] contains "{{", which cloud-init would run as Jinja template code on control-plane nodes. Remove it. Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
  },
  {
    id: 'too-large',
    given: 'The rendered policy is too large for a ConfigMap.',
    arrange: (w) => w.deliver(),
    act: (w) => w.editPolicy([{ level: 'Metadata', users: buildManyUsers() }]),
    condition: { status: 'False', reason: 'PolicyRefused' },
    message:
      'ClusterAuditPolicy "too-large-policy": invalid. the rendered policy has 1155088 bytes; a ConfigMap holds at most 1048576: shorten it. Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
  },
  {
    id: 'too-new',
    given: "The cluster's Kubernetes version is too old for the policy.",
    arrange: async (w) => {
      await w.createPolicy(ANY_GROUP);
      await w.createRelease();
      await w.waitUntilSettled();
    },
    act: (w) => w.createDeployment({}, { 'auditpolicy.dev/kubernetes-version': 'v1.35.2+k0s.0' }),
    condition: { status: 'False', reason: 'PolicyUnfit' },
    message:
      'ClusterAuditPolicy "too-new-policy": not supported by kube-apiserver 1.35 of this cluster. rule 1, resources[0].group: Invalid value: … Checked for Kubernetes 1.35.',
    events: ['Warning ClusterAuditPolicyError'],
    deployed: 'nothing',
  },
  {
    id: 'new-enough',
    given: 'The cluster is upgraded to a version that accepts the policy.',
    arrange: async (w) => {
      await w.createPolicy([...ANY_GROUP, ...w.first]);
      await w.createRelease();
      await w.waitUntilSettled();
      await w.createDeployment();
      await w.waitForCondition('False', 'PolicyUnfit');
    },
    act: (w) => w.api.patchStatus(w.paths.deployment, { k8sVersion: 'v1.36.1' }),
    ...CREATED,
    condition: { status: 'True', reason: 'Succeeded' },
    message:
      'Policy "new-enough-policy" (revision <deployed>) is delivered by ConfigMap "new-enough-audit-policy" and the values of HelmRelease "new-enough". The operator cannot see whether the control plane reads it. Checked for Kubernetes 1.36.',
  },
  {
    id: 'too-old-for-what-it-runs',
    given:
      'The `auditpolicy.dev/kubernetes-version` annotation changes to a version that is too old for the deployed policy.',
    arrange: async (w) => {
      await w.createPolicy([...ANY_GROUP, ...w.first]);
      await w.createRelease();
      await w.createDeployment({}, { 'auditpolicy.dev/kubernetes-version': 'v1.36.0' });
      await w.waitForCondition('True', 'Succeeded');
      await w.waitUntilSettled();
    },
    act: (w) => w.annotateDeployment({ 'auditpolicy.dev/kubernetes-version': 'v1.34.0' }),
    condition: { status: 'False', reason: 'PolicyUnfit' },
    message:
      'ClusterAuditPolicy "too-old-for-what-it-runs-policy": not supported by kube-apiserver 1.34 of this cluster. rule 1, resources[0].group: Invalid value: … Checked for Kubernetes 1.34. Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
  },
  {
    id: 'version-unknown-again',
    given:
      'The version annotation is removed, and the assumed version is too old. An assumed version never invalidates a deployed policy.',
    arrange: async (w) => {
      await w.createPolicy([...ANY_GROUP, ...w.first]);
      await w.createRelease();
      await w.createDeployment({}, { 'auditpolicy.dev/kubernetes-version': 'v1.36.0' });
      await w.waitForCondition('True', 'Succeeded');
      await w.waitUntilSettled();
    },
    act: (w) => w.annotateDeployment({ 'auditpolicy.dev/kubernetes-version': null }),
    condition: { status: 'True', reason: 'Succeeded' },
    message:
      'Policy "version-unknown-again-policy" (revision <deployed>) is delivered by ConfigMap "version-unknown-again-audit-policy" and the values of HelmRelease "version-unknown-again". The operator cannot see whether the control plane reads it. Kubernetes version unknown, assumed 1.34.',
  },
  {
    id: 'no-name',
    given: '`spec.auditPolicy` is not a valid object name, for example `other-namespace/policy`.',
    arrange: (w) => w.createRelease(),
    act: (w) => w.createDeployment({ auditPolicy: 'other-namespace/policy' }),
    condition: { status: 'False', reason: 'InvalidReference' },
    message:
      'ClusterDeployment "no-name": spec.auditPolicy is "other-namespace/policy", which is not an object name. Reference a ClusterAuditPolicy in the same namespace.',
    events: ['Warning ClusterAuditPolicyError'],
    deployed: 'nothing',
  },
  {
    id: 'name-too-long',
    cluster: 'x'.repeat(241),
    given: 'The cluster name has more than 240 characters, so the ConfigMap name would be too long.',
    arrange: async (w) => {
      await w.createPolicy();
      await w.createRelease();
    },
    act: (w) => w.createDeployment(),
    condition: { status: 'False', reason: 'InvalidReference' },
    message:
      'ClusterDeployment: the name is too long. ConfigMap "<name>-audit-policy" would have 254 characters, and the API server accepts 253.',
    events: ['Warning ClusterAuditPolicyError'],
    deployed: 'nothing',
  },
  {
    id: 'hash-collision',
    given: 'The namespace has a different stored revision with the same short hash.',
    arrange: async (w) => {
      await w.deliver();
      await w.createOtherPolicy();
      const hash = await w.policyHash(w.otherPolicy);
      await w.api.create(controllerRevisions(w.namespace), {
        apiVersion: 'apps/v1',
        kind: 'ControllerRevision',
        metadata: {
          name: `audit-policy-${hash}${sha256Hex(w.name).slice(8)}`,
          labels: { 'app.kubernetes.io/managed-by': 'audit-policy-operator' },
        },
        data: { policy: 'another content' },
        revision: 1,
      });
    },
    act: (w) => w.setReference(w.otherPolicy),
    condition: { status: 'False', reason: 'HashCollision' },
    message:
      'ClusterAuditPolicy "hash-collision-other": another policy in this namespace has the same short hash <hash>. Make any change to this policy, such as swapping two verbs. Its sha256 is <sha256>, the other one is <sha256>. Revision <deployed> stays deployed.',
    events: ['Warning ClusterAuditPolicyError'],
    requeue: 'after 1m',
  },
]);

/** Returns 15,000 names, each on a 77-byte line. More names would hit the limit of 20,000 values per policy first. */
function buildManyUsers(): string[] {
  return Array.from({ length: 15_000 }, (_, index) => `user-${String(index).padStart(67, '0')}`);
}
