import { FLUX_SAFE_FLAG } from '../../../api/names.ts';
import { INJECTION_SELECTOR } from '../../../operator/plan/objects/injection-target.ts';
import { quoteShellWord } from '../../../text/escape.ts';
import { count, joinSentences } from '../../../text/format.ts';
import { listNames } from '../../fleet/names.ts';
import type { Paragraph } from '../../output/paragraphs.ts';
import type { SurveyedCluster, Survey } from './survey.ts';
import type { Folder } from './folder.ts';
import { hasPolicy, KUSTOMIZATION, SHIPPERS_FOLDER, type Enrolled } from './layout.ts';
import type { ShippingPlan } from './shipping/plan.ts';

/** Gives each reason once, with the commands that label exactly those control planes. */
export function describeLeftOut(left: readonly SurveyedCluster[], survey: Survey): Paragraph[] {
  return [...Map.groupBy(left, ({ exclusion }) => exclusion)].flatMap(([exclusion = '', group]) => [
    `${listNames(group, true, Infinity)}: ${exclusion}`,
    ...listLabelTargets(group, survey).map((target) => ({
      command: `kubectl label kubeadmcontrolplane ${target} ${INJECTION_SELECTOR} --overwrite ${FLUX_SAFE_FLAG}`,
    })),
  ]);
}

/** The label stops the edits of a cluster on another delivery path, so `--all` must reach no other control plane. */
function listLabelTargets(
  group: readonly SurveyedCluster[],
  { namespace, unlabelledCount }: Survey,
): string[] {
  const planes = group.flatMap((each) => (each.planeToLabel ? { ...each, name: each.planeToLabel } : []));
  if (
    planes.length > 1 &&
    new Set(planes.map((each) => `${each.namespace}/${each.name}`)).size === unlabelledCount
  )
    return [`${namespace === undefined ? '-A' : `-n ${namespace}`} --all`];
  return [...Map.groupBy(planes, (each) => each.namespace)].map(
    ([own, each]) => `-n ${own} ${each.map(({ name }) => quoteShellWord(name)).join(' ')}`,
  );
}

export function describeNotes(added: readonly SurveyedCluster[], { policy }: Enrolled): string[] {
  const describe = ({ note, runningHash }: SurveyedCluster) => {
    if (runningHash === undefined) return note;
    const effect =
      runningHash === policy.content.accepted?.hash
        ? 'The rules are the same, so nothing restarts.'
        : "The folder's rules differ, so its control plane will be updated.";
    return `It still has the policy of an earlier ClusterDeployment. ${effect} If it had a wave or a window, add that to its manifest.`;
  };
  return [...Map.groupBy(added, describe)].flatMap(([note, group]) =>
    note ? `${listNames(group, true, Infinity)}: ${note}` : [],
  );
}

export function describeMissingNamespace(folder: Folder, name: string): string {
  const hasShippers = folder.listStored(SHIPPERS_FOLDER).includes(name);
  return `Namespace "${name}" does not exist or is being deleted. Flux applies nothing from a folder with a missing namespace. If it is retired, remove namespaces/${name} from ${folder.locate(KUSTOMIZATION)}, and delete that subfolder.${hasShippers ? ` Do the same in ${folder.locate(SHIPPERS_FOLDER)}.` : ''} Otherwise create the namespace.`;
}

export function describeSkipped(skipped: readonly SurveyedCluster[]): string[] {
  if (skipped.length === 0) return [];
  return [
    `${listNames(skipped, true)}: Not enrolled, because this run changes only shipping. To enrol clusters, which replaces their control-plane nodes, omit --store and --image.`,
  ];
}

export function summarize(
  folder: Folder,
  added: number,
  left: number,
  { namespaces }: ShippingPlan,
): Paragraph[] {
  const path = folder.locate('.');
  const summary = joinSentences(
    `Added ${count(added, 'cluster')} to ${path}${left > 0 ? `, and left out ${left}` : ''}.`,
    namespaces.length > 0 ? `Set up shipping in ${count(namespaces.length, 'namespace')}.` : undefined,
  );
  if (!folder.hasChanges) return [summary];
  // `diff` needs a policy.
  if (!hasPolicy(folder)) return [`${summary} Commit or apply the folder.`];
  return [
    `${summary} Preview the folder before you commit or apply it:`,
    { command: `kubectl audit-policy diff -k ${quoteShellWord(path)}` },
  ];
}
