import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { renderKubeconfig } from '../control-plane/credentials.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';
import type { ControlPlane } from '../control-plane/start.ts';
import type { Api } from '../support/api.ts';
import { eventually } from '../support/eventually.ts';
import { asRecord, dig } from '../support/json.ts';
import { createToken } from '../support/namespace.ts';
import { moveArgs, PROGRAM, ShipProcess } from './process.ts';

export const NAMESPACE = '/api/v1/namespaces/audit-log-shipping';
export const NODE = '/api/v1/nodes/node-1';
export const API_SERVER = '/api/v1/namespaces/kube-system/pods/kube-apiserver-node-1';
const APPS = '/apis/apps/v1/namespaces/audit-log-shipping';

/**
 * The only control-plane node of the cluster fleet/edge-1, whose API server has the workloads of `enrol --store`. The shipper and the
 * guard run as processes, with the arguments and the ServiceAccount of those workloads. The node's files are below `root`.
 */
export async function addNode(api: Api, server: ControlPlane, root: string) {
  const readTemplate = async (path: string) =>
    asRecord(dig(await api.get(`${APPS}/${path}`), 'spec', 'template'), path);
  const templates = {
    shipper: await readTemplate('daemonsets/audit-log-shipper'),
    guard: await readTemplate('deployments/audit-log-guard'),
  };
  const logIn = async (name: keyof typeof templates) => {
    const path = join(server.dir, `${name}-kubeconfig`);
    const account = String(dig(templates[name], 'spec', 'serviceAccountName'));
    const token = await createToken(api, 'audit-log-shipping', account);
    writeFileSync(
      path,
      renderKubeconfig({ server: server.url, ca: readFileSync(server.caFile, 'utf8'), token }),
    );
    return path;
  };
  const [kubeconfig, guardKubeconfig] = [await logIn('shipper'), await logIn('guard')];

  function setReady(path: string, status: string, seconds = 0) {
    const lastTransitionTime = new Date(Date.now() - seconds * 1000).toISOString().replace(/\.\d+/, '');
    return api.mergePatch(`${path}/status`, {
      status: { conditions: [{ type: 'Ready', status, lastTransitionTime }] },
    });
  }

  async function createApiServer(...command: string[]): Promise<void> {
    await api.create('/api/v1/namespaces/kube-system/pods', {
      metadata: { name: 'kube-apiserver-node-1', labels: { component: 'kube-apiserver' } },
      spec: { nodeName: 'node-1', containers: [{ name: 'kube-apiserver', image: 'a', command }] },
    });
    await setReady(API_SERVER, 'True');
  }

  async function createPod(name: keyof typeof templates): Promise<void> {
    const { metadata, spec } = templates[name] as Record<string, object>;
    await api.create(`${NAMESPACE}/pods`, {
      metadata: { ...metadata, name },
      spec: { ...spec, nodeName: 'node-1' },
    });
    const containerStatuses = [{ name, state: { running: {} } }];
    await api.mergePatch(`${NAMESPACE}/pods/${name}/status`, { status: { containerStatuses } });
    await setReady(`${NAMESPACE}/pods/${name}`, 'True');
  }

  /** Starts a guard, and asks it to stop, as the kubelet does after an eviction. */
  async function evictGuard(folder = root, { isSignalLost = false } = {}) {
    const child = spawn(process.execPath, [PROGRAM, ...moveArgs(templates.guard.spec, folder)], {
      env: { KUBECONFIG: guardKubeconfig, HOSTNAME: isSignalLost ? 'guard' : 'another-guard' },
    });
    endWithThisProcess(child);
    const ended = once(child, 'close').then(([code]: unknown[]) => code);
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (output += String(chunk)));
    await eventually(() => assert.match(output, /guarding/));
    if (!isSignalLost) child.kill();
    const hold = async () => {
      await eventually(async () =>
        assert.ok(dig(await api.find(`${NAMESPACE}/configmaps/holds`), 'data', 'node-1')),
      );
      await eventually(() => assert.match(output, /does not have/));
      child.kill();
      await sleep(300);
      assert.equal(child.exitCode, null);
    };
    return { ended, hold, readOutput: () => output, isRunning: () => child.exitCode === null };
  }

  const annotations = {
    'cluster.x-k8s.io/cluster-name': 'edge-1',
    'cluster.x-k8s.io/cluster-namespace': 'fleet',
  };
  const labels = { 'node-role.kubernetes.io/control-plane': '' };
  await api.create('/api/v1/nodes', { metadata: { name: 'node-1', annotations, labels } });
  await setReady(NODE, 'True');
  await createApiServer();
  return {
    kubeconfig,
    log: `${root}/var/log/audit-policy-operator/audit.log`,
    /** The name of the Namespace that the shipper creates once it has delivered. */
    proof: String(dig(templates.guard, 'metadata', 'labels', 'app.kubernetes.io/instance')),
    cordon: (unschedulable: boolean) => api.mergePatch(NODE, { spec: { unschedulable } }),
    startShipper: (...args: string[]) =>
      new ShipProcess(root, args, { KUBECONFIG: kubeconfig }, templates.shipper.spec).start(),
    createApiServer,
    createPod,
    evictGuard,
    setReady,
  };
}

export type ShippingNode = Awaited<ReturnType<typeof addNode>>;
