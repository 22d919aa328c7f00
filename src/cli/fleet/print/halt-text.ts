import { isObjectName } from '../../../api/names.ts';
import { NO_POLICY } from '../../../operator/plan/objects/changes.ts';
import { HIDDEN_CLUSTER } from '../../../operator/plan/objects/revision.ts';
import { FORCE_RISK } from '../../../operator/plan/reports/cluster/commands.ts';
import { FIX_OR_TAKE_BACK, REVERT_OR_FIX } from '../../../operator/plan/reports/cluster/way-back.ts';
import { formatTime } from '../../../text/format.ts';
import type { Paragraph } from '../../output/paragraphs.ts';
import type { HaltState } from '../state/halt-state.ts';
import { listNames, qualifyName } from '../names.ts';
import type { Layout } from './notes.ts';
import type { ClusterState } from '../state/cluster-state.ts';

export function describeHaltCause({ broke }: HaltState, { isAcrossNamespaces }: Layout): string {
  const cluster =
    broke && `cluster ${quote(qualifyName(broke, isAcrossNamespaces))} (${replaceQuotes(broke.error)})`;
  return `The revision broke ${cluster ?? HIDDEN_CLUSTER}.`;
}

/** Shortens a broken cluster's message by the cause and the advice that the heading of its halt already has. */
export function omitHaltCause(cluster: ClusterState, halts: readonly HaltState[]): ClusterState {
  const { message, name, namespace, policy } = cluster;
  const halt = halts.find(({ broke }) => broke?.name === name && broke.namespace === namespace);
  if (!halt?.broke || !policy) return cluster;
  const cause = `Policy "${policy.name}" (revision ${halt.hash}): the update has failed (${halt.broke.error}). `;
  const omitted = [cause, `${REVERT_OR_FIX} `, `${FIX_OR_TAKE_BACK} `];
  return { ...cluster, message: omitted.reduce((rest, text) => rest.replace(text, ''), message) };
}

/** Names the waiting clusters that are known to run another revision than the halted revision. */
export function describeProtected(waiting: readonly ClusterState[], { isAcrossNamespaces }: Layout): string {
  const kept = waiting.filter(
    ({ policy, running }) => running?.hash && running.hash !== NO_POLICY && running.hash !== policy?.hash,
  );
  const [hash, other] = new Set(kept.map(({ running }) => running?.hash));
  if (!hash) return '';
  const revision = other ? 'their revisions' : `revision ${hash}`;
  return `${listNames(kept, isAcrossNamespaces)} ${kept.length === 1 ? 'keeps' : 'keep'} ${revision}.`;
}

export function suggestHaltEnd(
  { broke, command, endsBy }: HaltState,
  clusters: readonly ClusterState[],
  { isAcrossNamespaces }: Layout,
): Paragraph[] {
  if (broke === null && !isAcrossNamespaces && clusters.some(({ canaryWave }) => canaryWave !== undefined))
    return [
      'Staging may still be down with the revision, so do not force it. To see the broken cluster, run:',
      { command: 'kubectl audit-policy status -A' },
    ];
  if (command === null)
    return ['If the policy is not the cause, repair the broken cluster. The rollout then continues.'];
  if (endsBy === 'changeNow')
    return [`If the policy is not the cause, try it on one cluster, which ${FORCE_RISK}:`, { command }];
  return [
    ...(broke === null && !isAcrossNamespaces
      ? ['To see whether the broken cluster still fails, run:', { command: 'kubectl audit-policy status -A' }]
      : []),
    'If the policy is not the cause, end the halt, which can break more clusters:',
    { command },
  ];
}

/** A halted revision that no policy uses does not block anything. */
export function describeUnusedHalt(halt: HaltState): Paragraph[] {
  const { command, endsBy, hash } = halt;
  return [
    `No policy uses revision ${hash}, halted${formatSince(halt)}.`,
    ...(endsBy === 'removal' && command !== null
      ? ['To allow it again, which can break more clusters, run:', { command }]
      : []),
  ];
}

export function formatSince(halt: HaltState | undefined): string {
  return halt?.since ? ` since ${formatTime(Date.parse(halt.since))}` : '';
}

/** The halt message may come from a tenant. Replace its double quotes so that it cannot be mistaken for a suggested command. */
function replaceQuotes(text: string): string {
  return text.replaceAll('"', "'");
}

function quote(name: string): string {
  return name.split('/').every(isObjectName) ? `"${name}"` : `'${replaceQuotes(name)}'`;
}
