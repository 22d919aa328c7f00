import { deriveFacts } from '../../../operator/plan/facts/facts.ts';
import { findTesters, toTestRole } from '../../../operator/plan/order/testers.ts';
import type { Observed, PlanSettings } from '../../../operator/plan/types.ts';
import { describeMismatch } from '../canary-wave.ts';
import type { FleetForecast } from './fleet-state.ts';
import { forecastImpact } from './forecast.ts';
import { listNames } from '../names.ts';
import { getScope } from './wave-warnings.ts';

/** Returns the clusters up to this wave whose rollouts are ordered together with those of `own`. */
export function listUpToWave(wave: number, own: Observed, { all, settings }: FleetForecast): Observed[] {
  const scope = getScope(own.deployment, settings);
  return all.filter(({ deployment }) => deployment.wave <= wave && getScope(deployment, settings) === scope);
}

/** Names the clusters that are closest to testing the revision of `own`, each with its problem. */
export function describeClosest(
  clusters: readonly Observed[],
  own: Observed,
  settings: PlanSettings,
  acceptsAnyKind = false,
): string {
  const roles = clusters.map((observed) => ({ ...toTestRole(deriveFacts(observed)), observed }));
  const { cause, closest } = findTesters(
    roles,
    { ...toTestRole(deriveFacts(own)), acceptsAnyKind },
    Infinity,
  );
  const described = closest.map((each) => {
    const { name, namespace } = each.observed.deployment;
    const problem = cause ? describeMismatch(cause, each) : findReason(each.observed, settings);
    return { namespace, name: problem ? `${name} (${problem})` : name };
  });
  return listNames(described, true);
}

function findReason(observed: Observed, settings: PlanSettings): string | undefined {
  const options = { settings, isChanged: false, isReferencePruned: false };
  const { outlook, reason } = forecastImpact({ ...observed, unread: [] }, options) ?? {};
  if (outlook === 'observer') return 'not opted in to rollouts';
  return reason ?? (deriveFacts(observed).isInstalled ? undefined : 'not installed');
}
