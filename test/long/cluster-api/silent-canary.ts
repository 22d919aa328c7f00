import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ANNOTATION_PAUSED } from '../../../src/api/names.ts';
import { FATAL } from '../../cluster-api/kubeadm.ts';
import { machines } from '../../support/kinds.ts';
import { Cluster } from './cluster.ts';
import type { Fleet, Revision } from './fleet.ts';
import {
  ANNOTATED_CLUSTER,
  ANNOTATED_CONTROL_PLANE,
  IDLE_PROVIDER,
  PAUSED_CLUSTER,
  type Silence,
  STOPPED_CORE,
  STOPPED_PROVIDER,
} from './silences.ts';
import { QUIET_MS, until } from './until.ts';

/** Two clusters with the same policy. */
interface Pair {
  fleet: Fleet;
  canary: Cluster;
  other: Cluster;
}

/** Runs one fleet through every kind of silence. No deadline expires in the meantime, so each fix supersedes an open rollout. */
export async function testSilentCanary(
  fleet: Fleet,
  waitForOtherWorkers: () => Promise<void>,
): Promise<void> {
  const first = await fleet.writePolicy('first');
  // The canary has three nodes, because a fix never supersedes a rollout on a single-node control plane.
  const pair = await install(fleet, first, 3);
  const { canary, other } = pair;

  await breakSilently(pair, PAUSED_CLUSTER, `${FATAL}-1`);
  await undo(pair, first);
  await breakSilently(pair, ANNOTATED_CONTROL_PLANE, `${FATAL}-2`);
  await undo(pair, first);
  await breakSilently(pair, ANNOTATED_CLUSTER, `${FATAL}-3`);
  const corrected = await fixPolicy(fleet, canary, other, false);

  await waitForOtherWorkers();
  for (const [index, silence] of [IDLE_PROVIDER, STOPPED_PROVIDER, STOPPED_CORE].entries()) {
    await breakSilently(pair, silence, `${FATAL}-${index + 4}`);
    await undo(pair, corrected);
  }
}

/** Keeps the canary paused beyond its deadline, which must not send the edit to the other cluster. */
export async function testPauseBeyondDeadline(fleet: Fleet): Promise<void> {
  const first = await fleet.writePolicy('first');
  const pair = await install(fleet, first, 1);
  const { canary: paused, other } = pair;

  await editSilently(pair, PAUSED_CLUSTER, FATAL);
  await other.waitForCondition('ChangeQueued', /Its canary is stuck/);
  await sleep(QUIET_MS);
  await PAUSED_CLUSTER.end(paused, fleet.management.managers);
  const broken = await paused.waitUntilBroken();
  await paused.waitForCondition('RolloutFailed', new RegExp(`waiting for Machine "${broken.name}"`));
  await other.waitForCondition('ChangeHalted', new RegExp(`it broke cluster "${paused.name}"`));
  await other.waitUntilRunning(first);

  await fixPolicy(fleet, paused, other, true);
  const failed = [...fleet.kubeadm.nodes].filter(([, { fault }]) => fault !== undefined);
  assert.deepEqual(Object.keys(Object.fromEntries(failed)), [broken.name], 'Machines that did not start');
}

async function install(fleet: Fleet, revision: Revision, replicas: number): Promise<Pair> {
  // Helm does not wait for the Machines, so Flux reports success during a silence, too.
  const options = { hasPolicy: true, release: { upgrade: { disableWait: true } } };
  const canary = await Cluster.install(fleet, 'a', { ...options, replicas });
  const other = await Cluster.install(fleet, 'b', options);
  await canary.waitUntilRunning(revision);
  await other.waitUntilRunning(revision);
  await fleet.waitForSuccess();
  return { fleet, canary, other };
}

/**
 * Writes a bad revision, and silences the canary after the operator has written its values and before Flux applies them.
 * An earlier pause would only make the operator choose another canary.
 */
async function editSilently({ fleet, canary, other }: Pair, silence: Silence, name: string): Promise<void> {
  const { management } = fleet;
  await until(() => canary.assertLooksHealthy());
  fleet.record(`SILENCE: ${silence.what}`);
  // Pause the other cluster briefly, or either cluster could become the canary.
  await other.annotate(ANNOTATION_PAUSED, 'true');
  await other.waitForCondition('Paused');
  await management.whileFluxIsFrozen(async () => {
    await canary.waitForValues(await fleet.writePolicy(name));
    await silence.begin(canary, management.managers);
  });
  await other.annotate(ANNOTATION_PAUSED, null);
}

/** Checks that a bad revision stays with the canary, during a silence and after it, and that the operator names the Machine. */
async function breakSilently(pair: Pair, silence: Silence, name: string): Promise<void> {
  const { fleet, canary, other } = pair;
  const generation = await other.readGeneration();
  const assertOtherWaits = async (): Promise<void> => {
    assert.equal(await other.readGeneration(), generation, `the values of ${other.name} have changed`);
    await other.waitForCondition('ChangeQueued', /as the canary/);
  };

  await editSilently(pair, silence, name);
  if (!silence.failsFlux) await canary.waitForFlux();
  await sleep(QUIET_MS);
  await canary.assertLooksHealthy();
  await assertOtherWaits();
  await canary.waitForCondition(silence.failsFlux ? 'RolloutFailed' : 'RollingOut', silence.message);

  fleet.record('the silence ends');
  await silence.end(canary, fleet.management.managers);
  if (silence.failsFlux) await fleet.followAdvice();
  const broken = await canary.waitUntilBroken();
  await canary.waitForCondition(
    'RollingOut',
    new RegExp(`yet\\. The provider has been waiting for Machine "${broken.name}"`),
  );
  await assertOtherWaits();
}

/** Reverts to the last good revision, which needs no manual action. */
async function undo({ fleet, canary, other }: Pair, good: Revision): Promise<void> {
  const generation = await other.readGeneration();
  await fleet.writePolicy(good.name);
  await canary.waitUntilRunning(good);
  await canary.waitForCondition('Succeeded');
  assert.equal(await other.readGeneration(), generation, `the values of ${other.name} have changed`);
}

/** Writes a new, good revision, repairs the broken cluster as `status` advises, and checks that the revision reaches both clusters. */
async function fixPolicy(
  fleet: Fleet,
  broken: Cluster,
  healthy: Cluster,
  hasFailed: boolean,
): Promise<Revision> {
  const machine = await broken.waitUntilBroken();
  // Until the policy is fixed, a replacement Machine would also break.
  assert.deepEqual(await fleet.readAdvice(), []);

  const corrected = await fleet.writePolicy('corrected');
  await broken.waitForValues(corrected);
  await broken.waitForCondition(
    'RollingOut',
    new RegExp(
      `Machine "${machine.name}" ${hasFailed ? 'has an earlier revision' : '.* may still be starting'}`,
    ),
  );
  assert.notEqual(await healthy.readValuesHash(), corrected.hash, 'the broken cluster must go first');
  await fleet.followAdvice();
  // Before the Machine's deadline, only the user knows that it is broken.
  if (!hasFailed) await fleet.api.delete(machines(fleet.namespace, machine.name));

  await fleet.waitForSuccess();
  for (const cluster of [broken, healthy]) {
    await cluster.assertMachinesHave(corrected);
    await cluster.waitUntilRunning(corrected);
  }
  return corrected;
}
