import { formatMessage } from '../../text/escape.ts';
import { joinSentences } from '../../text/format.ts';
import type { Assessment } from './progress/assess.ts';
import { planEventOnChange } from './reports/cluster/events.ts';
import { buildClusterCondition, describeFluxWait } from './reports/cluster/messages.ts';
import type { Observed, Plan } from './types.ts';
import { repairInPlace } from './writes/repair.ts';

/** A write that the API server rejected and that must be reported to the user. */
export interface WriteFailure {
  kind: 'FieldConflict' | 'Forbidden' | 'WriteRefused';
  target: 'revision' | 'config-map' | 'values';
  /** The object's kind and name, such as `HelmRelease "x"`. */
  name: string;
  /** The API server's error message. */
  message: string;
  /** The conflicting field paths, as reported by the API server. `owners` lists their field managers. */
  fields: readonly string[];
  owners: readonly string[];
}

/** How often to retry a rejected write if nothing else changes. */
export const REJECTED_RETRY_MS = 5 * 60_000;

/**
 * Reports a rejected write. If the values were rejected, the ConfigMap is reverted to the revision that the values still reference.
 * @param cluster the state after the writes that succeeded
 */
export function planFailure(cluster: Assessment, failure: WriteFailure): Plan {
  const condition = buildClusterCondition(cluster, 'False', failure.kind, describeFailure(failure));
  return {
    actions: failure.target === 'values' ? repairInPlace(cluster).actions : [],
    condition,
    events: planEventOnChange(cluster, condition, 'AuditPolicyConfigMapError'),
    waits: ['rejected'],
    requeueAfterMs: REJECTED_RETRY_MS,
  };
}

/** Reports requests that keep failing with a server error, as they do while an admission webhook is down. */
export function planServerError(observed: Observed, error: string): Plan {
  const message = `ClusterDeployment "${observed.deployment.name}": requests for this cluster keep failing, and the operator retries them. ${error}`;
  const wait = describeFluxWait(observed.target);
  return {
    actions: [],
    events: [],
    condition: buildClusterCondition(
      observed,
      'False',
      'WriteRefused',
      wait ? `${message}. ${wait}` : message,
    ),
  };
}

export function planUnreadableNamespace(observed: Observed): Plan {
  const message = `Namespace "${observed.deployment.namespace}": the operator cannot list all its objects, and delivers nothing here. Run "kubectl audit-policy check".`;
  return {
    actions: [],
    events: [],
    condition: buildClusterCondition(observed, 'False', 'Forbidden', message),
  };
}

/** Appends an error to the condition message when the rollout state could not be saved. The condition's reason is unchanged. */
export function withRecordError(observed: Observed, plan: Plan, failure: WriteFailure): Plan {
  const requeueAfterMs = Math.min(plan.requeueAfterMs ?? Infinity, REJECTED_RETRY_MS);
  if (typeof plan.condition === 'string') return { ...plan, requeueAfterMs, isRecordRejected: true };
  const { message } = plan.condition;
  const condition = {
    ...plan.condition,
    message: formatMessage(joinSentences(message, describeFailure(failure))),
  };
  const events = plan.events.flatMap((event) =>
    event.message === message ? planEventOnChange(observed, condition, event.reason) : [event],
  );
  return { ...plan, condition, events, requeueAfterMs, isRecordRejected: true };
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
