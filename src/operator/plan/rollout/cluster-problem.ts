import {
  isApiServerLost,
  isHosted,
  isProviderPaused,
  isUpgrading,
  mayHaveFailedNode,
  getReportedNodes,
  checkPolicyMounted,
} from '../state/control-plane.ts';
import type { Observed } from '../types.ts';
import { isRolledBack, type RolloutRecord } from '../state/record.ts';

/**
 * Decides whether an unhealthy control plane has a problem of its own, or may have been broken by the revision that is rolling out. A
 * revision can only do harm on a node that has booted with it: either that node does not start, or the API server goes down.
 */
export function hasUnrelatedProblem(
  observed: Observed,
  record: RolloutRecord,
  spec: 'revision' | 'other' | 'unknown',
): boolean {
  if (spec === 'other' && !mayHaveHadRevision(observed, record)) return true;
  // The new nodes also have a new Kubernetes version, so their failure proves nothing about the policy.
  if (isUpgrading(observed)) return true;
  // Cluster API stops updating the status of paused Machines. The pods of a hosted control plane keep reporting.
  if (isProviderPaused(observed) && !isHosted(observed)) return true;
  if (mayHaveFailedNode(observed)) return false;
  return getReportedNodes(observed)?.newNodes === 'none' || !isApiServerLost(observed);
}

/** Whether nodes may have the revision although Flux has rolled it back, or another writer has replaced it in the values. */
function mayHaveHadRevision(observed: Observed, { hash, isDisplaced }: RolloutRecord): boolean {
  if (!isDisplaced) return isRolledBack(observed);
  return (
    typeof checkPolicyMounted(observed, hash) !== 'object' ||
    getReportedNodes(observed)?.waitsFor?.state === 'leftover'
  );
}
