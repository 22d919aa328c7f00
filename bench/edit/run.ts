import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { auditPolicies } from '../../test/support/kinds.ts';
import { type Fleet, planFleet } from '../fleet/fleet.ts';
import { buildBenchPolicies, type BenchPolicy } from '../fleet/policies.ts';
import { seedFleet } from '../fleet/seed.ts';
import { verifyFleet } from '../fleet/verify.ts';
import type { RequestCount } from '../measure/api-metrics.ts';
import { waitForPolicyCounts } from '../measure/counted.ts';
import { openWindow, waitForQuietMachine } from '../measure/meter.ts';
import { filterOperatorRequests, waitForLastWrite } from '../measure/quiet.ts';
import { readCpuSeconds, readMemory } from '../measure/usage.ts';
import type { Watch } from '../measure/watch.ts';
import { buildOperator, type Launch, type Operator, startOperator } from '../operator.ts';
import type { Bench } from '../phases/context.ts';
import type { EditResult } from '../result.ts';
import { describeMachine } from '../run.ts';
import { startFlux } from './flux.ts';
import { HEAP_FLAGS, MEMORY_LIMIT_MIB } from './limits.ts';
import { RolloutTrace } from './rollout-trace.ts';

const NAMESPACE = 'edited';
/** The waves of ten consecutive clusters. */
const WAVES = [2, 2, 1, 2, 2, 1, 0, 2, 1, 2];
const MAX_STALL_MS = 300_000;

/**
 * Delivers one policy to a new fleet, edits the policy, and measures the operator until every cluster has the edit.
 * @throws Error when the rollout stalls, violates a rule or leaves a wrong state
 */
export async function measureEdit(bench: Bench): Promise<EditResult> {
  const { api, connection, controlPlane, options, progress, signal } = bench;
  const [original, edited] = buildPolicyVersions();
  const fleet = planWaves(options.clusters, original);
  // The default of --max-concurrent-changes.
  const limit = Math.max(10, Math.floor(options.clusters / 100));
  const delivery = new RolloutTrace(fleet.clusters, original.hash, Infinity);
  const rollout = new RolloutTrace(fleet.clusters, edited.hash, limit);

  await buildOperator();
  let seeded = 0;
  // New clusters get their first policy without a rollout, which shortens the preparation.
  await seedFleet(api, fleet, signal, () => progress.count('seeding clusters', ++seeded, options.clusters), {
    isInstalled: false,
  });
  const flux = await startFlux(api, connection, NAMESPACE, (release) => {
    delivery.observe(release);
    rollout.observe(release);
  });
  const operator = await startOperator(controlPlane, NAMESPACE, buildLaunchOptions(bench));
  const toggleProfiler = () => options.cpuProf !== undefined && process.kill(operator.pid, 'SIGUSR2');
  try {
    await waitForRollout(bench, 'first delivery', delivery, operator, flux);
    await waitUntilSettled(bench, fleet);
    await waitForQuietMachine(controlPlane, options.waitMinutes, signal);
    const before = await readMemory(operator.pid);

    toggleProfiler();
    const window = await openWindow(api, controlPlane);
    const cpuBefore = await readCpuSeconds(operator.pid);
    await api.mergePatch(auditPolicies(NAMESPACE, edited.name), { spec: { policy: edited.policy } });
    await waitForRollout(bench, 'edit', rollout, operator, flux);
    const seconds = window.seconds();
    if (rollout.violation !== undefined) throw new Error(rollout.violation);
    await waitUntilSettled(bench, fleet);
    const cpu = await window.cpu({ pid: operator.pid });
    const windowSeconds = window.seconds();
    const requests = filterOperatorRequests(await window.requests()).filter((each) => !isSentByBench(each));
    const after = await readMemory(operator.pid);
    toggleProfiler();

    progress.step('verifying every ConfigMap, HelmRelease and condition');
    await verifyFleet(api, planWaves(options.clusters, edited));
    await operator.assertRunning();
    return {
      part: 'edit',
      measuredAt: new Date().toISOString(),
      machine: describeMachine(bench),
      options: { clusters: options.clusters, heapFlags: HEAP_FLAGS },
      seconds,
      windowSeconds,
      cpu: { ...cpu, client: cpu.client - cpuBefore },
      requests,
      memory: { before, after, limit: MEMORY_LIMIT_MIB * 2 ** 20 },
      changing: { max: rollout.maxChanging, limit },
      logLines: (await operator.log()).split('\n').length - 1,
    };
  } finally {
    flux.close();
    await operator.stop();
  }
}

/** Whether the request came from the bench: the edit itself, or a poll of the policy status. */
function isSentByBench({ resource, subresource, verb }: RequestCount): boolean {
  return resource === 'clusterauditpolicies' && subresource === '' && (verb === 'PATCH' || verb === 'LIST');
}

/** Returns a policy of medium size, before and after an edit. */
function buildPolicyVersions(): [BenchPolicy, BenchPolicy] {
  const policies = buildBenchPolicies(10);
  const original = policies[4]!;
  return [original, { ...policies[5]!, name: original.name }];
}

function planWaves(size: number, policy: BenchPolicy): Fleet {
  const fleet = planFleet(NAMESPACE, size, [policy]);
  const clusters = fleet.clusters.map((each, index) => ({ ...each, wave: WAVES[index % WAVES.length]! }));
  return { ...fleet, clusters };
}

function buildLaunchOptions({ options: { clusters, cpuProf } }: Bench): Launch {
  if (cpuProf === undefined) return { nodeFlags: HEAP_FLAGS };
  return {
    nodeFlags: [...HEAP_FLAGS, '--import', new URL('profiler.ts', import.meta.url).href],
    env: { BENCH_PROFILE: resolve(cpuProf, `edit-${clusters}.cpuprofile`) },
  };
}

/** Resolves when every HelmRelease is Ready with the revision of `trace`. */
async function waitForRollout(
  { options: { clusters }, progress, signal }: Bench,
  label: string,
  trace: RolloutTrace,
  operator: Operator,
  flux: Watch,
): Promise<void> {
  let lastProgress = performance.now();
  for (let reported = 0; reported < clusters;) {
    await Promise.race([sleep(100, undefined, { signal }), flux.failed]);
    await operator.assertRunning();
    if (reported < trace.finished) lastProgress = performance.now();
    while (reported < trace.finished) progress.count(label, ++reported, clusters);
    if (performance.now() - lastProgress > MAX_STALL_MS)
      throw new Error(`${label}: stalled after ${reported} of ${clusters} clusters`);
  }
}

/** Resolves when the operator has written the last condition, the last Event and the policy status. */
async function waitUntilSettled({ api, controlPlane, signal }: Bench, fleet: Fleet): Promise<void> {
  await waitForLastWrite(await openWindow(api, controlPlane), signal);
  await waitForPolicyCounts(api, fleet, signal);
}
