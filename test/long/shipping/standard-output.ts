import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildClusters } from '../machines/manifests.ts';
import type { Site } from '../machines/site.ts';
import { until } from '../node/processes.ts';
import type { Store } from '../stores/programs.ts';
import { startGateway } from './network.ts';
import { createToken, IMAGE, startRequests, waitForReason } from './user.ts';

/** A running cluster of the kubeadm chart, which logs to standard output, opts in to shipping. */
export async function shipStandardOutput(site: Site, store: Store): Promise<void> {
  const gateway = await startGateway(store.url);
  try {
    site.record('1. create a cluster with a HelmRelease');
    const [cluster, template, deployment, release] = buildClusters(site.workspace.kubernetesVersion, 3).split(
      '---\n',
    );
    writeFileSync(join(site.dir, 'cluster.yaml'), [cluster, template, deployment, release].join('---\n'));
    const preset = await site.run('kubectl audit-policy generate baseline --name baseline');
    const writePolicy = (user: string) =>
      writeFileSync(
        join(site.dir, 'policy.yaml'),
        preset.replace('    rules:\n', `$&      - {level: Metadata, users: [${user}]}\n`),
      );
    writePolicy('before');
    await site.run(
      `kubectl create namespace ${site.namespace}; kubectl apply -n fleet -f policy.yaml -f cluster.yaml`,
    );
    const first = await site.waitForPolicy('Succeeded');
    const requests = await startRequests(site, store);

    site.record('2. diff warns, and the cluster opts in before its token exists');
    writePolicy('after');
    assert.match(
      await site.run('kubectl audit-policy diff -n fleet -f policy.yaml || [ $? = 1 ]'),
      /enrol FOLDER -A --store URL/,
    );
    const output = await site.run(
      `kubectl audit-policy enrol shipping -n fleet --store ${gateway.url} --image ${IMAGE}`,
    );
    site.record(output);
    await site.run(`${/kubectl label .*/.exec(output)?.[0]}
      kubectl apply -k shipping
      kubectl apply -n fleet -f policy.yaml`);
    await waitForReason(site, 'LogNotShipped');
    await until(async () =>
      assert.match(await site.run('kubectl audit-policy verify -n fleet edge-1 || true'), /401/),
    );
    assert.equal(site.provider.bootCount, 3);

    site.record('3. the token arrives, and the edit starts');
    await createToken(site, output);
    await site.assertNodesRun(await site.waitForPolicy('Succeeded', first), 3);
    requests.stop();
    assert.deepEqual(await requests.takeMissing(), []);
  } finally {
    gateway.stop();
  }
}
