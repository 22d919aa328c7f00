import { ANNOTATION_CANARY_WAVE } from '../../../api/names.ts';
import { findTesters } from '../../../operator/plan/order/testers.ts';
import { FORCE_RISK, formatChangeNowCommand } from '../../../operator/plan/reports/cluster/commands.ts';
import { suggestWaitOrRepair } from '../../../operator/plan/reports/cluster/stall-advice.ts';
import { FIX_OR_TAKE_BACK } from '../../../operator/plan/reports/cluster/way-back.ts';
import type { Paragraph } from '../../output/paragraphs.ts';
import { describeActivity, describeProblem } from './activity.ts';
import { describeMismatch, formatKind } from '../canary-wave.ts';
import { listNames, MAX_NAMES, qualifyName } from '../names.ts';
import { listNotes, type Explanation, type Layout } from './notes.ts';
import { findRolloutScope } from '../read/operator-settings.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/**
 * Names what keeps the canary wave from testing a revision, and lists the ways out from the safest to the riskiest. A pause is none of them,
 * because it releases nobody. Returns undefined if no cluster waits for that reason.
 * @param fleet all selected clusters, because those of the canary wave may desire another revision
 */
export function explainMissingProof(
  clusters: readonly ClusterState[],
  fleet: readonly ClusterState[],
  layout: Layout,
): Explanation | undefined {
  const held = clusters.filter((each) => each.wait?.for === 'unproven' || suspectsRevision(each));
  if (held.length === 0) return undefined;
  const identify = (each: ClusterState) =>
    [each.canaryWave, each.acceptsAnyKind, each.kind, placeInScope(each, layout).scope].join();
  const groups = [...Map.groupBy(held, identify).values()];
  const parts = groups.slice(0, MAX_NAMES).map((group) => explainGroup(group, fleet, layout));
  const explained = new Set(
    [...held, ...parts.flatMap(({ testers }) => testers)].map((each) => qualifyName(each, true)),
  );
  const others = clusters.filter(
    (each) => !explained.has(qualifyName(each, true)) && describeActivity(each).advice === 'step',
  );
  return {
    why: parts.flatMap(({ why }) => why),
    next: [
      ...parts.flatMap(({ next }) => next),
      ...listNotes(others, layout),
      ...(held.some(suspectsRevision) ? [] : parts.flatMap(({ last }) => last)),
    ],
  };
}

export function placeInScope(cluster: ClusterState, { operators = [] }: Layout) {
  const scope = findRolloutScope(operators, cluster.namespace);
  return { ...cluster, scope, hash: cluster.policy?.hash ?? undefined };
}

/** The operator decides this, because the user may be unable to read the canary wave. */
function suspectsRevision({ waitFacts }: ClusterState): boolean {
  return waitFacts?.isRevisionSuspect === true;
}

/** Offers force only if the operator has reported that the desired revision is not suspect. */
function suggestForce(cluster: ClusterState, { isAcrossNamespaces }: Layout): Paragraph[] {
  const { policy, waitFacts } = cluster;
  if (waitFacts?.isRevisionSuspect !== false || waitFacts.hash !== policy?.hash)
    return [
      'The operator has not reported whether this revision may have broken the canary wave, so do not force it. If it has, revert the edit. To see whether the operator is running and up to date, run:',
      { command: 'kubectl audit-policy check' },
    ];
  return [
    `To test the revision on ${listNames([cluster], isAcrossNamespaces)} instead, which ${FORCE_RISK}, run:`,
    { command: formatChangeNowCommand(cluster, waitFacts.hash).slice(1, -1) },
  ];
}

/** @param held clusters of one kind that have the same canary wave */
function explainGroup(
  held: readonly ClusterState[],
  fleet: readonly ClusterState[],
  layout: Layout,
): Explanation & { last: Paragraph[]; testers: readonly ClusterState[] } {
  const name = (group: readonly ClusterState[]) => listNames(group, layout.isAcrossNamespaces);
  const [first] = held as [ClusterState];
  const { canaryWave, kind, policy } = first;
  const untested = `${name(held)}: untested in the canary wave`;
  // The value is invalid or not stored, or the user may read only the reports. The operator's message has the steps.
  if (typeof canaryWave !== 'number')
    return { why: [`${untested}.`], next: listNotes(held, layout), last: [], testers: [] };
  const roles = fleet
    .filter(({ state }) => state !== 'NoClusterDeployment')
    .map((each) => placeInScope(omitLostKind(each), layout));
  const { cause, closest, testers } = findTesters(roles, placeInScope(first, layout), canaryWave);
  const byProblem = Map.groupBy(closest, (each) =>
    cause ? describeMismatch(cause, each) : describeTester(each),
  );
  const wave = `wave ${canaryWave} or lower`;
  if (held.some(suspectsRevision))
    return { ...explainSuspects(held, testers, `${untested}, which is ${wave}.`, layout), last: [] };
  const ofKind = cause === 'rules' ? closest : testers;
  const anyOfKind = `${ofKind.length > 1 ? 'one of ' : ''}${name(ofKind)}`;
  // Other rules would take staging away from the policy that it tests now.
  const giveRules = ofKind.some((each) => each.policy?.name === policy?.name)
    ? `Give the same rules to ${anyOfKind}.`
    : `Give the same rules to ${anyOfKind} only if it is meant to test this policy, because it then stops testing its own.`;
  return {
    testers,
    why: [
      ...[...byProblem].slice(0, MAX_NAMES).map(([text, group]) => `${name(group)}: ${text}.`),
      cause === 'wave' ? `No listed cluster is in ${wave}.` : '',
      `${untested}, which is ${wave}.`,
    ],
    next: [
      ...(testers.length === 0 && !layout.isAcrossNamespaces
        ? ['To look for that wave in all namespaces, run:', { command: 'kubectl audit-policy status -A' }]
        : []),
      ...listNotes(testers, layout),
      testers.length > 0
        ? `Repair or resume ${anyOfKind}.`
        : ofKind.length > 0
          ? giveRules
          : `Move a cluster of this kind (${formatKind(kind)}) into that wave${cause === 'scope' ? `, in namespace "${first.namespace}"` : ''}.`,
      `If the waves have changed, set the policy's annotation ${ANNOTATION_CANARY_WAVE}.`,
      testers.length === 0
        ? `If the policy is not meant to have a staging cluster, set that annotation to "${Math.min(...new Set(held.map((each) => each.wave)))}". Any cluster of that wave can then be the canary.`
        : '',
    ],
    last: suggestForce(first, layout),
  };
}

/** Nothing shows the kind of a cluster whose Cluster has gone. */
function omitLostKind(cluster: ClusterState): ClusterState {
  return cluster.state === 'ClusterDeleting' && cluster.kind === ''
    ? { ...cluster, kind: undefined }
    : cluster;
}

function explainSuspects(
  held: readonly ClusterState[],
  testers: readonly ClusterState[],
  untested: string,
  layout: Layout,
): Explanation & { testers: readonly ClusterState[] } {
  const suspects = testers.filter(({ changes, ok }) => !ok && changes[0]?.hash === held[0]?.policy?.hash);
  if (suspects.length === 0) return { testers: [], why: [untested], next: listNotes(held, layout) };
  const names = listNames(suspects, layout.isAcrossNamespaces);
  return {
    testers: suspects,
    why: [`${names}: not working with this revision, so the revision may be the cause.`, untested],
    next: [
      ...listNotes(suspects.map(omitWayBack), layout),
      `${suggestWaitOrRepair(`${suspects.length > 1 ? 'one of ' : ''}${names}`)} Otherwise, revert the edit.`,
    ],
  };
}

/** A rebuilt cluster has had only one revision, but the other clusters wait for the revert of the edit. */
function omitWayBack(cluster: ClusterState): ClusterState {
  return { ...cluster, message: cluster.message.replace(`${FIX_OR_TAKE_BACK} `, '') };
}

function describeTester(cluster: ClusterState): string {
  if (cluster.mode === 'observer') return 'KCM updates it, and it has not opted in to rollouts';
  return cluster.ok
    ? "it has the revision, but may be outside the operator's rollout scope"
    : describeProblem(cluster);
}
