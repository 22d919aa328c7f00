import { namespaced, type Resource } from '../../../api/kinds.ts';
import { CONTROL_PLANE_GROUP } from '../../../api/names.ts';
import type { ApiServerConfig } from './api-server/config.ts';
import { readK0sApiServer, readK0smotronApiServer } from './api-server/k0s.ts';
import { readKamajiApiServer } from './api-server/kamaji.ts';
import { readKubeadmApiServer } from './api-server/kubeadm.ts';
import { readRke2ApiServer } from './api-server/rke2.ts';

/** The provider-specific behaviour of one control-plane kind. */
export interface ControlPlaneKind {
  /**
   * - `machines`: the control plane runs on dedicated nodes, together with etcd.
   * - `hosted`: the control plane runs as pods, which can be replaced without touching etcd.
   * - `managed`: a cloud provider configures the API servers, so a policy cannot be delivered.
   */
  runs: 'machines' | 'hosted' | 'managed';
  /**
   * True if rolling a control plane with one node, or an even number of nodes, can destroy etcd for good. Such a rollout requires the
   * user's approval (ADR 14). Only k0s is known to fail in this way.
   */
  canLoseEtcd: boolean;
  /** True if deleting a Machine without a Node leaves a stale etcd member behind. etcd rejects new members until it is removed. */
  leavesEtcdMember?: true;
  /** True if the provider itself deletes such a Machine at a revert, so that the etcd guard covers control planes of every size. */
  leavesEtcdMemberAtRevert?: true;
  /** Describes where the audit policy is configured in this kind's spec. Unset for kinds that the operator does not read. */
  audit?: AuditLayout;
}

interface AuditLayout {
  /** The supported API versions, newest first. */
  versions: readonly [string, ...string[]];
  readApiServer: (spec: unknown) => ApiServerConfig;
  /** How to determine which policy the nodes are running (see nodes.ts). Unset if the provider does not expose this information. */
  nodes?: 'conditions' | 'conditionsAndMachines' | 'machines' | 'statefulSet';
}

const MANAGED: ControlPlaneKind = { runs: 'managed', canLoseEtcd: false };

/**
 * The known control-plane kinds, which `test/states/rows/control-planes.ts` exercises. Document a new kind in docs/control-planes.md. If it
 * has `audit`, also add it to config/rbac/role.yaml and the chart's rbac.yaml.
 */
const KINDS: Readonly<Record<string, ControlPlaneKind>> = {
  K0sControlPlane: {
    runs: 'machines',
    canLoseEtcd: true,
    // k0smotron removes only members that have an EtcdMember object, which k0s creates after its API server has started.
    // https://github.com/k0sproject/k0smotron/issues/991
    leavesEtcdMember: true,
    audit: {
      versions: ['v1beta2', 'v1beta1'],
      readApiServer: readK0sApiServer,
      nodes: 'machines',
    },
  },
  K0smotronControlPlane: {
    runs: 'hosted',
    canLoseEtcd: false,
    audit: {
      versions: ['v1beta2', 'v1beta1'],
      readApiServer: readK0smotronApiServer,
      nodes: 'statefulSet',
    },
  },
  KubeadmControlPlane: {
    runs: 'machines',
    canLoseEtcd: false,
    audit: {
      versions: ['v1beta2', 'v1beta1'],
      readApiServer: readKubeadmApiServer,
      nodes: 'conditions',
    },
  },
  RKE2ControlPlane: {
    runs: 'machines',
    canLoseEtcd: false,
    // https://github.com/rancher/cluster-api-provider-rke2/blob/c8a3286ad22366f17faaab9c8fefb7eb80c52221/pkg/rke2/workload_cluster_etcd.go#L40
    leavesEtcdMember: true,
    leavesEtcdMemberAtRevert: true,
    audit: {
      versions: ['v1beta2', 'v1beta1', 'v1alpha1'],
      readApiServer: readRke2ApiServer,
      nodes: 'conditionsAndMachines',
    },
  },
  KamajiControlPlane: {
    runs: 'hosted',
    canLoseEtcd: false,
    audit: {
      versions: ['v1alpha2', 'v1alpha1'],
      readApiServer: readKamajiApiServer,
    },
  },
  AWSManagedControlPlane: MANAGED,
  AzureManagedControlPlane: MANAGED,
  AzureASOManagedControlPlane: MANAGED,
  GCPManagedControlPlane: MANAGED,
  AROControlPlane: MANAGED,
  ROSAControlPlane: MANAGED,
};

export const SUPPORTED_KINDS: readonly string[] = Object.keys(KINDS).filter(
  (kind) => KINDS[kind]?.audit !== undefined,
);

export function findControlPlaneKind(kind: string): ControlPlaneKind | undefined {
  if (Object.hasOwn(KINDS, kind)) return KINDS[kind];
  // Other cloud providers follow the same naming convention.
  return kind.endsWith('ManagedControlPlane') ? MANAGED : undefined;
}

/**
 * Returns the kind's resource in each supported API version, newest first. All providers form the plural by appending "s".
 * @throws Error if the operator does not read the kind
 */
export function getControlPlaneVersions(kind: string): readonly [Resource, ...Resource[]] {
  const { audit } = findControlPlaneKind(kind) ?? {};
  if (audit === undefined) throw new Error(`${kind}: its audit policy is unknown`);
  const resource = (version: string) =>
    namespaced(`${CONTROL_PLANE_GROUP}/${version}`, `${kind.toLowerCase()}s`, kind);
  const [newest, ...older] = audit.versions;
  return [resource(newest), ...older.map(resource)];
}
