import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';

export const LOG_FOLDER = '/var/log/audit-policy-operator';

/** Where a shipper runs. It reads the log folders below `root`. */
export interface Place {
  cluster: string;
  node: string;
  root: string;
}

export interface Node extends Place {
  server: ControlPlane;
  api: Api;
}

export async function startNode(place: Place, auditPolicyFile: string): Promise<Node> {
  mkdirSync(place.root + LOG_FOLDER, { recursive: true });
  const extraArgs = [`--audit-log-path=${place.root}${LOG_FOLDER}/audit.log`];
  const server = await startControlPlane({ auditPolicyFile, extraArgs });
  return { ...place, server, api: await apiFromKubeconfig(server.kubeconfig) };
}

/** Returns the complete lines of a node's files. */
export const readWritten = ({ root }: Place): string[] =>
  readdirSync(root + LOG_FOLDER).flatMap((name) =>
    readFileSync(join(root, LOG_FOLDER, name), 'utf8')
      .split('\n')
      .slice(0, -1),
  );

/** Reads the Secrets `PREFIX-0`, `PREFIX-1` and so on, and checks that the node's file has each request. */
export async function sendNumbered(node: Node, prefix: string, count: number, intervalMs = 0): Promise<void> {
  for (let number = 0; number < count; number++)
    await Promise.all([
      sleep(intervalMs),
      node.api.raw('GET', `/api/v1/namespaces/default/secrets/${prefix}-${number}`),
    ]);
  await sleep(500);
  const numbers = readWritten(node)
    .join()
    .match(new RegExp(`secrets/${prefix}-\\d+`, 'g'));
  assert.equal(new Set(numbers).size, count);
}

/** Sends a dry run of a ClusterRoleBinding, whose bodies `baseline` records. */
export async function sendBinding({ api }: Node, subjectBytes: number): Promise<void> {
  const { status } = await api.raw('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
    query: { dryRun: 'All' },
    body: {
      metadata: { name: 'staff' },
      subjects: [{ kind: 'User', name: 'a'.repeat(subjectBytes) }],
      roleRef: { kind: 'ClusterRole', name: 'view' },
    },
  });
  assert.equal(status, 201);
}

/** Reads Secrets with each part of a request padded in turn. kube-apiserver writes `<` as six bytes. */
export async function sendPadded({ api }: Node): Promise<void> {
  const path = '/api/v1/namespaces/default/secrets/padded';
  const padding = '<'.repeat(400_000);
  await api.raw('GET', `${path}?a=${'&'.repeat(400_000)}`);
  await api.raw('GET', path + 'a'.repeat(800_000));
  for (const headers of [
    { 'User-Agent': padding },
    { 'X-Forwarded-For': Array.from({ length: 50_000 }, () => '192.0.2.1').join() },
    { 'Impersonate-User': padding },
    { 'Impersonate-User': 'bob', 'Impersonate-Group': padding },
    { 'Impersonate-User': 'bob', 'Impersonate-Extra-Scopes': padding },
  ] as Record<string, string>[])
    await api.raw('GET', path, { headers });
  // kube-apiserver repeats the ID in a header of its answer, which is too long for this client.
  await assert.rejects(
    api.raw('GET', path, { headers: { 'Audit-ID': randomUUID() + padding } }),
    /Header overflow/,
  );
}
