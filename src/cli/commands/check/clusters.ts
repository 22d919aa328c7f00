import { CLUSTER_DEPLOYMENTS, HELM_RELEASES } from '../../../api/kinds.ts';
import { listUnenrolled } from '../../../operator/controllers/unenrolled.ts';
import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import type { DeliveryTarget } from '../../../operator/plan/objects/target.ts';
import { assessCluster } from '../../../operator/plan/progress/assess.ts';
import { describeKcmConflict } from '../../../operator/plan/reports/cluster/problems.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import { count, formatList } from '../../../text/format.ts';
import { describeUnenrolled } from '../../fleet/state/enrolment.ts';
import { recommendDependency, warnAboutDependencies } from '../../fleet/warnings/flux-dependency.ts';
import { MAX_NAMES } from '../../fleet/names.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';
import type { Mode } from '../../fleet/state/cluster-state.ts';
import { determineMode } from '../../fleet/state/evaluate-cluster.ts';
import type { CrdChecks } from './definitions.ts';
import { failed, info, reportSkipped, warn, type Finding } from './finding.ts';
import { checkDelivery, checkTarget, findFluxTarget } from './targets.ts';

/** Cluster keys (`namespace/name`), grouped by mode. */
export type ClustersByMode = Record<Mode, string[]>;

/** Reports whether the operator or KCM manages each cluster's policy, and warns about clusters that get no policy. */
export function checkClusters(
  fleets: readonly Fleet[],
  { hasDeployments, hasReadyExpr, isReferencePruned }: CrdChecks,
  settings: PlanSettings,
  acceptsOldKcm: boolean,
): { findings: Finding[]; modes: ClustersByMode; deployments?: ClusterDeployment[] } {
  const modes: ClustersByMode = { writer: [], observer: [], kcm: [], impossible: [] };
  if (!hasDeployments)
    return { findings: [info('modes', 'clusters: none, because the CRD is not installed')], modes };
  const hidden = [CLUSTER_DEPLOYMENTS, HELM_RELEASES].find(({ plural }) =>
    fleets.some(({ unreadable }) => unreadable.includes(plural)),
  );
  if (hidden)
    return {
      findings: [reportSkipped('modes', 'clusters', `You cannot list ${hidden.plural}`, 'matters')],
      modes,
    };
  const missing: Finding[] = [];
  const blocked: Finding[] = [];
  const written: DeliveryTarget[] = [];
  for (const fleet of fleets)
    for (const observed of fleet.observeAllCached()) {
      const mode = determineMode(observed, isReferencePruned);
      modes[mode].push(observed.deployment.key);
      const conflict = mode === 'kcm' && describeKcmConflict(observed.deployment);
      if (conflict) blocked.push(warn('field-conflict', conflict));
      if (mode !== 'writer' || observed.deployment.deleting || observed.deployment.dryRun) continue;
      const cluster = assessCluster(observed, settings);
      const [noTarget, obstacle] = [checkTarget(cluster, fleet), checkDelivery(cluster)];
      const release = findFluxTarget(cluster, fleet);
      if (noTarget) missing.push(noTarget);
      else if (obstacle) blocked.push(obstacle);
      else if (release) written.push(release);
    }
  const deployments = fleets.flatMap(({ cache }) => cache.deployments.list());
  const releases = fleets.flatMap(({ cache }) => cache.helmReleases.list());
  const findings = [
    evaluateModes(deployments.length, missing.length, modes, acceptsOldKcm),
    ...missing,
    ...blocked,
    ...checkEnrolment(fleets, settings),
    ...[...warnAboutDependencies(releases), ...recommendDependency(written, hasReadyExpr)].map((warning) =>
      warn('flux-dependency', warning),
    ),
  ];
  return { findings, modes, deployments };
}

/** Gives the steps for only a few Clusters, because a new installation has enrolled none. */
function checkEnrolment(fleets: readonly Fleet[], settings: PlanSettings): Finding[] {
  const found = fleets.flatMap(({ cache }) =>
    listUnenrolled(cache).flatMap((each) => (each.isExempt ? [] : { ...each, cache })),
  );
  const warnings = found.slice(0, MAX_NAMES).map((each) => describeUnenrolled(each, each.cache, settings));
  const others = found.slice(MAX_NAMES).map(({ cluster }) => cluster.key);
  if (others.length > 0)
    warnings.push(
      `${count(others.length, 'more Cluster')} without a ClusterDeployment: ${formatList(others)}. For the steps, run "kubectl audit-policy status -A -o wide"`,
    );
  return warnings.map((warning) => warn('enrolment', warning));
}

function evaluateModes(
  total: number,
  withoutTarget: number,
  { writer, observer, kcm, impossible }: ClustersByMode,
  acceptsOldKcm: boolean,
): Finding {
  const throughKcm = kcm.length > 0 ? `${kcm.length} rolled out through KCM, ` : '';
  const missing = withoutTarget > 0 ? `${withoutTarget} without a target, ` : '';
  const message = `${count(total, 'cluster')}: ${writer.length - withoutTarget} written by the operator, ${observer.length} by KCM, ${throughKcm}${missing}${impossible.length} cannot reference a policy`;
  return impossible.length > 0 && !acceptsOldKcm ? failed('modes', message) : info('modes', message);
}
