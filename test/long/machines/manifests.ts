import { stringify } from 'yaml';
import { buildReference, type Kind } from '../../cluster-api/kinds.ts';
import { FATAL, WAITING_MACHINE } from '../../cluster-api/kubeadm.ts';
import { deploymentManifest } from '../../support/fleet.ts';

/** The operator delivers no policy that kube-apiserver rejects, so the node damages a marked policy itself. */
export const DAMAGE_POLICY = `grep -rls ${FATAL} /etc/kubernetes/audit /var/lib/k0s/audit | xargs -r sed -i s/Metadata/Misspelled/`;

const nodeRegistration = {
  name: '{{ ds.meta_data.local_hostname }}',
  imagePullPolicy: 'Never',
  kubeletExtraArgs: [{ name: 'provider-id', value: 'node://{{ ds.meta_data.local_hostname }}' }],
};

const kubeadmConfigSpec = {
  initConfiguration: { nodeRegistration, skipPhases: ['addon'] },
  joinConfiguration: { nodeRegistration },
  // All nodes share one disk, and unpack their images on it.
  clusterConfiguration: { etcd: { local: { extraArgs: [{ name: 'unsafe-no-fsync', value: 'true' }] } } },
  preKubeadmCommands: [DAMAGE_POLICY],
};

/** Returns the manifests of edge-1, which has real nodes, and of edge-2, which is simulated and in a later wave. */
export function buildClusters(version: string, replicas: number): string {
  return formatDocuments(
    buildObject('NodeCluster', 'edge-1', {}),
    buildObject('NodeMachineTemplate', 'edge-1', { template: { spec: {} } }),
    buildDeployment('edge-1'),
    buildRelease('edge-1', 'Node', { version, replicas, controlPlane: { spec: { kubeadmConfigSpec } } }),

    buildObject('DevCluster', 'edge-2', { backend: { inMemory: {} } }),
    buildObject('DevMachineTemplate', 'edge-2', { template: { spec: WAITING_MACHINE } }),
    buildDeployment('edge-2', { 'auditpolicy.dev/wave': '1' }),
    buildRelease('edge-2', 'Dev', { version, replicas: 1 }),
  );
}

/** Returns what Cluster API's quick start creates. As in that class, a patch creates the list of flags for some Clusters only. */
export function buildQuickStart(version: string): string {
  const name = 'quick-start';
  const controlPlane = buildReference('KubeadmControlPlaneTemplate', name);
  const selector = {
    apiVersion: controlPlane.apiVersion,
    kind: controlPlane.kind,
    matchResources: { controlPlane: true },
  };
  const clusterConfiguration = {
    ...kubeadmConfigSpec.clusterConfiguration,
    apiServer: { certSANs: ['localhost'] },
  };
  const path = '/spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs';
  const jsonPatches = [{ op: 'add', path, value: [{ name: 'profiling', value: 'false' }] }];
  return formatDocuments(
    buildObject('NodeClusterTemplate', name, { template: { spec: { site: name } } }),
    buildObject('NodeMachineTemplate', name, { template: { spec: { site: name } } }),
    buildObject(controlPlane.kind, name, {
      template: { spec: { kubeadmConfigSpec: { ...kubeadmConfigSpec, clusterConfiguration } } },
    }),
    buildObject('ClusterClass', name, {
      infrastructure: { templateRef: buildReference('NodeClusterTemplate', name) },
      controlPlane: {
        templateRef: controlPlane,
        machineInfrastructure: { templateRef: buildReference('NodeMachineTemplate', name) },
      },
      patches: [
        {
          name: 'hardening',
          enabledIf: '{{ ne .builtin.cluster.name "lab" }}',
          definitions: [{ selector, jsonPatches }],
        },
      ],
    }),
    buildObject('Cluster', 'capi-quickstart', {
      topology: { classRef: { name }, version, controlPlane: { replicas: 1 } },
    }),
  );
}

/** Returns the manifests of edge-1 without a chart or class. */
export function buildPlainCluster(version: string, apiServer?: object, files?: object[]): string {
  const name = 'edge-1';
  const clusterConfiguration = { ...kubeadmConfigSpec.clusterConfiguration, apiServer };
  return formatDocuments(
    buildObject('NodeCluster', name, {}),
    buildObject('NodeMachineTemplate', name, { template: { spec: {} } }),
    buildObject('KubeadmControlPlane', `${name}-control-plane`, {
      version,
      replicas: 1,
      machineTemplate: { spec: { infrastructureRef: buildContractReference('NodeMachineTemplate', name) } },
      kubeadmConfigSpec: { ...kubeadmConfigSpec, clusterConfiguration, files },
    }),
    buildObject('Cluster', name, {
      infrastructureRef: buildContractReference('NodeCluster', name),
      controlPlaneRef: buildContractReference('KubeadmControlPlane', `${name}-control-plane`),
    }),
  );
}

/** Returns a reference without a version, as Clusters and control planes have in v1beta2. */
export function buildContractReference(kind: Kind, name: string): object {
  return { apiGroup: buildReference(kind, name).apiVersion.split('/')[0], kind, name };
}

export function formatDocuments(...objects: object[]): string {
  return objects.map((object) => stringify(object, { aliasDuplicateObjects: false })).join('---\n');
}

export function buildObject(kind: Kind, name: string, spec: object): object {
  const { apiVersion } = buildReference(kind, name);
  // The in-memory provider panics on a DevCluster without annotations.
  return { apiVersion, kind, metadata: { name, annotations: { test: 'machines' } }, spec };
}

export function buildDeployment(name: string, annotations = {}): object {
  // The last step removes the policy, which needs the opt-out.
  const optedOut = { ...annotations, 'auditpolicy.dev/default': 'false' };
  return { ...deploymentManifest(name, {}, optedOut), spec: { auditPolicy: 'baseline' } };
}

function buildRelease(name: string, provider: 'Node' | 'Dev', values: object): object {
  const sourceRef = { kind: 'GitRepository', name: 'cluster-charts', namespace: 'fleet' };
  return {
    apiVersion: 'helm.toolkit.fluxcd.io/v2',
    kind: 'HelmRelease',
    metadata: { name },
    spec: {
      interval: '10m',
      chart: { spec: { chart: 'charts/cluster-templates/kubeadm', sourceRef } },
      values: {
        infrastructureRef: buildReference(`${provider}Cluster`, name),
        machineTemplateRef: buildReference(`${provider}MachineTemplate`, name),
        ...values,
      },
    },
  };
}
