import { isSameCondition, type Condition } from '../../../api/condition.ts';
import type { ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import { MAX_REWRITES } from '../../plan/defaults.ts';

/** A condition that lasted this long was not contested. The count then starts again. */
const STANDS_MS = 10 * 60_000;
const FIRST_REST_MS = 5 * 60_000;
const MAX_REST_MS = 60 * 60_000;

/** The condition that was last written for a cluster, and what happened to it. */
interface Written {
  condition: Condition | undefined;
  writtenAt: number;
  /** How often in a row another writer replaced it soon after it was written. */
  losses: number;
  isLost: boolean;
  /** It is not written again before this time. */
  restUntil: number;
}

/** Called when the operator stops writing a condition for a while. */
export type OnRest = (deployment: ClusterDeployment, losses: number, restMs: number) => void;

/**
 * Ends a conflict about the condition with another writer, such as KCM, which reacts to each of our writes with its own. The same
 * condition is written again twice, and then rarely (ADR 8). The counts are in memory only. A condition starts no rollout, so a restart
 * may begin again.
 */
export class ConditionConflict {
  readonly #written = new Map<string, Written>();
  readonly #onRest: OnRest;

  constructor(onRest: OnRest) {
    this.#onRest = onRest;
  }

  /** Remembers the condition that the API server has accepted; undefined when it was removed. */
  written({ key }: ClusterDeployment, condition: Condition | undefined, nowMs: number): void {
    const before = this.#written.get(key);
    const losses = before !== undefined && isSame(before.condition, condition) ? before.losses : 0;
    this.#written.set(key, { condition, writtenAt: nowMs, losses, isLost: false, restUntil: 0 });
  }

  /** Returns the deployment as the plan should see it: during a back-off it has our condition, not that of the other writer. */
  seen(deployment: ClusterDeployment, nowMs: number): ClusterDeployment {
    const last = this.#written.get(deployment.key);
    if (last === undefined || isSame(last.condition, deployment.condition)) return deployment;
    if (!last.isLost) this.#lose(last, deployment, nowMs);
    if (nowMs >= last.restUntil) return deployment;
    const ours = { ...deployment };
    if (last.condition === undefined) delete ours.condition;
    else ours.condition = last.condition;
    return ours;
  }

  /** Returns how long the back-off still lasts; undefined when there is none. */
  restMs(key: string, nowMs: number): number | undefined {
    const until = this.#written.get(key)?.restUntil ?? 0;
    return until > nowMs ? until - nowMs : undefined;
  }

  forget(key: string): void {
    this.#written.delete(key);
  }

  #lose(last: Written, deployment: ClusterDeployment, nowMs: number): void {
    last.isLost = true;
    last.losses = nowMs - last.writtenAt >= STANDS_MS ? 1 : last.losses + 1;
    if (last.losses <= MAX_REWRITES) return;
    const restMs = Math.min(FIRST_REST_MS * 2 ** (last.losses - MAX_REWRITES - 1), MAX_REST_MS);
    last.restUntil = nowMs + restMs;
    this.#onRest(deployment, last.losses, restMs);
  }
}

function isSame(a: Condition | undefined, b: Condition | undefined): boolean {
  return a === undefined || b === undefined ? a === b : isSameCondition(a, b);
}
