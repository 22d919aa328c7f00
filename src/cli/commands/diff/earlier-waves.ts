import { getDesiredHash } from '../../../operator/plan/facts/deployed-state.ts';
import { deriveFacts } from '../../../operator/plan/facts/facts.ts';
import { findKind } from '../../../operator/plan/facts/kind.ts';
import type { Observed, PlanSettings } from '../../../operator/plan/types.ts';
import { findClosestCandidates } from '../../fleet/canary-wave.ts';
import type { FleetForecast } from '../../fleet/fleet-state.ts';
import { forecastImpact } from '../../fleet/forecast.ts';
import { listNames } from '../../fleet/names.ts';
import { sharesRollouts } from '../../fleet/wave-warnings.ts';

/** Returns the clusters up to this wave whose rollouts are ordered together with those of `own`. */
export function listUpToWave(
  wave: number,
  own: Observed,
  { all }: FleetForecast,
  settings: PlanSettings,
): Observed[] {
  return all.filter(
    ({ deployment }) => deployment.wave <= wave && sharesRollouts(deployment, own.deployment, settings),
  );
}

/** Names the clusters that are closest to testing the revision of `own`, each with its obstacle. */
export function describeObstacles(
  clusters: readonly Observed[],
  own: Observed,
  settings: PlanSettings,
): string {
  const closest = findClosestCandidates(clusters.map(toCandidate), toCandidate(own));
  return listNames(
    closest.map(
      ({ candidate: { name, namespace, observed }, obstacle = findReason(observed, settings) }) => ({
        namespace,
        name: obstacle ? `${name} (${obstacle})` : name,
      }),
    ),
    true,
  );
}

function toCandidate(observed: Observed) {
  const facts = deriveFacts(observed);
  const { name, namespace } = observed.deployment;
  const kind = facts.isInstalled ? (findKind(facts) ?? '') : undefined;
  return { name, namespace, kind, hash: getDesiredHash(observed), observed };
}

function findReason(observed: Observed, settings: PlanSettings): string | undefined {
  const options = { settings, isChanged: false, isReferencePruned: false };
  const { outlook, reason } = forecastImpact({ ...observed, unread: [] }, options) ?? {};
  if (outlook === 'observer') return 'not opted in to rollouts';
  return reason ?? (deriveFacts(observed).isInstalled ? undefined : 'not installed');
}

export function nameClusters(clusters: readonly Observed[]): string {
  return listNames(
    clusters.map(({ deployment }) => deployment),
    true,
  );
}
