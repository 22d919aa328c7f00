import { buildReference } from '../../../cluster-api/kinds.ts';
import { WAITING_MACHINE } from '../../../cluster-api/kubeadm.ts';
import { buildContractReference, buildObject, formatDocuments } from '../../machines/manifests.ts';
import { MACHINE_TEMPLATE } from '../fleet.ts';
import { OLD_PATH, VERSION, VOLUMES } from '../migrate/starting-point.ts';

/** The manifests of three owners, none of whom knows about the operator. Each has `files`, so each write would drop the injected files. */

export const OWN_LOG = '/var/log/apiserver/audit.log';

const IN_MEMORY = { backend: { inMemory: {} } };
const PROFILING = { name: 'profiling', value: 'false' };
const MOTD = { path: '/etc/motd', content: 'hello' };

/** edge-1 uses v1beta1. It has no auditing, and neither `initConfiguration` nor `joinConfiguration`. */
export function buildV1beta1Cluster(replicas: number): string {
  const controlPlane = buildObject('KubeadmControlPlane', 'edge-1-control-plane', {
    version: VERSION,
    replicas,
    machineTemplate: { infrastructureRef: MACHINE_TEMPLATE },
    kubeadmConfigSpec: {
      files: [MOTD],
      clusterConfiguration: { apiServer: { extraArgs: { profiling: 'false', 'anonymous-auth': 'true' } } },
    },
  });
  return formatDocuments(
    buildObject(MACHINE_TEMPLATE.kind, MACHINE_TEMPLATE.name, { template: { spec: WAITING_MACHINE } }),
    ...buildCluster('edge-1'),
    { ...controlPlane, apiVersion: 'controlplane.cluster.x-k8s.io/v1beta1' },
  );
}

/** edge-2 has its own policy and log, and sets a flag with its own kubeadm patch. */
export function buildAuditedCluster(policy: string): string {
  const patches = { directory: '/etc/kubernetes/patches' };
  const patch = '- {op: add, path: /spec/containers/0/command/-, value: --profiling=false}';
  const extraArgs = [
    { name: 'audit-log-path', value: OWN_LOG },
    { name: 'audit-policy-file', value: OLD_PATH },
  ];
  return formatDocuments(
    ...buildCluster('edge-2'),
    buildObject('KubeadmControlPlane', 'edge-2-control-plane', {
      version: VERSION,
      replicas: 1,
      machineTemplate: {
        spec: { infrastructureRef: buildContractReference(MACHINE_TEMPLATE.kind, MACHINE_TEMPLATE.name) },
      },
      kubeadmConfigSpec: {
        files: [
          { path: OLD_PATH, content: policy },
          { path: `${patches.directory}/kube-apiserver0+json.yaml`, content: patch },
        ],
        clusterConfiguration: { apiServer: { extraArgs, extraVolumes: VOLUMES } },
        initConfiguration: { patches },
        joinConfiguration: { patches },
      },
    }),
  );
}

/** edge-3 has a class without patches. */
export function buildClassCluster(): string {
  const name = 'vendor';
  const kubeadmConfigSpec = {
    files: [MOTD],
    clusterConfiguration: { apiServer: { extraArgs: [PROFILING] } },
  };
  return formatDocuments(
    buildObject('DevClusterTemplate', name, { template: { spec: IN_MEMORY } }),
    buildObject('DevMachineTemplate', name, { template: { spec: WAITING_MACHINE } }),
    buildObject('KubeadmControlPlaneTemplate', name, { template: { spec: { kubeadmConfigSpec } } }),
    buildObject('ClusterClass', name, {
      infrastructure: { templateRef: buildReference('DevClusterTemplate', name) },
      controlPlane: {
        templateRef: buildReference('KubeadmControlPlaneTemplate', name),
        machineInfrastructure: { templateRef: buildReference('DevMachineTemplate', name) },
      },
    }),
    buildObject('Cluster', 'edge-3', {
      topology: { classRef: { name }, version: VERSION, controlPlane: { replicas: 1 } },
    }),
  );
}

function buildCluster(name: string): object[] {
  return [
    buildObject('DevCluster', name, IN_MEMORY),
    buildObject('Cluster', name, {
      infrastructureRef: buildContractReference('DevCluster', name),
      controlPlaneRef: buildContractReference('KubeadmControlPlane', `${name}-control-plane`),
    }),
  ];
}
