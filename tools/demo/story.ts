import { isDeepStrictEqual } from 'node:util';
import { deploymentManifest, releaseManifest } from '../../test/support/fleet.ts';
import { asRecord, dig } from '../../test/support/json.ts';
import { auditPolicies, configMaps, coreEvents, helmReleases } from '../../test/support/kinds.ts';
import { podOf, SHOPS } from './control-planes.ts';
import { apply, type Manifest, NAMESPACE, policyOf, readExamples, renamed } from './examples.ts';
import { seconds } from './layout.ts';
import { minimum } from './minimum.ts';
import type { Play } from './play.ts';

/** The scenes in their order. Each throws NotObserved when an expected state is not reached. */
export const SCENES: readonly ((play: Play) => Promise<void>)[] = [
  delivery,
  edit,
  typo,
  tampering,
  clearing,
  missingPolicy,
  badEdit,
  minimum,
];

async function delivery(play: Play): Promise<void> {
  const { stage, terminal } = play;
  await terminal.scene(
    'Each cluster gets the policy that it names',
    'The ConfigMap is written before the values that name it. No control plane starts without its file.',
  );
  terminal.act('audit-policy-operator manager');
  await stage.startOperator();
  await play.untilReason('cluster-name', 'Succeeded');
  await play.untilReason('edge-1', 'Succeeded', '1 node');
  await play.untilReason('dev-2', 'PolicyNotFound', '"no-such-policy"');
  await play.status('cluster-name', 'edge-1', 'dev-2');
  await play.untilWarning('edge-1', 'SingleControlPlane');
  await play.check('all policies of examples/policies are validated', async () => {
    const policies = await stage.api.list(auditPolicies(NAMESPACE));
    return policies.every(({ status }) => dig(status, 'conditions', 0, 'status') === 'True');
  });
  await play.check('dev-1 names no policy: it has no ConfigMap, no condition and no Event', async () => {
    const events = await stage.api.list(coreEvents(NAMESPACE));
    return (
      (await play.condition('dev-1')).reason === '' &&
      (await play.trace('dev-1')) === ' ' &&
      events.every((event) => dig(event, 'involvedObject', 'name') !== 'dev-1')
    );
  });
}

async function edit(play: Play): Promise<void> {
  const { stage, terminal } = play;
  await terminal.scene(
    'A policy is edited',
    'A new hash starts a rollout of the control plane. Only clusters that name the policy may get it.',
  );
  const before = await play.hash('cluster-name');
  const others = await play.trace('edge-1');
  terminal.act('kubectl apply -f k0rdent-minimal.yaml     # + omitStages: [RequestReceived]');
  await apply(
    stage.api,
    policyOf('k0rdent-minimal', { omitStages: ['RequestReceived'], rules: [{ level: 'Metadata' }] }),
  );
  await play.untilReason('cluster-name', 'Succeeded', '', before);
  await play.status('cluster-name');
  await play.check(
    'edge-1 names another policy: its objects are unchanged',
    async () => (await play.trace('edge-1')) === others,
  );
}

async function typo(play: Play): Promise<void> {
  const { stage, terminal } = play;
  await terminal.scene(
    'A typo is refused',
    'kube-apiserver ignores the unknown field `user`. The rule then matches every user, and nothing is logged.',
  );
  const before = await play.hash('cluster-name');
  const written = await play.trace('cluster-name');
  const [example] = await readExamples('refused/user-for-users.yaml');
  if (example === undefined) throw new Error('examples/refused/user-for-users.yaml holds no object');
  terminal.act('kubectl apply -f k0rdent-minimal.yaml     # a rule with user: for users:');
  await apply(stage.api, renamed(example, 'k0rdent-minimal'));
  await play.untilReason('cluster-name', 'PolicyRefused', '"users"');
  await play.status('cluster-name');
  await play.check(
    `the last valid policy stays deployed: hash ${before} in ConfigMap and values`,
    async () => (await play.trace('cluster-name')) === written,
  );
  terminal.act('kubectl apply -f k0rdent-minimal.yaml     # user → users');
  await apply(
    stage.api,
    policyOf('k0rdent-minimal', {
      rules: [{ level: 'None', users: ['system:kube-proxy'] }, { level: 'Metadata' }],
    }),
  );
  await play.untilReason('cluster-name', 'Succeeded', '', before);
  await play.status('cluster-name');
}

async function tampering(play: Play): Promise<void> {
  const { stage, terminal } = play;
  await terminal.scene(
    'A ConfigMap is tampered with',
    'A control-plane node that starts now would read the forged policy, and log nothing.',
  );
  const path = configMaps(NAMESPACE, 'edge-1-audit-policy');
  const { data } = await stage.api.get(path);
  const values = await stage.api.get(helmReleases(NAMESPACE, 'edge-1'));
  const forged = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n';
  terminal.act('kubectl edit configmap edge-1-audit-policy     # level: None, for everything');
  const started = performance.now();
  await stage.api.mergePatch(path, { data: { policy: forged } }, { fieldManager: 'kubectl-edit' });
  await play.until(
    'ConfigMap edge-1-audit-policy has its content again',
    async () => (await stage.api.get(path)).data?.policy === data?.policy,
  );
  const took = seconds(performance.now() - started);
  terminal.good(`repaired ${took} after the edit: hash ${await play.hash('edge-1')} is back`);
  await play.untilWarning('edge-1', 'AuditPolicyConfigMapRepaired');
  await play.check('the HelmRelease is unchanged: no rollout starts', async () => {
    const { metadata } = await stage.api.get(helmReleases(NAMESPACE, 'edge-1'));
    return metadata.generation === values.metadata.generation;
  });
}

async function clearing(play: Play): Promise<void> {
  const { stage, terminal } = play;
  await terminal.scene(
    'A reference is cleared',
    'The values are removed. The ConfigMap stays for an hour, because nodes mount it until their rollout.',
  );
  const own = { ...(await play.auditValues('edge-1')) };
  delete own.policyRef;
  terminal.act('kubectl apply -f edge-1.yaml     # no spec.auditPolicy any more');
  const spec = { ...asRecord(deployment(play, 'edge-1').spec, 'spec of edge-1') };
  delete spec.auditPolicy;
  await apply(stage.api, { ...deployment(play, 'edge-1'), spec });
  await play.until(
    'edge-1 has no condition',
    async () => (await play.condition('edge-1')).reason === '' && (await play.hash('edge-1')) === 'none',
  );
  await play.status('edge-1');
  await play.check(`the user's own values under audit stay: ${JSON.stringify(own)}`, async () =>
    isDeepStrictEqual(await play.auditValues('edge-1'), own),
  );
}

async function missingPolicy(play: Play): Promise<void> {
  const { stage, terminal } = play;
  await terminal.scene(
    'Missing objects are created later',
    'Objects may be created in any order. The condition names the one that is missing.',
  );
  terminal.act('kubectl apply -f no-such-policy.yaml');
  await apply(stage.api, policyOf('no-such-policy', { rules: [{ level: 'Metadata' }] }));
  await play.untilReason('dev-2', 'HelmReleaseNotFound');
  await play.status('dev-2');
  terminal.act('kubectl apply -f dev-2-helmrelease.yaml');
  await apply(stage.api, releaseManifest('dev-2', {}, { releaseName: 'dev-2' }));
  await play.untilReason('dev-2', 'Succeeded');
  await play.status('dev-2');
}

async function badEdit(play: Play): Promise<void> {
  const { stage, terminal } = play;
  await terminal.scene(
    'A bad edit breaks one cluster',
    'A valid policy can still break a control plane. The others keep what they have, and the correction reaches the broken one first.',
  );
  terminal.note(
    'These control planes are simulated. Each is one pod, and the edit kills one. In a real fleet, the operator reports that after 15 minutes. Here, each minute of its waiting takes a second.',
  );
  const edit = (rules: object[]) => apply(stage.api, policyOf('shops', { rules }));
  const untilAllRead = async (old?: string) => {
    for (const name of SHOPS) await play.untilReason(name, 'Succeeded', 'The control plane reads it', old);
  };
  terminal.act('kubectl apply -f shops.yaml     # three clusters and their policy');
  await edit([{ level: 'Metadata' }]);
  for (const name of SHOPS) {
    await apply(stage.api, deploymentManifest(name, { auditPolicy: 'shops' }));
    await apply(stage.api, releaseManifest(name));
  }
  await untilAllRead();
  await terminal.quiet();
  const before = await play.hash('shop-1');
  terminal.act('kubectl apply -f shops.yaml     # level: RequestResponse, for everything');
  await edit([{ level: 'RequestResponse' }]);
  const reasons = async () =>
    await Promise.all(SHOPS.map(async (name) => (await play.condition(name)).reason));
  await play.until('the edit breaks one cluster, and is halted for the others', async () =>
    isDeepStrictEqual((await reasons()).sort(), ['ChangeHalted', 'ChangeHalted', 'RolloutFailed']),
  );
  const broken = SHOPS[(await reasons()).indexOf('RolloutFailed')] ?? '';
  const others = SHOPS.filter((name) => name !== broken);
  await play.status(...SHOPS);
  await play.check(`${others.join(' and ')} keep hash ${before}`, async () =>
    (await Promise.all(others.map((name) => play.hash(name)))).every((hash) => hash === before),
  );
  terminal.act('kubectl apply -f shops.yaml     # RequestResponse for secrets only');
  const bad = await play.hash(broken);
  await edit([{ level: 'RequestResponse', resources: [{ resources: ['secrets'] }] }, { level: 'Metadata' }]);
  const command = `kubectl delete pod -n ${NAMESPACE} ${podOf(broken)}`;
  await play.until(`the condition of ${broken} names the pod to delete`, async () =>
    (await play.condition(broken)).message.includes(command),
  );
  terminal.note('A StatefulSet waits for its broken pod for ever, so a person must delete that pod.');
  terminal.act(command);
  await stage.shops.deletePod(broken);
  await play.untilReason(broken, 'Succeeded', 'The control plane reads it', bad);
  await untilAllRead(before);
  await play.status(broken);
  await play.status();
}

function deployment({ clusters }: Play, name: string): Manifest {
  const found = clusters.find(
    (manifest) => manifest.kind === 'ClusterDeployment' && dig(manifest, 'metadata', 'name') === name,
  );
  if (found === undefined) throw new Error(`examples/clusters.yaml holds no ClusterDeployment ${name}`);
  return found;
}
