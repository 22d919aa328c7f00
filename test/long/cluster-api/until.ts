import { eventually } from '../../support/eventually.ts';

/** The timeout for each step. Rolling out three Machines takes about a minute on an idle host. */
export const STEP_TIMEOUT_SECONDS = 600;

/** How long to wait for a rollout that must not start. A slow host can hide such a rollout, but cannot fail the test. */
export const QUIET_MS = 30_000;

/** Calls `check` every second until it no longer throws, and returns its value. */
export function until<T>(check: () => Promise<T> | T): Promise<T> {
  return eventually(check, { timeoutMs: STEP_TIMEOUT_SECONDS * 1000, intervalMs: 1000 });
}
