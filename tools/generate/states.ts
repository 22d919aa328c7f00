import { GROUPS, type ExpectedCondition, type StateRow, type Write } from '../../test/states/row.ts';
import { STATES } from '../../test/states/table.ts';
import { code, page, table } from './markdown.ts';

/** Explains the groups whose title is not enough. */
const ABOUT: Partial<Record<(typeof GROUPS)[number], string>> = {
  'The policy is refused': 'A policy never reaches a control plane that would not start with it.',
  'The HelmRelease is suspended or busy':
    'A change waits for a rollout in progress, but not for a failed one.',
  'Limited changes': 'Only a few clusters change at the same time, and in these rows only one.',
  'Waves and halts':
    'A policy that breaks a cluster reaches no other one. Unless a row says otherwise, the cluster is in wave 1, and the canary is in wave 0.',
  'The control plane':
    'With Cluster API, the control plane shows whether it is healthy and reads its policy.',
  'The nodes are not replaced':
    'Flux is Ready long before the nodes are. A rollout is done only when the provider reports that all nodes run the revision.',
  'Somebody changes the ConfigMap':
    'The operator restores the content that the values name, byte for byte. It does not restore the desired content while that must wait.',
  'Other writers of the values':
    'Each rewrite changes the control plane. So the operator takes no field by force, and stops after two rewrites.',
  'The reference is cleared':
    'The operator clears the values first, and deletes the ConfigMap when nothing can mount it any more. In every row, somebody has removed `spec.auditPolicy` from a cluster with a deployed policy.',
  'The API server refuses a write': 'All other clusters continue.',
  'KCM runs here':
    'KCM 1.10 or newer delivers and restores policies, so the operator only observes the clusters that KCM manages.',
};

/** Generates docs/reference/states.md. */
export function statesPage(): string {
  return page(
    'States of a cluster',
    'test/states, which the integration tests play on a real API server',
    'Each row is a state of a cluster, or a change, with everything that the operator then does. Writes and Events are in their order. A second reconcile of the same state writes nothing, unless the row says so.',
    [
      `- **Writes**: ${code('patch')} is a merge or JSON patch, ${code('apply')} is a server-side apply, and ${code('status')} writes the condition. A ControllerRevision is the second copy of a policy. Each namespace has one copy of equal content.`,
      `- **Condition**: status and reason of ${code('ClusterAuditPolicyReady')}. [Conditions](conditions.md) explains each reason.`,
      '- **Event**: an [Event](events.md) on the ClusterDeployment.',
      '- **Checked again**: when the operator checks the cluster without a change. It notices relevant changes at once.',
      '- **Deployed**: the content that the HelmRelease values name afterwards, and that the ConfigMap has.',
    ].join('\n'),
    ...GROUPS.flatMap((group) => {
      const rows = STATES.filter((row) => row.group === group);
      if (rows.length === 0) return [];
      const about = ABOUT[group];
      return [`## ${group}`, ...(about === undefined ? [] : [about]), stateTable(rows)];
    }),
  );
}

function stateTable(rows: readonly StateRow[]): string {
  return table(
    ['State', 'Writes', 'Condition', 'Event', 'Checked again', 'Deployed'],
    rows.map((row) => [
      row.given,
      [writes(row.writes), ...(row.again ? [`each time again: ${writes(row.again)}`] : [])].join('; '),
      condition(row.condition),
      row.events.length === 0 ? '-' : row.events.map(eventName).join(', '),
      row.requeue === 'none' ? '-' : row.requeue,
      IN_PLACE[row.inPlace],
    ]),
  );
}

const IN_PLACE: Record<StateRow['inPlace'], string> = {
  wanted: 'the desired policy',
  'as before': 'as before',
  previous: 'the previous revision',
  nothing: 'nothing',
  'hash only': 'values as before, no ConfigMap',
  other: 'the content of the other writer',
};

function writes(list: StateRow['writes']): string {
  return list.length === 0 ? '-' : list.map(writeName).join(', ');
}

function writeName(write: Write): string {
  const [, what = '', refused = ''] = /^(.*?)( \(refused\))?$/.exec(write) ?? [];
  return `${code(what)}${refused}`;
}

function condition(expected: ExpectedCondition | 'none' | 'unchanged'): string {
  if (expected === 'none') return 'none';
  if (expected === 'unchanged') return 'as before';
  return `${code(expected.status)} ${code(expected.reason)}`;
}

function eventName(event: StateRow['events'][number]): string {
  const [type = '', reason = ''] = event.split(' ');
  return `${type} ${code(reason)}`;
}
