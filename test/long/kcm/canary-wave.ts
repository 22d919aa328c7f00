import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { WAITING_CONDITION } from '../../../src/api/condition.ts';
import { clusterDeployments } from '../../support/kinds.ts';
import { DEADLY_USER } from '../gitops/provider.ts';
import { until } from './fleet.ts';
import { annotate, expectAssigned, type World } from './world.ts';

const PRODUCTION = ['a', 'c', 'd'];
const PAST_DEADLINE_MS = 35_000;

/** Keeps a bad edit from production while staging is paused, reverted or deleted. The fleet starts with the policy `v3`. */
export async function awaitProof(w: World): Promise<void> {
  const { api, fleet, history, planes } = w;
  const createPolicy = (name: string, user = name) => fleet.createPolicy(name, user);
  const stage = (name: string, annotation: string, others = {}) =>
    fleet.apply(name, { annotation, otherAnnotations: { 'auditpolicy.dev/wave': '-1', ...others } });
  const expectStall = async () => {
    await fleet.waitForReason('a', 'unproven', 'Unproven', WAITING_CONDITION);
    await sleep(PAST_DEADLINE_MS);
    await expectAssigned(w, 'unproven', []);
  };
  await stage('stage-1', 'v3');
  await fleet.waitForPolicy('v3', 'stage-1');
  await createPolicy('unproven', `${DEADLY_USER}-unproven`);
  await stage('stage-1', 'unproven', { 'auditpolicy.dev/paused': 'true' });
  await annotate(w, 'unproven', PRODUCTION);
  await expectStall();
  await stage('stage-1', 'v3');
  await expectStall();
  await api.delete(clusterDeployments('fleet', 'stage-1'));
  await expectStall();

  await stage('stage-2', 'v3');
  await fleet.waitForPolicy('v3', 'stage-2');
  await createPolicy('proven');
  await planes.setIdle('stage-2');
  await annotate(w, 'proven', PRODUCTION);
  await stage('stage-2', 'proven');
  await until(() => assert.equal(history.list('stage-2', 'field').at(-1), 'proven'));
  await expectAssigned(w, 'proven', []);
  await planes.setIdle('stage-2', false);
  await fleet.waitForPolicy('proven', 'stage-2', ...PRODUCTION);
}
