import assert from 'node:assert/strict';
import { CLUSTER_CONDITION } from '../../../../src/api/reasons.ts';
import { resourcePath } from '../../../cluster-api/kinds.ts';
import { FATAL } from '../../../cluster-api/kubeadm.ts';
import { NAMESPACE, RELEASE } from '../../../support/chart.ts';
import { dig, asString } from '../../../support/json.ts';
import { auditPolicies, clusterDeployments } from '../../../support/kinds.ts';
import { findCondition } from '../../gitops/management.ts';
import { until } from '../until.ts';
import type { Platform } from './platform.ts';
import { patchRke2Class } from './rke2.ts';

const PLUGIN = 'kubectl audit-policy';
export const WATCH = `${PLUGIN} status --watch --timeout 10m`;
const LABELS = ', metadata: {labels: {team: a}}';
const GUARD = /^ {2}annotations: .*required.*\n/m;

export async function testWithoutFlux(p: Platform): Promise<void> {
  const steps = [
    install,
    createCluster,
    deliverFirstPolicy,
    reapply,
    editPolicy,
    haltAndRevert,
    patchRke2Class,
    removePolicy,
    editClass,
    release,
  ];
  for (const step of steps) {
    console.log(`\n== ${step.name}`);
    await step(p);
  }
}

/** edge-1 is the example's cluster. edge-2 is a copy without the guard, and runs before the operator manages it. */
async function install(p: Platform): Promise<void> {
  const { files } = p;
  p.copyExample();
  files.edit('edge-1.yaml', 'replicas: 1', `$&${LABELS}`);
  files.write('edge-2.yaml', files.read('edge-1.yaml').replaceAll('edge-1', 'edge-2').replace(GUARD, ''));
  await p.installOperator();
  await p.run('kubectl apply -f class.yaml -f policy.yaml');
  await p.run('kubectl apply -f edge-1.yaml -f edge-2.yaml -l auditpolicy.dev/delivery');
  await p.run('kubectl wait cluster/edge-2 --for=condition=ControlPlaneAvailable --timeout=10m');
}

async function createCluster(p: Platform): Promise<void> {
  await p.waitForReason(
    resourcePath('Cluster', 'default', 'edge-1'),
    'TopologyReconciled',
    'ReconcileFailed',
  );
  await p.run('kubectl apply -f edge-1.yaml');
  const hash = await waitForRollout(p);
  assert.deepEqual(p.listBoots(), ['edge-2 none', `edge-1 ${hash}`]);
}

async function deliverFirstPolicy(p: Platform): Promise<void> {
  assert.match(await p.show(`${PLUGIN} adopt --check -f edge-2.yaml`, 1), /edge-2 .* rolls/);
  await p.run(`kubectl apply -f edge-2.yaml; ${WATCH}`);
  assert.deepEqual(p.listBoots().slice(2), [`edge-2 ${await waitForRollout(p)}`]);
  assert.match(await p.show(`${PLUGIN} check`), /standard: its audit patch fits/);
  for (const command of ['status edge-1', 'status -o wide', 'get clusters -o wide'])
    await p.show(`${PLUGIN} ${command}`);
}

async function reapply(p: Platform): Promise<void> {
  const read = () =>
    p.run(
      `kubectl get clusters -o jsonpath='{.items[*].spec}{.items[*].metadata.annotations.auditpolicy\\.dev/content}'`,
    );
  const before = await read();
  assert.match(before, /auditpolicy.dev\/request.*rules:/s);
  // The last apply restores the record of applied fields, which the next step needs.
  for (const flags of ['', '--server-side --force-conflicts --field-manager=argocd-controller', '']) {
    await p.show(`kubectl apply ${flags} -f .`);
    assert.equal(await read(), before);
  }
}

/** During the canary's rollout, a re-apply without `controlPlane.metadata` deletes the markers. */
async function editPolicy(p: Platform): Promise<void> {
  const before = p.listBoots().length;
  addRule(p, 'edited');
  await p.show(`${PLUGIN} diff -f policy.yaml`, 1);
  await p.run('kubectl apply -f policy.yaml');
  const [canary, other] = await waitForCanary(p);
  for (const file of ['edge-1.yaml', 'edge-2.yaml']) p.files.edit(file, LABELS, '');
  await p.run('kubectl apply -f .');
  assert.equal(dig(await p.getCluster(canary), 'spec', 'topology', 'controlPlane', 'metadata'), undefined);
  await waitForCondition(p, other, 'ChangeQueued');
  const hash = await waitForRollout(p);
  assert.deepEqual(p.listBoots().slice(before), [`${canary} ${hash}`, `${other} ${hash}`]);
}

async function haltAndRevert(p: Platform): Promise<void> {
  const [before, good] = [p.listBoots().length, p.files.read('policy.yaml')];
  const clusters = await p.api.list(resourcePath('Cluster', 'default'));
  addRule(p, FATAL);
  await p.run('kubectl apply -f .');
  const [canary, other] = await waitForCanary(p);
  const generation = clusters.find(({ metadata }) => metadata.name === other)?.metadata.generation;
  const bad = await waitForRollout(p, 'ChangeHalted');
  await p.show(`${PLUGIN} status`, 1);
  p.files.write('policy.yaml', good);
  await p.run('kubectl apply -f .');
  // A simulated Machine has no etcd member to remove.
  await waitForCondition(p, canary, 'ConsentNeeded');
  await p.show(/kubectl annotate.+/.exec(await p.run(`${PLUGIN} status`, 1))?.[0] ?? 'false');
  await waitForRollout(p);
  assert.deepEqual(p.listBoots().slice(before), [`${canary} ${bad}`]);
  assert.equal((await p.getCluster(other)).metadata.generation, generation);
}

async function removePolicy(p: Platform): Promise<void> {
  const before = p.listBoots().length;
  await p.run('kubectl annotate clusterdeployment edge-2 auditpolicy.dev/default=false');
  p.files.edit('edge-2.yaml', 'auditPolicy: baseline', '');
  await p.run(`kubectl apply -f .; ${WATCH}`);
  await assertReleased(p, 'edge-2');
  assert.deepEqual(p.listBoots().slice(before), ['edge-2 none']);
}

async function editClass(p: Platform): Promise<void> {
  await p.run(`kubectl patch clusterclass standard --type=merge -p '{"spec":{"patches":null}}'`);
  await waitForCondition(p, 'edge-1', 'NotConsumed');
  assert.match(await p.run(`${PLUGIN} check`, 1), /standard: the audit patch is missing/);
  // The second patch replaces the first.
  for (const flags of ['', '--log-path /var/log/kubernetes/audit/audit.log'])
    await p.run(
      `${PLUGIN} class-patch standard --patch ${flags} | kubectl patch clusterclass standard --type=json --patch-file=/dev/stdin`,
    );
  await until(() => assert.ok([...p.kubeadm.nodes.values()].at(-1)?.flags.includes('--audit-log-maxage=30')));
  await waitForCondition(p, 'edge-1', 'Succeeded');
  await p.run(`${PLUGIN} check`);
}

async function release(p: Platform): Promise<void> {
  const warnings = p.node.operator?.log('watch interrupted') ?? [];
  for (const { kind, err } of warnings) console.log('warning:', kind, dig(err, 'message'));
  assert.equal(
    warnings.filter(({ kind }) => kind === 'helmreleases').length,
    1,
    'the missing CRD must get exactly one warning',
  );
  await p.run(`kubectl scale deployment/${RELEASE} -n ${NAMESPACE} --replicas=0`);
  assert.match(await until(() => p.show(`${PLUGIN} release edge-1 --yes`, 1)), /auditpolicy.dev\/required/);
  await p.run('kubectl annotate cluster edge-1 auditpolicy.dev/required-');
  await p.show(`${PLUGIN} release --all --yes`);
  await assertReleased(p, 'edge-1');
  assert.equal(p.listBoots().at(-1), 'edge-1 none');
}

/** Either cluster can go first. Returns the canary, and the other cluster. */
function waitForCanary(p: Platform): Promise<[string, string]> {
  return until(async () => {
    const all = await p.api.list(clusterDeployments('default'));
    const find = (reason: string): string =>
      asString(
        all.find((each) => dig(findCondition(each, CLUSTER_CONDITION), 'reason') === reason)?.metadata.name,
        reason,
      );
    return [find('RollingOut'), find('ChangeQueued')];
  });
}

export function addRule({ files }: Platform, user: string): void {
  files.edit(
    'policy.yaml',
    '    rules:\n',
    `$&      - {level: None, users: [${user}], nonResourceURLs: [/healthz]}\n`,
  );
}

/** Returns the policy's hash. */
export async function waitForRollout(p: Platform, reason = 'Succeeded'): Promise<string> {
  return String(
    (await p.waitForReason(auditPolicies('default', 'baseline'), 'RolledOut', reason)).status?.hash,
  );
}

export function waitForCondition(p: Platform, name: string, reason: string): Promise<unknown> {
  return p.waitForReason(clusterDeployments('default', name), CLUSTER_CONDITION, reason);
}

async function assertReleased(p: Platform, name: string): Promise<void> {
  assert.doesNotMatch(JSON.stringify(await p.getCluster(name)), /auditpolicy.dev\/(?:content|request)/);
}
