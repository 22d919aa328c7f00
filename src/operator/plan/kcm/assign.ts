import { quoted } from '../../../text/escape.ts';
import { assessCluster, type Assessment } from '../assess.ts';
import { planAssessedCluster } from '../cluster.ts';
import { buildClusterCondition } from '../messages.ts';
import { assessCurrentHealth } from '../rollout/record-writes.ts';
import { inferStateBefore, isStillVerified } from '../state/record.ts';
import { changesValues, type Action, type Observed, type Plan, type PlanSettings } from '../types.ts';
import { describeFieldConflict } from './field-conflict.ts';
import { findOwnCondition } from './view.ts';

/** An adoption that leaves the ConfigMap unchanged causes no watch event. */
const ADOPTED_REQUEUE_MS = 1000;

/** Plans a cluster that rolls out through KCM (ADR 17). Only bookkeeping is added here. `planCluster` decides every rollout. */
export function planThroughKcm(observed: Observed, settings: PlanSettings): Plan {
  const cluster = assessCluster(observed, settings);
  const { deployment, policy, remoteTarget } = cluster;
  const plan = planAssessedCluster(cluster);
  if (deployment.deleting || remoteTarget || (deployment.dryRun && isCreated(cluster))) return plan;
  // The record of a paused cluster is kept up to date too, because it can halt a revision.
  const adoption = planAdoption(cluster);
  if (adoption || deployment.paused || policy?.paused) return adoption ?? plan;
  const { name = '' } = deployment.assignment ?? {};
  const conflict = describeFieldConflict(deployment);
  if (name !== deployment.auditPolicy && conflict !== undefined && !cluster.target?.kcm?.assigned) {
    const message = `${conflict} The field is ${quoted(name)}. While it references a missing policy, KCM applies no change to this cluster.`;
    return {
      actions: [],
      condition: buildClusterCondition(cluster, 'False', 'FieldConflict', message),
      events: [],
    };
  }
  const isRename = policy !== undefined && !plan.actions.some(changesValues) && isOnlyNameOutdated(cluster);
  const rename: Action[] = isRename ? [{ type: 'AssignPolicy', name: policy.name }] : [];
  return { ...plan, actions: [...plan.actions, ...rename] };
}

function isCreated({ capiCluster, target }: Assessment): boolean {
  return (target ?? capiCluster) !== undefined;
}

function isOnlyNameOutdated(cluster: Assessment): boolean {
  const { assignable = [], deployment, desired } = cluster;
  const { name, otherManagers = [], ownEntry } = deployment.assignment ?? {};
  if (name === deployment.auditPolicy) return ownEntry !== undefined;
  if (otherManagers.length > 0 || desired === undefined) return false;
  // A draft or a misspelled name keeps KCM from creating the cluster.
  const isUncreated =
    !isCreated(cluster) && (deployment.dryRun || assignable.every((each) => each.name !== name));
  // KCM protects the old copy of a renamed policy from deletion until the field changes.
  return isUncreated || cluster.areValuesCurrent;
}

/**
 * Stores and records a policy that the operator has not assigned. That is the policy of a cluster that is new or has just opted in, or a
 * name that a user has put into the field.
 */
function planAdoption(cluster: Assessment): Plan | undefined {
  const { configMap, deployment, owner, report, target } = cluster;
  const assigned = target?.kcm?.assigned;
  if (assigned === undefined || configMap === undefined) return undefined;
  const { hash, sha256, yaml } = assigned;
  const wasObserved = Boolean(report?.changes.length) && findOwnCondition(report) === undefined;
  const isFromReport = wasObserved || configMap.changes.length === 0;
  const history = (isFromReport ? report : configMap)?.changes ?? [];
  // The operator records a change before it assigns the policy, and may have been interrupted in between.
  const isInterrupted = history[1]?.hash === hash && cluster.isSoleManager;
  if (!isFromReport && (history[0]?.hash === hash || isInterrupted)) return undefined;

  const isKnown = history[0]?.hash === hash;
  const changes = isKnown ? history : [{ hash, phase: 'rolling', sinceMs: cluster.now } as const, ...history];
  const inferred = inferStateBefore(cluster, changes[1]);
  // Without a history, the policy may have run for months. And a problem may come from another change that the operator has missed.
  const isBlameless = changes.length === 1 || (!isKnown && assessCurrentHealth(cluster, hash) !== 'healthy');
  const record = {
    changes,
    isVerified: isKnown && isStillVerified(cluster),
    stateBefore: isBlameless && inferred !== 'new' ? 'unhealthy' : inferred,
  };
  const policy = deployment.assignment?.name ?? '';
  return {
    actions: [
      { type: 'KeepRevision', sha256, yaml },
      // The data stays as it is. If it is wrong, the next plan repairs it and says so.
      {
        type: 'PatchConfigMap',
        configMap: { ...configMap, sha256 },
        content: { sha256, yaml },
        owner,
        policy,
        ...record,
      },
    ],
    condition: buildClusterCondition(
      cluster,
      'Unknown',
      'RollingOut',
      'Checking which policy the nodes run.',
    ),
    closedGates: { adoption: 'turn' },
    events: [],
    requeueAfterMs: ADOPTED_REQUEUE_MS,
  };
}
