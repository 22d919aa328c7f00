import { quoted } from '../../../text/escape.ts';
import { findControlPlaneKind, type ControlPlaneKind } from '../objects/control-plane-kinds.ts';
import type { NodeSummary } from '../objects/nodes.ts';
import type { Observed } from '../types.ts';

type Seen = Pick<Observed, 'capiCluster' | 'controlPlaneStatus'> & Partial<Pick<Observed, 'deployment'>>;

/** Returns what is known of the kind of control plane that a cluster has. */
export function getControlPlaneKind({
  capiCluster,
}: Pick<Observed, 'capiCluster'>): ControlPlaneKind | undefined {
  return findControlPlaneKind(capiCluster?.controlPlane?.kind ?? '');
}

/** Whether the API servers are configured elsewhere, so that no values reach them. */
export function isManaged(seen: Seen): boolean {
  return getControlPlaneKind(seen)?.runs === 'managed' || isAdopted(seen);
}

function isAdopted({ capiCluster, deployment }: Seen): boolean {
  return deployment?.isAdopted === true && capiCluster === undefined;
}

export function isHosted(seen: Seen): boolean {
  return getControlPlaneKind(seen)?.runs === 'hosted';
}

/** Reports whether the control-plane object can show if the policy is read. */
export function isReadableKind(seen: Seen): boolean {
  return getControlPlaneKind(seen)?.audit !== undefined;
}

/** How much the management cluster can see of a rollout: only Flux' result, also the health of the nodes, or also their policy. */
export const VISIBILITY = { flux: 0, health: 1, policy: 2 } as const;
export type Visibility = (typeof VISIBILITY)[keyof typeof VISIBILITY];

export function determineVisibility(seen: Seen): Visibility {
  const { controlPlane, nodes } = seen.controlPlaneStatus ?? {};
  const isHidden = nodes === 'unknown' || controlPlane?.isWithoutKubelet;
  if (getControlPlaneKind(seen)?.audit?.nodes !== undefined && !isHidden) return VISIBILITY.policy;
  const { controlPlane: reference, isTopologyPending, reportsNodes = false } = seen.capiCluster ?? {};
  // A Cluster from a ClusterClass names its control plane only once that is made.
  const isBeingMade = isTopologyPending === true && reference === undefined;
  const showsHealth = !isManaged(seen) && (isReadableKind(seen) || reportsNodes || isBeingMade);
  return showsHealth ? VISIBILITY.health : VISIBILITY.flux;
}

/** Reports whether the management cluster can see anything of the control plane. */
export function isObservable(seen: Seen): boolean {
  return determineVisibility(seen) > VISIBILITY.flux;
}

/** Whether the cluster exists. After a restore Flux knows no release, so a Cluster of Cluster API counts, too. */
export function isInstalled({
  capiCluster,
  helmRelease,
}: Pick<Observed, 'capiCluster' | 'helmRelease'>): boolean {
  return helmRelease?.installed === true || capiCluster !== undefined;
}

/** Returns the provider's report on its nodes, if it has made one. */
export function getReportedNodes({ controlPlaneStatus }: Seen): NodeSummary | undefined {
  return typeof controlPlaneStatus?.nodes === 'object' ? controlPlaneStatus.nodes : undefined;
}

/** Whether a node with the present spec is not ready, or that is unknown. */
export function mayHaveFailedNode(seen: Seen): boolean {
  const { newNodes = 'unready', waitsFor } = getReportedNodes(seen) ?? {};
  return newNodes === 'unready' || (waitsFor?.state === 'leftover' && !waitsFor.hasNoHost);
}

/**
 * Whether the API server does not answer. KubeadmControlPlane is also unavailable while it drains the old Machine of a single node, whose
 * etcd member counts as unhealthy. So if no new node has failed, Cluster API's own probe decides.
 */
export function isApiServerLost(seen: Seen): boolean {
  const { apiServerLost, conditions } = seen.capiCluster ?? {};
  return (
    apiServerLost !== undefined && (conditions?.RemoteConnectionProbe !== true || mayHaveFailedNode(seen))
  );
}

/** Names the object that is paused in Cluster API; undefined if none is. */
export function findPausedObject(seen: Seen): string | undefined {
  if (seen.controlPlaneStatus?.controlPlane?.isPaused) return formatControlPlaneName(seen);
  return seen.capiCluster?.pausedBy && `Cluster "${seen.capiCluster.name}"`;
}

/** Whether a pause stops the provider. The pause annotation on the Cluster alone does not. */
export function isProviderPaused({ capiCluster, controlPlaneStatus }: Seen): boolean {
  return capiCluster?.pausedBy === 'spec' || controlPlaneStatus?.controlPlane?.isPaused === true;
}

export function isUpgrading({ controlPlaneStatus }: Seen): boolean {
  return controlPlaneStatus?.controlPlane?.isUpgrading === true;
}

export function formatControlPlaneName({ capiCluster }: Seen): string {
  const { kind = '', name = '' } = capiCluster?.controlPlane ?? {};
  return `${kind} "${name}"`;
}

const GUIDE = 'See "kubectl audit-policy docs control-planes".';

/** Whether the control plane reads a policy; `unknown` when that cannot be seen. */
export type MountCheck = 'reads' | 'unknown' | { missing: string };

/** Looks in the control-plane object for the policy with this hash: a flag must name it, and a file or mount must provide it. */
export function checkPolicyMounted(seen: Seen, hash: string): MountCheck {
  const missing = (what: string) => ({ missing: `${formatControlPlaneName(seen)}: ${what} ${GUIDE}` });
  if (isAdopted(seen))
    return {
      missing: `Template adopted-cluster does not manage the control plane, so no policy reaches it. Clear spec.auditPolicy, and configure the cluster's API servers directly. ${GUIDE}`,
    };
  if (isManaged(seen))
    return missing(
      "its provider configures the API servers, so no policy of yours reaches them. Clear spec.auditPolicy, and switch on the provider's audit log.",
    );
  const found = seen.controlPlaneStatus?.controlPlane;
  if (found === undefined || !isReadableKind(seen)) return 'unknown';
  const { policyFile, hasPolicyFile } = found;
  if (policyFile === undefined)
    return missing('it has no audit-policy-file. The chart of the cluster does not use audit.policyRef.');
  const flag = `audit-policy-file is ${quoted(policyFile)}`;
  if (!policyFile.includes(hash))
    return missing(`${flag}, which is not the file of hash ${hash}. Another setting overrides the chart.`);
  return hasPolicyFile ? 'reads' : missing(`${flag}, but no file or mount provides it.`);
}

/** Explains why the operator cannot read the control-plane object; undefined if it can, or if the cluster names none. */
export function describeReadProblem(seen: Seen): string | undefined {
  if (seen.capiCluster?.controlPlane === undefined || isManaged(seen)) return undefined;
  const subject = formatControlPlaneName(seen);
  const { audit } = getControlPlaneKind(seen) ?? {};
  const { isVersionUnknown, missingPermission } = seen.controlPlaneStatus ?? {};
  if (audit === undefined)
    return `${subject}: a kind that the operator does not read. Run kubectl audit-policy verify to ask its API servers.`;
  if (missingPermission !== undefined)
    return `${subject}: the operator has no permission to ${missingPermission}. Add it to the operator's role.`;
  if (!isVersionUnknown) return undefined;
  return `${subject}: not served in a version that the operator reads (${audit.versions.join(', ')}). Upgrade the operator or the provider.`;
}

/** Explains why a control plane that reads its policy records nothing; undefined if it does, or if that is unknown. */
export function describeMissingBackend(seen: Seen): string | undefined {
  if (seen.controlPlaneStatus?.controlPlane?.hasBackend !== false) return undefined;
  return `${formatControlPlaneName(seen)}: kube-apiserver has neither audit-log-path nor audit-webhook-config-file. Set audit.logPath in the values of the cluster's chart, for example to "-". ${GUIDE}`;
}

/** Explains why the control plane is unhealthy; undefined if it is healthy or its state is unknown. */
export function describeHealthProblem(seen: Seen): string | undefined {
  const { capiCluster, controlPlaneStatus } = seen;
  if (capiCluster === undefined) return undefined;
  const name = `Cluster "${capiCluster.name}"`;
  const canBeReady = controlPlaneStatus?.controlPlane?.isWithoutKubelet !== true;
  const [failed] =
    Object.entries(capiCluster.conditions).find(
      ([type, isTrue]) => !isTrue && (canBeReady || type !== 'ControlPlaneMachinesReady'),
    ) ?? [];
  if (failed !== undefined) return `${name}: ${failed} is False.`;
  // The provider's own report is newer than the counts that the Cluster repeats.
  const { isSteady } = getReportedNodes(seen) ?? {};
  if (isSteady !== undefined)
    return isSteady
      ? undefined
      : `${name}: not all control-plane ${isHosted(seen) ? 'pods' : 'Machines'} are new and ready.`;
  const { desired, present = desired, ready = desired } = capiCluster.nodes;
  if (desired === undefined || (present === desired && (ready === desired || !canBeReady))) return undefined;
  return `${name}: ${ready ?? 0} of ${desired} control-plane nodes are ready, and ${present ?? 0} exist.`;
}
