import { cpus, totalmem } from 'node:os';
import { apiFromKubeconfig } from '../test/support/api.ts';
import { installCrds } from '../test/support/install-crds.ts';
import { readKubeconfig } from '../test/support/kubeconfig.ts';
import { startControlPlane } from '../test/control-plane/start.ts';
import { type Fleet, planFleet } from './fleet/fleet.ts';
import { buildBenchPolicies } from './fleet/policies.ts';
import { seedFleet, type SeedSizes } from './fleet/seed.ts';
import { verifyFleet } from './fleet/verify.ts';
import { waitForQuietMachine } from './measure/meter.ts';
import { mean } from './measure/percentile.ts';
import { readMemory } from './measure/usage.ts';
import { buildOperator } from './operator.ts';
import type { BenchOptions } from './options.ts';
import { measureColdFloor, measureColdOperator } from './phases/cold.ts';
import type { Bench, Fleets } from './phases/context.ts';
import { runSettledPhases } from './phases/settled.ts';
import { measureStart, START_COMMANDS } from './phases/start.ts';
import type { Progress } from './progress.ts';
import type { BenchResult } from './result.ts';

/**
 * Starts an API server, runs one measurement, and stops the server.
 * @throws the signal's reason if aborted
 */
export async function runBench<Result>(
  measure: (bench: Bench) => Promise<Result>,
  options: BenchOptions,
  signal: AbortSignal,
  progress: Progress,
): Promise<Result> {
  progress.step('starting etcd and kube-apiserver');
  const controlPlane = await startControlPlane();
  try {
    signal.throwIfAborted();
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    const connection = await readKubeconfig(controlPlane.kubeconfig);
    await installCrds(api);
    return await measure({ options, api, connection, controlPlane, signal, progress });
  } finally {
    await controlPlane.stop();
  }
}

/**
 * Creates the fleets, builds the operator, and measures the floor, the operator and the floor again.
 * @throws Error if the operator or the floor client leaves an incorrect state
 */
export async function measureDelivery(bench: Bench): Promise<BenchResult> {
  const { options, api, controlPlane, signal, progress } = bench;
  const policies = buildBenchPolicies(options.policies);
  const fleet = (name: string): Fleet => planFleet(name, options.clusters, policies);
  const fleets: Fleets = { floorA: fleet('floor-a'), operated: fleet('operated'), floorB: fleet('floor-b') };
  const sizes = await seed(bench, fleets);
  if (options.waitMinutes > 0) {
    progress.step(`waiting ${options.waitMinutes} minutes at most for the machine to be quiet`);
    const isQuiet = await waitForQuietMachine(controlPlane, options.waitMinutes, signal);
    progress.step(isQuiet ? 'it is quiet' : 'it is not quiet');
    // The sources may have changed during the wait, so the operator that is built now may need newer CRDs.
    await installCrds(api);
  }
  progress.step('building the operator');
  await buildOperator();

  const floorA = await measureColdFloor(bench, fleets.floorA);
  const { operator, cold, trailingSeconds } = await measureColdOperator(bench, fleets.operated);
  try {
    const converged = await readMemory(operator.pid);
    const floorB = await measureColdFloor(bench, fleets.floorB);
    progress.step('verifying every ConfigMap, HelmRelease and condition');
    for (const each of [fleets.floorA, fleets.operated, fleets.floorB]) await verifyFleet(api, each);
    const { changes, ...settled } = await runSettledPhases(bench, fleets);
    progress.step('verifying once more');
    await verifyFleet(api, fleets.operated);
    await operator.assertRunning();
    const end = await readMemory(operator.pid);
    const start = await measureStart(START_COMMANDS, options.startRuns, signal, progress);
    const logLines = (await operator.log()).split('\n').length - 1;
    return {
      measuredAt: new Date().toISOString(),
      machine: describeMachine(bench),
      options,
      sizes: {
        ...sizes,
        smallestPolicy: Math.min(...policies.map(({ yaml }) => yaml.length)),
        largestPolicy: Math.max(...policies.map(({ yaml }) => yaml.length)),
      },
      floors: [floorA, floorB],
      operator: { ...cold, trailingSeconds, memory: { converged, end }, ...settled, logLines },
      changes,
      start,
      ratio: cold.seconds / mean([floorA.seconds, floorB.seconds]),
    };
  } finally {
    await operator.stop();
  }
}

async function seed({ api, signal, progress, options }: Bench, fleets: Fleets): Promise<SeedSizes> {
  let seeded = 0;
  const onCluster = (): void => {
    progress.count('seeding clusters', ++seeded, 3 * options.clusters);
  };
  await seedFleet(api, fleets.floorA, signal, onCluster);
  await seedFleet(api, fleets.floorB, signal, onCluster);
  return await seedFleet(api, fleets.operated, signal, onCluster);
}

export function describeMachine({ controlPlane }: Bench): BenchResult['machine'] {
  return {
    cores: cpus().length,
    cpu: cpus()[0]?.model ?? '',
    memoryBytes: totalmem(),
    node: process.version,
    kubernetes: controlPlane.version,
  };
}
