import { objectPath } from '../../../src/framework/kube/resources.ts';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import type { Api, RawResponse } from '../../support/api.ts';
import { ControlPlanes, installControlPlaneCrds } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import {
  deploymentManifest,
  fleet,
  policyManifest,
  releaseManifest,
  type Fleet,
} from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, helmReleases } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { waitUntilTrusted, WebhookStage, type Replica } from '../../support/webhook.ts';

/** Tests the webhook warnings on a management cluster with KCM's CRDs. The operator manages the cluster `own`. */

const FROM_1_36 = [{ level: 'Metadata', resources: [{ group: '*' }] }];
const DRY_RUN = { dryRun: 'All' };

let stage: WebhookStage;
let replica: Replica;
let api: Api;
let namespace: string;
let clusters: Fleet;

beforeAll(async () => {
  stage = await WebhookStage.start('kcm');
  api = stage.api;
  await installControlPlaneCrds(api);
  namespace = await createNamespace(api, 'warnings');
  clusters = fleet(api, namespace);
  await clusters.createPolicy('kcm');
  await clusters.createPolicy('own');
  await clusters.createPolicy('any-group', FROM_1_36);
  await clusters.createRelease('own');
  await clusters.createDeployment('own', { auditPolicy: 'own' });
  await clusters.createDeployment('kcm', { auditPolicy: 'kcm' });
  await stage.installWebhooks();
  replica = stage.startReplica();
  await waitUntilTrusted(stage, replica);
});

afterAll(async () => {
  await replica.stop();
  await stage.stop();
});

const post = (path: string, body: object) => api.raw('POST', path, { body, query: DRY_RUN });
const patch = (path: string, body: object) =>
  api.raw('PATCH', path, { body, query: DRY_RUN, contentType: 'application/merge-patch+json' });
const annotate = (path: string, name: string, value: string) =>
  patch(path, { metadata: { annotations: { [`auditpolicy.dev/${name}`]: value } } });

/** Repeats a dry run until it is allowed with a warning that contains `part`, or without any warning. */
const expectWarning = (send: () => Promise<RawResponse>, part: string | undefined) =>
  eventually(async () => {
    const { status, headers } = await send();
    expect(status).toBeLessThan(300);
    expect(headers.warning).toEqual(part && expect.stringContaining(part));
  });

test('a reference to a missing policy triggers a warning that KCM will stop applying changes to the cluster', async () => {
  await expectWarning(
    () => post(clusterDeployments(namespace), deploymentManifest('new', { auditPolicy: 'misspelt' })),
    'KCM applies nothing to this cluster, not even its deletion.',
  );
  await expectWarning(
    () => patch(clusterDeployments(namespace, 'own'), { spec: { auditPolicy: 'misspelt' } }),
    'It will be delivered automatically',
  );
});

test.each([
  ['policy', 'paused', 'true', auditPolicies],
  ['policy', 'propagation', 'Hold', auditPolicies],
  ['policy', 'soak', '30m', auditPolicies],
  ['cluster', 'paused', 'true', clusterDeployments],
  ['cluster', 'wave', '1', clusterDeployments],
])(
  'a %s annotated with %s=%s gets a warning only if KCM delivers the policy',
  async (_, name, value, path) => {
    await expectWarning(
      () => annotate(path(namespace, 'kcm'), name, value),
      `annotation auditpolicy.dev/${name} has no effect on clusters that KCM manages`,
    );
    await expectWarning(() => annotate(path(namespace, 'own'), name, value), undefined);
  },
);

test("KCM's CRD prunes a misspelled field before the webhook runs, and a warning explains the denial", async () => {
  const body = policyManifest('typo', [{ level: 'None', user: ['bob'] }, { level: 'Metadata' }]);
  const send = (fieldValidation: string) =>
    api.raw('POST', auditPolicies(namespace), { body, query: { ...DRY_RUN, fieldValidation } });
  await eventually(async () => {
    const { body: denial, headers } = await send('Ignore');
    expect(dig(denial, 'message')).toContain('records nothing: rule 1 has level None and no condition');
    expect(headers.warning).toContain("With --validate=false, KCM's CRD silently drops a misspelt field");
  });
  expect((await send('Strict')).status).toBe(400);
});

test.each([
  ['kcm', 'not supported by 1 of 1 clusters (kcm). kube-apiserver 1.35 would'],
  ['own', 'not delivered to 1 of 1 clusters (own). kube-apiserver 1.35 would'],
])("cluster %s: both webhooks use the control plane's Kubernetes version", async (name, policyWarning) => {
  const reference = () => patch(clusterDeployments(namespace, name), { spec: { auditPolicy: 'any-group' } });
  const createPolicy = () => post(auditPolicies(namespace), policyManifest(`later-${name}`, FROM_1_36));
  await clusters.setReference(name, `later-${name}`);
  for (const send of [reference, createPolicy]) await expectWarning(send, 'The assumed kube-apiserver 1.34');

  await new ControlPlanes(api, namespace).create(name, 'KubeadmControlPlane');
  await expectWarning(reference, 'not supported by kube-apiserver 1.35 of this cluster');
  await expectWarning(createPolicy, policyWarning);

  const [kind] = getControlPlaneVersions('KubeadmControlPlane');
  await api.patchStatus(objectPath(kind, { namespace, name }), { version: 'v1.36.1' });
  for (const send of [reference, createPolicy]) await expectWarning(send, undefined);
});

test('adding only the policy annotation is denied on a cluster that KCM does not manage', async () => {
  const { body } = await annotate(clusterDeployments(namespace, 'own'), 'policy', 'own');
  expect(dig(body, 'message')).toContain('works only on clusters that KCM 1.10 or newer manages');
});

test('with the policy annotation, rollout annotations get no warning, and both policies are protected', async () => {
  for (const name of ['current', 'desired', 'unused']) await clusters.createPolicy(name);
  const annotations = { 'auditpolicy.dev/policy': 'desired' };
  const soak = (name: string) => () => annotate(auditPolicies(namespace, name), 'soak', '30m');
  await expectWarning(
    soak('unused'),
    'unless they reference their policy in annotation auditpolicy.dev/policy',
  );
  await api.create(
    clusterDeployments(namespace),
    deploymentManifest('staged', { auditPolicy: 'current' }, annotations),
  );
  await api.create(
    helmReleases(namespace),
    releaseManifest('staged', {}, {}, { 'k0rdent.mirantis.com/managed': 'true' }),
  );
  for (const name of ['desired', 'unused']) await expectWarning(soak(name), undefined);
  await expectWarning(() => annotate(clusterDeployments(namespace, 'staged'), 'wave', '1'), undefined);
  for (const name of ['current', 'desired'])
    await expect(api.delete(auditPolicies(namespace, name))).rejects.toThrow('ClusterDeployments: staged');
});
