import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { until } from '../node/processes.ts';
import { buildQuickStart } from './manifests.ts';
import type { Site } from './site.ts';

const PAGE = 'docs/quick-start/cluster-class.md';

export async function followQuickStart(site: Site): Promise<void> {
  site.record("1. create a cluster as in Cluster API's quick start");
  writeFileSync(join(site.dir, 'cluster.yaml'), buildQuickStart(site.workspace.kubernetesVersion));
  await site.run(`kubectl apply -f cluster.yaml
    kubectl wait cluster/capi-quickstart --for=condition=ControlPlaneAvailable --timeout=10m
    kubectl get secret capi-quickstart-kubeconfig -o jsonpath={.data.value} | base64 -d >capi-quickstart.kubeconfig`);
  await site.assertNodesRun(undefined, 1);

  site.record(`2. follow ${PAGE}`);
  const [, deployment = ''] = /```yaml\n(.*?)```/s.exec(readFileSync(join(REPO_ROOT, PAGE), 'utf8')) ?? [];
  writeFileSync(join(site.dir, 'deployment.yaml'), deployment);
  site.record(await site.run(readSectionCommands(PAGE, 'Deliver a policy').join('\n')));
  await site.findRequest(PAGE);
  await site.assertNodesRun(await site.waitForPolicy('Succeeded'), 1);
  assert.equal(site.provider.bootCount, 2);
  for (const { node } of site.provider.hosts.values())
    assert.match(
      await node.run('pgrep -ax kube-apiserver'),
      /--profiling=false/,
      "the class's own flag is lost",
    );
  site.record(await until(() => site.run('kubectl audit-policy verify capi-quickstart'), 60));
}
