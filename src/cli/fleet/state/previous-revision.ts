import { observe } from '../../../operator/controllers/cluster/observe.ts';
import { isFinished, NO_POLICY, type RolloutEntry } from '../../../operator/plan/objects/changes.ts';
import type { ObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { readRolloutRecord } from '../../../operator/plan/facts/record.ts';
import { findRevisionState } from './halts.ts';
import type { Fleet } from '../read/read-fleet.ts';

/** Chooses the revision that `undo` restores, and that `status` prints in its command. */

export interface PolicyInFleet extends ObjectMeta {
  fleet: Fleet;
}

/** A cluster's rollouts, newest first. */
export interface ClusterRecord {
  cluster: string;
  entries: readonly Pick<RolloutEntry, 'hash' | 'phase'>[];
}

/**
 * Returns a function that finds a policy's previous revision, with the clusters that last ran it. Several mean that their order is unknown.
 * @param copies the policies of one name and revision. An earlier wave's copy shows an edit that a later wave was still waiting for.
 */
export function createChooser(
  copies: readonly PolicyInFleet[],
  current: string | undefined,
): (policy: PolicyInFleet) => Map<string, string[]> {
  const shared = listPrevious(copies, current);
  const [hash = NO_POLICY] = shared.keys();
  // A namespace stores each revision that it has waited for, so an edit of staging's copy alone does not count elsewhere.
  return (policy) => (shared.size === 1 && isStored(policy, hash) ? shared : listPrevious([policy], current));
}

export function listPrevious(
  policies: readonly PolicyInFleet[],
  current: string | undefined,
): Map<string, string[]> {
  const records = policies.flatMap(readRecords);
  const hashes = new Set(records.flatMap(({ entries }) => entries.map(({ hash }) => hash)));
  const halted = [...hashes].filter((hash) => policies.some((policy) => isHalted(policy, hash)));
  return findPreviousRevisions(records, current, (hash) => halted.includes(hash));
}

export function isStored({ fleet, namespace }: PolicyInFleet, hash: string): boolean {
  return fleet.cache.listStoredRevisions(namespace).some((stored) => stored.startsWith(hash));
}

/**
 * Reports whether the earlier revisions of a policy's clusters must have come from other policies. A restore resets the generation, but
 * a cluster that still has another revision of this policy proves an edit.
 */
export function isUnedited(policy: PolicyInFleet, current: string | undefined): boolean {
  return policy.generation === 1 && readRecords(policy).every(({ entries }) => entries[0]?.hash === current);
}

/**
 * Finds the last revision that each cluster ran, other than the current revision. A revision does not count if its rollout never finished
 * on that cluster, or if it is halted. Revisions from before a removal of the policy do not count either, nor does a revision that another
 * cluster has since replaced.
 * @returns the sorted clusters of each hash. Several hashes mean that the clusters disagree.
 */
export function findPreviousRevisions(
  records: readonly ClusterRecord[],
  current: string | undefined,
  isHalted: (hash: string) => boolean,
): Map<string, string[]> {
  const previous = new Map<string, string[]>();
  for (const { cluster, entries } of records.toSorted((a, b) => (a.cluster < b.cluster ? -1 : 1))) {
    const { hash = NO_POLICY } =
      entries.find((entry) => entry.hash !== current && isFinished(entry.phase) && !isHalted(entry.hash)) ??
      {};
    if (hash !== NO_POLICY) previous.getOrInsert(hash, []).push(cluster);
  }
  const isReplaced = (older: string) =>
    [...previous.keys()].some((newer) => newer !== older && wasLeftFor(records, older, newer));
  const newest = [...previous].filter(([hash]) => !isReplaced(hash));
  return newest.length === 0 ? previous : new Map(newest);
}

/** Reports whether a cluster had the revision `older` before its last rollout of `newer`. */
export function wasLeftFor(
  records: readonly ClusterRecord[],
  older: string | undefined,
  newer: string,
): boolean {
  return records.some(({ entries }) => {
    const hashes: (string | undefined)[] = entries.map(({ hash }) => hash);
    return hashes.includes(newer) && hashes.includes(older, hashes.indexOf(newer));
  });
}

/** Leaves out the clusters that reference the policy but still run another policy. */
export function readRecords({
  fleet: { cache, canObserve, session },
  key,
  name,
}: PolicyInFleet): ClusterRecord[] {
  return cache.deployments.byIndex('policy', key).flatMap((deployment) => {
    const observed = observe(cache, deployment.key, session.clock.now());
    if (observed?.configMap?.policy !== name) return [];
    if (!canObserve) return [{ cluster: deployment.name, entries: observed.configMap.changes }];
    const record = readRolloutRecord(observed);
    return record ? [{ cluster: deployment.name, entries: [record, ...record.earlier] }] : [];
  });
}

export function isHalted({ fleet, namespace }: PolicyInFleet, hash: string): boolean {
  return (
    findRevisionState(hash, fleet.cache.revisions.byIndex('annotatedInNamespace', namespace)).halt !==
    undefined
  );
}
