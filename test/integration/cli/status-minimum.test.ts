import { readFileSync } from 'node:fs';
import { objectPath } from '../../../src/framework/kube/resources.ts';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { parseOutput, runOn } from '../../support/cli.ts';
import { ControlPlanes } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES } from '../../support/fleet.ts';
import { auditPolicies } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const MINIMUM = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  # Access to secrets
  - level: Metadata
    resources: [{resources: [secrets]}]
  # Shells in <containers>
  - level: Metadata
    resources: [{resources: [pods/exec]}]
`;
const QUIET_RULES = [{ level: 'None', resources: [{ resources: ['pods/exec'] }] }, ...METADATA_RULES];
const KIND = 'K0sControlPlane';
const folder = new TestFolder();
let s: Scenario;
let planes: ControlPlanes;
let quiet: string;

const status = (...args: string[]) =>
  runOn(sharedKubeconfig(), ['status', '-n', s.namespace, '--minimum', '-', ...args], { stdin: MINIMUM });

async function waitForNewHash(name: string, before?: string): Promise<string> {
  await eventually(async () => expect([undefined, before]).not.toContain(await s.hash(name)));
  return String(await s.hash(name));
}

async function createCluster(name: string, auditPolicy: string): Promise<string> {
  await s.fleet.createRelease(name);
  await s.waitUntilSettled(name);
  await planes.create(name, KIND);
  await s.fleet.createDeployment(name, { auditPolicy });
  const hash = await waitForNewHash(name);
  await planes.render(name, KIND, hash);
  await planes.setRolledOut(name, KIND, true);
  await s.waitFor(name, 'True', 'Succeeded', 'The control plane reads it');
  return hash;
}

beforeAll(async () => {
  s = await Scenario.start('minimum', { settings: { pollIntervalMs: 300 } });
  planes = new ControlPlanes(s.api, s.namespace);
  await s.fleet.createPolicy('baseline', METADATA_RULES);
  await s.fleet.createPolicy('quiet', QUIET_RULES);
  [quiet] = await Promise.all([
    createCluster('shop', 'quiet'),
    createCluster('edge', 'baseline'),
    s.fleet.createDeployment('lab'),
  ]);
});

afterAll(async () => {
  folder.remove();
  await s.stop();
});

test('the status table and the HTML report show an unmet requirement, the rule responsible, and a cluster that has no policy', async () => {
  const page = folder.write('audit.html', '');
  const { code, out, err } = await status('--report', page);
  expect({ code, err }).toEqual({ code: 1, err: `report: ${page}\n` });
  const text = out
    .replaceAll(s.namespace, 'ns')
    .replaceAll(/\d{4}-\d\d-\d\d/g, '2026-01-01')
    .replaceAll(/\d\d:\d\d UTC/g, '00:00 UTC');
  expect(text).toBe(`Audit coverage, 2026-01-01: 1 of 3 clusters meets the minimum
Fail: 2, Not verified: 0, Pass: 1. Limited to namespace ns.

FAIL  NOT VERIFIED  PASS  PASSING SINCE         REQUIREMENT
1     0             2     2026-01-01 00:00 UTC  R1 Access to secrets
2     0             1     2026-01-01 00:00 UTC  R2 Shells in <containers>

Fail: ns/lab
  No audit policy is delivered to the cluster.

Fail: ns/shop
  Policy quiet (${quiet}) records too little.
  R2: violated by rule 1 of the policy. For example:
    user=jane verb=create pods/exec namespace=default name=example → None, not Metadata

Pass: ns/edge
`);
  expect(readFileSync(page, 'utf8')).toContain(`<title>${out.split('\n')[0]}</title>`);
  expect(readFileSync(page, 'utf8')).toContain('Shells in &#60;containers&#62;');
});

test('the exit code is 0 only if every selected cluster meets every requirement of the minimum policy', async () => {
  const ended = await Promise.all([status('edge'), status('edge', 'lab'), status('edge', 'missing')]);
  expect(ended.map(({ code }) => code)).toEqual([0, 1, 1]);
});

test("if no file is given, the minimum policy is read from the webhook's ConfigMap", async () => {
  const fromCluster = (...args: string[]) =>
    runOn(sharedKubeconfig(), [
      'status',
      ...args,
      '--minimum',
      '-n',
      s.namespace,
      '--operator-namespace',
      s.namespace,
    ]);
  const failure = (text: string) => ({ code: 2, err: expect.stringContaining(text) as unknown });
  expect(await fromCluster()).toMatchObject(failure(`${s.namespace}/audit-policy-minimum not found`));
  const path = `/api/v1/namespaces/${s.namespace}/configmaps`;
  await s.api.create(path, { metadata: { name: 'audit-policy-minimum' }, data: { refuse: MINIMUM } });
  expect(await fromCluster('-o', 'json')).toEqual(await status('-o', 'json'));
  expect((await fromCluster('edge')).code).toBe(0);
  await s.api.mergePatch(`${path}/audit-policy-minimum`, { data: { refuze: MINIMUM } });
  expect(await fromCluster()).toMatchObject(failure('only the keys "warn" and "refuse" are read'));
});

test('a cluster that cannot be found is reported as not verified', async () => {
  const { out } = await status('edge', 'typo');
  expect(out).toMatch(/: 1 of 2 clusters .*\nNot verified: \S+\/typo\n {2}It was not found\.\n/s);
});

test('after a policy is corrected, the cluster meets the minimum requirements only once all nodes are running the new policy', async () => {
  const expectSummary = async (result: string, findings: object[]) =>
    expect(parseOutput(await status('shop', '-o', 'json'))).toMatchObject({
      summary: { result },
      demands: [{ result: 'kept' }, { findings }],
    });
  await s.fleet.editPolicy('quiet', METADATA_RULES);
  await planes.render('shop', KIND, await waitForNewHash('shop', quiet));
  await expectSummary('broken', [{ cause: { hash: quiet, rule: 1 } }]);
  await planes.setRolledOut('shop', KIND, true);
  await eventually(() => expectSummary('kept', []), { intervalMs: 200 });
});

test('after its policy is deleted, a cluster is evaluated against the revision in its ConfigMap', async () => {
  // Both policies now render to this revision.
  for (const name of ['baseline', 'quiet']) await s.api.delete(auditPolicies(s.namespace, name));
  expect(parseOutput(await status('edge', '-o', 'json'))).toMatchObject({
    summary: { result: 'kept' },
    clusters: [{ note: expect.stringContaining('NotFound') as unknown, revisions: [{ policy: 'baseline' }] }],
  });
});

test('changing the control plane after a finished rollout can change whether the cluster meets the minimum requirements', async () => {
  const expectCluster = async (result: string, note: string) =>
    expect(parseOutput(await status('edge', '-o', 'json'))).toMatchObject({
      summary: { result },
      clusters: [{ note }],
    });
  await planes.render('edge', KIND, undefined);
  await planes.setRolledOut('edge', KIND, true);
  await planes.render('edge', KIND, await waitForNewHash('edge'));
  await planes.setRolledOut('edge', KIND, false);
  await expectCluster('unknown', 'not all its nodes have the current spec of the control plane');
  await planes.setRolledOut('edge', KIND, true);
  await s.api.mergePatch(
    objectPath(getControlPlaneVersions(KIND)[0], { namespace: s.namespace, name: 'edge' }),
    {
      spec: { k0sConfigSpec: { k0s: { spec: { api: { extraArgs: { 'audit-log-path': null } } } } } },
    },
  );
  await expectCluster('broken', 'its API servers have neither a log file nor an audit webhook');
});

test('a Cluster API Cluster without a ClusterDeployment is reported as not verified', async () => {
  await planes.create('by-hand', KIND);
  expect((await status()).out).toContain(
    `Not verified: ${s.namespace}/by-hand\n  It has no ClusterDeployment.`,
  );
});

test('--since lists the periods of a cluster, and passes it only from its first confirmed revision', async () => {
  await s.fleet.createPolicy('fresh', [
    { level: 'Request', users: ['jane'], nonResourceURLs: ['/logs'] },
    ...METADATA_RULES,
  ]);
  const hash = await createCluster('recent', 'fresh');
  const read = async (since: string) => {
    const { code, out } = await status('--since', since, '-o', 'json', 'recent');
    const { clusters } = JSON.parse(out) as { clusters: { periods: { from: string }[] }[] };
    return { code, ...clusters[0]! };
  };
  await eventually(async () =>
    expect(await read('365d')).toMatchObject({
      code: 1,
      periods: [
        { hashes: [hash], state: 'done', result: 'kept' },
        { hashes: [hash], state: 'rolling', result: 'unknown', from: expect.any(String) as unknown },
        { hashes: [], state: 'notRecorded', result: 'unknown', from: null },
      ],
    }),
  );
  const { periods } = await read('365d');
  expect(await read(periods[0]!.from)).toMatchObject({ code: 0, periods: [{ result: 'kept' }] });
  expect((await status('--since', '365d', 'recent')).out).toMatch(
    /recent +unknown +\S+ \S+ UTC +- .*Not verified\n/,
  );
  expect(await status('--since', '2999-01-01')).toMatchObject({ code: 2 });
  expect(await runOn(sharedKubeconfig(), ['status', '--since', '1d'])).toMatchObject({ code: 2 });
});

test('a cluster whose API server is down is reported as not verified', async () => {
  await s.fleet.createPolicy('strict', METADATA_RULES);
  await createCluster('dead', 'strict');
  expect((await status('dead')).code).toBe(0);
  await planes.takeDown('dead');
  const reason = 'Cluster API reports that its API server is down';
  const page = folder.write('down.html', '');
  const [text, json] = await Promise.all([status('dead', '--report', page), status('dead', '-o', 'json')]);
  expect({ code: json.code, ...parseOutput(json) }).toMatchObject({
    code: 1,
    summary: { result: 'unknown', kept: 0 },
    clusters: [{ evidence: 'unknown', note: reason }],
  });
  expect(text.out).toContain(`Not verified: ${s.namespace}/dead\n  ${reason}.`);
  expect(readFileSync(page, 'utf8')).toContain(reason);
  expect(readFileSync(page, 'utf8')).toContain('0 of 1 cluster meets the minimum</title>');
});
