import type { Assessment } from '../assess.ts';
import { formatMessage } from '../../../text/escape.ts';
import { buildClusterCondition, planEventOnChange, joinSentences } from '../messages.ts';
import { repairInPlace } from './repair.ts';
import type { Action, Observed, Plan } from '../types.ts';

/** A refused write that a user must know of. */
export interface WriteFailure {
  kind: 'FieldConflict' | 'Forbidden' | 'WriteRefused';
  target: 'revision' | 'config-map' | 'values';
  /** The object in words: `HelmRelease "x"`. */
  name: string;
  /** The server's words. */
  message: string;
  /** For a field conflict: the fields as the server spells them, and their owners. */
  fields: readonly string[];
  owners: readonly string[];
}

/** When a refused write is tried again although nothing has changed. */
export const REJECTED_RETRY_MS = 5 * 60_000;

/**
 * Reports a refused write. If the values were refused, the ConfigMap that was made ready for them is reverted to the revision that they name.
 * @param cluster as it is after the writes that succeeded
 */
export function planFailure(cluster: Assessment, failure: WriteFailure): Plan {
  const condition = buildClusterCondition(cluster, 'False', failure.kind, describeFailure(failure));
  return {
    actions: failure.target === 'values' ? repairInPlace(cluster).actions : [],
    condition,
    events: planEventOnChange(cluster, condition, 'AuditPolicyConfigMapError'),
    requeueAfterMs: REJECTED_RETRY_MS,
  };
}

/** Whether a write only records a result. It says nothing about the cluster, and no other write depends on it. */
export function isRecordWrite(action: Action): boolean {
  const { type } = action;
  return (
    type === 'MarkChange' || type === 'MarkBroken' || (type === 'MarkCanary' && action.canary === undefined)
  );
}

/** Adds a refused record to the report of a cluster, whose own state stays the reason. */
export function withRejectedRecord(observed: Observed, plan: Plan, failure: WriteFailure): Plan {
  const requeueAfterMs = Math.min(plan.requeueAfterMs ?? Infinity, REJECTED_RETRY_MS);
  if (typeof plan.condition === 'string') return { ...plan, requeueAfterMs };
  const { message } = plan.condition;
  const condition = {
    ...plan.condition,
    message: formatMessage(joinSentences(message, describeFailure(failure))),
  };
  const events = plan.events.flatMap((event) =>
    event.message === message ? planEventOnChange(observed, condition, event.reason) : [event],
  );
  return { ...plan, condition, events, requeueAfterMs };
}

function describeFailure({ kind, name, message, fields, owners }: WriteFailure): string {
  switch (kind) {
    case 'FieldConflict': {
      const who = owners.length > 0 ? owners.map((owner) => `"${owner}"`).join(', ') : 'another manager';
      const what = fields.length > 0 ? fields.map((field) => field.replace(/^\./, '')).join(', ') : 'a field';
      const [are, them, their] = fields.length > 1 ? ['are', 'them', 'their'] : ['is', 'it', 'its'];
      return `${name}: ${what} ${are} owned by ${who}. Remove ${them} from ${their} source, such as a manifest in Git.`;
    }
    case 'Forbidden':
      return `${name}: the operator is not allowed to write it. ${message}`;
    case 'WriteRefused':
      return `${name}: the write was rejected. ${message}`;
  }
}
