import { OLDEST_TESTED } from '../../policy/kubernetes-version.ts';
import type { PlanSettings } from './types.ts';

const MINUTE_MS = 60_000;

/** The settings of an operator that was started without options. */
export const DEFAULT_SETTINGS: PlanSettings = {
  assumedVersion: OLDEST_TESTED,
  rollDeadlineMs: 30 * MINUTE_MS,
  configMapRetentionMs: 60 * MINUTE_MS,
  canary: true,
  rolloutScope: 'fleet',
  singleControlPlane: 'consent',
  pollIntervalMs: MINUTE_MS,
};

/** How often the operator writes again what another writer has replaced: every write of the values rolls a control plane (ADR 5). */
export const MAX_REWRITES = 2;

/** How long an API server may be unreachable during a rollout before it counts as down. A single node is unreachable while it is replaced. */
export const API_SERVER_DOWN_MS = 4 * MINUTE_MS;
export const SINGLE_NODE_DOWN_MS = 15 * MINUTE_MS;
