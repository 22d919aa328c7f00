import assert from 'node:assert/strict';
import { join } from 'node:path';
import { startManagementCluster } from '../../../cluster-api/management-cluster.ts';
import { serveChart } from '../../../support/flux-charts.ts';
import { writeOperatorKubeconfig } from '../../../support/install-rbac.ts';
import { startOperator } from '../../../support/operator.ts';
import { Reader } from '../../../support/reader.ts';
import { API_PORT } from '../../machines/load-balancer.ts';
import { allocateAddress, createBridge } from '../../machines/network.ts';
import { installProviderCrds } from '../../machines/provider.ts';
import { Site } from '../../machines/site.ts';
import { execute } from '../../node/processes.ts';
import type { Workspace } from '../../node/workspace.ts';
import { ROLL_DEADLINE_MS, startK0smotron } from '../management.ts';
import { createMachineWorkspace, IMAGE } from './image.ts';
import { testLifecycle } from './lifecycle.ts';

const REPLICAS = { 'one-node': 1, 'three-nodes': 3 };
/** As on a cloud. While one machine is being deleted, k0smotron removes further old nodes and adds no new node. */
const DELETION_MS = 60_000;

/** Runs two K0sControlPlanes side by side, each with its own namespace and operator. */
export async function testMachines(parent: Workspace): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const keep = <T extends { stop(): Promise<void> }>(program: T): T =>
    cleanup.adopt(program, () => program.stop());
  const workspace = await createMachineWorkspace(parent);
  const { api, controlPlane } = keep(await startManagementCluster(join(workspace.dir, 'management')));
  await installProviderCrds(api);
  await startK0smotron(controlPlane, cleanup);
  await createBridge();
  const chart = cleanup.adopt(await serveChart('charts/cluster-templates/k0s'), (server) => server.close());
  const kubeconfig = await writeOperatorKubeconfig(api, join(workspace.dir, 'operator.kubeconfig'));
  const reader = keep(await Reader.start(controlPlane.kubeconfig));
  const run = async (command: string): Promise<string> => {
    const { code, out } = await reader.run(command);
    assert.equal(code, 0, `${command}\n${out}`);
    return out;
  };

  const results = Object.entries(REPLICAS).map(async ([namespace, replicas]) => {
    await run(`kubectl create namespace ${namespace}`);
    await chart.publish(api, namespace, 'k0s');
    keep(
      startOperator({
        namespace,
        kubeconfig,
        countIntervalMs: 1000,
        settings: { rollDeadlineMs: ROLL_DEADLINE_MS },
      }),
    );
    const options = { endpoint: await createEndpoint(), image: IMAGE, deletionMs: DELETION_MS };
    return new Site({ api, run }, workspace, namespace, options).runScenario((site) =>
      testLifecycle(site, replicas),
    );
  });
  assert.ok((await Promise.all(results)).every(Boolean), 'a cluster failed');
}

/** k0s expects the same port on the endpoint as on its nodes, so each cluster needs its own address. */
async function createEndpoint(): Promise<{ host: string; port: number }> {
  const host = allocateAddress();
  await execute(`ip address add ${host}/24 dev machines`.split(' '));
  // k0smotron would take its own webhook for the join API of k0s, which has the same port.
  await execute(`iptables --wait -A INPUT -d ${host} -p tcp --dport 9443 -j DROP`.split(' '));
  return { host, port: API_PORT };
}
