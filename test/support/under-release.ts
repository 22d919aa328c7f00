import { sharedOperatorKubeconfig } from './api.ts';
import type { Fleet } from './fleet.ts';
import { unpackQuickRelease, OperatorProcess } from './operator-process.ts';
import type { Scenario } from './scenario.ts';

export const POLL_MS = 300;

export type EditPolicy = Fleet['editPolicy'];
export type WhileStopped = <T>(act: () => Promise<T>) => Promise<T>;

/**
 * Runs a released version in the scenario's namespace while `play` runs. The scenario's own operator must be stopped.
 * @param play receives a function that edits a policy in such a way that the release respects the waves, and a function that hides
 * intermediate states from the release by stopping it meanwhile
 * @param args extra flags for `manager`
 */
export async function runRelease(
  s: Scenario,
  version: string,
  play: (editPolicy: EditPolicy, whileStopped: WhileStopped) => Promise<unknown>,
  args: readonly string[] = [],
): Promise<void> {
  const program = unpackQuickRelease(version, POLL_MS);
  const start = () => new OperatorProcess(program, sharedOperatorKubeconfig(), s.namespace, args);
  let released = start();
  const whileStopped: WhileStopped = async (act) => {
    await released.stop();
    const result = await act();
    released = start();
    await released.waitForLog('ready');
    return result;
  };
  const editPolicy: EditPolicy = (name, rules) => {
    const edit = () => s.fleet.editPolicy(name, rules);
    // Release 0.1.0 starts the next wave too early if an edit arrives during a reconcile, and nothing shows when it is idle.
    return version === '0.1.0' ? whileStopped(edit) : edit();
  };
  try {
    await released.waitForLog('ready');
    await play(editPolicy, whileStopped);
  } finally {
    await released.stop();
    program.remove();
  }
}
