import { isSameCondition } from '../../../../api/condition.ts';
import { quoted } from '../../../../text/escape.ts';
import { joinSentences } from '../../../../text/format.ts';
import { NO_POLICY } from '../../objects/changes.ts';
import type { Assessment } from '../../progress/assess.ts';
import { changesValues, type Decision, type Observed, type Plan } from '../../types.ts';
import { isWait } from '../../waits.ts';
import { describeDelivery } from './delivery.ts';
import { listWriteEvents, planEventOnChange } from './events.ts';
import { addLoss } from './lost-policy.ts';
import { describeFluxWait, buildClusterCondition, type Description } from './messages.ts';
import { describeObstacle } from './obstacle.ts';
import { describeFieldConflict } from './problems.ts';
import { describeRollout, REMOVAL_IN_PROGRESS, toRollingOut } from './progress.ts';
import { findWaitFacts } from './stall-advice.ts';
import { formatGuardWait } from './stored-wait.ts';
import { addReadError } from './unreadable.ts';
import { describeWait } from './waits.ts';

/** Adds the condition and the Events to a decision. Nothing here changes what is written, or when. */
export function describeDecision(cluster: Assessment, decision: Decision): Plan {
  const { actions, requeueAfterMs = Infinity, step, waits } = decision;
  const events = listWriteEvents(cluster, decision);
  const plan = { actions, waits, events, ...(requeueAfterMs < Infinity && { requeueAfterMs }) };
  const found = describeCluster(cluster, decision);
  if (typeof found === 'string') return { ...plan, condition: found };
  if (found.isKept) return { ...plan, condition: 'keep', ...(step === 'stop' && { keepsReport: true }) };
  const condition = buildClusterCondition(cluster, found.status, found.reason, found.message);
  if (found.event) events.push(...planEventOnChange(cluster, condition, found.event));
  const facts = step === 'stop' && isWait(decision.cause) && findWaitFacts(cluster, decision.cause);
  const wait = formatGuardWait(cluster) ?? found.wait;
  return { ...plan, condition: { ...condition, ...(wait && { wait }), ...(facts && { facts }) } };
}

function describeCluster(cluster: Assessment, decision: Decision): Description {
  if (cluster.isObserver || cluster.deployment.deleting) return 'keep';
  const found = describeStep(cluster, decision);
  if (decision.step === 'adopt' || decision.step === 'kcmConflict' || cluster.deletion) return found;
  const isWriting = decision.actions.some(changesValues);
  const withLoss = addLoss(cluster, found, isWriting);
  return isWriting ? (withLoss ?? found) : addFluxWait(cluster, withLoss ?? addReadError(cluster, found));
}

function describeStep(cluster: Assessment, decision: Decision): Description {
  switch (decision.step) {
    case 'none':
    case 'revert':
      return 'keep';
    case 'noPolicy':
      return 'remove';
    case 'stop':
      return describeObstacle(cluster, decision);
    case 'deliver':
      return describeDelivery(cluster);
    case 'remove':
      return cluster.controlPlane.isObservable ? toRollingOut(REMOVAL_IN_PROGRESS) : 'remove';
    case 'retire':
      return (cluster.record?.hash === NO_POLICY ? describeRollout(cluster) : undefined) ?? 'remove';
    case 'adopt':
      return toRollingOut(describeWait(cluster, 'adoption', []));
    case 'kcmConflict': {
      const message = `${describeFieldConflict(cluster)} The field is ${quoted(cluster.deployment.assignment?.name ?? '')}. While it references a missing policy, KCM applies no change to this cluster.`;
      return { status: 'False', reason: 'FieldConflict', message };
    }
  }
}

/** Says that Flux waits for a policy (ADR 18), whatever keeps the operator from delivering one. */
function addFluxWait({ target }: Assessment, found: Description): Description {
  const wait = describeFluxWait(target);
  if (wait === undefined || found === 'keep') return found;
  const unreferenced = {
    reason: 'PolicyRequired',
    message: 'Reference a policy in spec.auditPolicy.',
  } as const;
  const cause = found === 'remove' ? unreferenced : found;
  return { ...cause, status: 'False', message: joinSentences(cause.message, wait), isKept: false };
}

export function isReported({ deployment }: Observed, { condition }: Plan): boolean {
  const before = deployment.condition;
  if (condition === 'keep') return true;
  if (condition === 'remove') return before === undefined;
  return before !== undefined && isSameCondition(before, condition);
}
