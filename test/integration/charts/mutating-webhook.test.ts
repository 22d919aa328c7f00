import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { ChartNode } from '../../support/chart-node.ts';
import { CHART, formatId, NAMESPACE, RELEASE, renderChart, set } from '../../support/chart.ts';
import { runOn } from '../../support/cli.ts';
import { DRAFT_CASES, launchDraft } from '../../support/draft-cases.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest } from '../../support/fleet.ts';
import { createHelmRelease, type HelmRelease } from '../../support/helm-release.ts';
import { installCrds } from '../../support/install-crds.ts';
import { clusterDeployments, mutatingWebhookConfigurations } from '../../support/kinds.ts';
import { createToken } from '../../support/namespace.ts';
import { buildQuickProgram, type BuiltProgram } from '../../support/operator-process.ts';
import { Reader } from '../../support/reader.ts';

/**
 * Tests `kcmRollouts.enabled` before Kubernetes 1.36, with a copy of the chart that takes this server for an old one. The long tests `kcm`
 * and `gitops` also run on a real old server.
 */

const VALUES = { 'kcmRollouts.enabled': true };
const CONFIGURATION = mutatingWebhookConfigurations(`${RELEASE}-keep-policy`);
const DENIAL = 'did not fill it in';
const DRY_RUN = { dryRun: true };

let controlPlane: ControlPlane;
let api: Api;
let operator: Api;
let program: BuiltProgram;
let node: ChartNode;
let release: HelmRelease;
let reader: Reader;
let notes: string;

const path = (name?: string) => clusterDeployments('default', name);
const annotated = (name: string, policy = 'v1') =>
  deploymentManifest(name, {}, { 'auditpolicy.dev/policy': policy });
const plain = (name: string) => deploymentManifest(name, { auditPolicy: 'v1' });
const probe = async () => (await api.create(path(), annotated('probe'), DRY_RUN)).spec?.auditPolicy;
const send = (verb: string, manifest: object) =>
  reader.run(`echo '${JSON.stringify(manifest)}' | kubectl ${verb} -n default -f -`);
const check = async () => (await runOn(controlPlane.kubeconfig, ['check'])).out;

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  reader = await Reader.start(controlPlane.kubeconfig);
  await installCrds(api, 'kcm');
  const chart = join(controlPlane.dir, 'chart');
  await cp(CHART, chart, { recursive: true });
  const helpers = join(chart, 'templates/_helpers.tpl');
  await writeFile(helpers, (await readFile(helpers, 'utf8')).replace('<1.36.0-0', '<2.0.0-0'));
  release = createHelmRelease(controlPlane.kubeconfig, chart);
  notes = await release.install(VALUES);
  operator = api.as(await createToken(api, NAMESPACE, RELEASE));
  await eventually(() => assert.rejects(probe, new RegExp(DENIAL)));
  program = buildQuickProgram();
  node = new ChartNode(api, program, 500);
  await eventually(probe, { timeoutMs: 60_000 });
});

afterAll(async () => {
  await node.stop();
  program.remove();
  for (const client of [api, operator]) client.close();
  await reader.stop();
  await controlPlane.stop();
});

test.each([
  ['v1.35.4-eks-1', ['MutatingWebhookConfiguration']],
  ['v1.36.0', ['MutatingAdmissionPolicy', 'MutatingAdmissionPolicyBinding']],
])('on %s, the chart has %j', async (version, kinds) => {
  const chart = await renderChart(['--kube-version', version, ...set(VALUES)]);
  expect(chart.map(formatId).filter((id) => id.startsWith('Mutating'))).toEqual(
    kinds.map((kind) => `${kind} ${RELEASE}-keep-policy`),
  );
});

test('the chart fails without the webhook server', () =>
  expect(
    renderChart(['--kube-version', 'v1.35.4', ...set({ ...VALUES, 'webhook.enabled': false })]),
  ).rejects.toThrow('also set webhook.enabled'));

test.each([
  ['client', 'apply', 'apply'],
  ['server', 'apply --server-side', 'apply --server-side'],
  ['replaced', 'create', 'replace'],
])('opting in leaves the spec unchanged: %s', async (name, create, update) => {
  await send(create, plain(name));
  expect(await send(update, annotated(name, 'v2'))).toMatchObject({ code: 0 });
  expect(await api.get(path(name))).toMatchObject({
    metadata: { generation: 1 },
    spec: { auditPolicy: 'v1' },
  });
});

test.each(DRAFT_CASES)('%s', async (_, name, options, policy) =>
  expect(await launchDraft(api, name, options)).toBe(policy),
);

test('check accepts the webhook', async () =>
  expect(await check()).toMatch(/MutatingWebhookConfiguration \S+ is installed/));

test.each([
  { op: 'replace', path: '/webhooks/0/rules/0/resources', value: ['credentials'] },
  { op: 'replace', path: '/webhooks/0/clientConfig/service/name', value: 'other' },
  { op: 'replace', path: '/webhooks/0/clientConfig', value: { url: 'https://localhost' } },
  { op: 'remove', path: '/webhooks/0/matchConditions' },
  { op: 'remove', path: '/webhooks' },
])("the operator's token cannot $op $path", (operation) =>
  expect(operator.jsonPatch(CONFIGURATION, [operation], DRY_RUN)).rejects.toThrow('only the caBundle'),
);

test.each([
  ['down', 'client', 'apply', () => node.stop()],
  ['uninstalled', 'server', 'apply --server-side', () => release.uninstall()],
])(
  'while the operator is %s, only the requests that need the field are denied',
  async (state, name, apply, stop) => {
    await stop();
    await expect(probe()).rejects.toThrow(DENIAL);
    await send('apply', plain(state));
    const before = await api.get(path(state));
    expect((await send('apply --force', annotated(state))).out).toContain(DENIAL);
    expect(await api.get(path(state))).toEqual(before);
    for (const manifest of [annotated(name, 'v3'), plain(name)]) {
      expect(await send(apply, manifest)).toMatchObject({ code: 0 });
      expect(await api.get(path(name))).toHaveProperty('metadata.generation', 1);
    }
    await api.delete(path(state === 'down' ? 'draft' : 'pinned'));
  },
);

test('the first upgrade on Kubernetes 1.36 replaces the webhook, and admits no cluster without its policy meanwhile', async () => {
  await release.install(VALUES);
  const upgrade = createHelmRelease(controlPlane.kubeconfig).upgrade(VALUES);
  expect(await eventually(probe, { timeoutMs: 60_000 })).toBe('v1');
  await upgrade;
  expect(await api.find(CONFIGURATION)).toBeUndefined();
  expect(await check()).toMatch(/MutatingAdmissionPolicy \S+ is installed/);
  expect(await reader.run(/kubectl delete .*/.exec(notes)?.[0] ?? 'false')).toMatchObject({ code: 0 });
  expect(await probe()).toBe('v1');
});
