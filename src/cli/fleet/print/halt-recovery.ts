import { ANNOTATION_DEFAULT, FLUX_SAFE_FLAG } from '../../../api/names.ts';
import type { Paragraph } from '../../output/paragraphs.ts';
import type { HaltState } from '../state/halt-state.ts';
import { listNames, MAX_NAMES } from '../names.ts';
import type { Layout } from './notes.ts';
import { getStateTerms, type ClusterState } from '../state/cluster-state.ts';
import { chooseRecovery, listFailed, listUnaudited } from '../state/recovery.ts';

export const SAVE_LOGS = "Save the broken node's logs first, because a revert can delete it.";

/** Without the opt-out, `requirePolicy` would deny the patch, and `defaultPolicy` would undo it. */
const CLEAR = JSON.stringify({
  metadata: { annotations: { [ANNOTATION_DEFAULT]: 'false' } },
  spec: { auditPolicy: null },
});

/**
 * Says how to leave a halted revision. The steps that protect etcd come before the revert that they guard.
 * @param halts the halts of that revision. The list is empty if the user cannot read them.
 */
export function suggestHaltRecovery(
  halts: readonly HaltState[],
  clusters: readonly ClusterState[],
  layout: Layout,
): Paragraph[] {
  const steps = {
    takeBack: () => suggestTakingBack(listFailed(clusters), listUnaudited(clusters), layout),
    revert: () =>
      suggestRevert(
        [...new Set(halts.flatMap(({ revertCommands }) => revertCommands))],
        listFailed(clusters).length,
        layout,
      ),
    none: () => suggestKeeping(halts, clusters),
  };
  return [...halts.flatMap(({ etcdStep }) => etcdStep ?? []), ...steps[chooseRecovery(clusters)]()];
}

/**
 * Only the broken cluster's own rollout record shows what it needs. That cluster can be outside the selection, or may not report its failure yet,
 * because the operator records the halt first.
 */
function suggestKeeping(halts: readonly HaltState[], clusters: readonly ClusterState[]): Paragraph[] {
  const broken = halts.flatMap(({ broke, endsBy }) => (broke && endsBy === 'repair' ? broke : []));
  const isListed = broken.some(({ name, namespace }) =>
    clusters.some((each) => each.name === name && each.namespace === namespace),
  );
  return [
    isListed
      ? ''
      : 'No cluster listed here needs a revert. The halt only keeps the revision from further clusters.',
    ...broken.flatMap(({ name, namespace }) => [
      'For the steps that the broken cluster needs, run:',
      { command: `kubectl audit-policy status -n ${namespace} ${name}` },
    ]),
  ];
}

/** @param broken the number of broken clusters. Their commands come first, and none of those is left out. */
function suggestRevert(commands: readonly string[], broken: number, layout: Layout): Paragraph[] {
  if (commands.length === 0) return ['Revert the edit, or reference a working policy.'];
  return [
    'Revert the edit in Git. If the policy is not in Git, run:',
    ...listCommands(commands, 'policies', layout, broken),
  ];
}

function suggestTakingBack(
  failed: readonly ClusterState[],
  unaudited: readonly ClusterState[],
  layout: Layout,
): Paragraph[] {
  const names = listNames(failed, layout.isAcrossNamespaces);
  const subject = `No earlier policy is recorded for ${names}.`;
  // Beside KCM, the cluster's own message has the command.
  if (failed.some(({ mode }) => mode !== 'writer'))
    return [
      `${subject} Reference a working policy, or go back to no policy as described above. That needs the annotation ${ANNOTATION_DEFAULT}=false.`,
    ];
  const guarded = unaudited.filter(needsProof);
  const waiting = unaudited.filter((cluster) => cluster.mode === 'writer' && !needsProof(cluster));
  const paths = new Set([...failed, ...waiting].filter(({ injection }) => !injection).map(getStateTerms));
  const clear = (clusters: readonly ClusterState[], minimum = 0) =>
    listCommands(
      clusters.map(
        ({ name, namespace }) =>
          `kubectl patch clusterdeployment -n ${namespace} ${name} --type=merge -p '${CLEAR}' ${FLUX_SAFE_FLAG}`,
      ),
      'clusters',
      layout,
      minimum,
    );
  return [
    `${subject} Correct the policy, or take it back as follows. Keep the ClusterDeployments, because deleting them leaves the bad policy in place.`,
    ...[...paths].map(({ kind, requirement }) => `If their ${kind}s have the ${requirement}, remove it.`),
    `Opt out and clear spec.auditPolicy${waiting.length > 0 ? ', on the waiting clusters first' : ''}. If the field is not in Git, run:`,
    ...clear(waiting),
    ...clear(failed, Infinity),
    guarded.length > 0
      ? `Leave ${listNames(guarded, layout.isAcrossNamespaces)} unchanged, because later waves get only a revision that has passed in the canary wave.`
      : '',
    'Then run "status" again, which says if you must delete the broken node.',
    `When a cluster has a policy again, remove its annotation ${ANNOTATION_DEFAULT}, so that a lost reference cannot remove that policy.`,
  ];
}

function needsProof({ canaryWave, wave }: ClusterState): boolean {
  return typeof canaryWave === 'number' && wave > canaryWave;
}

function listCommands(
  commands: readonly string[],
  noun: string,
  { size }: Layout,
  minimum: number,
): Paragraph[] {
  const shown = size === 'all' ? commands : commands.slice(0, Math.max(MAX_NAMES, minimum));
  return [
    ...shown.map((command) => ({ command })),
    shown.length < commands.length ? `-o wide shows the commands for all ${commands.length} ${noun}.` : '',
  ];
}
