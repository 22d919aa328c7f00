import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as kinds from '../../support/kinds.ts';
import { type Management, until } from './management.ts';
import { DEADLY_USER } from './provider.ts';
import {
  addClusters,
  addRule,
  install,
  POLICY_FILE,
  waitForCluster,
  waitUntilRunning,
} from './standalone.ts';

const STAGING = 'clusters/edge-3.yaml';
const PRODUCTION = ['edge-1', 'edge-2'];
/** Longer than the roll deadline, and than the minute in which the rest of a commit can arrive. */
const PAST_DEADLINES_MS = 70_000;

/** The example's waves keep a bad edit from production while staging is paused, reverted or deleted. */
export async function runCanaryWave(m: Management): Promise<void> {
  const { repository } = m;
  await install(m);
  await addClusters(m);
  const [good] = await m.readHashes();
  const expectStall = async (title: string) => {
    console.log(title);
    await m.push('audit-rollout');
    for (const name of PRODUCTION)
      await until(async () => assert.match(await waitForCluster(m, name, 'ChangeQueued'), /has not passed/));
    await sleep(PAST_DEADLINES_MS);
    assert.deepEqual((await m.readHashes()).slice(0, 2), [good, good]);
  };
  repository.git('tag', 'good');
  repository.write(
    'policies/copy.yaml',
    repository.read(POLICY_FILE).replace('name: baseline', 'name: copy'),
  );
  repository.edit('policies/kustomization.yaml', /$/, '  - copy.yaml\n');
  repository.edit(STAGING, 'annotations: {', "$&auditpolicy.dev/paused: 'true', ");
  await m.push('audit-rollout');
  addRule(m, DEADLY_USER);
  await expectStall('staging is paused');

  repository.git('checkout', 'good', STAGING);
  repository.edit(STAGING, 'auditPolicy: baseline', 'auditPolicy: copy');
  await expectStall('staging is reverted');

  repository.edit('clusters/kustomization.yaml', '  - edge-3.yaml\n', '');
  await expectStall('staging is deleted');
  await m.waitUntilDeleted(kinds.helmReleases('fleet', 'edge-3'));

  console.log('staging returns with the old rules, and a good edit follows');
  repository.git('checkout', 'good', 'clusters', POLICY_FILE);
  await m.push();
  await waitUntilRunning(m, 3);
  addRule(m, 'good');
  repository.commit();
  const first = await until(async () => {
    const hashes = await m.readHashes();
    assert.ok(hashes.some((hash) => hash !== good));
    return hashes;
  });
  assert.deepEqual(first.slice(0, 2), [good, good]);
  await waitUntilRunning(m, 3);
}
