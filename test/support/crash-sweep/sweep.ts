import { FaultProxy } from '../fault-proxy/index.ts';
import type { Api } from '../api.ts';
import type { BuiltProgram } from '../operator-process.ts';
import { run, type Lab, type Run } from './run.ts';
import type { CrashScenario } from './scenarios.ts';

export interface Sweep {
  readonly undisturbed: Run;
  /** One run for each k, in the order of k. */
  readonly disturbed: readonly Run[];
}

/** Opens labs for this many concurrent runs on one API server. `close` stops their proxies. */
export async function openLabs(
  api: Api,
  program: BuiltProgram,
  kubeconfig: string,
  count: number,
): Promise<{ labs: Lab[]; close: () => Promise<void> }> {
  const proxies = await Promise.all(Array.from({ length: count }, () => FaultProxy.start(kubeconfig)));
  return {
    labs: proxies.map((proxy) => ({ api, program, proxy })),
    close: async () => {
      await Promise.all(proxies.map((proxy) => proxy.close()));
    },
  };
}

/**
 * Kills the operator after its 1st, 2nd, 3rd ... write, each in a separate run, until a run has no more writes. Each run must end in the
 * same state as the undisturbed run.
 * @throws Error with the differences of each run that did not
 */
export async function sweep(labs: readonly Lab[], scenario: CrashScenario, clusters: number): Promise<Sweep> {
  const undisturbed = await runUndisturbed(labs, scenario, clusters);
  const disturbed = new Map<number, Run>();
  // A restarted process may need a few more writes. The limit stops the sweep if the operator writes in an endless loop.
  const most = undisturbed.writes * 2 + 5;
  const progress = { next: 1, isSwept: false };
  await runInParallel(labs, async (lab) => {
    if (progress.isSwept || progress.next > most) return false;
    const k = progress.next++;
    const result = await run(lab, scenario, { clusters, kills: [k], expected: undisturbed.state });
    if (result.killedAfter.length === 0) progress.isSwept = true;
    else disturbed.set(k, result);
    return true;
  });
  if (!progress.isSwept) throw new Error(`${scenario.name}: still writing after ${most} writes`);
  return { undisturbed, disturbed: [...disturbed].sort(([a], [b]) => a - b).map(([, each]) => each) };
}

/**
 * Kills the operator after each of these writes, each in a separate run.
 * @param expected the end state; without it, only the scenario's own check applies
 * @throws Error with the differences of each run that ended in another state
 */
export async function killAfterEach(
  labs: readonly Lab[],
  scenario: CrashScenario,
  clusters: number,
  ks: readonly number[],
  expected?: Run['state'],
): Promise<Run[]> {
  const waiting = [...ks];
  const runs: Run[] = [];
  await runInParallel(labs, async (lab) => {
    const k = waiting.shift();
    if (k === undefined) return false;
    runs.push(await run(lab, scenario, { clusters, kills: [k], ...(expected && { expected }) }));
    return true;
  });
  return runs;
}

/** Runs the scenario without a kill, for comparison. */
export async function runUndisturbed(
  [lab]: readonly Lab[],
  scenario: CrashScenario,
  clusters: number,
): Promise<Run> {
  if (lab === undefined) throw new RangeError('a sweep needs a lab');
  return run(lab, scenario, { clusters, kills: [] });
}

/**
 * Calls `next` repeatedly for each lab until it returns false.
 * @throws Error with all failures, once every lab is free
 */
export async function runInParallel(
  labs: readonly Lab[],
  next: (lab: Lab) => Promise<boolean>,
): Promise<void> {
  const failures: string[] = [];
  await Promise.all(
    labs.map(async (lab) => {
      for (;;) {
        try {
          if (!(await next(lab))) return;
        } catch (error) {
          failures.push(error instanceof Error ? error.message : String(error));
        }
      }
    }),
  );
  if (failures.length > 0) throw new Error(failures.join('\n\n'));
}
