import { resolve } from 'node:path';
import { prepareColdFloor } from '../floor/cold.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { isWrite } from '../measure/api-metrics.ts';
import { waitForPolicyCounts } from '../measure/counted.ts';
import { openWindow, waitForIdleApiServer } from '../measure/meter.ts';
import { filterOperatorRequests, waitForLastWrite } from '../measure/quiet.ts';
import { watchReadiness } from '../measure/readiness.ts';
import { type Operator, startOperator } from '../operator.ts';
import type { ColdRun } from '../result.ts';
import type { Bench } from './context.ts';

/** Measures how long the minimal loop needs to deliver every policy of a fleet. */
export async function measureColdFloor(
  { api, connection, controlPlane, signal, progress }: Bench,
  fleet: Fleet,
): Promise<ColdRun> {
  progress.step(`floor: the writes of ${fleet.namespace}, by a bare loop`);
  const floor = await prepareColdFloor(api, connection, fleet);
  await waitForIdleApiServer(controlPlane, signal);
  const readiness = await watchReadiness(connection, fleet);
  try {
    const window = await openWindow(api, controlPlane);
    const start = performance.now();
    floor.tell('go');
    const ready = readiness.all(() => {
      signal.throwIfAborted();
    });
    const [{ first, last }, threadSeconds] = await Promise.all([ready, floor.done]);
    const cpu = await window.cpu({ threadSeconds });
    const requests = filterOperatorRequests(await window.requests());
    return { seconds: (last - start) / 1000, firstReadySeconds: (first - start) / 1000, cpu, requests };
  } finally {
    readiness.close();
    await floor.end();
  }
}

/** The operator, still running after its cold start. */
export interface ColdOperator {
  operator: Operator;
  cold: ColdRun;
  /** Seconds from the last ready cluster to the last write. */
  trailingSeconds: number;
}

/**
 * Starts the operator on a fleet, and waits until every cluster is ready and the last Event is written.
 * @throws Error with the tail of the operator's log on failure, after stopping the operator
 */
export async function measureColdOperator(bench: Bench, fleet: Fleet): Promise<ColdOperator> {
  const { api, connection, controlPlane, signal, progress, options } = bench;
  progress.step(`operator: cold start on ${fleet.namespace}`);
  await waitForIdleApiServer(controlPlane, signal);
  const readiness = await watchReadiness(connection, fleet);
  const window = await openWindow(api, controlPlane);
  const start = performance.now();
  const operator = await startOperator(controlPlane, fleet.namespace, {
    nodeFlags:
      options.cpuProf === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${resolve(options.cpuProf)}`],
    // Measure the operator itself, not the time spent waiting for Flux.
    managerFlags: ['--max-concurrent-changes', '0', '--canary=false'],
  });
  try {
    const { first, last } = await readiness.all(async () => {
      signal.throwIfAborted();
      await operator.assertRunning();
    });
    const cpu = await window.cpu({ pid: operator.pid });
    progress.step('operator: waiting for its last Events');
    const lastWrite = await waitForLastWrite(window, signal);
    // From here on, the bench itself also reads objects.
    const reads = (await window.requests()).filter((each) => !isWrite(each));
    await waitForPolicyCounts(api, fleet, signal, { isFinished: false });
    const writes = (await window.requests()).filter(isWrite);
    return {
      operator,
      cold: {
        seconds: (last - start) / 1000,
        firstReadySeconds: (first - start) / 1000,
        cpu,
        requests: filterOperatorRequests([...reads, ...writes]),
      },
      trailingSeconds: Math.max(0, (lastWrite - last) / 1000),
    };
  } catch (error) {
    const log = await operator.log().catch(() => '');
    await operator.stop();
    throw log === ''
      ? error
      : new Error(`${describeError(error)}\nthe operator's log ends:\n${log.slice(-4000)}`);
  } finally {
    readiness.close();
  }
}

function describeError(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
