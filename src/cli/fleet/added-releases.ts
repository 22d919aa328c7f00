import { findCapiCluster } from '../../operator/controllers/cluster/find-cluster.ts';
import { formatList } from '../../text/format.ts';
import type { Manifests } from '../input/manifests.ts';
import type { Io } from '../io.ts';
import { printableLine } from '../output/terminal.ts';
import type { Fleet } from './read-fleet.ts';

/**
 * Puts the HelmReleases that the files would create into a fleet, and returns the keys of those that belong to a cluster. A HelmRelease
 * that exists stays as it is deployed.
 */
export function addNewReleases(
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
