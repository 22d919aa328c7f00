import type { Reason } from '../../../api/reasons.ts';
import type { ReportReason } from '../../../api/report-reasons.ts';
import { getTargetState, type ClusterState } from '../state/cluster-state.ts';
import { FAILED_STATE, formatState } from '../state/state-names.ts';
import { count } from '../../../text/format.ts';
import { type Paragraph, splitMessage } from '../../output/paragraphs.ts';
import type { NamespacedName } from '../read/follow.ts';
import { listNames, MAX_NAMES, qualifyName } from '../names.ts';
import type { OperatorDeployment } from '../read/operator-deployment.ts';

export interface Layout {
  /** `folded` summarizes a large fleet, `listed` has a row for each cluster, and `all` also leaves out no message. */
  size: 'folded' | 'listed' | 'all';
  isAcrossNamespaces?: boolean | undefined;
  nowMs: number;
  isOperatorDown?: boolean;
  /** The operators that the user may read, which decide the rollout scopes. */
  operators?: readonly OperatorDeployment[];
}

/** The lines "Why" and "Next" of a rollout's heading. */
export interface Explanation {
  why: Paragraph[];
  next: Paragraph[];
}

/** Clusters that share a policy and one of these states usually have the same root cause, so only the first message is printed. */
const SHARED_CAUSE_STATES: ReadonlySet<string> = new Set([
  ...([
    'CanaryDeleted',
    'TestAbandoned',
    'ChangeHalted',
    'ChangeQueued',
    'HelmReleaseNotFound',
    'HelmReleaseSuspended',
    'NotWritten',
    'OtherContent',
    'PolicyDenied',
    'PolicyNotFound',
    'PolicyRefused',
  ] satisfies (Reason | ReportReason)[]),
  'Cleared',
  'Pending',
]);

const MAX_NOTES_PER_STATE = { folded: 1, listed: 10, all: Infinity } as const;
/** The steps are long, and must not push a rollout off the screen. */
const MAX_ENROLMENT_NOTES = { ...MAX_NOTES_PER_STATE, listed: 2 };

/** Returns one message for each cause, with failures first. Each message starts with its clusters and their reason. */
export function listNotes(
  clusters: readonly ClusterState[],
  { isAcrossNamespaces, size }: Layout,
): Paragraph[] {
  const sorted = clusters
    .filter(({ message }) => message !== '')
    .toSorted((a, b) => Number(b.state === FAILED_STATE) - Number(a.state === FAILED_STATE));
  const shown = [...Map.groupBy(sorted, ({ state }) => state)]
    .flatMap(([state, inState]) =>
      [...Map.groupBy(inState, identifyCause).values()].slice(
        0,
        (state === 'NoClusterDeployment' ? MAX_ENROLMENT_NOTES : MAX_NOTES_PER_STATE)[size],
      ),
    )
    .slice(0, size === 'folded' ? MAX_NAMES : undefined);
  const notes = shown.flatMap((group) => quoteFirstMessage(group, isAcrossNamespaces));
  const more = sorted.length - shown.flat().length;
  return more === 0 ? notes : [...notes, `-o wide shows the messages of ${count(more, 'more cluster')}.`];
}

/** Lets the first cluster's message stand for a group. */
export function quoteFirstMessage(
  group: readonly (NamespacedName & { message: string; state?: string })[],
  isAcrossNamespaces = false,
): Paragraph[] {
  const [first] = group;
  if (first === undefined) return [];
  const { message, namespace, state } = first;
  const label = `${listNames(group, isAcrossNamespaces)}${state ? ` (${formatState(state)})` : ''}`;
  const isExample = group.some((cluster) => cluster.message !== message);
  return splitMessage(
    `${label}${isExample ? `, for example ${qualifyName(first, isAcrossNamespaces)}` : ''}: ${message}`,
    namespace,
  );
}

/** A waiting cluster is not audited if its Helm values do not contain a policy, so such a cluster gets a separate note. */
function identifyCause(cluster: ClusterState): string {
  const { message, policy, state, wait } = cluster;
  if (!SHARED_CAUSE_STATES.has(state) || cluster.obstacle === 'consent' || wait?.for === 'noTarget')
    return message;
  return JSON.stringify([
    policy,
    Boolean(getTargetState(cluster)?.hash),
    state === 'ChangeQueued' ? (wait?.for ?? cluster.wave) : 0,
  ]);
}
