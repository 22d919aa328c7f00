import { ANNOTATION_REQUESTED_AT } from '../../src/api/names.ts';
import { type Clock, systemClock } from '../../src/framework/runtime/clock.ts';
import { eventually } from './eventually.ts';
import { clusterDeployments } from './kinds.ts';
import type { Scenario } from './scenario.ts';

const STEP_MS = 60_000;

/** Skips past rollout deadlines. Only monotonic time jumps, so timestamps stay accurate and no request times out. */
export class TimeLapse {
  #skippedMs = 0;
  readonly clock: Clock = { ...systemClock, monotonic: () => systemClock.monotonic() + this.#skippedMs };

  /** Skips one minute, and waits until the operator has reconciled the cluster. */
  async skipMinute(s: Scenario, cluster: string): Promise<void> {
    const countReconciles = () =>
      s.operator.outcomes.filter(({ key }) => key === `${s.namespace}/${cluster}`).length;
    const before = countReconciles();
    this.#skippedMs += STEP_MS;
    await s.api.mergePatch(clusterDeployments(s.namespace, cluster), {
      metadata: { annotations: { [ANNOTATION_REQUESTED_AT]: String(this.#skippedMs) } },
    });
    await eventually(() => expect(countReconciles()).toBeGreaterThan(before), { intervalMs: 5 });
  }

  /** Skips one minute for each reconcile of a cluster, until its condition has this reason and this text. */
  skipUntil(s: Scenario, cluster: string, reason: string, message = ''): Promise<void> {
    return eventually(
      async () => {
        const found = await s.condition(cluster);
        if (found?.reason === reason && found.message.includes(message)) return;
        await this.skipMinute(s, cluster);
        throw new Error(`${cluster}: not ${reason} yet: ${JSON.stringify(found)}`);
      },
      { timeoutMs: 1_000, intervalMs: 5 },
    );
  }
}
