import { eventually } from './eventually.ts';
import type { FaultyScenario } from './faulty-scenario.ts';

/**
 * Hides the changes that `act` makes to HelmReleases from the operator's watch, until the operator has sent an apply to a `targetKind`.
 * Resolves when the operator has relisted the HelmReleases and has nothing left to do.
 */
export async function whileReleasesAreStale(
  { clock, proxy, scenario }: FaultyScenario,
  targetKind: 'HelmRelease' | 'ClusterDeployment',
  act: () => Promise<void>,
): Promise<void> {
  const match = { kind: 'helmreleases', isWatch: true };
  const removeFault = proxy.add({ match, fault: { do: 'dropEvents' } });
  const from = scenario.operator.writes.length;
  await act();
  const isApply = (write: string) => write.startsWith(`apply ${targetKind}/`) && !write.endsWith(' status');
  await eventually(() => expect(scenario.writesSince(from).filter(isApply)).not.toEqual([]));
  await scenario.operator.idle.waitForEmptyQueues();
  removeFault();
  proxy.endWatches(match, 410);
  await clock.pass(10_000);
  await scenario.settledWrites();
}
