import type { StateRow } from './row.ts';

type Outcome = 'writes' | 'condition' | 'events' | 'requeue' | 'deployed';

/** A row as written in its file, with only the fields that differ from the defaults. `defineRows` adds the shared fields. */
type ShortRow = Omit<StateRow, Outcome | 'group'> & Partial<Pick<StateRow, Outcome | 'group'>>;

/** Fills in the defaults: the operator changes nothing, and a new condition takes one write. */
export function defineRows(
  shared: Pick<StateRow, 'group' | 'stage'>,
  rows: readonly ShortRow[],
): readonly StateRow[] {
  return rows.map((row) => ({
    writes: typeof row.condition === 'object' ? ['status'] : [],
    condition: 'unchanged',
    events: [],
    requeue: 'none',
    deployed: 'as before',
    ...shared,
    ...row,
  }));
}

const SUCCEEDED = { status: 'True', reason: 'Succeeded' } as const;

/** The first delivery to a cluster. */
export const CREATED = {
  writes: ['create ControllerRevision', 'create ConfigMap', 'apply HelmRelease', 'status'],
  condition: SUCCEEDED,
  events: ['Normal AuditPolicyConfigMapCreated'],
  deployed: 'desired',
} as const;

/** An update to another revision for a cluster that already has one. */
export const UPDATED = {
  writes: ['create ControllerRevision', 'patch ConfigMap', 'apply HelmRelease', 'status'],
  condition: SUCCEEDED,
  events: ['Normal AuditPolicyConfigMapUpdated'],
  deployed: 'desired',
} as const;

/** An update to a revision that another cluster in the namespace already has. */
export const FOLLOWED = { ...UPDATED, writes: ['patch ConfigMap', 'apply HelmRelease', 'status'] } as const;

/** A repair: the operator writes the deployed revision again. */
export const REPAIRED = {
  writes: ['patch ConfigMap'],
  events: ['Warning AuditPolicyConfigMapRepaired'],
} as const;
