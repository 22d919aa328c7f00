import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildReference } from '../../../cluster-api/kinds.ts';
import { REPO_ROOT } from '../../../control-plane/paths.ts';
import { deploymentManifest } from '../../../support/fleet.ts';
import { buildObject, DAMAGE_POLICY, formatDocuments } from '../../machines/manifests.ts';

/** Returns the manifests of a cluster without a policy. */
export function buildCluster(version: string, replicas: number): string {
  const name = 'edge-1';
  const k0sConfigSpec = {
    preInstalledK0s: true,
    k0s: { spec: { telemetry: { enabled: false } } },
    preK0sCommands: [DAMAGE_POLICY],
  };
  const values = {
    version,
    replicas,
    infrastructureRef: buildReference('NodeCluster', name),
    machineTemplateRef: buildReference('NodeMachineTemplate', name),
    controlPlane: { spec: { k0sConfigSpec } },
  };
  return formatDocuments(
    buildObject('NodeCluster', name, {}),
    buildObject('NodeMachineTemplate', name, { template: { spec: { site: name } } }),
    deploymentManifest(name, {}),
    {
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata: { name },
      spec: { interval: '10m', chartRef: { kind: 'HelmChart', name: 'k0s' }, values },
    },
  );
}

/** Returns a revision of the example's policy that ignores this user. */
export function buildPolicy(namespace: string, user: string): string {
  return readFileSync(join(REPO_ROOT, 'examples/gitops/policies/baseline.yaml'), 'utf8')
    .replace('namespace: fleet', `namespace: ${namespace}`)
    .replace('    rules:\n', `$&      - { level: None, users: [${namespace}, ${user}] }\n`);
}
