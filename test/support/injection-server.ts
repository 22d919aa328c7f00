import assert from 'node:assert/strict';
import { join } from 'node:path';
import { fetchUpstreamCrds } from '../control-plane/crds.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig } from './api.ts';
import { NAMESPACE, RELEASE } from './chart.ts';
import { eventually } from './eventually.ts';
import { createHelmRelease, type HelmRelease } from './helm-release.ts';
import { installCrdFiles } from './install-crds.ts';
import { createToken } from './namespace.ts';

export const INJECTED = 'auditpolicy.dev/injected';
export const INJECTION_LABELS = { 'auditpolicy.dev/delivery': 'injection' };
export const INJECTION_VALUES = {
  'injection.enabled': true,
  'crds.standaloneClusterDeployment': true,
  'webhook.enabled': false,
};
const API_VERSION = 'controlplane.cluster.x-k8s.io/v1beta2';

export const kubeadmControlPlanes = (namespace: string, name?: string) =>
  `/apis/${API_VERSION}/namespaces/${namespace}/kubeadmcontrolplanes${name ? `/${name}` : ''}`;

export function buildControlPlane(name: string, kubeadmConfigSpec?: object, metadata: object = {}) {
  const infrastructureRef = { apiGroup: 'example.com', kind: 'MachineTemplate', name };
  return {
    apiVersion: API_VERSION,
    kind: 'KubeadmControlPlane',
    metadata: { name, ...metadata },
    spec: {
      replicas: 3,
      version: 'v1.36.0',
      machineTemplate: { spec: { infrastructureRef } },
      kubeadmConfigSpec,
    },
  };
}

/** Starts an API server with the CRDs of Cluster API and Flux, and installs the chart with injection. No controller runs. */
export async function startInjectionServer(values: Parameters<HelmRelease['install']>[0] = INJECTION_VALUES) {
  const server = await startControlPlane();
  const admin = await apiFromKubeconfig(server.kubeconfig);
  for (const lock of ['crds.lock', 'crds-control-planes.lock'])
    await installCrdFiles(admin, await fetchUpstreamCrds(join(REPO_ROOT, 'test', lock)));
  const release = createHelmRelease(server.kubeconfig);
  await release.install(values);
  const operator = admin.as(await createToken(admin, NAMESPACE, RELEASE));
  await admin.create(
    kubeadmControlPlanes('default'),
    buildControlPlane('probe', undefined, { labels: INJECTION_LABELS }),
  );
  const probe = (annotations: object, api = operator) =>
    api.mergePatch(
      kubeadmControlPlanes('default', 'probe'),
      { metadata: { annotations } },
      { dryRun: true, fieldManager: RELEASE },
    );
  /** The API server loads each admission policy a moment after its creation. */
  const waitForPolicies = () =>
    eventually(async () => {
      await assert.rejects(probe({ a: 'b' }), /may change only/);
      await assert.rejects(probe({ [INJECTED]: '00000000 AA==' }, admin), /Only audit-policy-operator/);
      await probe({ [INJECTED]: '00000000 AA==' });
    });
  await waitForPolicies();
  const stop = () => {
    for (const api of [admin, operator]) api.close();
    return server.stop();
  };
  return { admin, operator, release, server, stop, waitForPolicies };
}

export type InjectionServer = Awaited<ReturnType<typeof startInjectionServer>>;
