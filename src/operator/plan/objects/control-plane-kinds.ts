import { namespaced, type Resource } from '../../../api/kinds.ts';
import { getList, getString } from '../../../api/json.ts';
import { CONTROL_PLANE_GROUP } from '../../../api/names.ts';

/** A kind of control plane, and all that distinguishes it from the others. */
export interface ControlPlaneKind {
  /**
   * - `machines`: on nodes of its own, with etcd
   * - `hosted`: as pods, whose etcd is not touched when they change
   * - `managed`: by a provider that configures the API servers itself, so no policy can be delivered
   */
  runs: 'machines' | 'hosted' | 'managed';
  /**
   * Whether the provider can lose etcd for good when it replaces the machines of one node, or of an even number. Such a change needs
   * consent (ADR 14). Only failures of k0s are known.
   */
  canLoseEtcd: boolean;
  /**
   * Whether the etcd member of a Machine without a Node outlives that Machine. etcd then rejects the next member as long as the dead one
   * is listed.
   */
  leavesEtcdMember?: true;
  /** How to read its audit policy; absent when the operator reads no such object. */
  audit?: AuditLayout;
}

interface AuditLayout {
  /** The API versions that the operator can read, newest first. */
  versions: readonly [string, ...string[]];
  /** Where the spec has the flags of kube-apiserver. */
  flags: readonly string[];
  /** Whether a file or a mount of the spec provides this path. */
  files: (spec: unknown, path: string) => boolean;
  /** Where the provider shows which policy its nodes run (nodes.ts); absent if it does not. */
  nodes?: 'conditions' | 'conditionsAndMachines' | 'machines' | 'statefulSet';
}

const K0S_FLAGS = ['spec', 'api', 'extraArgs'];
const MANAGED: ControlPlaneKind = { runs: 'managed', canLoseEtcd: false };

/**
 * All kinds. Add a new one also to config/rbac/role.yaml and the chart's rbac.yaml, which name those with `audit`, and to
 * docs/control-planes.md. `test/states/rows/control-planes.ts` plays them.
 */
const KINDS: Readonly<Record<string, ControlPlaneKind>> = {
  K0sControlPlane: {
    runs: 'machines',
    canLoseEtcd: true,
    audit: {
      versions: ['v1beta2', 'v1beta1'],
      flags: ['k0sConfigSpec', 'k0s', ...K0S_FLAGS],
      files: (spec, path) => hasFile(getList(spec, 'k0sConfigSpec', 'files'), path),
      nodes: 'machines',
    },
  },
  K0smotronControlPlane: {
    runs: 'hosted',
    canLoseEtcd: false,
    audit: {
      versions: ['v1beta2', 'v1beta1'],
      flags: ['k0sConfig', ...K0S_FLAGS],
      files: (spec, path) =>
        getList(spec, 'mounts').some((mount) => mountsFile(getString(mount, 'path'), mount, path)),
      nodes: 'statefulSet',
    },
  },
  KubeadmControlPlane: {
    runs: 'machines',
    canLoseEtcd: false,
    audit: {
      versions: ['v1beta2', 'v1beta1'],
      flags: ['kubeadmConfigSpec', 'clusterConfiguration', 'apiServer', 'extraArgs'],
      files: (spec, path) => {
        const volumes = getList(
          spec,
          'kubeadmConfigSpec',
          'clusterConfiguration',
          'apiServer',
          'extraVolumes',
        );
        const onHost = volumes.flatMap((volume) => {
          const mountPath = getString(volume, 'mountPath') ?? '';
          const hostPath = getString(volume, 'hostPath') ?? '';
          if (path === mountPath) return [hostPath];
          if (!isInDirectory(path, mountPath)) return [];
          return [`${hostPath}/${path.slice(mountPath.length)}`.replace(/\/+/g, '/')];
        });
        return onHost.some((each) => hasFile(getList(spec, 'kubeadmConfigSpec', 'files'), each));
      },
      nodes: 'conditions',
    },
  },
  RKE2ControlPlane: {
    runs: 'machines',
    canLoseEtcd: false,
    // https://github.com/rancher/cluster-api-provider-rke2/blob/c8a3286ad22366f17faaab9c8fefb7eb80c52221/pkg/rke2/workload_cluster_etcd.go#L40
    leavesEtcdMember: true,
    audit: {
      versions: ['v1beta2', 'v1beta1', 'v1alpha1'],
      flags: ['serverConfig', 'kubeAPIServer', 'extraArgs'],
      // RKE2 itself mounts every file that a flag names.
      files: (spec, path) => hasFile(getList(spec, 'files'), path),
      nodes: 'conditionsAndMachines',
    },
  },
  KamajiControlPlane: {
    runs: 'hosted',
    canLoseEtcd: false,
    audit: {
      versions: ['v1alpha2', 'v1alpha1'],
      flags: ['apiServer', 'extraArgs'],
      files: (spec, path) =>
        getList(spec, 'apiServer', 'extraVolumeMounts').some((mount) => {
          const volume = getList(spec, 'deployment', 'extraVolumes').find(
            (each) => getString(each, 'name') === getString(mount, 'name'),
          );
          return mountsFile(getString(mount, 'mountPath'), volume, path);
        }),
    },
  },
  AWSManagedControlPlane: MANAGED,
  AzureManagedControlPlane: MANAGED,
  AzureASOManagedControlPlane: MANAGED,
  GCPManagedControlPlane: MANAGED,
  AROControlPlane: MANAGED,
  ROSAControlPlane: MANAGED,
};

/** The kinds that the operator reads. */
export const SUPPORTED_KINDS: readonly string[] = Object.keys(KINDS).filter(
  (kind) => KINDS[kind]?.audit !== undefined,
);

/** Returns the row of a kind; undefined if the operator does not know it. */
export function findControlPlaneKind(kind: string): ControlPlaneKind | undefined {
  if (Object.hasOwn(KINDS, kind)) return KINDS[kind];
  // The providers of further clouds follow this convention, too.
  return kind.endsWith('ManagedControlPlane') ? MANAGED : undefined;
}

/**
 * Returns a kind in the API versions that the operator can read, newest first. All providers build the plural in the same way.
 * @throws Error for a kind that the operator does not read
 */
export function getControlPlaneVersions(kind: string): readonly [Resource, ...Resource[]] {
  const { audit } = findControlPlaneKind(kind) ?? {};
  if (audit === undefined) throw new Error(`${kind}: its audit policy is unknown`);
  const resource = (version: string) =>
    namespaced(`${CONTROL_PLANE_GROUP}/${version}`, `${kind.toLowerCase()}s`, kind);
  const [newest, ...older] = audit.versions;
  return [resource(newest), ...older.map(resource)];
}

function hasFile(files: readonly unknown[], path: string): boolean {
  return files.some((file) => getString(file, 'path') === path);
}

/** Reports whether a volume that is mounted at `directory` has the file: the keys of its items name the files. */
export function mountsFile(directory: string | undefined, volume: unknown, path: string): boolean {
  if (directory === undefined || !isInDirectory(path, directory)) return false;
  const file = path.slice(directory.length).replace(/^\/+/, '');
  return ['configMap', 'secret'].some((source) =>
    getList(volume, source, 'items').some((item) => getString(item, 'path') === file),
  );
}

function isInDirectory(path: string, directory: string): boolean {
  return directory !== '' && path.startsWith(directory.endsWith('/') ? directory : `${directory}/`);
}
