import assert from 'node:assert/strict';
import * as kinds from '../../support/kinds.ts';
import { type Management, until } from './management.ts';
import { install } from './standalone.ts';

const NAMES = ['edge-2', 'edge-3'];

/** Flux applies the folder that `enrol` has written for running clusters. */
export async function runEnrol(m: Management): Promise<void> {
  const { repository } = m;
  await install(m);
  const release = repository
    .read('clusters/edge-1.yaml')
    .replace(/^.*?---\n/s, '')
    .replace(/ {2}dependsOn:.*?readyExpr.*?\n/s, '');
  for (const name of NAMES) {
    repository.write(`clusters/${name}.yaml`, release.replaceAll('edge-1', name));
    repository.edit('clusters/kustomization.yaml', /$/, `  - ${name}.yaml\n`);
  }
  await m.push();
  for (const name of NAMES)
    await m.waitForReason(kinds.helmReleases('fleet', name), 'Ready', 'InstallSucceeded');
  console.log(
    await m.run(
      `kubectl audit-policy enrol ${repository.dir}/audit -A --flux --first edge-3 --preset minimal --soak 1m --log disposable`,
    ),
  );
  const [, policies = ''] = repository.read('flux/sync.yaml').split('---\n');
  repository.write(
    'flux/audit.yaml',
    policies.replace('name: audit-policies', 'name: audit').replace('./policies', './audit'),
  );
  await m.push('audit');
  const first = await until(async () => {
    const hashes = (await m.readHashes()).slice(1);
    assert.ok(hashes.some(Boolean));
    return hashes;
  });
  assert.equal(first[0], undefined, 'production has not waited');
  await m.waitForReason(kinds.auditPolicies('fleet', 'minimal'), 'RolledOut', 'Succeeded');
  await m.push();
  for (const name of NAMES) assert.deepEqual(m.history.list(name, 'audited'), [false, true]);
}
