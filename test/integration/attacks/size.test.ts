import { join } from 'node:path';
import { MAX_STORED_BYTES } from '../../../src/policy/content.ts';
import { MAX_VALUES } from '../../../src/policy/decode/value.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { REQUEST_RULES } from '../../support/fleet.ts';
import { installCrds } from '../../support/install-crds.ts';
import { installAdmissionPolicy, installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { auditPolicies, configMaps, controllerRevisions } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';
import { buildRulesWithJsonSize, buildRulesWithSize } from '../../support/sized-policy.ts';

/** Policies that fit in a ClusterAuditPolicy, but barely or not at all in a ConfigMap. */
let controlPlane: ControlPlane;
let s: Scenario;

// Each of these writes keeps an API server busy for seconds. On the shared server, they can time out, and delay other files.
beforeAll(async () => {
  controlPlane = await startControlPlane();
  const api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api);
  await installRbac(api);
  await installAdmissionPolicy(api);
  const kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
  s = await Scenario.start('attacks-size', { kubeconfig }, api);
});

afterAll(async () => {
  await s.stop();
  await controlPlane.stop();
});

const MIB = 1024 * 1024;
const path = (cluster: string) => configMaps(s.namespace, `${cluster}-audit-policy`);

async function readStoredRevision(cluster: string): Promise<string> {
  const sha256 = (await s.configMap(cluster))?.metadata.annotations?.['auditpolicy.dev/sha256'] ?? '';
  const revision = await s.api.get(controllerRevisions(s.namespace, `audit-policy-${sha256}`));
  return revision.data?.policy ?? '';
}

test.each([
  ['0.9 MiB', Math.floor(0.9 * MIB)],
  ['just 1 MiB', MIB],
])(
  'a rendered policy of %s is delivered and stored as a revision, and can be restored from that revision',
  async (_, bytes) => {
    const name = `fits-${bytes}`;
    await s.fleet.createPolicy(name, buildRulesWithSize(bytes));
    await s.deliver(name, name);
    const content = (await s.configMap(name))?.data?.policy ?? '';
    expect(Buffer.byteLength(content)).toBe(bytes);
    expect(await readStoredRevision(name)).toBe(content);
    await s.api.delete(auditPolicies(s.namespace, name));
    await s.waitFor(name, 'False', 'PolicyNotFound');
    await s.api.delete(path(name));
    await s.waitForContent(name, 'level: Metadata');
    expect((await s.configMap(name))?.data).toEqual({ policy: content });
  },
);

test.each([
  ['1 MiB and a byte', MIB + 1],
  ['1.1 MiB', Math.floor(1.1 * MIB)],
  ['1.4 MiB', Math.floor(1.4 * MIB)],
])(
  'a rendered policy of %s is rejected with its size in the message, and nothing is deployed',
  async (_, bytes) => {
    const name = `too-large-${bytes}`;
    await s.fleet.createPolicy(name, buildRulesWithSize(bytes));
    await s.fleet.createRelease(name);
    await s.fleet.createDeployment(name, { auditPolicy: name });
    const from = s.operator.writes.length;
    await s.waitFor(name, 'False', 'PolicyRefused', `has ${bytes} bytes; a ConfigMap holds at most ${MIB}`);
    await s.settledWrites();
    expect(s.writesSince(from).filter((write) => !/ (status|ClusterDeployment.*)$/.test(write))).toEqual([]);
    expect(await s.configMap(name)).toBeUndefined();
    expect(await s.hash(name)).toBeUndefined();
  },
);

test.each([
  ['rules', Array(MAX_VALUES / 2).fill({ level: 'None' })],
  ['users', [{ level: 'None', users: Array(2 * MAX_VALUES).fill('a') }]],
])('an edit with too many %s is rejected, and the deployed policy is kept', async (name, rules) => {
  await s.fleet.createPolicy(name, REQUEST_RULES);
  await s.deliver(name, name);
  // A concurrent status write would make the API server repeat the edit.
  await s.settledWrites();
  await s.fleet.editPolicy(name, rules);
  await s.waitFor(name, 'False', 'PolicyRefused', 'more than 20000 fields and list entries');
  expect((await s.configMap(name))?.data?.policy).toContain('level: Request\n');
});

test('an edit that exceeds the size limit leaves the last valid policy deployed', async () => {
  await s.fleet.createPolicy('grows', REQUEST_RULES);
  await s.deliver('grows', 'grows');
  await s.fleet.editPolicy('grows', buildRulesWithSize(MIB + 1));
  await s.waitFor('grows', 'False', 'PolicyRefused', 'Revision 61d03756 stays deployed.');
  expect((await s.configMap('grows'))?.data?.policy).toContain('level: Request\n');
});

test('a policy whose stored revision is exactly at the size limit is delivered', async () => {
  await s.fleet.createPolicy('quoted', buildRulesWithJsonSize(MAX_STORED_BYTES));
  await s.deliver('quoted', 'quoted');
  const content = await readStoredRevision('quoted');
  expect(Buffer.byteLength(JSON.stringify(content))).toBe(MAX_STORED_BYTES);
  expect((await s.configMap('quoted'))?.data).toEqual({ policy: content });
});

test('a policy whose stored revision is one byte over the limit is rejected with its size in the message', async () => {
  await s.fleet.createPolicy('quoted-more', buildRulesWithJsonSize(MAX_STORED_BYTES + 1));
  await s.fleet.createRelease('quoted-more');
  await s.fleet.createDeployment('quoted-more', { auditPolicy: 'quoted-more' });
  await s.waitFor('quoted-more', 'False', 'PolicyRefused', `has ${MAX_STORED_BYTES + 1} bytes as JSON`);
  expect(await s.configMap('quoted-more')).toBeUndefined();
});

test('a tenant cannot make the managed ConfigMap too large to repair', async () => {
  await s.fleet.createPolicy('large', buildRulesWithSize(MIB - 1));
  await s.deliver('large', 'large');
  const uid = '0'.repeat(250);
  const ownerReferences = Array.from({ length: 3_800 }, (_, i) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    name: `x${i}`,
    uid: `${uid}${i}`,
  }));
  const before = await s.configMap('large');
  await s.api.mergePatch(path('large'), {
    metadata: { ownerReferences },
    data: { policy: 'rules: [{level: None}]' },
  });
  await s.waitForContent('large', 'level: Metadata');
  expect((await s.configMap('large'))?.data).toEqual(before?.data);
});
