import { stringify } from 'yaml';
import { buildReference, type Kind } from '../../cluster-api/kinds.ts';
import { WAITING_MACHINE } from '../../cluster-api/kubeadm.ts';
import type { Manifest } from '../../support/chart.ts';

/** Manifests of kubeadm clusters whose authors know nothing of the operator. */

export const VERSIONS = ['v1beta1', 'v1beta2'] as const;
export const SHAPES = ['bare', 'files', 'audited'] as const;
export const INJECTION_LABEL = { 'auditpolicy.dev/delivery': 'injection' };
export const MOTD = '/etc/motd';

export interface Blueprint {
  readonly name: string;
  /** Defaults to `fleet`. Cluster API would add it to a v1beta1 reference, which Argo CD reports as drift. */
  readonly namespace?: string;
  readonly version: (typeof VERSIONS)[number];
  /** `bare` has neither files nor `initConfiguration`. `audited` has its own policy and kubeadm patch. */
  readonly shape: (typeof SHAPES)[number];
  readonly labels?: Readonly<Record<string, string>>;
  /** The content of the owner's file `MOTD`. */
  readonly motd?: string;
}

export function formatManifests(manifests: readonly object[]): string {
  return manifests.map((each) => stringify(each, { aliasDuplicateObjects: false })).join('---\n');
}

export function buildCluster(blueprint: Blueprint): Manifest[] {
  const { name } = blueprint;
  return [
    {
      ...buildObject('DevCluster', name, { backend: { inMemory: {} } }),
      // The in-memory provider panics if a DevCluster has no annotation.
      metadata: { name, annotations: { backend: 'in-memory' } },
    },
    buildObject('DevMachineTemplate', name, { template: { spec: WAITING_MACHINE } }),
    buildControlPlane(blueprint),
    buildObject('Cluster', name, {
      infrastructureRef: buildGroupReference('DevCluster', name),
      controlPlaneRef: buildGroupReference('KubeadmControlPlane', name),
    }),
  ];
}

export function buildControlPlane(blueprint: Blueprint): Manifest {
  const { name, namespace = 'fleet', version, labels } = blueprint;
  const machineTemplate =
    version === 'v1beta1'
      ? { infrastructureRef: { ...buildReference('DevMachineTemplate', name), namespace } }
      : { spec: { infrastructureRef: buildGroupReference('DevMachineTemplate', name) } };
  return {
    apiVersion: `controlplane.cluster.x-k8s.io/${version}`,
    kind: 'KubeadmControlPlane',
    metadata: { name, labels },
    spec: { version: 'v1.34.0', replicas: 1, machineTemplate, kubeadmConfigSpec: buildConfig(blueprint) },
  };
}

/** Returns a Cluster with a class of its own. Templates are immutable, so an edit gives the control plane's template a new name. */
export function buildClusterWithClass(blueprint: Blueprint): Manifest[] {
  const { name, version, labels, motd = 'first' } = blueprint;
  const apiVersion = `controlplane.cluster.x-k8s.io/${version}`;
  const templateRef = { ...buildReference('KubeadmControlPlaneTemplate', `${name}-${motd}`), apiVersion };
  const template = { spec: { kubeadmConfigSpec: buildConfig(blueprint) } };
  return [
    buildObject('DevClusterTemplate', name, { template: { spec: { backend: { inMemory: {} } } } }),
    buildObject('DevMachineTemplate', name, { template: { spec: WAITING_MACHINE } }),
    { ...buildObject(templateRef.kind, templateRef.name, { template }), apiVersion },
    buildObject('ClusterClass', name, {
      infrastructure: { templateRef: buildReference('DevClusterTemplate', name) },
      controlPlane: {
        metadata: { labels },
        naming: { template: name },
        templateRef,
        machineInfrastructure: { templateRef: buildReference('DevMachineTemplate', name) },
      },
    }),
    buildObject('Cluster', name, { topology: { classRef: { name }, version: 'v1.34.0' } }),
  ];
}

function buildConfig({ version, shape, motd = 'first' }: Blueprint): object {
  if (shape === 'bare') return { preKubeadmCommands: ['date'] };
  const files = [{ path: MOTD, content: motd }];
  const node = { nodeRegistration: { criSocket: 'unix:///run/containerd/containerd.sock' } };
  if (shape === 'files') return { files, initConfiguration: node, joinConfiguration: node };

  // The flags are not sorted, because a conversion through v1beta1 would sort them.
  const flags = { profiling: 'false', 'audit-policy-file': '/etc/audit/own.yaml', 'audit-log-path': '-' };
  const extraArgs =
    version === 'v1beta1' ? flags : Object.entries(flags).map(([name, value]) => ({ name, value }));
  const extraVolumes = [{ name: 'audit', hostPath: '/etc/audit', mountPath: '/etc/audit' }];
  const patched = { ...node, patches: { directory: '/etc/patches' } };
  return {
    files: [
      ...files,
      { path: flags['audit-policy-file'], content: 'rules: [{level: Metadata}]' },
      { path: '/etc/patches/etcd.yaml', content: 'metadata: {labels: {own: patch}}' },
    ],
    clusterConfiguration: { apiServer: { extraArgs, extraVolumes } },
    initConfiguration: patched,
    joinConfiguration: patched,
  };
}

function buildObject(kind: Kind, name: string, spec: object): Manifest {
  return { apiVersion: buildReference(kind, name).apiVersion, kind, metadata: { name }, spec };
}

function buildGroupReference(kind: Kind, name: string): object {
  return { apiGroup: buildReference(kind, name).apiVersion.split('/')[0], kind, name };
}
