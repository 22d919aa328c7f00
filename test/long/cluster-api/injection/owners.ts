import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { resourcePath } from '../../../cluster-api/kinds.ts';
import { dig } from '../../../support/json.ts';
import { assertTrue, NODE_CONDITIONS } from '../cluster.ts';
import { until } from '../until.ts';
import type { Platform } from '../without-flux/platform.ts';
import { buildAuditedCluster, buildClassCluster, buildV1beta1Cluster } from './manifests.ts';

export const CLUSTERS = ['edge-1', 'edge-2', 'edge-3'] as const;
export const INJECTION = 'injection.enabled=true';
export const LABEL_COMMAND = 'kubectl label kubeadmcontrolplanes --all auditpolicy.dev/delivery=injection';

const CONTROL_PLANES = resourcePath('KubeadmControlPlane', 'default');
const APPLY =
  'kubectl apply -f edge-1.yaml; kubectl apply --server-side --field-manager=owner -f edge-2.yaml';
const APPLY_INTERVAL_MS = 5_000;

/** Creates the clusters, and waits for their Machines. Only edge-1 can have several. */
export async function createClusters(p: Platform, replicas: number): Promise<void> {
  p.files.write('edge-1.yaml', buildV1beta1Cluster(replicas));
  p.files.write('edge-2.yaml', buildAuditedCluster(await p.run('kubectl audit-policy generate baseline')));
  p.files.write('edge-3.yaml', buildClassCluster());
  await p.run(`${APPLY}; kubectl apply -f edge-3.yaml`);
  await waitForControlPlanes(p);
}

/** Waits until Cluster API has seen the current specs, and has no Machine to create, replace or delete. */
export function waitForControlPlanes(p: Platform): Promise<void> {
  return until(async () => {
    const controlPlanes = await p.api.list(CONTROL_PLANES);
    assert.equal(controlPlanes.length, CLUSTERS.length);
    for (const controlPlane of controlPlanes) {
      for (const type of NODE_CONDITIONS) assertTrue(controlPlane, type);
      for (const count of ['replicas', 'readyReplicas', 'upToDateReplicas'])
        assert.equal(controlPlane.status?.[count], controlPlane.spec?.replicas, count);
    }
  });
}

/** Returns the `kubeadmConfigSpec` of each cluster, in the order of CLUSTERS. */
export async function readConfigs(p: Platform): Promise<unknown[]> {
  return (await p.api.list(CONTROL_PLANES)).map(({ spec }) => spec?.kubeadmConfigSpec);
}

export async function listMachineNames(p: Platform): Promise<string[]> {
  return (await p.api.list(resourcePath('Machine', 'default'))).map(({ metadata }) => metadata.name);
}

/** Makes each owner write its control plane, and checks that no `kubeadmConfigSpec` changes. */
export async function assertOwnersChangeNothing(p: Platform): Promise<void> {
  const before = await readConfigs(p);
  await p.run(APPLY);
  // The topology controller writes only after a change. An annotation is a change that replaces no Machine.
  const write = randomUUID();
  await p.api.mergePatch(resourcePath('Cluster', 'default', 'edge-3'), {
    spec: { topology: { controlPlane: { metadata: { annotations: { write } } } } },
  });
  await until(async () =>
    assert.equal(dig(await p.api.list(CONTROL_PLANES), 2, 'metadata', 'annotations', 'write'), write),
  );
  assert.deepEqual(await readConfigs(p), before);
}

/** Repeats both applies during `action`. Each apply must succeed. */
export async function whileOwnersApply(p: Platform, action: () => Promise<void>): Promise<void> {
  let isDone = false;
  const keepApplying = async (): Promise<void> => {
    while (!isDone) {
      await p.run(APPLY);
      await sleep(APPLY_INTERVAL_MS);
    }
  };
  await Promise.all([keepApplying(), action().finally(() => (isDone = true))]);
}
