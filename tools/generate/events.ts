import { EVENTS } from '../../src/api/events.ts';
import { code, page, table } from './markdown.ts';

/** Generates docs/reference/events.md. */
export function renderEventsPage(): string {
  return page(
    'Events',
    'src/api/events.ts',
    `${code('audit-policy-operator')} writes Events on ClusterDeployments, and one on ClusterAuditPolicies. They report changes and expire after about an hour. The [conditions](conditions.md) have the present state.`,
    table(
      ['Reason', 'Type', 'When'],
      Object.entries(EVENTS).map(([reason, { type, meaning }]) => [code(reason), type, meaning]),
    ),
  );
}
