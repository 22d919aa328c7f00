import { configMapName, revisionName } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { Logger } from '../../../framework/observability/logger.ts';
import type { WriteFailure } from '../../plan/delivery/failure.ts';
import type { ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import type { Action } from '../../plan/types.ts';
import { CorruptRevisionError, ValuesMutatedError, type Applier } from './apply.ts';

/** Sends the writes of one cluster, and returns the refused one if a user must know of it. */
export type SendActions = (actions: readonly Action[]) => Promise<WriteFailure | undefined>;

export interface ActionTarget {
  applier: Applier;
  logger: Logger;
  deployment: ClusterDeployment;
  /** Each write is added once it is sent, so that the log has it even if a later one fails. */
  writes: string[];
}

/**
 * Sends the writes of a plan in their order, up to the first that is refused.
 * @returns the refused write, if a user must know of it
 * @throws every other error, as `explainFailure` decides
 */
export async function executeActions(
  { applier, logger, deployment, writes }: ActionTarget,
  actions: readonly Action[],
  signal: AbortSignal,
): Promise<WriteFailure | undefined> {
  const explain = (error: unknown, action: Action): WriteFailure => {
    const failure = explainFailure(error, action, deployment.name);
    if (failure === undefined) throw error;
    logger.warn({ cluster: deployment.key, action: action.type, err: error }, 'write rejected');
    return failure;
  };
  const values = actions.find((action) => action.type === 'SetPolicyRef');
  if (values)
    try {
      await applier.dryRun(values, deployment, signal);
    } catch (error) {
      return explain(error, values);
    }
  for (const action of actions) {
    try {
      await applier.apply(action, deployment, signal);
    } catch (error) {
      return explain(error, action);
    }
    writes.push(describeAction(action));
  }
  return undefined;
}

/** Names a write for the log, with the short hash of its content. */
function describeAction(action: Action): string {
  switch (action.type) {
    case 'SetPolicyRef':
      return `${action.type}:${action.hash}`;
    case 'CreateConfigMap':
    case 'PatchConfigMap':
      return `${action.type}:${action.content.sha256.slice(0, 8)}`;
    default:
      return action.type;
  }
}

/**
 * Explains a failed write that a user must know of. Returns undefined for a temporary error (an outdated resourceVersion, an overloaded
 * server), which is retried at once.
 */
export function explainFailure(error: unknown, action: Action, deployment: string): WriteFailure | undefined {
  const target = describeTarget(action, deployment);
  const failed = (kind: WriteFailure['kind'], message: string): WriteFailure => ({
    kind,
    ...target,
    message,
    fields: [],
    owners: [],
  });
  if (error instanceof CorruptRevisionError || error instanceof ValuesMutatedError)
    return failed('WriteRefused', error.message);
  if (!isKubeError(error)) return undefined;
  const { code, message, conflicts } = error;
  if (conflicts.length > 0) {
    return {
      ...failed('FieldConflict', message),
      fields: [...new Set(conflicts.map(({ field }) => field))],
      owners: [...new Set(conflicts.map(({ manager }) => manager))],
    };
  }
  // A failed `test` of a JSON patch is also "Invalid", but only means that the object has moved on.
  if (action.type === 'RemovePolicyRef' && code === 'Invalid') return undefined;
  if (code === 'Forbidden') return failed('Forbidden', message);
  const isRejected = code === 'Invalid' || code === 'BadRequest' || code === 'TooLarge';
  return isRejected ? failed('WriteRefused', message) : undefined;
}

function describeTarget(action: Action, deployment: string): Pick<WriteFailure, 'target' | 'name'> {
  switch (action.type) {
    case 'KeepRevision':
    case 'MarkBroken':
    case 'MarkCanary':
      return { target: 'revision', name: `ControllerRevision "${revisionName(action.sha256)}"` };
    case 'SetPolicyRef':
    case 'ReleasePolicyRef':
    case 'RemovePolicyRef':
      return { target: 'values', name: `HelmRelease "${deployment}"` };
    default:
      return { target: 'config-map', name: `ConfigMap "${configMapName(deployment)}"` };
  }
}
