import { eventually } from '../../support/eventually.ts';

/** The limit of each step. A rollout of three Machines takes about a minute on an idle machine. */
export const STEP_TIMEOUT_SECONDS = 600;

/** Time for a rollout to start that must not happen. A slower machine can hide one, but not fail the test. */
export const QUIET_MS = 30_000;

/** Calls `check` every second until it no longer throws, and returns its value. */
export function until<T>(check: () => Promise<T> | T): Promise<T> {
  return eventually(check, { timeoutMs: STEP_TIMEOUT_SECONDS * 1000, intervalMs: 1000 });
}
