import { isObjectName } from '../../api/names.ts';
import { HIDDEN_CLUSTER } from '../../operator/plan/objects/revision.ts';
import { formatTime } from '../../text/format.ts';
import { wrap } from '../output/wrap.ts';
import type { NamespacedName } from './follow.ts';
import type { HaltState } from './halt-state.ts';

const MAX_NAMED_POLICIES = 3;

/**
 * Describes each halted rollout and how to resume it. A halted revision that is no longer used by any policy does not block anything, so it
 * only gets a short note.
 * @param hasMessages whether the cluster messages are printed next. They already contain the change-now command.
 */
export function formatHalts(
  halts: readonly HaltState[],
  isAcrossNamespaces = false,
  hasMessages = false,
): string {
  const qualify = ({ name, namespace }: NamespacedName) =>
    quote(isAcrossNamespaces ? `${namespace}/${name}` : name);
  const describeUsed = (halt: HaltState): string => {
    const { broke, hash, policies } = halt;
    const names = policies.slice(0, MAX_NAMED_POLICIES).map(qualify).join(', ');
    const more = policies.length - MAX_NAMED_POLICIES;
    const subject = `${policies.length === 1 ? 'policy' : 'policies'} ${names}${more > 0 ? ` and ${more} more` : ''}`;
    const cluster = broke ? `cluster ${qualify(broke)} (${replaceQuotes(broke.error)})` : HIDDEN_CLUSTER;
    const remedy = describeRemedy(halt, isAcrossNamespaces, hasMessages);
    return `Halted: ${subject} (hash ${hash})${formatSince(halt)}. It broke ${cluster}.${remedy}`;
  };
  const describeUnused = (halt: HaltState): string => {
    const allow = halt.endsBy === 'removal' ? ` To allow it again, run "${halt.command ?? ''}".` : '';
    return `Note: no policy uses hash ${halt.hash}, halted${formatSince(halt)}.${allow}`;
  };
  const isUsed = ({ policies }: HaltState) => policies.length > 0;
  return [
    ...halts.filter(isUsed).map(describeUsed),
    ...halts.filter((halt) => !isUsed(halt)).map(describeUnused),
  ]
    .map((text) => wrap(text, '  '))
    .join('');
}

function describeRemedy(halt: HaltState, isAcrossNamespaces: boolean, hasMessages: boolean): string {
  const command = `"${halt.command ?? ''}"`;
  switch (halt.endsBy) {
    case 'repair':
      return ' The halt ends when that cluster recovers with this hash.';
    case 'changeNow':
      return hasMessages ? '' : ` If the policy was not the cause, try it on one cluster with ${command}.`;
    case 'removal': {
      const isUnread = halt.broke === null && !isAcrossNamespaces;
      const check = isUnread
        ? ' "kubectl audit-policy status -A" shows whether that cluster still fails.'
        : '';
      return `${check} If the policy was not the cause, end the halt with ${command}.`;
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
