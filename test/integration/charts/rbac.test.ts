import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildRevision } from '../../../src/operator/plan/writes/manifests.ts';
import { findFreePorts } from '../../control-plane/ports.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES, fleet, type Fleet } from '../../support/fleet.ts';
import { createFluxStandIn, type RunningStandIn } from '../../support/flux-stand-in.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import {
  OPERATOR_NAME,
  OPERATOR_NAMESPACE,
  OPERATOR_USER,
  readConfigObjects,
  installAdmissionPolicy,
  installRbac,
  writeOperatorKubeconfig,
} from '../../support/install-rbac.ts';
import { asArray, asRecord, asString, dig } from '../../support/json.ts';
import {
  auditPolicies,
  auditReports,
  configMaps,
  controllerRevisions,
  crds,
  helmReleases,
  secrets,
  services,
  webhookConfigurations,
} from '../../support/kinds.ts';
import { readKubeconfig } from '../../support/kubeconfig.ts';
import { createNamespace } from '../../support/namespace.ts';
import { Program, buildProgram, type BuiltProgram, WITH_GAPS } from '../../support/operator-process.ts';
import {
  describePermission,
  listGrants,
  parseRequests,
  findUnused,
  type MadeRequest,
} from '../../support/permissions.ts';

/**
 * Audit policy that records every request of the operator. The built program runs with the flags of config/manager and the permissions of
 * config/rbac, and the API server calls its webhooks.
 */
const AUDIT = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [{ level: 'Metadata', users: [OPERATOR_USER] }, { level: 'None' }],
};
const MANAGEMENTS = join(REPO_ROOT, 'test/crds/kcm-any/managements.yaml');
const BLIND = 'rules: [{level: None}]';

let folder: string;
let controlPlane: ControlPlane;
let api: Api;
let objects: Fleet;
let flux: RunningStandIn;
let program: BuiltProgram;
let kubeconfig: string;
let webhookPort: number;
let running: Program | undefined;
/** The complete log of the program. */
let log = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'rbac-'));
  const auditPolicyFile = join(folder, 'audit.json');
  await writeFile(auditPolicyFile, JSON.stringify(AUDIT));
  controlPlane = await startControlPlane({ auditPolicyFile });
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api);
  await installRbac(api);
  await installAdmissionPolicy(api);
  [webhookPort = 0] = await findFreePorts(1);
  await installWebhooks();
  kubeconfig = await writeOperatorKubeconfig(api, join(folder, 'kubeconfig'));
  objects = fleet(api, await createNamespace(api, 'rbac'));
  flux = startFlux();
  program = buildProgram();
});

afterAll(async () => {
  await running?.kill();
  await flux.stop();
  api.close();
  program.remove();
  await controlPlane.stop();
  await rm(folder, { recursive: true });
});

const startFlux = (): RunningStandIn =>
  createFluxStandIn(api).run({ namespace: objects.namespace, intervalMs: 50 });

/**
 * Installs the webhooks from config/webhook, with a Service that points to this machine. As alongside KCM, no policy is admitted until the
 * webhook responds.
 */
async function installWebhooks(): Promise<void> {
  await api.create(services(OPERATOR_NAMESPACE), {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'audit-policy-operator-webhook' },
    spec: { type: 'ExternalName', externalName: 'localhost' },
  });
  for (const configuration of await readConfigObjects('webhook')) {
    const text = JSON.stringify(configuration)
      .replaceAll('"port":443', `"port":${String(webhookPort)}`)
      .replace('"failurePolicy":"Ignore"', '"failurePolicy":"Fail"');
    await api.create(webhookConfigurations(), asRecord(JSON.parse(text), 'configuration'));
  }
}

/** Returns the arguments of the Deployment, with some values changed for the test. */
async function readManagerArgs(): Promise<string[]> {
  const deployment = (await readConfigObjects('manager')).find(({ kind }) => kind === 'Deployment');
  const changed: Record<string, string> = {
    '--log-level': 'trace',
    '--revision-history-limit': '0',
    '--configmap-retention': '1ms',
    '--health-probe-bind-address': '127.0.0.1:0',
    '--metrics-bind-address': '127.0.0.1:0',
    '--webhook-bind-address': `:${String(webhookPort)}`,
  };
  const args = asArray(dig(deployment, 'spec', 'template', 'spec', 'containers', 0, 'args'), 'args').map(
    (arg) => {
      const [flag = ''] = asString(arg, 'argument').split('=');
      return flag in changed ? `${flag}=${changed[flag] ?? ''}` : String(arg);
    },
  );
  for (const flag of Object.keys(changed)) expect(args.join(' ')).toContain(flag);
  return args;
}

async function startOperator(): Promise<void> {
  const env = { ...WITH_GAPS, KUBECONFIG: kubeconfig, POD_NAMESPACE: OPERATOR_NAMESPACE };
  running = new Program(program, await readManagerArgs(), env);
}

async function stopOperator(): Promise<void> {
  expect(await running?.stop()).toEqual({ code: 0, signal: null });
  log += running?.out ?? '';
}

const readRequests = async (): Promise<MadeRequest[]> =>
  parseRequests(await readFile(controlPlane.logs.audit, 'utf8'), OPERATOR_USER, OPERATOR_NAME);
const content = async () =>
  (await api.find(configMaps(objects.namespace, 'c-audit-policy')))?.data?.policy ?? '';
const hash = async () => dig(await objects.release('c'), 'spec', 'values', 'audit', 'policyRef', 'hash');
const countRevisions = async () =>
  (await api.list(controllerRevisions(objects.namespace), { labelSelector: 'auditpolicy.dev/hash' })).length;
const report = () => api.find(auditReports(objects.namespace, 'c'));

test('the operator deploys, edits, repairs and clears a policy with the permissions in config/rbac', async () => {
  await startOperator();
  // The API server denies the policy until the webhook responds.
  const rules = [{ level: 'Metadata', omitStages: ['RequestReceived'] }];
  await eventually(() => objects.createPolicy('p', rules));
  await objects.createRelease('c');
  await objects.createDeployment('c', { auditPolicy: 'p' });
  await eventually(async () => expect(await hash()).toMatch(/^[0-9a-f]{8}$/));

  await objects.editPolicy('p', REQUEST_RULES);
  await eventually(async () => expect(await hash()).toBe('61d03756'));
  await eventually(async () => expect(await countRevisions()).toBe(2));

  // While a change is waiting, the operator repairs the deployed policy from the stored revision. The second repair increments the Event's
  // count.
  await api.mergePatch(helmReleases(objects.namespace, 'c'), { spec: { suspend: true } });
  await eventually(async () =>
    expect(JSON.stringify(await objects.deployment('c'))).toContain('Flux applies no changes'),
  );
  // No history names this revision, so the operator deletes it.
  const unused = 'rules: [{ level: None }]\n';
  const sha256 = createHash('sha256').update(unused).digest('hex');
  await api.create(controllerRevisions(objects.namespace), buildRevision(objects.namespace, sha256, unused));
  await objects.editPolicy('p', [{ level: 'RequestResponse' }]);
  for (const round of ['first', 'second']) {
    const data = { policy: `${BLIND} # ${round}` };
    await api.mergePatch(configMaps(objects.namespace, 'c-audit-policy'), { data });
    await eventually(async () => expect(await content()).toContain('level: Request\n'));
  }

  // A process that has just started reads an object by name before it changes the object.
  await stopOperator();
  // The operator replaces an unusable certificate.
  await api.mergePatch(secrets(OPERATOR_NAMESPACE, 'audit-policy-operator-webhook-tls'), {
    data: { 'tls.crt': '' },
  });
  await api.mergePatch(helmReleases(objects.namespace, 'c'), { spec: { suspend: false } });
  // The operator sends list requests to an API server without WatchList.
  await flux.stop();
  // Kubernetes 1.38 locks this feature gate.
  const extraArgs = ['--emulated-version=1.37', '--feature-gates=WatchList=false'];
  await controlPlane.restartApiserver({ extraArgs });
  flux = startFlux();
  await startOperator();
  await eventually(async () => expect(await content()).toContain('RequestResponse'));

  await eventually(async () => expect(await countRevisions()).toBe(3));

  await objects.setReference('c', null);
  await eventually(async () => expect(await content()).toBe(''));
});

test('alongside KCM, the operator creates and removes an audit report', async () => {
  await installCrdFiles(api, [MANAGEMENTS]);
  await api.mergePatch(helmReleases(objects.namespace, 'c'), {
    metadata: { labels: { 'k0rdent.mirantis.com/managed': 'true' } },
  });
  await objects.setReference('c', 'p');
  await eventually(async () => expect(await report()).toBeDefined());
  const before = (await report())?.metadata.resourceVersion;
  const policy = auditPolicies(objects.namespace, 'p');
  // This is a dry run, because a real deletion succeeds while the webhook is not responding.
  await eventually(() => expect(api.delete(policy, { dryRun: 'All' })).rejects.toThrow('c'));
  await objects.editPolicy('p', METADATA_RULES);
  await eventually(async () => expect((await report())?.metadata.resourceVersion).not.toBe(before));
  await api.delete(crds('managements.k0rdent.mirantis.com'));
  await eventually(async () => expect(await report()).toBeUndefined());
  await stopOperator();
});

test('the log contains neither the token nor policy content, even at the most verbose level', async () => {
  const { token } = await readKubeconfig(kubeconfig);
  expect(log).toContain('"level":"debug"');
  expect(log).not.toContain(token);
  expect(log).not.toContain('omitStages');
  expect(log).not.toContain('PRIVATE KEY');
});

test("none of the operator's requests is forbidden, and every granted permission is used by this test or another one", async () => {
  const permissions = listGrants(OPERATOR_NAME, await readConfigObjects('rbac'));
  const made = await readRequests();
  expect(made.length).toBeGreaterThan(50);
  // control-plane-consumption.test.ts and states/rollouts.test.ts use the permissions for control planes, their nodes and halts, with the same roles.
  // The long test `shipping` uses those for the proof of shipping.
  const elsewhere =
    /get clusterresourceset|controlplanes|list machines|get statefulsets|patch controllerrevisions/;
  expect(findUnused(permissions, made).filter((right) => !elsewhere.test(right))).toEqual([]);
  expect(
    made.filter(({ code }) => code === 403).map((one) => `${describePermission(one)}: ${one.message}`),
  ).toEqual([]);
  // Confirm that the check would detect a permission that the operator does not need.
  expect(findUnused([...permissions, { verb: 'get', group: '', resource: 'nodes' }], made)).toContain(
    'get nodes',
  );
});
