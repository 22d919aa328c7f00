// The cases in which the operator must not inject a policy, remove it, or report its success. The chart and the API server are real.
import { RELEASE } from '../../support/chart.ts';
import { parseOutput } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, DISPOSABLE_LOG, METADATA_RULES, policyManifest } from '../../support/fleet.ts';
import {
  buildControlPlane,
  INJECTED,
  INJECTION_VALUES,
  kubeadmControlPlanes,
  startInjectionServer,
  type InjectionServer,
} from '../../support/injection-server.ts';
import { dig } from '../../support/json.ts';
import { capiClusters, clusterDeployments } from '../../support/kinds.ts';
import { INJECTION_SETTINGS, KubeadmFleet } from '../../support/kubeadm-fleet.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { listHalts } from '../../support/rollout-steps.ts';
import type { Scenario } from '../../support/scenario.ts';
import { readPolicySpec } from '../../../src/policy/content.ts';

const DEFAULT = { defaultPolicy: 'baseline' };
const REFERENCE = { auditPolicy: 'p' };
const OPT_OUT = { metadata: { annotations: { ...DISPOSABLE_LOG, 'auditpolicy.dev/default': 'false' } } };
const TOPOLOGY = { spec: { topology: { classRef: { name: 'vendor' }, version: 'v1.36.0' } } };
const { hash, yaml } = readPolicySpec(
  dig(policyManifest('p', METADATA_RULES), 'spec'),
  () => undefined,
).accepted!;
const setApiServer = (apiServer: object, files?: object[]) => ({
  kubeadmConfigSpec: { clusterConfiguration: { apiServer }, files },
});
const mount = (path: string) => ({ extraVolumes: [{ name: 'own', hostPath: path, mountPath: path }] });
const UNMOUNTED_LOG = setApiServer({
  extraArgs: [{ name: 'audit-log-path', value: '/var/log/own/audit.log' }],
});

let server: InjectionServer;
let fleet: KubeadmFleet;
let s: Scenario;
let count = 0;
const forecast = async (...objects: object[]) =>
  parseOutput(await fleet.run('diff', '-f', fleet.writeObjects(...objects), '-o', 'json')).clusters;

async function expectSuccess(): Promise<void> {
  await fleet.finishWhen('a', true);
  await s.waitFor('a', 'True', 'Succeeded');
}

async function expectNoInjection(reason: string, message: string): Promise<void> {
  await s.waitFor('a', 'False', reason, message);
  await s.settledWrites();
  expect([await fleet.readInjected('a'), await s.configMap('a')]).toEqual([undefined, undefined]);
}

async function expectOptOutClears(): Promise<void> {
  await s.api.mergePatch(clusterDeployments(s.namespace, 'a'), { ...OPT_OUT, spec: { auditPolicy: null } });
  await fleet.finishWhen('a', false);
  await s.waitForNoCondition('a');
}

beforeAll(async () => {
  server = await startInjectionServer({ ...INJECTION_VALUES, ...DEFAULT });
  // EKS Anywhere's fork of Cluster API accepts two more values.
  const crd =
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/kubeadmcontrolplanes.controlplane.cluster.x-k8s.io';
  const spec = JSON.stringify((await server.admin.get(crd)).spec)
    .replaceAll('["RollingUpdate"', '$&,"InPlace"')
    .replaceAll('["cloud-config"', '$&,"bottlerocket"');
  await server.admin.mergePatch(crd, { spec: JSON.parse(spec) as object });
  await eventually(() =>
    server.admin.create(
      kubeadmControlPlanes('default'),
      buildControlPlane('fork', { format: 'bottlerocket' }),
    ),
  );
});
beforeEach(async () => {
  fleet = await KubeadmFleet.start(server, `fleet-${(count += 1)}`, DEFAULT);
  s = fleet.scenario;
  await s.fleet.createPolicy('p', METADATA_RULES);
});
afterEach(() => fleet.stop());
afterAll(() => server.stop());

describe.each([
  ['Bottlerocket', { kubeadmConfigSpec: { format: 'bottlerocket' } }, 'NotConsumed'],
  ['InPlace', { rollout: { strategy: { type: 'InPlace' } } }, 'NotConsumed'],
  ['no volume', UNMOUNTED_LOG, 'NothingRecorded'],
])('a control plane with %s', (cause, spec, reason) => {
  test('gets no policy, and diff says so first', async () => {
    await fleet.createLabelled('a', spec);
    expect(await forecast(deploymentManifest('a', REFERENCE))).toMatchObject([
      { reason: 'PolicyUnfit', willRoll: false, message: expect.stringContaining(cause) as unknown },
    ]);
    await s.fleet.createDeployment('a', REFERENCE);
    await expectNoInjection('PolicyUnfit', cause);
  });

  test('keeps a policy that was recorded as a success, reports the problem, and can be cleared', async () => {
    await fleet.createLabelled('a');
    await s.fleet.createDeployment('a', REFERENCE);
    await expectSuccess();
    await s.operator.stop();
    const before = await s.api.mergePatch(fleet.path('a'), { spec });
    await fleet.finishUpdate('a');
    await s.restartOperator();
    await s.waitFor('a', 'False', reason, cause);
    expect((await fleet.run('status')).code).toBe(1);
    await s.settledWrites();
    expect((await s.api.get(fleet.path('a'))).spec).toEqual(before.spec);
    await expectOptOutClears();
  });
});

test('a halt outlasts the discovery that its control plane is unfit for injection', async () => {
  await s.restartOperator({ settings: { ...INJECTION_SETTINGS, rollDeadlineMs: 2000 } });
  await fleet.createLabelled('a');
  await s.fleet.createDeployment('a', REFERENCE);
  await fleet.breakUpdate('a');
  await s.waitFor('a', 'False', 'RolloutFailed');
  await s.api.mergePatch(fleet.path('a'), { spec: { rollout: { strategy: { type: 'InPlace' } } } });
  // A rollout becomes `notConsumed` only after a poll interval.
  await s.writesAfterQuiet(4 * INJECTION_SETTINGS.pollIntervalMs);
  expect([await listHalts(s), (await s.condition('a'))?.reason]).toEqual([
    [expect.any(String)],
    'RolloutFailed',
  ]);
});

test("a new status of the control plane causes no reconcile, but the owner's new spec does", async () => {
  await fleet.createLabelled('a');
  await s.fleet.createDeployment('a', { auditPolicy: 'missing' });
  await s.waitFor('a', 'False', 'PolicyNotFound');
  const countReconciles = () => s.settledWrites(() => s.operator.outcomes.length);
  const before = await countReconciles();
  for (const readyReplicas of [1, 2, 3]) await s.api.patchStatus(fleet.path('a'), { readyReplicas });
  expect(await countReconciles()).toBe(before);
  await s.api.mergePatch(fleet.path('a'), { spec: { replicas: 5 } });
  await eventually(() => expect(s.operator.outcomes.length).toBeGreaterThan(before));
});

test('mounting the log folder lets the policy in', async () => {
  await fleet.createLabelled('a', UNMOUNTED_LOG);
  await s.fleet.createDeployment('a', REFERENCE);
  await expectNoInjection('PolicyUnfit', 'extraVolumes');
  await s.api.mergePatch(fleet.path('a'), { spec: setApiServer(mount('/var/log/own')) });
  await fleet.finishUpdate('a');
  await expectSuccess();
});

test('a policy that is too large for a file is not injected', async () => {
  await fleet.createLabelled('a');
  await s.fleet.createPolicy('large', [{ level: 'Metadata', users: ['x'.repeat(7680)] }]);
  await s.fleet.createDeployment('a', { auditPolicy: 'large' });
  await expectNoInjection('PolicyUnfit', 'accepts 7680');
});

test("a policy is not injected if a later patch of the owner's would override it", async () => {
  const content = '[{"op":"add","path":"/spec/containers/0/command/-","value":"--audit-policy-file=/own"}]';
  await fleet.createLabelled('a', {
    kubeadmConfigSpec: {
      files: [{ path: '/etc/patches/kube-apiserverzzz+json.json', content }],
      joinConfiguration: { patches: { directory: '/etc/patches' } },
    },
  });
  await s.fleet.createDeployment('a', REFERENCE);
  await expectNoInjection('WriteRefused', 'would not read the policy');
});

test.each<[string, () => Promise<unknown>]>([
  [
    'a class label',
    () =>
      s.api.mergePatch(capiClusters(s.namespace, 'a'), {
        ...TOPOLOGY,
        metadata: { labels: { 'auditpolicy.dev/delivery': 'annotation' } },
      }),
  ],
  [
    'a Helm reference',
    async () => {
      await s.api.mergePatch(capiClusters(s.namespace, 'a'), {
        metadata: { labels: { 'helm.toolkit.fluxcd.io/name': 'vendor' } },
      });
      await s.fleet.createRelease('vendor', { audit: { policyRef: { name: 'own', key: 'policy', hash } } });
    },
  ],
])('an injected cluster that also gets %s is a conflict', async (_, addPath) => {
  await fleet.createLabelled('a');
  await s.fleet.createDeployment('a', REFERENCE);
  await expectSuccess();
  await addPath();
  await s.waitFor('a', 'False', 'TargetConflict');
  expect(await fleet.readInjected('a')).toBeDefined();
});

test("an owner's file with the same hash does not let the injection skip the schedule", async () => {
  const path = `/etc/own/policy-${hash}.yaml`;
  await fleet.createLabelled(
    'a',
    setApiServer({ ...mount('/etc/own'), extraArgs: [{ name: 'audit-policy-file', value: path }] }, [
      { path, content: yaml },
    ]),
  );
  await s.api.create(
    clusterDeployments(s.namespace),
    deploymentManifest('a', REFERENCE, { 'auditpolicy.dev/window': 'never' }),
  );
  await expectNoInjection('InvalidWindow', '');
});

describe('with defaultPolicy', () => {
  const manifests = [deploymentManifest('a', {}), policyManifest('baseline', METADATA_RULES)];

  /** Creates a control plane as a move leaves it. */
  async function createMoved(): Promise<void> {
    await fleet.createLabelled('a');
    await server.operator.mergePatch(
      fleet.path('a'),
      { metadata: { annotations: { [INJECTED]: `${hash} ${btoa(yaml)}` } } },
      { fieldManager: RELEASE },
    );
    await fleet.finishUpdate('a');
  }

  test('a ClusterDeployment that arrives before the default keeps its policy, and the printed command repairs it', async () => {
    await createMoved();
    const { generation } = (await s.api.get(fleet.path('a'))).metadata;
    expect(await forecast(...manifests)).toMatchObject([{ reason: 'PolicyRequired', willRoll: false }]);
    await s.fleet.createDeployment('a', {});
    await s.fleet.createPolicy('baseline', METADATA_RULES);
    await s.waitFor('a', 'False', 'PolicyRequired');
    const { code, out } = await fleet.run('status');
    expect(code).toBe(1);
    await runPrintedCommand(out, 'patch', server.server.kubeconfig);
    await s.waitFor('a', 'True', 'Succeeded');
    expect((await s.api.get(fleet.path('a'))).metadata.generation).toBe(generation);
  });

  test('diff fills in a default that already exists', async () => {
    await createMoved();
    await s.fleet.createPolicy('baseline', METADATA_RULES);
    expect(await forecast(...manifests)).toMatchObject([
      { policy: 'baseline', reason: null, willRoll: false },
    ]);
  });

  test('in a namespace without the default, only an opt-out removes a policy', async () => {
    await fleet.createLabelled('a');
    await s.fleet.createDeployment('a', REFERENCE);
    await expectSuccess();
    const { out } = await fleet.run('diff', '-f', fleet.writeObjects(deploymentManifest('a', {})));
    expect(out).toContain('0 would be updated');
    expect(out).not.toContain('no request is recorded');
    await s.api.mergePatch(clusterDeployments(s.namespace, 'a'), { spec: { auditPolicy: null } });
    await s.waitFor('a', 'False', 'PolicyRequired');
    await expectOptOutClears();
  });
});
