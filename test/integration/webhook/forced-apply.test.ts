import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kustomizeBuild, manifestPath, renderChart, set, type Manifest } from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, METADATA_RULES, policyManifest, releaseManifest } from '../../support/fleet.ts';
import { asArray, asRecord, dig } from '../../support/json.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { Reader } from '../../support/reader.ts';
import { MINIMUM } from '../../support/webhook-minimum.ts';
import { waitUntilTrusted, WebhookStage, type Replica } from '../../support/webhook.ts';

/** Both users may delete everything, so that only the form of the denial protects the object. */
const AS_USER = '--as=user --as-group=admins';
const AS_OPERATOR = '--as=system:serviceaccount:audit-policy-system:audit-policy-operator --as-group=admins';

const FEATURES = set({ requirePolicy: true, 'clusterClass.enabled': true, 'kcmRollouts.enabled': true });
const ADMISSION = [
  ...(await renderChart(FEATURES)),
  ...((await readDocuments('config/hardening/configmap-guard.yaml')) as Manifest[]),
].filter(({ kind }) => String(kind).includes('AdmissionPolicy'));

const deployment = (annotations = {}) => deploymentManifest('', { auditPolicy: 'p' }, annotations);
const configMap = (policy: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', data: { policy } });
const cluster = (annotations = {}) => ({
  apiVersion: 'cluster.x-k8s.io/v1beta2',
  kind: 'Cluster',
  metadata: { annotations },
  spec: { paused: true },
});
const POLICY = policyManifest('', METADATA_RULES);
const OPT_IN = { 'auditpolicy.dev/policy': 'p' };

const CASES: [name: string, deniedBy: string, before: Manifest, after: Manifest, user?: string][] = [
  ['invalid-policy', 'policies.auditpolicy.dev', POLICY, policyManifest('', [{ level: 'Metadta' }])],
  ['below-minimum', 'policies.auditpolicy.dev', POLICY, policyManifest('', [{ level: 'None' }])],
  ['new-gap', 'policies.auditpolicy.dev', POLICY, policyManifest('', [{ level: 'RequestResponse' }])],
  [
    'invalid-window',
    'clusterdeployments.auditpolicy.dev',
    deployment(),
    deployment({ 'auditpolicy.dev/window': 'Sat 22-04' }),
  ],
  ['opt-in-without-kcm', 'clusterdeployments.auditpolicy.dev', deployment(), deployment(OPT_IN)],
  ['no-policy', 'audit-policy-operator-required', deployment(), deploymentManifest('')],
  [
    'content',
    'audit-policy-operator-cluster-annotations',
    cluster(),
    cluster({ 'auditpolicy.dev/content': 'x' }),
  ],
  ['edge-audit-policy', 'audit-policy-configmaps', configMap('a'), configMap('b')],
  ['foreign', 'audit-policy-operator-objects', configMap('a'), configMap('b'), AS_OPERATOR],
  [
    'values',
    'audit-policy-operator-helmreleases',
    releaseManifest(''),
    releaseManifest('', { a: 1 }),
    AS_OPERATOR,
  ],
  ['unlabelled', 'audit-policy-operator-clusters', cluster(), cluster({ a: 'b' }), AS_OPERATOR],
  [
    'not-opted-in',
    'audit-policy-operator-clusterdeployments',
    deployment(),
    deployment({ a: 'b' }),
    AS_OPERATOR,
  ],
];

let stage: WebhookStage;
let replica: Replica;
let reader: Reader;
let minimumDir: string;

beforeAll(async () => {
  minimumDir = await mkdtemp(join(tmpdir(), 'audit-policy-minimum-'));
  await writeFile(join(minimumDir, 'refuse'), MINIMUM);
  stage = await WebhookStage.start();
  await stage.installWebhooks(stage.port, (webhook) => ({
    ...webhook,
    failurePolicy: 'Fail',
    timeoutSeconds: 30,
  }));
  replica = stage.startReplica({ lint: { profiles: ['baseline'], enforce: true }, minimumDir });
  await waitUntilTrusted(stage, replica);
  for (const object of ADMISSION)
    await stage.api.apply(manifestPath(object), object, { fieldManager: 'helm', force: true });
  reader = await Reader.start(stage.kubeconfig);
  await reader.run('kubectl create clusterrolebinding admins --clusterrole=cluster-admin --group=admins');
});
afterAll(async () => {
  await reader.stop();
  await replica.stop();
  await stage.stop();
  await rm(minimumDir, { recursive: true });
});

function withName(manifest: Manifest, name: string): Manifest {
  return {
    ...manifest,
    metadata: { ...asRecord(manifest.metadata ?? {}, 'metadata'), name, namespace: 'default' },
  };
}

test.each(
  CASES.map(([name, deniedBy, before, after, user = AS_USER]) => ({ name, deniedBy, before, after, user })),
)(
  'a forced apply of $name is denied by $deniedBy, and leaves the object alone',
  async ({ name, deniedBy, before, after, user }) => {
    const apply = (manifest: Manifest, flags = '') =>
      reader.run(`echo '${JSON.stringify(withName(manifest, name))}' | kubectl apply ${flags} -f -`);
    const path = manifestPath(withName(before, name));
    // The API server loads webhooks and admission policies in the background.
    await eventually(async () => expect(await apply(before)).toMatchObject({ code: 0 }));
    await eventually(async () =>
      expect((await apply(after, `${user} --dry-run=server`)).out).toContain(deniedBy),
    );
    const stored = await stage.api.get(path);

    const { out } = await apply(after, `${user} --force`);

    expect(await stage.api.get(path)).toEqual(stored);
    expect(out).toContain('Error from server (Forbidden)');
    // Flux also deletes an object after these words.
    expect(out).not.toMatch(/is\simmutable|immutable\sfield/);
  },
);

test('an apply that leaves a null spec does not make the mutating policy fail, which would count as Invalid', async () => {
  const before = withName(deployment(), 'null-spec');
  const after = { ...withName(deployment(OPT_IN), 'null-spec'), spec: null };
  await stage.api.apply(manifestPath(before), before, { fieldManager: 'git' });
  await expect(stage.api.apply(manifestPath(after), after, { fieldManager: 'git' })).rejects.toMatchObject({
    status: 403,
  });
});

test('every admission policy has a case here, and denies only as Forbidden', async () => {
  const policies = [...ADMISSION, ...(await kustomizeBuild('config/admission-policy'))].filter(
    ({ kind }) => kind === 'ValidatingAdmissionPolicy',
  );
  const validations = policies.flatMap((policy) =>
    asArray(dig(policy, 'spec', 'validations'), 'validations'),
  );
  expect(new Set(validations.map((validation) => dig(validation, 'reason')))).toEqual(new Set(['Forbidden']));
  expect(CASES.map(([, deniedBy]) => deniedBy)).toEqual(
    expect.arrayContaining(policies.map((policy) => dig(policy, 'metadata', 'name'))),
  );
});
