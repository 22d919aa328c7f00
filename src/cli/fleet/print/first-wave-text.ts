import { ANNOTATION_PAUSED } from '../../../api/names.ts';
import { findControlPlaneKind } from '../../../operator/plan/objects/control-plane-kinds.ts';
import { formatAnnotateCommand } from '../../../operator/plan/reports/cluster/commands.ts';
import { describeActivity, describeProblem } from './activity.ts';
import { listNames, MAX_NAMES } from '../names.ts';
import { listNotes, type Explanation, type Layout } from './notes.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** A cluster in one of these states has no reservation of the test of a revision. */
const SET_ASIDE = ['Paused', 'ChangeHeld', 'DryRun', 'Deleting'];

/**
 * Names the clusters that block a rollout as its first wave, and lists the ways out from the safest to the riskiest. Returns undefined if
 * no cluster waits for them, or if the user's selection does not include them.
 */
export function explainFirstWave(clusters: readonly ClusterState[], layout: Layout): Explanation | undefined {
  const held = clusters.filter(({ wait }) => wait?.for === 'firstWave');
  const heldWave = Math.min(...held.map(({ wave }) => wave));
  const earlier = clusters.filter(
    ({ kind = '', mode, ok, state, wave }) =>
      wave < heldWave &&
      !ok &&
      mode !== 'observer' &&
      !SET_ASIDE.includes(state) &&
      findControlPlaneKind(kind)?.runs !== 'managed',
  );
  if (held.length === 0 || earlier.length === 0) return undefined;
  const firstWave = Math.min(...earlier.map(({ wave }) => wave));
  const blocked = earlier.filter(({ wave }) => wave === firstWave);
  const others = clusters.filter(
    (each) =>
      each.wait?.for !== 'firstWave' && !blocked.includes(each) && describeActivity(each).advice === 'step',
  );
  const name = (group: readonly ClusterState[]) => listNames(group, layout.isAcrossNamespaces);
  return {
    why: [
      ...[...Map.groupBy(blocked, describeProblem)]
        .slice(0, MAX_NAMES)
        .map(([problem, group]) => `${name(group)}: ${problem}.`),
      `${name(held)}: first wave blocked.`,
    ],
    next: [
      ...listNotes(blocked, layout),
      `If you cannot repair ${blocked.length > 1 ? 'any of ' : ''}${name(blocked)}, pause ${blocked.length > 1 ? 'each' : 'it'}. The next wave then gets the untested revision:`,
      ...blocked.slice(0, MAX_NAMES).map((cluster) => ({
        command: formatAnnotateCommand(cluster, ANNOTATION_PAUSED, 'true').slice(1, -1),
      })),
      'Remove that pause afterwards, or later edits also skip the first wave.',
      ...listNotes(others, layout),
      ...listNotes(held, layout),
    ],
  };
}
