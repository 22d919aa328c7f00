import type { Condition } from '../../../api/condition.ts';
import { formatVersion } from '../../../policy/kubernetes-version.ts';
import type { UnenrolledCluster } from '../../../operator/controllers/unenrolled.ts';
import { isObserver, rollsOutThroughKcm } from '../../../operator/plan/facts/deployed-state.ts';
import { findBlockedDrain, hasExpiredGuard } from '../../../operator/plan/facts/shipping.ts';
import { hasFirstPolicy, isInProgress, type RolloutEntry } from '../../../operator/plan/objects/changes.ts';
import type { DeliveryTarget } from '../../../operator/plan/objects/target.ts';
import { INVALID_CANARY_WAVE } from '../../../operator/plan/objects/audit-policy.ts';
import { findKind } from '../../../operator/plan/facts/kind.ts';
import { readTestedIn } from '../../../operator/plan/facts/tested-in.ts';
import { assessCluster, type Assessment } from '../../../operator/plan/progress/assess.ts';
import type { Observed, PlanSettings } from '../../../operator/plan/types.ts';
import { mayBeNetworkOutage } from '../../../operator/plan/reports/cluster/way-back.ts';
import {
  describeExpiredGuard,
  describeBlockedDrain,
} from '../../../operator/plan/reports/cluster/shipping.ts';
import { findLogLoss } from './log-loss.ts';
import { withHalts } from './halts.ts';
import { findUpdateOutlook, findWindowWait, isCanary } from './outlook.ts';
import { CONTROL_PLANE_UNREADABLE } from './reported-condition.ts';
import { getRolloutProgress, NO_PROGRESS, toPastChange } from './rollout-progress.ts';
import { toRunningRevision, UNKNOWN_REVISION } from './running-revision.ts';
import type { ClusterState, FluxProgress, Mode } from './cluster-state.ts';
import { API_SERVER_DOWN, evaluateDelivery, IN_PLACE, type StateVerdict } from './verdict.ts';

export function evaluateClusterState(
  observed: Observed,
  settings: PlanSettings,
  isReferencePruned: boolean,
): ClusterState {
  const { deployment, target, configMap } = observed;
  const cluster = assessCluster(withHalts(observed), settings);
  const delivery = evaluateDelivery(cluster, isReferencePruned);
  const verdict =
    delivery.state === IN_PLACE.state && cluster.controlPlane.isApiServerDown ? API_SERVER_DOWN : delivery;
  const outlook = findUpdateOutlook(verdict.state, cluster);
  const { auditPolicy, name, namespace } = deployment;
  const { version } = cluster.isObserver ? cluster.settledVersion : cluster.targetVersion;
  return {
    namespace,
    name,
    mode: determineMode(observed, isReferencePruned),
    ...verdict,
    ready: auditPolicy === undefined ? null : determineReadiness(delivery, cluster),
    kubernetesVersion: formatVersion(version),
    policy: auditPolicy === undefined ? null : { name: auditPolicy, hash: cluster.desired?.hash ?? null },
    configMap:
      configMap === undefined ? null : { name: configMap.name, hash: configMap.sha256?.slice(0, 8) ?? null },
    ...describeTarget(target?.kcm?.release ?? target, determineFluxProgress(cluster)),
    ...getRolloutProgress(cluster),
    ...findWindowWait(verdict.state, cluster),
    ...describeTestRole(cluster),
    ...describeLog(cluster),
    ...(isCanary(cluster) && { isCanary: true }),
    ...(cluster.controlPlane.isApiServerDown && { isUnreachable: true }),
    ...(mayBeNetworkOutage(cluster) && { mayBeSwitchedOff: true }),
    ...(outlook && { obstacle: outlook }),
  };
}

function describeTestRole(cluster: Assessment): Pick<ClusterState, 'acceptsAnyKind' | 'canaryWave' | 'kind'> {
  const annotated = cluster.policy?.canaryWave;
  const stored = annotated === undefined ? readTestedIn(cluster) : undefined;
  const canaryWave = annotated ?? stored?.wave;
  return {
    ...(stored?.acceptsAnyKind && { acceptsAnyKind: true }),
    ...(cluster.isInstalled && { kind: findKind(cluster) ?? '' }),
    ...(canaryWave !== undefined && { canaryWave: canaryWave === INVALID_CANARY_WAVE ? null : canaryWave }),
  };
}

function describeLog(cluster: Assessment): Pick<ClusterState, 'expiredGuard' | 'guard' | 'logLoss'> {
  const { areValuesCurrent, desired, rollout } = cluster;
  const isEditing = isInProgress(rollout.phase) && !hasFirstPolicy(rollout.changes);
  const isPending =
    cluster.deployment.auditPolicy === undefined || (desired !== undefined && !areValuesCurrent);
  const logLoss = isEditing || (isPending && cluster.deployed) ? findLogLoss(cluster) : undefined;
  const [drain, message = ''] = [findBlockedDrain(cluster), describeBlockedDrain(cluster)];
  return {
    ...(logLoss && { logLoss }),
    ...(drain && { guard: { machine: drain.machine, pod: drain.pod, message } }),
    ...(hasExpiredGuard(cluster) && { expiredGuard: describeExpiredGuard(cluster) }),
  };
}

function describeTarget(
  target: DeliveryTarget | undefined,
  rollOut: FluxProgress | null,
): Pick<ClusterState, 'cluster' | 'helmRelease' | 'injection'> {
  if (target === undefined) return { helmRelease: null };
  const { dependencyError } = target.flux;
  const state = {
    name: target.name,
    hash: target.policyRef?.hash ?? null,
    rollOut,
    ...(dependencyError && { dependencyError }),
  };
  if (target.injection) return { helmRelease: null, injection: state };
  return target.cluster ? { helmRelease: null, cluster: state } : { helmRelease: state };
}

/** Returns the value of the `Audit Ready` column in kubectl. During a rollout, the value depends on what the operator can observe. */
function determineReadiness(
  { ok, state }: StateVerdict,
  { deployment, isDelivered }: Assessment,
): Condition['status'] {
  if (ok) return 'True';
  if (state === CONTROL_PLANE_UNREADABLE.state) return 'Unknown';
  const isProgressing = ['RollingOut', 'HelmReleaseSuspended'].includes(state) && isDelivered;
  return isProgressing ? (deployment.condition?.status ?? 'True') : 'False';
}

/** Returns the state of a cluster without a ClusterDeployment, under the name that its ClusterDeployment needs. */
export function buildUnenrolledState(
  { cluster, isExempt, target }: UnenrolledCluster,
  { changes, message, ok }: Omit<StateVerdict, 'state'> & { changes: readonly RolloutEntry[] },
): ClusterState {
  const { name, namespace } = target ?? cluster;
  return {
    namespace,
    name,
    mode: 'impossible',
    ok,
    ready: null,
    state: 'NoClusterDeployment',
    message,
    kubernetesVersion: '',
    policy: null,
    configMap: null,
    ...describeTarget(target, null),
    ...NO_PROGRESS,
    ...(isExempt && { isExempt }),
    ...(target?.policyRef && {
      running:
        toRunningRevision(changes, { isVerified: false, areNodesObservable: false }) ?? UNKNOWN_REVISION,
      changes: changes.map(toPastChange),
    }),
  };
}

export function determineMode(
  observed: Pick<Observed, 'deployment' | 'kcmPresent' | 'target'>,
  isReferencePruned: boolean,
): Mode {
  if (isReferencePruned) return 'impossible';
  if (rollsOutThroughKcm(observed)) return 'kcm';
  return isObserver(observed) ? 'observer' : 'writer';
}

/** Returns Flux's progress in rolling out a policy change. Unrelated HelmRelease upgrades are ignored. */
function determineFluxProgress({ deployment, target, ownership }: Assessment): FluxProgress | null {
  if (target === undefined) return null;
  const wasRemoved = deployment.auditPolicy === undefined && ownership === 'ours';
  if (target.policyRef === undefined && !wasRemoved) return null;
  if (target.settled) return 'done';
  if (target.failure !== undefined) return 'failed';
  return target.flux.suspended ? 'suspended' : 'underWay';
}
