import { evaluateWindows } from '../../../operator/plan/objects/window/schedule.ts';
import { evaluateChangeRules } from '../../../operator/plan/order/change-rules.ts';
import { mayBeBrokenByPolicy } from '../../../operator/plan/order/broken.ts';
import { assessCluster, type Assessment } from '../../../operator/plan/progress/assess.ts';
import { listInherited, listSoakedRevisions } from '../../../operator/plan/progress/soak.ts';
import { withHalts } from '../state/halts.ts';
import { NO_POLICY } from '../../../operator/plan/objects/changes.ts';
import type { FleetState, Observed, PlanSettings } from '../../../operator/plan/types.ts';

/** What decides when a cluster is updated, as printed by `diff -o json`. */
export interface Schedule {
  /** Null if the update does not wait for earlier waves. */
  wave: number | null;
  /** How long later waves wait after the update. Null if the policy's soak time is invalid. */
  soakSeconds: number | null;
  /** The maintenance window, and when it next closes or opens (RFC 3339). Null if no window applies. */
  window: { isOpen: boolean; until: string } | null;
  needsConsent: boolean;
  isHalted: boolean;
  /** True if the cluster would receive the revision although the revision is halted. */
  isRetry: boolean;
  /** True if the cluster is broken, and receives the revision once another cluster has tested it. */
  awaitsTest: boolean;
}

const UNSCHEDULED: Schedule = {
  wave: null,
  soakSeconds: 0,
  window: null,
  needsConsent: false,
  isHalted: false,
  isRetry: false,
  awaitsTest: false,
};

/** Asks the planner what an update would wait for while an earlier wave is unfinished, so that all exemptions apply. */
export function forecastSchedule(observed: Observed, settings: PlanSettings): Schedule {
  const cluster = assessCluster(observed.fleet ? observed : withHalts(observed), settings);
  const { deployment, desired, fleet, isObserver, now, policy, valuesHash } = cluster;
  if (isObserver) return UNSCHEDULED;
  const hash = desired?.hash ?? NO_POLICY;
  const listWaits = (state: FleetState | undefined) =>
    evaluateChangeRules({ ...cluster, fleet: state }, { hash, ...(policy && { policy }) })?.waits ?? [];
  const queued = { ...assumeTurn(cluster), wait: 'wave' } as const;
  const waits = listWaits(queued);
  // Whether a halted revision is tried again depends on the real waves.
  const isHalted = listWaits(fleet).includes('halt');
  const { isOpen, untilMs } = evaluateWindows(deployment.schedule?.windows ?? [], now);
  const hasWindow = Number.isFinite(untilMs) && (isOpen ? waits.includes('wave') : waits.includes('window'));
  return {
    wave: waits.includes('wave') ? deployment.wave : null,
    soakSeconds: findSoakSeconds(cluster, hash),
    window: hasWindow ? { isOpen, until: new Date(untilMs).toISOString() } : null,
    needsConsent: waits.includes('consent'),
    isHalted,
    isRetry: fleet?.desired?.halt !== undefined && !isHalted && hash !== valuesHash,
    awaitsTest: listWaits({ ...queued, isTestedElsewhere: fleet?.isTestedElsewhere }).length > waits.length,
  };
}

/** Returns the state of the fleet without the waits that a `Schedule` describes. */
export function assumeTurn(cluster: Assessment): FleetState {
  const { desired, isTestedElsewhere, recorded } = cluster.fleet ?? {};
  return {
    clusters: 1,
    changing: 0,
    isTestedElsewhere: isTestedElsewhere === true && !mayBeBrokenByPolicy(cluster),
    ...(desired && { desired: cluster.areValuesCurrent ? desired : { ...desired, halt: undefined } }),
    ...(recorded && { recorded }),
  };
}

function findSoakSeconds(cluster: Assessment, hash: string): number | null {
  const { isInstalled, policy } = cluster;
  if (policy === undefined || !isInstalled) return 0;
  if (policy.soakMs === undefined) return null;
  return [...listSoakedRevisions(cluster), ...listInherited(cluster)].includes(hash)
    ? 0
    : policy.soakMs / 1000;
}
