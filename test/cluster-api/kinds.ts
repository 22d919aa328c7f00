/** The API version and plural of each kind that the Cluster API tests read or write. */
const KINDS = {
  Cluster: ['cluster.x-k8s.io/v1beta2', 'clusters'],
  ClusterClass: ['cluster.x-k8s.io/v1beta2', 'clusterclasses'],
  Machine: ['cluster.x-k8s.io/v1beta2', 'machines'],
  MachineHealthCheck: ['cluster.x-k8s.io/v1beta2', 'machinehealthchecks'],
  KubeadmControlPlane: ['controlplane.cluster.x-k8s.io/v1beta2', 'kubeadmcontrolplanes'],
  KubeadmControlPlaneTemplate: ['controlplane.cluster.x-k8s.io/v1beta2', 'kubeadmcontrolplanetemplates'],
  RKE2ControlPlane: ['controlplane.cluster.x-k8s.io/v1beta2', 'rke2controlplanes'],
  RKE2ControlPlaneTemplate: ['controlplane.cluster.x-k8s.io/v1beta2', 'rke2controlplanetemplates'],
  DevCluster: ['infrastructure.cluster.x-k8s.io/v1beta2', 'devclusters'],
  DevClusterTemplate: ['infrastructure.cluster.x-k8s.io/v1beta2', 'devclustertemplates'],
  DevMachine: ['infrastructure.cluster.x-k8s.io/v1beta2', 'devmachines'],
  DevMachineTemplate: ['infrastructure.cluster.x-k8s.io/v1beta2', 'devmachinetemplates'],
  NodeCluster: ['infrastructure.cluster.x-k8s.io/v1beta2', 'nodeclusters'],
  NodeClusterTemplate: ['infrastructure.cluster.x-k8s.io/v1beta2', 'nodeclustertemplates'],
  NodeMachine: ['infrastructure.cluster.x-k8s.io/v1beta2', 'nodemachines'],
  NodeMachineTemplate: ['infrastructure.cluster.x-k8s.io/v1beta2', 'nodemachinetemplates'],
} as const;

export type Kind = keyof typeof KINDS;

export interface Reference {
  apiVersion: string;
  kind: Kind;
  name: string;
}

/** Returns the API path of an object, or of the collection if there is no name. */
export function resourcePath(kind: Kind, namespace: string, name?: string): string {
  const [apiVersion, plural] = KINDS[kind];
  return `/apis/${apiVersion}/namespaces/${namespace}/${plural}${name === undefined ? '' : `/${name}`}`;
}

export function buildReference(kind: Kind, name: string): Reference {
  return { apiVersion: KINDS[kind][0], kind, name };
}
