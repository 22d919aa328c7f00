import { createHash } from 'node:crypto';

export type Json = Record<string, unknown>;

/**
 * Control-plane kinds. Most charts read `audit.policyRef`, and one cannot. For the last two kinds, the operator sees only the nodes: it
 * supports no served version of the first, and does not know the second at all.
 */
export type ControlPlaneKind =
  | 'K0sControlPlane'
  | 'K0smotronControlPlane'
  | 'KubeadmControlPlane'
  | 'RKE2ControlPlane'
  | 'AWSManagedControlPlane'
  | 'KamajiControlPlane'
  | 'OtherControlPlane';

/**
 * Returns the parts of a spec that a chart creates from `audit.policyRef` (docs/reference/cluster-charts.md). Without a hash,
 * there are none.
 */
export function buildAuditSpec(
  kind: ControlPlaneKind,
  cluster: string,
  hash: string | undefined,
  hasLog = true,
): Json {
  const configMap = `${cluster}-audit-policy`;
  const path = `/etc/audit/policy-${hash ?? ''}.yaml`;
  const flags = { 'audit-policy-file': path, ...(hasLog && { 'audit-log-path': '-' }) };
  const flag = hash === undefined ? {} : flags;
  const k0s = (extraArgs: Json) => ({
    apiVersion: 'k0s.k0sproject.io/v1beta1',
    kind: 'ClusterConfig',
    metadata: { name: 'k0s' },
    spec: { api: { extraArgs } },
  });
  switch (kind) {
    case 'K0sControlPlane': {
      const file = {
        path,
        permissions: '0644',
        contentFrom: { configMapRef: { name: configMap, key: 'policy' } },
      };
      return {
        k0sConfigSpec: { args: ['--enable-worker'], files: hash === undefined ? [] : [file], k0s: k0s(flag) },
      };
    }
    case 'K0smotronControlPlane': {
      const items = [{ key: 'policy', path: `policy-${hash ?? ''}.yaml` }];
      const mount = { path: '/etc/audit', configMap: { name: configMap, items } };
      return { mounts: hash === undefined ? [] : [mount], k0sConfig: k0s(flag) };
    }
    case 'KubeadmControlPlane': {
      const extraVolumes = [{ name: 'audit', hostPath: '/etc/audit', mountPath: '/etc/audit' }];
      const extraArgs = Object.entries(flags).map(([name, value]) => ({ name, value }));
      const apiServer = { extraArgs, extraVolumes };
      // Only the hash is known here, so the file comes from a Secret, whose content the operator does not compare.
      const files = [{ path, contentFrom: { secret: { name: configMap, key: 'policy' } } }];
      return hash === undefined ? {} : { kubeadmConfigSpec: { files, clusterConfiguration: { apiServer } } };
    }
    case 'RKE2ControlPlane': {
      const file = { path, contentFrom: { configMap: { name: configMap, key: 'policy' } } };
      const extraArgs = Object.entries(flags).map(([name, value]) => `${name}=${value}`);
      return {
        files: hash === undefined ? [] : [file],
        serverConfig: hash === undefined ? {} : { kubeAPIServer: { extraArgs } },
      };
    }
    case 'AWSManagedControlPlane':
    case 'KamajiControlPlane':
    case 'OtherControlPlane':
      return {};
  }
}

const infrastructureRef = {
  apiGroup: 'infrastructure.cluster.x-k8s.io',
  kind: 'AWSMachineTemplate',
  name: 'm',
};

/** The fields that each kind requires. */
const REQUIRED: Partial<Record<ControlPlaneKind, Json>> = {
  K0sControlPlane: { version: 'v1.35.2+k0s.0', machineTemplate: { infrastructureRef } },
  K0smotronControlPlane: { version: 'v1.35.2-k0s.0' },
  KubeadmControlPlane: { version: 'v1.35.2', machineTemplate: { spec: { infrastructureRef } } },
  RKE2ControlPlane: {
    version: 'v1.35.2+rke2r1',
    rolloutStrategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1 } },
    machineTemplate: { spec: { infrastructureRef } },
  },
};

/** Whether the stand-ins create a control-plane object of this kind. For other kinds, they create only the Cluster. */
export function hasObject(kind: ControlPlaneKind): boolean {
  return kind in REQUIRED;
}

/** Returns the spec that a chart gives a control plane. */
export function buildSpec(
  kind: ControlPlaneKind,
  cluster: string,
  replicas: number,
  hash: string | undefined,
): Json {
  return { replicas, ...REQUIRED[kind], ...buildAuditSpec(kind, cluster, hash) };
}

/** Returns the hash in the name of a spec's policy file. */
export function extractHash(spec: Json): string | undefined {
  return /policy-([^./"]+)\.yaml/.exec(JSON.stringify(spec))?.[1];
}

/** Returns the name of the StatefulSet that k0smotron creates for a Cluster. A long name is truncated and ends in part of its MD5 sum. */
export function statefulSetName(cluster: string): string {
  const name = `kmc-${cluster}`;
  return name.length <= 63
    ? name
    : `${name.slice(0, 57)}-${createHash('md5').update(name).digest('hex').slice(0, 5)}`;
}
