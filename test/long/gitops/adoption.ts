import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { dig } from '../../support/json.ts';
import * as kinds from '../../support/kinds.ts';
import { readSectionCommands } from '../../support/reader.ts';
import type { Management } from './management.ts';

const GUIDE = 'docs/reference/adoption.md';
const CHART = 'charts/cluster-templates/k0smotron';
const FILE = 'clusters/staging.yaml';

/** Moves a Cluster out of a pruning Kustomization as the guide says. Another Cluster skips the first step, and shows that Flux prunes. */
export async function adoptCluster(m: Management): Promise<void> {
  const { api, repository } = m;
  const [protection = '', objects = ''] =
    readFileSync(join(REPO_ROOT, GUIDE), 'utf8').match(/(?<=```yaml\n).*?(?=```)/gs) ?? [];
  const [deployment, release] = parseAllDocuments(objects);
  assert.ok(deployment && release);
  const example = dig(parseAllDocuments(repository.read('clusters/edge-1.yaml'))[1]?.toJS(), 'spec');
  const plain = dig(example, 'values') as object;
  const annotated = {
    ...plain,
    cluster: parse(protection) as unknown,
    controlPlane: parse(protection) as unknown,
  };
  const writeManifests = async (name: string, values: object) => {
    repository.write('values.yaml', stringify(values));
    const rendered = await m.run(`helm template ${name} ${CHART} -f ${repository.dir}/values.yaml`);
    repository.write(
      `clusters/${name}.yaml`,
      rendered.replaceAll(/^metadata:\n/gm, '$&  namespace: fleet\n'),
    );
  };
  const read = (field: string) =>
    m.run(
      `kubectl get cluster.cluster.x-k8s.io,k0smotroncontrolplane -n fleet staging -o 'jsonpath={.items[*].metadata.${field}}'`,
    );

  for (const name of ['staging', 'unprotected']) await writeManifests(name, plain);
  repository.edit('clusters/kustomization.yaml', /$/, '  - staging.yaml\n  - unprotected.yaml\n');
  await m.push();
  const [uids, generations] = [await read('uid'), await read('generation')];

  await writeManifests('staging', annotated);
  await m.push();
  const [show = '', compare = '', ...checks] = readSectionCommands(GUIDE);
  const shown = await m.run(show.replace('kubeadmcontrolplane', 'k0smotroncontrolplane'));
  assert.equal(shown.match(/prune: disabled/g)?.length, 2, shown);
  assert.equal(await m.run(compare.replace('chart -f ', `${CHART} -f ${repository.dir}/`)), '');

  release.setIn(['spec', 'chart'], dig(example, 'chart'));
  release.setIn(['spec', 'values'], annotated);
  repository.write(FILE, String(deployment) + String(release));
  repository.edit('clusters/kustomization.yaml', '  - unprotected.yaml\n', '');
  await m.push();
  await m.waitUntilDeleted(kinds.capiClusters('fleet', 'unprotected'));
  for (const command of checks.slice(0, 2)) assert.doesNotMatch(await m.run(command), /has no target/);
  assert.deepEqual([await read('uid'), await read('generation')], [uids, generations]);

  deployment.setIn(['spec', 'auditPolicy'], 'baseline');
  deployment.deleteIn(['metadata', 'annotations', 'auditpolicy.dev/default']);
  release.setIn(['spec', 'dependsOn'], [{ ...(dig(example, 'dependsOn', 0) as object), name: 'staging' }]);
  repository.write(FILE, String(deployment) + String(release));
  await m.push();
  await m.follow(GUIDE, 'status -n fleet --watch');
  assert.deepEqual(m.history.list('staging', 'audited'), [false, true]);

  // The chart's `keep` protects the cluster from the deletion of its HelmRelease.
  repository.edit('clusters/kustomization.yaml', '  - staging.yaml\n', '');
  repository.git('rm', FILE);
  await m.push();
  await m.waitUntilDeleted(kinds.helmReleases('fleet', 'staging'));
  assert.equal(await read('uid'), uids);
  await api.delete(kinds.capiClusters('fleet', 'staging'));
}
