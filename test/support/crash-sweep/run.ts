import assert from 'node:assert/strict';
import type { Api, KubeObject } from '../api.ts';
import { readEndState, type EndState } from '../end-state.ts';
import { eventually } from '../eventually.ts';
import type { FaultProxy } from '../fault-proxy/index.ts';
import { fleet } from '../fleet.ts';
import { createFluxStandIn } from '../flux-stand-in.ts';
import { dig } from '../json.ts';
import { coreEvents } from '../kinds.ts';
import { createNamespace } from '../namespace.ts';
import { OperatorProcess, type BuiltProgram } from '../operator-process.ts';
import { Providers } from '../providers.ts';
import { waitUntilQuiet } from '../quiet.ts';
import { getShape, type CrashScenario, type World } from './scenarios.ts';

/** The environment for a run: an API server, and a proxy to it that no other run uses at the same time. */
export interface Lab {
  readonly api: Api;
  readonly program: BuiltProgram;
  readonly proxy: FaultProxy;
}

export interface Run {
  readonly state: EndState;
  /** The number of writes after the change, without Events and the status of policies. */
  readonly writes: number;
  /** The writes after which the operator was killed. There are fewer than requested if the operator ran out of writes. */
  readonly killedAfter: readonly string[];
  /** Warning Events, as `reason of object`. There should be none, because a crash needs no action from the user. */
  readonly warnings: readonly string[];
}

export interface RunOptions {
  readonly clusters: number;
  /**
   * The indexes of the writes after which the operator is killed. `[k]` sends SIGKILL once the API server has performed the k-th write,
   * before the operator gets the response. `[k, j]` also kills the next process after its j-th write.
   */
  readonly kills: readonly number[];
  /** The expected end state. Without it, only the scenario's own check applies. */
  readonly expected?: EndState;
}

/** The time without writes after which a run is over. */
const QUIET_MS = 500;
const END_WITHIN_MS = 120_000;

/**
 * Runs one scenario in its own namespace. The real program runs as a process, which is killed as requested and restarted immediately.
 * @throws AssertionError if the end state is not as expected
 */
export async function run(
  { api, program, proxy }: Lab,
  scenario: CrashScenario,
  { clusters, kills, expected }: RunOptions,
): Promise<Run> {
  const namespace = await createNamespace(api, 'crash');
  const names = Array.from({ length: clusters }, (_, index) => `c${index}`);
  const world: World = { api, fleet: fleet(api, namespace), clusters: names };
  const start = () => new OperatorProcess(program, proxy.kubeconfig, namespace, scenario.args);
  const waitUntilIdle = () => waitUntilQuiet(api, QUIET_MS, () => proxy.writes.length);
  const providers = new Providers(api, namespace, getShape);
  const skip = (release: KubeObject): boolean => {
    if (scenario.hasControlPlanes) providers.record(release);
    return scenario.hasControlPlanes === true;
  };
  const flux = createFluxStandIn(api).run({ namespace, intervalMs: 100, skip });
  let operator = start();
  const killedAfter: string[] = [];
  let writes = 0;
  let writesOfProcess = 0;
  let isDown = false;
  let restarted = Promise.resolve();
  try {
    await eventually(() => isReady(operator), { timeoutMs: END_WITHIN_MS });
    await scenario.arrange(world);
    await waitUntilIdle();
    proxy.onWriteAnswered = async ({ kind, name, method, subresource, path }) => {
      // These writes have their own queues, so their number and order vary from run to run.
      if (kind === 'events' || kind === 'clusterauditpolicies') return undefined;
      writes += 1;
      // The killed process may have had more writes in flight. They must not use up the kill that is meant for the next process.
      if (isDown) return undefined;
      writesOfProcess += 1;
      if (writesOfProcess !== kills[killedAfter.length]) return undefined;
      killedAfter.push([method, kind, name ?? path, subresource].filter(Boolean).join(' '));
      const killed = operator.kill();
      isDown = true;
      writesOfProcess = 0;
      restarted = killed.then(async () => {
        await scenario.whileDown?.(world);
        operator = start();
        isDown = false;
      });
      await killed;
      return 'reset';
    };
    await scenario.act(world);
    const isOver = async () => {
      await restarted;
      isReady(operator);
      if (scenario.whileDown) assert.equal(killedAfter.length, kills.length);
      if (expected === undefined) return scenario.isDone(world);
      assert.deepEqual(await readEndState(api, namespace), expected);
    };
    // The last write can cause both the expected end state and the kill. Then the next process must keep that state,
    // too.
    for (let looked: OperatorProcess | undefined; looked !== operator;) {
      looked = operator;
      await eventually(isOver, { timeoutMs: END_WITHIN_MS, intervalMs: 150 });
      await waitUntilIdle();
      // After a kill during the wait, the next process has not started yet.
      await restarted;
    }
    await isOver();
    const state = await readEndState(api, namespace);
    const warnings = await listWarnings(api, namespace);
    return { state, writes, killedAfter, warnings };
  } catch (error) {
    const story = `${scenario.name}, ${clusters} clusters, killed after ${killedAfter.join(', then ') || 'nothing'}`;
    throw new Error(`${story}\n${String(error)}\n${operator.out.slice(-3000)}${operator.err}`, {
      cause: error,
    });
  } finally {
    proxy.onWriteAnswered = undefined;
    await restarted;
    await operator.kill();
    await flux.stop();
  }
}

function isReady(operator: OperatorProcess): void {
  assert.ok(operator.log().some(({ msg }) => msg === 'ready'));
}

async function listWarnings(api: Api, namespace: string): Promise<string[]> {
  const all = await api.list(coreEvents(namespace), { fieldSelector: 'type=Warning' });
  return all.map((event) => `${String(event.reason)} of ${String(dig(event, 'involvedObject', 'name'))}`);
}
