import { findCapiCluster } from '../../../operator/controllers/cluster/find-cluster.ts';
import { formatList } from '../../../text/format.ts';
import type { Manifests } from '../../input/manifests.ts';
import type { Io } from '../../io.ts';
import { printableLine } from '../../output/terminal.ts';
import type { Fleet } from '../read/read-fleet.ts';

/**
 * Puts the targets that the files would create into a fleet, and returns the keys of their clusters. A target that exists stays as it is
 * deployed.
 */
export function addNewTargets(fleet: Fleet, manifests: Manifests, io: Pick<Io, 'err'>): string[] {
  return [...addLabels(fleet, manifests), ...addReleases(fleet, manifests, io)];
}

function addLabels({ areControlPlanesHidden, cache, session }: Fleet, { injected }: Manifests): string[] {
  if (areControlPlanesHidden) return [];
  const added = injected
    .map(({ controlPlane }) => controlPlane)
    .filter(({ key }) => !cache.labelledControlPlanes.get(key));
  for (const controlPlane of added)
    cache.labelledControlPlanes.upsert({ ...controlPlane, labelledMs: session.clock.now() });
  return added.flatMap((controlPlane) => cache.listClustersOf(controlPlane)).map(({ key }) => key);
}

function addReleases(
  { cache, namespace, session }: Fleet,
  { deployments, helmReleases }: Manifests,
  io: Pick<Io, 'err'>,
): string[] {
  const added = [...helmReleases.values()].filter(
    (release) =>
      (namespace ?? release.namespace) === release.namespace && !cache.helmReleases.get(release.key),
  );
  // Assume that Flux can install the release. Otherwise its readiness would hide the waits that follow.
  for (const release of added)
    cache.helmReleases.upsert({ ...release, createdMs: session.clock.now(), settled: true });
  const keys = added
    .map(({ key }) => key)
    .filter((key) => deployments.get(key) ?? cache.deployments.get(key) ?? findCapiCluster(cache, key));
  if (keys.length > 0)
    io.err(
      `note: the files add HelmRelease ${printableLine(formatList(keys))}. This forecast covers only the policy, and cannot tell whether the chart itself replaces nodes. See "kubectl audit-policy docs adoption".\n`,
    );
  return keys;
}
