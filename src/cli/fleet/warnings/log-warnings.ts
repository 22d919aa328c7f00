import { ANNOTATION_LOG, LABEL_SHIPPING } from '../../../api/names.ts';
import { deriveFacts, type ClusterFacts } from '../../../operator/plan/facts/facts.ts';
import { reliesOnShipping } from '../../../operator/plan/facts/shipping.ts';
import { explainUnshippedLog, ENROL_STORE } from '../../../operator/plan/reports/cluster/shipping.ts';
import { quoteShellWord } from '../../../text/escape.ts';
import type { Paragraph } from '../../output/paragraphs.ts';
import { listNames } from '../names.ts';
import type { NamespacedName } from '../read/follow.ts';
import type { Fleet } from '../read/read-fleet.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { LogLoss } from '../state/log-loss.ts';

export function warnAboutLogLoss(
  clusters: readonly (NamespacedName & { logLoss?: LogLoss | undefined })[],
): Paragraph[] {
  const affected = clusters.filter(({ logLoss }) => logLoss);
  if (affected.length === 0) return [];
  const loss = `The update of ${listNames(affected, true)} deletes the audit logs on the nodes. If you collect them already, set annotation ${ANNOTATION_LOG} of the policy to "own-collector".`;
  return affected.some(({ logLoss }) => logLoss === 'canShip')
    ? [`${loss} To ship them first, run:`, { command: ENROL_STORE }]
    : [`${loss} Otherwise see "kubectl audit-policy docs shipping".`];
}

/** Returns the arguments with which one command for each namespace names these clusters. */
export function listByNamespace(clusters: readonly NamespacedName[]): { namespace: string; words: string }[] {
  return [...Map.groupBy(clusters, ({ namespace }) => namespace)].map(([namespace, own]) => ({
    namespace,
    words: ['-n', namespace, ...own.map(({ name }) => name)].map(quoteShellWord).join(' '),
  }));
}

/** Where the namespace has the set, Cluster API may have installed the guards already, and removing the label would leave them. */
export function formatUnlabelCommands(
  clusters: readonly NamespacedName[],
  hasSet: (namespace: string) => boolean,
): string[] {
  return listByNamespace(clusters).map(({ namespace, words }) =>
    hasSet(namespace)
      ? `kubectl audit-policy unship ${words}`
      : `kubectl label clusters.cluster.x-k8s.io ${words} ${LABEL_SHIPPING}-`,
  );
}

/** Reads the selected clusters together with their receipts. */
export async function readShipping(
  fleet: Fleet,
  isSelected: (facts: ClusterFacts) => boolean,
): Promise<ClusterFacts[]> {
  const selected = fleet.canObserve ? fleet.observeAllCached().map(deriveFacts).filter(isSelected) : [];
  const keys = selected.map(({ deployment }) => deployment.key);
  return (await fleet.observe(keys, { withNodes: true })).map(deriveFacts);
}

/** Names the clusters that are done, but not known to ship. A wrong address would otherwise show only at the next edit. */
export async function warnAboutUnshippedLogs(
  fleet: Fleet,
  states: readonly ClusterState[],
): Promise<string[]> {
  const done = new Set(
    states.filter(({ ok, policy }) => ok && policy).map(({ name, namespace }) => `${namespace}/${name}`),
  );
  const clusters = await readShipping(
    fleet,
    (facts) => done.has(facts.deployment.key) && reliesOnShipping(facts),
  );
  const unshipped = clusters.filter(({ controlPlane: { object }, controlPlaneStatus }) => {
    const state = controlPlaneStatus?.shipping ?? 'forbidden';
    return state === 'shipped' ? object?.nodeLog === undefined : state !== 'forbidden';
  });
  // The advice for a missing receipt names its cluster, so one example stands for all.
  const advised = unshipped.map((facts) => ({ ...facts.deployment, advice: explainUnshippedLog(facts) }));
  const groups = Map.groupBy(advised, ({ advice }) => advice.split('"')[0]);
  return [...groups.values()].map(
    (group) => `${listNames(group, true)}: the audit log is not known to be safe. ${group[0]?.advice ?? ''}`,
  );
}
