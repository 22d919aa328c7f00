import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { DISPOSABLE_LOG, deploymentManifest, policyManifest } from '../../../support/fleet.ts';
import { readSectionCommands } from '../../../support/reader.ts';
import { formatDocuments } from '../../machines/manifests.ts';
import { backdateCluster } from '../backdate.ts';
import { POLICY } from '../fleet.ts';
import { QUIET_MS, until } from '../until.ts';
import type { Platform } from '../without-flux/platform.ts';
import { waitForCondition, waitForRollout } from '../without-flux/steps.ts';
import {
  CLUSTERS,
  createClusters,
  INJECTION,
  LABEL_COMMAND,
  listMachineNames,
  waitForControlPlanes,
} from './owners.ts';

const [PRODUCTION, STAGING, EXEMPT] = CLUSTERS;
const REPLICAS = 3;

/** Pastes each recipe of the guide to a fleet's life, and counts the nodes that it replaces. */
export async function testFleetLife(p: Platform): Promise<void> {
  await Promise.all([p.installOperator(INJECTION), createClusters(p, REPLICAS)]);
  for (const name of CLUSTERS) await backdateCluster(p.controlPlane.etcdUrl, 'default', name);
  await p.run(LABEL_COMMAND);
  for (const step of [enrolByMistake, upgradeWithoutSpareHost, rebuildStaging, switchPolicy, takeBack]) {
    console.log(`\n== ${step.name}`);
    await step(p);
  }
}

async function enrolByMistake(p: Platform): Promise<void> {
  await follow(p, 'Exempt a cluster');
  await applyPolicy(p, POLICY, 'first');
  await enrol(p, STAGING, { 'auditpolicy.dev/wave': '-1' });
  await waitForRollout(p);
  await expectBoots(p, PRODUCTION, 0, async () => {
    await enrol(p, PRODUCTION, { 'auditpolicy.dev/window': findClosedWindow() });
    await waitForCondition(p, PRODUCTION, 'OutsideWindow');
    await follow(p, 'A management cluster that manages itself');
    await follow(p, 'Few spare hosts');
    await takePolicyBack(p);
    await p.run(`kubectl annotate clusterdeployment ${PRODUCTION} auditpolicy.dev/window-`);
    await sleep(QUIET_MS);
  });
  const out = await p.run(`kubectl audit-policy enrol audit --first ${EXEMPT} --log disposable`, 2);
  assert.match(out, /is not among the clusters to enrol/);
}

async function upgradeWithoutSpareHost(p: Platform): Promise<void> {
  await enrol(p, PRODUCTION, {});
  await waitForCondition(p, PRODUCTION, 'Succeeded');
  await p.run(
    `kubectl annotate clusterdeployment ${PRODUCTION} auditpolicy.dev/window='${findClosedWindow()}'`,
  );
  await applyPolicy(p, POLICY, 'second');
  await waitForCondition(p, STAGING, 'RollingOut');
  await waitForCondition(p, STAGING, 'Succeeded');
  const hash = await p.run(`kubectl get clusterauditpolicy ${POLICY} -o jsonpath='{.status.hash}'`);
  const upgrade = { isOver: false, mostMachines: 0 };
  const countMachines = async () => {
    while (!upgrade.isOver) {
      const { length } = (await listMachineNames(p)).filter((name) => name.startsWith(PRODUCTION));
      upgrade.mostMachines = Math.max(upgrade.mostMachines, length);
      await sleep(500);
    }
  };
  await expectBoots(p, PRODUCTION, REPLICAS, () =>
    Promise.all([
      countMachines(),
      follow(p, 'Combine an upgrade with an edit', `HASH=${hash}`).finally(() => (upgrade.isOver = true)),
    ]),
  );
  assert.equal(upgrade.mostMachines, REPLICAS);
  assert.deepEqual(p.listBoots().slice(-REPLICAS), Array(REPLICAS).fill(`${PRODUCTION} ${hash}`));
  await p.run(`kubectl annotate clusterdeployment ${PRODUCTION} auditpolicy.dev/window-`);
}

async function rebuildStaging(p: Platform): Promise<void> {
  const hash = await waitForRollout(p);
  await p.run(`kubectl delete cluster ${STAGING} --timeout 5m`);
  // No garbage collector runs here.
  await p.run(`kubectl delete secrets -l cluster.x-k8s.io/cluster-name=${STAGING}`);
  await p.run(`kubectl delete configmap ${STAGING}-audit-policy`);
  const before = p.listBoots().length;
  await p.run(
    `kubectl label --local -f ${STAGING}.yaml auditpolicy.dev/delivery=injection -o json | jq 'if .kind == "Cluster" then del(.metadata.labels) else . end' | kubectl apply -f -`,
  );
  await follow(p, 'Rebuild a cluster');
  await waitForControlPlanes(p);
  const boots = p.listBoots().slice(before);
  console.log(boots);
  assert.equal(boots.at(-1), `${STAGING} ${hash}`);
  assert.ok(boots.length <= 2, 'at most the first node is replaced');

  const [generate = '', report = ''] = readRecipe('Prepare for an audit');
  await p.run(generate);
  assert.match(await p.show(report, 1), new RegExp(`Fail: default/${EXEMPT}`));
}

async function switchPolicy(p: Platform): Promise<void> {
  // An earlier recipe has put the cluster into the wave 100.
  await applyPolicy(p, 'payments', 'payments', '100');
  await expectBoots(p, PRODUCTION, REPLICAS, async () => {
    await follow(p, 'Give one cluster other rules');
    await waitForCondition(p, PRODUCTION, 'Succeeded');
  });
}

async function takeBack(p: Platform): Promise<void> {
  const before = p.listBoots().length;
  await expectBoots(p, PRODUCTION, REPLICAS, async () => {
    await takePolicyBack(p);
    await until(() => assert.ok(p.listBoots().length > before));
  });
  assert.equal(p.listBoots().at(-1), `${PRODUCTION} none`);
}

function takePolicyBack(p: Platform): Promise<string> {
  const [patch = ''] = readRecipe('Take the policy back', 'docs/injection.md');
  return p.show(patch);
}

function readRecipe(heading: string, page = 'docs/fleet.md'): string[] {
  return readSectionCommands(page, heading).map((each) =>
    each.replace('-n fleet', '-n default').replace('v1.36.4', 'v1.34.1'),
  );
}

async function follow(p: Platform, heading: string, variables = ''): Promise<void> {
  for (const command of readRecipe(heading)) await p.show(`${variables}\n${command}`.trim());
}

async function expectBoots(p: Platform, cluster: string, expected: number, action: () => Promise<unknown>) {
  const before = p.listBoots().length;
  await action();
  await waitForControlPlanes(p);
  const clusters = p.listBoots().map((boot) => boot.split(' ')[0]);
  assert.deepEqual(clusters.slice(before), Array(expected).fill(cluster));
}

function applyPolicy(p: Platform, name: string, user: string, canaryWave = '-1'): Promise<void> {
  const rules = [{ level: 'Metadata', users: [user] }, { level: 'Metadata' }];
  return apply(
    p,
    policyManifest(name, rules, { ...DISPOSABLE_LOG, 'auditpolicy.dev/canary-wave': canaryWave }),
  );
}

function enrol(p: Platform, name: string, annotations: Record<string, string>): Promise<void> {
  return apply(p, { ...deploymentManifest(name, {}, annotations), spec: { auditPolicy: POLICY } });
}

async function apply(p: Platform, manifest: object): Promise<void> {
  p.files.write('object.yaml', formatDocuments(manifest));
  await p.run('kubectl apply -f object.yaml');
}

function findClosedWindow(): string {
  return `${[0, 6].includes(new Date().getUTCDay()) ? 'Wed' : 'Sun'} 02:00-03:00`;
}
