import { NO_POLICY } from '../objects/changes.ts';
import type { Canary } from '../objects/revision.ts';
import type { Gate, PlanSettings } from '../types.ts';
import type { FleetMember } from './fleet.ts';
import { isSuspect, getStateByKind, type RevisionSummary } from './summary.ts';

/** The members and revisions of a fleet. */
export interface FleetIndex {
  getMember(key: string): FleetMember | undefined;
  summary(namespace: string, hash: string): RevisionSummary;
}

/** Whether a new revision goes to one cluster first. `--max-concurrent-changes=0` switches that off, too. */
export function usesCanary({ canary, maxConcurrentChanges }: PlanSettings): boolean {
  return canary && maxConcurrentChanges !== 0;
}

/**
 * Returns the clusters that must go before this one; undefined if there are none. Lower waves go first. Until the revision is promoted
 * for its kind, a cluster also waits for any other canary, so that only one cluster at a time tries something unproven.
 */
export function findGate(own: FleetMember, fleet: FleetIndex, settings: PlanSettings): Gate | undefined {
  const { desired, kind, namespace, visibility, wave } = own;
  if (desired === undefined) return undefined;
  const summary = fleet.summary(namespace, desired);
  const { bestWaiting, canaries, isPromoted, lowestWave, unfinished } = summary;
  const needsCanary =
    usesCanary(settings) && desired !== NO_POLICY && !getStateByKind(summary, kind).isPromoted;
  const activeCanary = needsCanary ? findActiveCanary(own, summary) : undefined;
  const isCanary = canaries.some((canary) => isSameCluster(canary, own));
  // A lost canary needs manual action, so the clusters of all waves report it.
  if (needsCanary && activeCanary === undefined && !isCanary && hasLostCanary(own, summary, fleet))
    return 'lostCanary';
  // The others wait for these clusters, so they must not wait for the others.
  const goesFirst = isCanary || needsFix(own, fleet);
  if (!goesFirst && lowestWave < wave) return 'wave';
  if (!needsCanary || activeCanary !== undefined || goesFirst) return activeCanary;
  const willTry = (member?: FleetMember) => member?.isWaiting === true && member.desired === desired;
  const hasBetterCanary =
    (!isPromoted && wave === lowestWave && visibility < bestWaiting) ||
    canaries.some((canary) => willTry(fleet.getMember(canary.key))) ||
    [...unfinished].some((member) => needsFix(member, fleet));
  return hasBetterCanary ? 'canary' : undefined;
}

/** Finds another cluster that is trying the revision. After the first success, a stuck one delays only its own kind. */
function findActiveCanary(own: FleetMember, summary: RevisionSummary): 'canary' | 'stuckCanary' | undefined {
  let found: 'stuckCanary' | undefined;
  for (const [kind, members] of summary.inProgress) {
    if (getStateByKind(summary, kind).isPromoted) continue;
    for (const { key, phase, starting } of members) {
      if (key === own.key) continue;
      if (phase !== 'stuck' || starting !== undefined) return 'canary';
      if (kind === own.kind || !summary.isPromoted) found = 'stuckCanary';
    }
  }
  return found;
}

/** Whether a canary was deleted, and the result that it should have given is still needed. */
function hasLostCanary(own: FleetMember, summary: RevisionSummary, fleet: FleetIndex): boolean {
  const { bestFinished, canaries, isPromoted, pendingKinds, provenKinds } = summary;
  // A cluster that was busy until now is not among the pending ones, so its own visibility counts, too.
  const isUnproven = !isPromoted || bestFinished < own.visibility;
  const isNeeded = ({ kind }: Canary) =>
    isUnproven || (kind !== undefined && pendingKinds.has(kind) && !provenKinds.has(kind));
  return canaries.some((canary) => isNeeded(canary) && !isSameCluster(canary, fleet.getMember(canary.key)));
}

/** Whether the cluster has failed with a suspect revision, or is still trying one. It then gets the next edit first. */
function needsFix({ kind, namespace, phase, recorded }: FleetMember, fleet: FleetIndex): boolean {
  if ((phase !== 'failed' && phase !== 'rolling') || recorded === NO_POLICY) return false;
  const state = getStateByKind(fleet.summary(namespace, recorded), kind);
  return phase === 'failed' ? isSuspect(state) : !state.isPromoted;
}

function isSameCluster(canary: Canary, member: FleetMember | undefined): boolean {
  return canary.key === member?.key && canary.uid === member.uid;
}

/** Returns a text that is equal for two clusters only if `findGate` gives both the same answer, whatever the other clusters do. */
export function findGateGroup(own: FleetMember, fleet: FleetIndex, { rolloutScope }: PlanSettings): string {
  const { desired = '', key, kind, namespace, phase, starting, visibility, wave } = own;
  const isCanary = fleet.summary(namespace, desired).canaries.some((canary) => canary.key === key);
  if (isCanary || phase !== 'ended' || starting !== undefined) return key;
  return [rolloutScope === 'fleet' ? '' : namespace, desired, wave, kind, visibility].join(' ');
}
