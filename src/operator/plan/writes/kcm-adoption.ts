import { readConditions } from '../../../api/condition.ts';
import { inferStateBefore, isStillVerified } from '../facts/record.ts';
import { findOwnCondition } from '../objects/audit-report.ts';
import type { RolloutEntry } from '../objects/changes.ts';
import type { PolicyConfigMap } from '../objects/config-map.ts';
import type { Assessment } from '../progress/assess.ts';
import type { Decision, RecordUpdate } from '../types.ts';
import { assessCurrentHealth } from './record.ts';

/** An adoption that leaves the ConfigMap unchanged causes no watch event. */
const ADOPTED_REQUEUE_MS = 1000;

/**
 * Stores and records a policy that the operator has not assigned. That is the policy of a cluster that is new or has just opted in, or a
 * name that a user has put into the field.
 */
export function planAdoption(cluster: Assessment): Decision | undefined {
  const { configMap, deployment, owner, target } = cluster;
  const assigned = target?.kcm?.assigned;
  if (assigned === undefined || configMap === undefined) return undefined;
  const { hash, sha256, yaml } = assigned;
  const entries = findEntriesToAdopt(cluster, configMap, hash);
  if (entries === undefined) return undefined;
  return {
    actions: [
      { type: 'KeepRevision', sha256, yaml },
      // The data stays as it is. If it is wrong, the next plan repairs it and says so.
      {
        type: 'PatchConfigMap',
        configMap: { ...configMap, sha256 },
        content: { sha256, yaml },
        owner,
        ...(cluster.report?.seen && { seen: cluster.report.seen }),
        policy: deployment.assignment?.name ?? '',
        unassigned: hash,
        ...(entries[0]?.hash === hash
          ? continueRecord(cluster, entries)
          : extendRecord(cluster, entries, hash)),
      },
    ],
    step: 'adopt',
    waits: ['adoption'],
    requeueAfterMs: ADOPTED_REQUEUE_MS,
  };
}

/** Returns undefined if the ConfigMap's record already accounts for the policy. */
function findEntriesToAdopt(
  { isSoleManager, report, target }: Assessment,
  { before, changes }: PolicyConfigMap,
  hash: string,
): readonly RolloutEntry[] | undefined {
  const reported = report?.changes ?? [];
  // A restored report has no conditions at all.
  const wasOnlyObserved =
    reported.length > 0 && readConditions(report).length > 0 && findOwnCondition(report) === undefined;
  if (wasOnlyObserved || changes.length === 0) return reported;
  if (changes[0]?.hash === hash) return undefined;
  // The operator records a change before it assigns the policy, and may have been interrupted in between. A recreated cluster has
  // its policy from its manifest instead.
  const isInterrupted = changes[1]?.hash === hash && isSoleManager && before?.uid === target?.uid;
  return isInterrupted ? undefined : changes;
}

/** Builds the record for a policy whose rollout the operator has observed. */
function continueRecord(cluster: Assessment, changes: readonly RolloutEntry[]): RecordUpdate {
  const stateBefore = inferHealth(cluster, changes[1]);
  return { changes, isVerified: isStillVerified(cluster), stateBefore };
}

/** Builds the record for a policy whose rollout the operator has missed. */
function extendRecord(cluster: Assessment, earlier: readonly RolloutEntry[], hash: string): RecordUpdate {
  const changes = [{ hash, phase: 'rolling', sinceMs: cluster.now } as const, ...earlier];
  const inferred = inferHealth(cluster, earlier[0]);
  // A problem may come from another change that the operator has missed too.
  const isBlameless = inferred === 'healthy' && assessCurrentHealth(cluster, hash) !== 'healthy';
  return { changes, isVerified: false, stateBefore: isBlameless ? 'unhealthy' : inferred };
}

/** Without a previous rollout, the policy may have run for months, so it is not blamed for a failure. */
function inferHealth(
  cluster: Assessment,
  previous: RolloutEntry | undefined,
): NonNullable<RecordUpdate['stateBefore']> {
  const inferred = inferStateBefore(cluster, previous);
  return inferred === 'healthy' && previous === undefined ? 'unhealthy' : inferred;
}
