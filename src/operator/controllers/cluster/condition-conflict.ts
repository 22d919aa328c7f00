import { isSameCondition, type Condition } from '../../../api/condition.ts';
import type { ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import { MAX_REWRITES } from '../../plan/defaults.ts';
import type { ControllerMemory, WrittenCondition } from './memory.ts';

/** The overwrite count is reset once the condition has not been overwritten for this long. */
const STABLE_AFTER_MS = 10 * 60_000;
const INITIAL_BACKOFF_MS = 5 * 60_000;
const MAX_BACKOFF_MS = 60 * 60_000;

type OnBackoff = (deployment: ClusterDeployment, losses: number, backoffMs: number) => void;

/**
 * Stops the operator from fighting another writer over the condition (ADR 8). KCM, for example, sets the same condition type on every
 * reconcile, so the two controllers would trigger each other forever:
 * https://github.com/k0rdent/kcm/blob/8373a2411e30dec10222b47566a75da8abfcaf43/internal/controller/clusterdeployment_controller.go#L273
 *
 * The first two times that another writer overwrites the condition, the operator writes it again immediately. From the third time on, the
 * operator backs off, starting at five minutes and doubling up to an hour. During the back-off, the planner sees the operator's condition
 * as if it were still in place, so it does not plan a status write. Writing a different condition resets the count. So does a restart,
 * which is harmless because a condition never starts a rollout.
 */
export class ConditionConflict {
  readonly #memory: ControllerMemory;
  readonly #onBackoff: OnBackoff;

  constructor(memory: ControllerMemory, onBackoff: OnBackoff) {
    this.#memory = memory;
    this.#onBackoff = onBackoff;
  }

  /** @param condition undefined if the write removed the condition */
  recordWrite({ key }: ClusterDeployment, condition: Condition | undefined, nowMs: number): void {
    const cluster = this.#memory.get(key);
    const before = cluster.writtenCondition;
    const losses = before !== undefined && conditionsMatch(before.condition, condition) ? before.losses : 0;
    cluster.writtenCondition = { condition, writtenAt: nowMs, losses, isLost: false, backoffUntil: 0 };
  }

  /** Detects whether the condition was overwritten, and returns the ClusterDeployment to pass to the planner. */
  observe(deployment: ClusterDeployment, nowMs: number): ClusterDeployment {
    const last = this.#memory.find(deployment.key)?.writtenCondition;
    if (last === undefined || conditionsMatch(last.condition, deployment.condition)) return deployment;
    if (!last.isLost) this.#recordLoss(last, deployment, nowMs);
    if (nowMs >= last.backoffUntil) return deployment;
    const masked = { ...deployment };
    if (last.condition === undefined) delete masked.condition;
    else masked.condition = last.condition;
    return masked;
  }

  /** Returns the remaining back-off time, or undefined if the cluster is not backing off. */
  getBackoffMs(key: string, nowMs: number): number | undefined {
    const until = this.#memory.find(key)?.writtenCondition?.backoffUntil ?? 0;
    return until > nowMs ? until - nowMs : undefined;
  }

  #recordLoss(last: WrittenCondition, deployment: ClusterDeployment, nowMs: number): void {
    last.isLost = true;
    last.losses = nowMs - last.writtenAt >= STABLE_AFTER_MS ? 1 : last.losses + 1;
    if (last.losses <= MAX_REWRITES) return;
    const backoffMs = Math.min(INITIAL_BACKOFF_MS * 2 ** (last.losses - MAX_REWRITES - 1), MAX_BACKOFF_MS);
    last.backoffUntil = nowMs + backoffMs;
    this.#onBackoff(deployment, last.losses, backoffMs);
  }
}

function conditionsMatch(a: Condition | undefined, b: Condition | undefined): boolean {
  return a === undefined || b === undefined ? a === b : isSameCondition(a, b);
}
