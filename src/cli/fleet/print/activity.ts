import { inProgress, needsYou, waitsFor, type Display } from '../../../api/display.ts';
import { REASONS } from '../../../api/reasons.ts';
import { REPORT_REASONS } from '../../../api/report-reasons.ts';
import { isOrphaned, type ClusterState } from '../state/cluster-state.ts';
import { formatState } from '../state/state-names.ts';
import { isScheduled } from '../state/outlook.ts';
import type { ReportedWait } from '../../../operator/plan/reports/cluster/stored-wait.ts';
import { isWait, WAITS, type Wait } from '../../../operator/plan/waits.ts';
import { formatNumber, formatTime } from '../../../text/format.ts';
import { CROSS, INFO_MARK, TICK, WAIT_MARK } from '../../output/terminal.ts';

/** The groups of clusters, most urgent first. A cluster without a policy is not done, because it records nothing. */
export const GROUPS = ['Needs you', 'In progress', 'Waiting', 'Done', 'Not enrolled', 'No policy'] as const;
export type Group = (typeof GROUPS)[number];

export const MARKS: Readonly<Record<Group, string>> = {
  'Needs you': CROSS,
  'In progress': INFO_MARK,
  Waiting: WAIT_MARK,
  Done: TICK,
  'Not enrolled': '-',
  'No policy': '-',
};

/** What a cluster is doing, in the words that `status` prints. */
export interface Activity extends Omit<Display, 'group'> {
  group: Group;
  /** When the wait or the soak time ends (RFC 3339). */
  until?: string | null;
}

/** The reasons, and the states that only the plugin reports. Any other state needs a user, and is shown by its name. */
const BY_STATE = new Map<string, Activity>([
  ...Object.entries({ ...REPORT_REASONS, ...REASONS }).map(
    ([reason, { display }]) => [reason, display] as const,
  ),
  ['Clearing', inProgress('removing the policy')],
  ['Deleting', inProgress('being deleted')],
  ['Pending', waitsFor('the operator')],
  ['NoPolicy', needsYou('no policy')],
]);

/** A guard, a missing target, or what delays the wave ahead. A running update is not reported. */
const OTHER_DETAILS: Record<Exclude<ReportedWait['for'], Wait>, string | null> = {
  guard: 'a guard blocks a drain',
  noTarget: 'cannot deliver',
  waveUpdate: null,
  waveSoak: 'the soak time',
  waveWindow: "another cluster's window",
  waveRecovery: 'an unready earlier wave',
  waveConsent: 'consent in an earlier wave',
  waveTypo: 'a typo in an earlier wave',
  waveNewCanary: 'canary blocked',
};

function findWaitDetail({ for: name }: ReportedWait): string | null {
  return isWait(name) ? WAITS[name].detail : OTHER_DETAILS[name];
}

/**
 * Says what the queued clusters of one revision wait for, as far as the other clusters show it. The operator does not report that, because
 * each step of the queue would rewrite every condition.
 */
export function explainQueue(clusters: readonly ClusterState[]): ClusterState[] {
  const ordered = clusters.filter(({ mode, ok }) => !ok && mode !== 'observer');
  const updating = ordered.filter(({ state }) => describeState(state).group === 'In progress');
  if (updating.length === 0) return [...clusters];
  const firstWave = Math.min(...updating.map(({ wave }) => wave));
  const inWave = updating.some(({ isCanary }) => isCanary) ? 'canary' : 'limit';
  return clusters.map((cluster) =>
    cluster.state === 'ChangeQueued' && cluster.wait === null
      ? {
          ...cluster,
          wait: { for: cluster.wave > firstWave ? 'wave' : inWave, needsUser: false, until: null },
        }
      : cluster,
  );
}

export function describeState(state: string): Activity {
  return BY_STATE.get(formatState(state)) ?? needsYou(state);
}

export function describeActivity(cluster: ClusterState): Activity {
  const { changes, obstacle, ok, policy, soaksUntil, state, wait } = cluster;
  if (isOrphaned(cluster))
    return ok
      ? { group: 'Not enrolled', detail: 'gets no edits', advice: 'none' }
      : needsYou('no ClusterDeployment');
  if (ok && policy === null) return { group: 'No policy', detail: '', advice: 'none' };
  if (ok) return { group: 'Done', detail: soaksUntil ? 'soaking' : '', until: soaksUntil, advice: 'none' };
  const activity = obstacle === 'upgrade' ? waitsFor('a Kubernetes upgrade') : describeState(state);
  const detail = (wait && findWaitDetail(wait)) ?? activity.detail;
  if (activity.group === 'Needs you' || wait?.needsUser) return needsYou(detail);
  if (state === 'HelmReleasePending' && obstacle === 'needsUser') return needsYou('HelmRelease failed');
  if (changes[0]?.state === 'stuck' || obstacle === 'needsUser') return needsYou('update stuck');
  const isExplained = obstacle === 'none' && (wait !== null || !isScheduled(state));
  const advice = obstacle === 'consent' ? 'step' : isExplained ? 'none' : activity.advice;
  return { ...activity, detail, until: wait?.until ?? null, advice };
}

/** Completes "CLUSTER: " for a cluster that is not done. */
export function describeProblem(cluster: ClusterState): string {
  const { detail, group } = describeActivity(cluster);
  return group === 'Waiting' ? `waiting for ${detail}` : detail;
}

export function formatActivity(activity: Activity): string {
  const { detail, group } = activity;
  return `${MARKS[group]} ${group}${detail && `${group === 'Waiting' ? ' for' : ':'} ${detail}`}${formatUntil(activity)}`;
}

/** Rounds up to the minute, as the operator does. */
export function formatUntil({ until }: Activity): string {
  return until ? ` until ${formatTime(Math.ceil(Date.parse(until) / 60_000) * 60_000)}` : '';
}

/** Returns the most urgent group that has one of the clusters. */
export function findUrgentGroup(clusters: readonly ClusterState[]): Group {
  const found = new Set(clusters.map((cluster) => describeActivity(cluster).group));
  return GROUPS.find((group) => found.has(group)) ?? 'No policy';
}

/** Counts the clusters by group, as in `1 of 4 done, 1 needs you, 2 waiting`. */
export function formatProgress(
  clusters: readonly ClusterState[],
  total = formatNumber(clusters.length),
): string {
  const groups = Map.groupBy(clusters, (cluster) => describeActivity(cluster).group);
  const others = GROUPS.flatMap((group) => {
    const size = groups.get(group)?.length ?? 0;
    if (size === 0 || group === 'Done') return [];
    const label =
      group === 'No policy'
        ? 'without a policy'
        : group === 'Needs you' && size > 1
          ? 'need you'
          : group.toLowerCase();
    return `${formatNumber(size)} ${label}`;
  });
  return [`${formatNumber(groups.get('Done')?.length ?? 0)} of ${total} done`, ...others].join(', ');
}
