import { NO_POLICY } from '../../../operator/plan/objects/changes.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { formatApproveCommand } from '../../../operator/plan/reports/cluster/commands.ts';
import { count, formatDuration, formatList, formatTime } from '../../../text/format.ts';
import { describeState } from '../../fleet/activity.ts';
import type { EditImpact } from '../../fleet/forecast.ts';
import { formatWave, listNames, MAX_NAMES } from '../../fleet/names.ts';
import { quoteFirstMessage } from '../../fleet/notes.ts';
import { MAX_LISTED_CLUSTERS } from '../../fleet/overview.ts';
import { orDash } from '../../fleet/printer.ts';
import { formatParagraphs, type Paragraph } from '../../output/paragraphs.ts';
import { COLUMN_GAP, Table } from '../../output/table.ts';
import { FLEET_COLUMNS } from '../../output/wrap.ts';

const WITHOUT_WAVE = -Infinity;
const NOT_UPDATED = Infinity;

/** Shows, for each revision, which control planes would restart and in which order. The only times that are known are those of windows. */
export function formatOrder(clusters: readonly EditImpact[], isAcrossNamespaces: boolean): string[] {
  const printed = new Set<string>();
  const revisions = Map.groupBy(clusters, ({ policy, wanted }) => policy && (wanted ?? `/${policy}`));
  const orders = [...revisions.values()].map((group) => {
    const steps = [...Map.groupBy(group, getStep)].sort(([a], [b]) => a - b);
    const lastWave = steps.findLast(([step]) => step !== NOT_UPDATED)?.[0];
    const sections = steps.map(([step, members]) => ({
      title: `${describeStep(step)}: ${count(members.length, 'cluster')}${Number.isFinite(step) && step !== lastWave ? describeSoak(members) : ''}`,
      rows: listRows(members, isAcrossNamespaces, clusters.length > MAX_LISTED_CLUSTERS),
    }));
    return [
      formatParagraphs('', [describeRollout(group)]),
      new Table(['CLUSTER', 'DEPLOYED', 'NODES', 'UPDATE'], COLUMN_GAP, FLEET_COLUMNS).withSections(sections),
      formatParagraphs('Note: ', listRemarks(group, isAcrossNamespaces), printed).replace(/^./, '\n$&'),
    ].join('');
  });
  return [...orders, ...warnAboutSeparateRollouts(clusters)];
}

function warnAboutSeparateRollouts(clusters: readonly EditImpact[]): string[] {
  const updated = clusters.filter((cluster) => getStep(cluster) !== NOT_UPDATED);
  const { size } = new Set(updated.flatMap(({ wanted }) => wanted ?? []));
  if (size < 2) return [];
  return [
    formatParagraphs('Note: ', [
      `These ${count(size, 'rollout')} share no canary and no waves, because their revisions differ. The same mistake can break a cluster in each. To test it once, change one policy first.`,
    ]),
  ];
}

function getStep({ reason, schedule, willRoll }: EditImpact): number {
  return willRoll || reason === 'ConsentNeeded' ? (schedule.wave ?? WITHOUT_WAVE) : NOT_UPDATED;
}

function describeStep(step: number): string {
  if (step === NOT_UPDATED) return 'Not updated';
  return step === WITHOUT_WAVE ? 'Without waiting for a canary or a wave' : formatWave(step);
}

function describeRollout(clusters: readonly EditImpact[]): string {
  const names = listNames(clusters.map(({ namespace, policy }) => ({ namespace, name: policy ?? '' })));
  const revision = clusters[0]?.wanted ? ` (revision ${clusters[0].wanted})` : '';
  const subject = names === '' ? 'The removal of the policy' : `Policy ${names}${revision}`;
  const { length } = clusters.filter((cluster) => getStep(cluster) !== NOT_UPDATED);
  return `${subject} would restart ${count(length, 'control plane')}${length > 1 ? ', in this order' : ''}:`;
}

function describeSoak(clusters: readonly EditImpact[]): string {
  const seconds = Math.max(...clusters.map(({ schedule }) => schedule.soakSeconds ?? Infinity));
  if (seconds === Infinity) return ', then an invalid soak time blocks the later waves';
  return seconds === 0 ? '' : `, then a soak time of ${formatDuration(seconds * 1000)}`;
}

function listRows(
  clusters: readonly EditImpact[],
  isAcrossNamespaces: boolean,
  isFolded: boolean,
): string[][] {
  const toCells = (cluster: EditImpact) => [
    orDash(cluster.inPlace),
    orDash(cluster.nodes),
    describeUpdate(cluster),
  ];
  const alike = Map.groupBy(clusters, (cluster) => (isFolded ? toCells(cluster).join() : cluster));
  return [...alike.values()].map((members) => [
    listNames(members, isAcrossNamespaces, 1),
    ...members.slice(0, 1).flatMap(toCells),
  ]);
}

function describeUpdate(cluster: EditImpact): string {
  const { outlook, reason, schedule } = cluster;
  const { isHalted, needsConsent, wave, window } = schedule;
  if (getStep(cluster) === NOT_UPDATED) return reason === null ? 'none' : describeReason(reason);
  const conditions = [
    isHalted && 'after the halt ends',
    hasOtherObstacle(cluster) && describeReason(reason ?? ''),
    needsConsent && 'after your consent',
    window &&
      `in its window (${window.isOpen ? 'open until' : 'next:'} ${formatTime(Date.parse(window.until))})`,
  ].filter((condition) => typeof condition === 'string');
  if (conditions.length > 0) return conditions.join(', ');
  if (wave !== null) return 'in its turn';
  return outlook === 'observer' ? 'immediately, by KCM' : 'immediately';
}

function describeReason(reason: string): string {
  const { detail, group } = describeState(reason);
  return `${group === 'Waiting' ? 'waits for' : 'blocked:'} ${detail}`;
}

/** Reports whether the cluster's reason is one that the schedule does not cover. */
function hasOtherObstacle({ reason, schedule }: EditImpact): boolean {
  return (
    reason !== null && reason !== 'OutsideWindow' && !(reason === 'ConsentNeeded' && schedule.needsConsent)
  );
}

function listRemarks(clusters: readonly EditImpact[], isAcrossNamespaces: boolean): Paragraph[] {
  const ordered = clusters.filter((cluster) => Number.isFinite(getStep(cluster)) && cluster.wanted !== null);
  const explained = clusters.filter(
    (cluster) => hasOtherObstacle(cluster) || cluster.isUnsupported || cluster.outlook === 'impossible',
  );
  const unread = clusters.filter((cluster) => cluster.unread.length > 0);
  const parts = new Set(
    unread.flatMap((cluster) =>
      cluster.unread.map((part) =>
        part === 'controlPlane' ? 'the control plane' : 'the ControllerRevisions',
      ),
    ),
  );
  return [
    ordered.length > 1
      ? 'By default, an untested revision starts on one cluster of the first wave: the canary.'
      : '',
    ...[...Map.groupBy(explained, ({ reason }) => reason).values()].flatMap((members) =>
      quoteFirstMessage(members, isAcrossNamespaces),
    ),
    ...suggestConsent(
      clusters.filter((cluster) => getStep(cluster) !== NOT_UPDATED && cluster.schedule.needsConsent),
      isAcrossNamespaces,
    ),
    unread.length > 0
      ? `${listNames(unread, isAcrossNamespaces)}: This forecast may be wrong, because ${formatList([...parts])} could not be read.`
      : '',
  ];
}

function suggestConsent(clusters: readonly EditImpact[], isAcrossNamespaces: boolean): Paragraph[] {
  if (clusters.length === 0) return [];
  return [
    `An update can destroy the etcd of ${listNames(clusters, isAcrossNamespaces)}. To consent, run${clusters.length > MAX_NAMES ? ' this for each cluster' : ''}:`,
    ...clusters.slice(0, MAX_NAMES).map((cluster) => ({
      command: formatApproveCommand(readObjectMeta({ metadata: cluster }), cluster.wanted ?? NO_POLICY).slice(
        1,
        -1,
      ),
    })),
  ];
}
