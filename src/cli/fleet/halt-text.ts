import { isObjectName } from '../../api/names.ts';
import { HIDDEN_CLUSTER } from '../../operator/plan/objects/revision.ts';
import { formatTime } from '../../text/format.ts';
import { wrap } from '../output/wrap.ts';
import type { NamespacedName } from './follow.ts';
import type { HaltState } from './halt-state.ts';

const MAX_NAMED_POLICIES = 3;

/**
 * Describes each halted rollout and how to revert it. A halted revision that is no longer used by any policy does not block anything, so it
 * only gets a short note.
 * @param isBrief whether to leave those notes, and the ways to end a halt, to `-o wide`
 */
export function formatHalts(
  halts: readonly HaltState[],
  isAcrossNamespaces = false,
  isBrief = false,
): string {
  const qualify = ({ name, namespace }: NamespacedName) =>
    quote(isAcrossNamespaces ? `${namespace}/${name}` : name);
  const describeUsed = (halt: HaltState): string[] => {
    const { broke, hash, policies } = halt;
    const names = policies.slice(0, MAX_NAMED_POLICIES).map(qualify).join(', ');
    const more = policies.length - MAX_NAMED_POLICIES;
    const subject = `${policies.length === 1 ? 'policy' : 'policies'} ${names}${more > 0 ? ` and ${more} more` : ''}`;
    const cluster = broke ? `cluster ${qualify(broke)} (${replaceQuotes(broke.error)})` : HIDDEN_CLUSTER;
    const remedy = isBrief ? '' : describeRemedy(halt, isAcrossNamespaces);
    const commands = halt.revertCommands
      .slice(0, isBrief ? MAX_NAMED_POLICIES : undefined)
      .map((command) => `"${command}"`);
    const revert =
      commands.length === 0
        ? 'Revert the edit, or reference a working policy.'
        : `Revert the edit in Git. If the policy is not in Git, run ${commands.join(' and ')}.`;
    return [
      ...(halt.etcdStep === undefined ? [] : [halt.etcdStep]),
      `${revert}${isBrief ? ' If the policy was not the cause, see -o wide.' : ''}`,
      `Halted: ${subject} (hash ${hash})${formatSince(halt)}. It broke ${cluster}.${remedy}`,
    ];
  };
  const describeUnused = (halt: HaltState): string => {
    const allow =
      halt.endsBy === 'removal'
        ? ` To allow it again, which can break more clusters, run "${halt.command ?? ''}".`
        : '';
    return `Note: no policy uses hash ${halt.hash}, halted${formatSince(halt)}.${allow}`;
  };
  const isUsed = ({ policies }: HaltState) => policies.length > 0;
  return [
    ...halts.filter(isUsed).flatMap(describeUsed),
    ...halts.filter((halt) => !isBrief && !isUsed(halt)).map(describeUnused),
  ]
    .map((text) => wrap(text, '  '))
    .join('');
}

function describeRemedy(halt: HaltState, isAcrossNamespaces: boolean): string {
  const command = `"${halt.command ?? ''}"`;
  switch (halt.endsBy) {
    case 'repair':
      return ' The halt ends when that cluster recovers with this hash.';
    case 'changeNow':
      return ` If the policy was not the cause, try it on one cluster, which it can break too, with ${command}.`;
    case 'removal': {
      const isUnread = halt.broke === null && !isAcrossNamespaces;
      const check = isUnread
        ? ' "kubectl audit-policy status -A" shows whether that cluster still fails.'
        : '';
      return `${check} If the policy was not the cause, end the halt, which can break more clusters, with ${command}.`;
    }
  }
}

function formatSince({ since }: HaltState): string {
  return since === null ? '' : ` since ${formatTime(Date.parse(since))}`;
}

/** The halt message may come from a tenant. Replace its double quotes so that it cannot be mistaken for a suggested command. */
function replaceQuotes(text: string): string {
  return text.replaceAll('"', "'");
}

function quote(name: string): string {
  return name.split('/').every(isObjectName) ? `"${name}"` : `'${replaceQuotes(name)}'`;
}
