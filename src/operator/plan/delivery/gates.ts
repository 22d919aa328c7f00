import type { Assessment } from '../assess.ts';
import type { FailedCheck } from '../types.ts';
import { waitingForWindow } from '../window/rule.ts';
import type { Change } from './change.ts';
import { revertWouldBreakEtcd } from './etcd-guard.ts';
import {
  commitMayBeIncomplete,
  concurrencyLimitReached,
  revisionIsHalted,
  waitingForCanary,
  waitingForWave,
} from './fleet-rules.ts';
import {
  controlPlaneIsManaged,
  controlPlaneIsUnhealthy,
  controlPlaneUnreadable,
  pausedOrPending,
  policyIsNotConsumed,
  quorumRiskNeedsConsent,
  rolloutIsInProgress,
  targetIsNotReady,
} from './readiness-rules.ts';

/** Everything that can make a change wait (ADR 7). A closed gate returns its reason. The order only decides which reason is reported. */
export const GATES = {
  etcd: revertWouldBreakEtcd, // The provider would delete one of two etcd members.
  managed: controlPlaneIsManaged, // A managed control plane ignores the values.
  halt: revisionIsHalted, // The revision is known to break clusters.
  busy: rolloutIsInProgress, // Two overlapping changes would be impossible to tell apart.
  readable: controlPlaneUnreadable, // The health of the control plane is unknown.
  consumed: policyIsNotConsumed, // The new nodes would not read the policy.
  health: controlPlaneIsUnhealthy, // A rollout could break the remaining nodes.
  consent: quorumRiskNeedsConsent, // A rollout can destroy etcd.
  paused: pausedOrPending, // The rollout would be deferred to an unpredictable time.
  target: targetIsNotReady, // A Flux failure could not be attributed to the revision.
  window: waitingForWindow, // This follows the health gates, so that a sick cluster delays later waves only until its deadline.
  wave: waitingForWave, // Earlier waves exist to catch problems first.
  canary: waitingForCanary, // So does the canary.
  commit: commitMayBeIncomplete, // The objects of one commit arrive in any order.
  limit: concurrencyLimitReached, // A latent problem must not reach the whole fleet.
} satisfies Record<string, (cluster: Assessment, change: Change) => FailedCheck | undefined>;

export type GateName = keyof typeof GATES;

export const ALL_GATES = Object.keys(GATES) as GateName[];
