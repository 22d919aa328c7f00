import { at, getString } from '../../api/json.ts';
import type { ClusterStore } from '../controllers/cluster-store.ts';
import { readRunningVersion } from '../controllers/cluster/control-plane-reader.ts';
import { findCapiCluster } from '../controllers/cluster/observe.ts';
import type { KubeClient } from '../../framework/kube/client.ts';
import { isObserver } from '../plan/state/deployed-state.ts';
import { isReadableKind } from '../plan/state/control-plane.ts';
import type { ClusterDeployment } from '../plan/objects/cluster-deployment.ts';
import { determineTargetVersion, type TargetVersion } from '../plan/state/version.ts';
import { parseKubernetesVersion, type KubernetesVersion } from '../../policy/kubernetes-version.ts';
import type { PolicyCluster } from './version-warnings.ts';

/** The most control planes that one admission request reads. */
export const MAX_CONTROL_PLANE_READS = 50;
/** For all reads of a request together. The API server waits two seconds for the review of a ClusterDeployment. */
const READ_TIMEOUT_MS = 1_000;

export interface VersionReaderOptions {
  cache: ClusterStore;
  client: KubeClient;
  assumedVersion: KubernetesVersion;
}

/**
 * Returns the version that the operator checks a cluster's policy for. Only the leader follows control planes, and
 * every replica answers admission requests, so this reads the control plane itself.
 */
export async function readClusterVersion(
  { cache, client, assumedVersion }: VersionReaderOptions,
  deployment: ClusterDeployment,
  signal = AbortSignal.timeout(READ_TIMEOUT_MS),
): Promise<TargetVersion> {
  const cluster = findReadableCluster(cache, deployment);
  // Missing facts allow a request, so a late answer only leaves the version assumed.
  const runningVersion =
    cluster && (await readRunningVersion(client, cluster, signal).catch(() => undefined));
  const helmRelease = cache.helmReleases.get(deployment.key);
  return determineTargetVersion({ deployment, helmRelease, runningVersion }, assumedVersion);
}

/** Returns the clusters that reference a policy, with their versions. Reports need no request, so they come first. */
export function readPolicyClusters(options: VersionReaderOptions, policy: string): Promise<PolicyCluster[]> {
  const { cache, assumedVersion } = options;
  const signal = AbortSignal.timeout(READ_TIMEOUT_MS);
  let reads = 0;
  const findVersion = async (deployment: ClusterDeployment): Promise<TargetVersion> => {
    const reported = readReportedVersion(cache, deployment);
    if (reported !== undefined) return { version: reported, assumed: false };
    if (reads < MAX_CONTROL_PLANE_READS && findReadableCluster(cache, deployment) !== undefined) {
      reads += 1;
      return await readClusterVersion(options, deployment, signal);
    }
    return determineTargetVersion(
      { deployment, helmRelease: cache.helmReleases.get(deployment.key) },
      assumedVersion,
    );
  };
  return Promise.all(
    cache.deployments
      .byIndex('policy', policy)
      .filter(({ deleting }) => !deleting)
      .map(async (deployment) => ({
        name: deployment.name,
        isKcmManaged: isKcmManaged(cache, deployment),
        target: await findVersion(deployment),
      })),
  );
}

export function isKcmManaged(cache: ClusterStore, { key }: ClusterDeployment): boolean {
  const helmRelease = cache.helmReleases.get(key);
  return isObserver({ kcmPresent: cache.kcmPresent, ...(helmRelease ? { helmRelease } : {}) });
}

function findReadableCluster(cache: ClusterStore, { key }: ClusterDeployment) {
  const capiCluster = findCapiCluster(cache, key);
  return capiCluster !== undefined && isReadableKind({ capiCluster }) ? capiCluster : undefined;
}

function readReportedVersion(cache: ClusterStore, { key }: ClusterDeployment): KubernetesVersion | undefined {
  const status = cache.reports.get(key)?.status;
  if (at(status, 'kubernetesVersionAssumed') !== false) return undefined;
  return parseKubernetesVersion(getString(status, 'kubernetesVersion') ?? '');
}
