import type { Observed } from '../../../operator/plan/types.ts';
import { observeInFleet } from './fleet-state.ts';
import { forecastEditImpact, type EditImpact } from './forecast.ts';
import { listNames } from '../names.ts';
import type { OperatorDeployment } from '../read/operator-deployment.ts';
import { findServingOperator, resolveSettings, type OperatorSettings } from '../read/operator-settings.ts';
import type { Fleet } from '../read/read-fleet.ts';
import type { AssumedVersionOption } from '../../input/options.ts';
import { warnAboutOrder } from './skipped-waves.ts';
import { forecastProof } from './proof.ts';
import { createUntestedCheck } from './untested.ts';

export type SettingsByNamespace = ReadonlyMap<string, OperatorSettings>;

/** Forecasts each cluster with the settings of the operator that serves its namespace. */
export async function forecastClusters(
  fleet: Fleet,
  operators: readonly OperatorDeployment[],
  affected: readonly { key: string; namespace: string }[],
  { changed, pruned }: { changed: ReadonlySet<string>; pruned?: ReadonlySet<string> },
  options: AssumedVersionOption,
): Promise<{
  clusters: EditImpact[];
  settings: SettingsByNamespace;
  warnings: string[];
  blindSpots: string[];
}> {
  const { isReferencePruned } = fleet.cache;
  const clusters: EditImpact[] = [];
  const warnings: string[] = [];
  const assumedToShip: EditImpact[] = [];
  const settings = new Map<string, OperatorSettings>();
  for (const [operator, served] of Map.groupBy(affected, ({ namespace }) =>
    findServingOperator(operators, namespace),
  )) {
    const resolved = resolveSettings(operators, operator, options);
    const keys = [...new Set(served.map(({ key }) => key))].sort();
    const isServed = (namespace: string) => findServingOperator(operators, namespace) === operator;
    const forecast = await observeInFleet(fleet, keys, resolved.settings, operator && isServed, pruned);
    const impacts = forecast.clusters.flatMap((read) => {
      const observed = assumeShipped(read);
      const { key, namespace } = observed.deployment;
      settings.set(namespace, resolved);
      const impact = forecastEditImpact(observed, {
        ...resolved,
        isReferencePruned,
        isChanged: changed.has(key),
      });
      if (observed !== read && impact?.willRoll) assumedToShip.push(impact);
      return impact ? { impact, key, observed } : [];
    });
    const ordered = impacts.filter(({ impact }) => followsWaves(impact)).map(({ observed }) => observed);
    const { proofs, warnings: stalls } = forecastProof(ordered, forecast);
    const unguarded = ordered.filter((each) => !isAfterCanaryWave(each));
    const isUntested = createUntestedCheck(forecast, isAfterCanaryWave);
    for (const { impact, key, observed } of impacts)
      clusters.push({
        ...impact,
        proof: proofs.get(key),
        ...(isUntested(observed, impact) && { isUntested: true }),
      });
    warnings.push(...stalls, ...warnAboutOrder(unguarded, forecast));
  }
  return { clusters, settings, warnings, blindSpots: warnAboutHiddenReceipt(assumedToShip) };
}

/** The operator can usually read a receipt of shipping that the user cannot, so the update must not be ruled out. */
function assumeShipped<T extends Observed>(observed: T): T {
  const { controlPlaneStatus: status } = observed;
  return status?.shipping === 'forbidden'
    ? { ...observed, controlPlaneStatus: { ...status, shipping: 'shipped' } }
    : observed;
}

function warnAboutHiddenReceipt(clusters: readonly EditImpact[]): string[] {
  if (clusters.length === 0) return [];
  return [
    `The forecast is incomplete, because it cannot tell whether ${listNames(clusters, true)} would wait for shipping. Use an account that may get ClusterResourceSets and ClusterResourceSetBindings.`,
  ];
}

function isAfterCanaryWave({ deployment, fleet, policy }: Observed): boolean {
  return deployment.wave > (fleet?.canaryWave?.wave ?? policy?.canaryWave ?? Infinity);
}

function followsWaves({ reason, schedule, wanted, willRoll }: EditImpact): boolean {
  return wanted !== null && schedule.wave !== null && (willRoll || reason === 'ConsentNeeded');
}
