import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readConditions } from '../../src/api/condition.ts';
import { fetchUpstreamCrds } from '../control-plane/crds.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig, type Api, type KubeObject } from './api.ts';
import { ControlPlanes, installControlPlaneCrds } from './control-planes.ts';
import { eventually } from './eventually.ts';
import { FaultProxy, type ProxiedRequest } from './fault-proxy/index.ts';
import { DISPOSABLE_LOG, deploymentManifest, fleet, METADATA_RULES } from './fleet.ts';
import { createFluxStandIn } from './flux-stand-in.ts';
import { installCrdFiles, installCrds } from './install-crds.ts';
import { auditPolicies, capiClusters, clusterDeployments, namespaces, secrets } from './kinds.ts';
import { startOperator } from './operator.ts';

export const COPIED_POLICY = 'baseline';
/** The URL that only the second revision mentions. */
export const EDITED_URL = '/edited';
const KINDS = ['KubeadmControlPlane', 'K0sControlPlane'] as const;

/**
 * Starts an API server on which each namespace has one cluster and a copy of one policy. All clusters have finished the rollout of an edit,
 * and the operator has stopped.
 */
export async function startCopiedFleet(size: number) {
  const server = await startControlPlane();
  const api = await apiFromKubeconfig(server.kubeconfig);
  const proxy = await FaultProxy.start(server.kubeconfig);
  const names = Array.from({ length: size }, (_, index) => `team-${index}`);
  const stop = async () => {
    await proxy.close();
    api.close();
    await server.stop();
  };
  try {
    await installCrds(api);
    await installControlPlaneCrds(api);
    await rollOutEdit(api, server.kubeconfig, names);
  } catch (error) {
    await stop();
    throw error;
  }
  /** Returns the result of a command that connects through the proxy, and its requests. */
  const record = async <T>(
    run: (kubeconfig: string) => Promise<T>,
  ): Promise<T & { requests: ProxiedRequest[] }> => {
    const first = proxy.requests.length;
    return { ...(await run(proxy.kubeconfig)), requests: proxy.requests.slice(first) };
  };
  return { api, namespaces: names, proxy, record, stop };
}

export type CopiedFleet = Awaited<ReturnType<typeof startCopiedFleet>>;

/** Labels each cluster for shipping. The management cluster stands in for each workload cluster. */
export async function enableShipping({ api, namespaces: names, proxy }: CopiedFleet): Promise<void> {
  await installCrdFiles(api, await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-shipping.lock')));
  const value = await readFile(proxy.kubeconfig, 'base64');
  for (const namespace of names) {
    await api.create(secrets(namespace), { metadata: { name: 'edge-kubeconfig' }, data: { value } });
    await api.mergePatch(capiClusters(namespace, 'edge'), {
      metadata: { labels: { 'auditpolicy.dev/shipping': 'enabled' } },
    });
  }
}

async function rollOutEdit(api: Api, kubeconfig: string, names: readonly string[]): Promise<void> {
  const getKind = (namespace: string) => KINDS[names.indexOf(namespace) % KINDS.length]!;
  for (const namespace of names) {
    await api.create(namespaces(), { metadata: { name: namespace } });
    await fleet(api, namespace).createPolicy(COPIED_POLICY);
    await fleet(api, namespace).createRelease('edge');
    await new ControlPlanes(api, namespace).create('edge', getKind(namespace));
    await api.create(
      clusterDeployments(namespace),
      deploymentManifest('edge', { auditPolicy: COPIED_POLICY }, DISPOSABLE_LOG),
    );
  }
  // All clusters change together, so a fixed interval would overload the API server of a large fleet.
  const settings = { canary: false, maxConcurrentChanges: 0, pollIntervalMs: 50 * names.length };
  const operator = startOperator({ namespace: 'default', isEverywhere: true, kubeconfig, settings });
  const flux = createFluxStandIn(api).run({
    upgrade: async (release: KubeObject) => {
      const { name, namespace = '' } = release.metadata;
      const planes = new ControlPlanes(api, namespace);
      await planes.followValues(name, getKind(namespace), release);
      await planes.setRolledOut(name, getKind(namespace), true);
    },
  });
  try {
    await waitUntilRolledOut(api, names);
    const rules = [{ level: 'None', nonResourceURLs: [EDITED_URL] }, ...METADATA_RULES];
    for (const namespace of names) await fleet(api, namespace).editPolicy(COPIED_POLICY, rules);
    await waitUntilRolledOut(api, names);
  } finally {
    await flux.stop();
    await operator.stop();
  }
}

async function waitUntilRolledOut(api: Api, names: readonly string[]): Promise<void> {
  for (const namespace of names)
    await eventually(
      async () => {
        const { metadata, status } = await api.get(auditPolicies(namespace, COPIED_POLICY));
        assert.equal(status?.observedGeneration, metadata.generation);
        const [condition] = readConditions(await fleet(api, namespace).deployment('edge'));
        assert.equal(condition?.reason, 'Succeeded', condition?.message);
        assert.ok(condition.message.includes(String(status?.hash)));
      },
      { timeoutMs: 30_000 + 1000 * names.length },
    );
}
