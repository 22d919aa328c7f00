import type { ClusterFacts } from '../state/facts.ts';

/** Reports whether deleting a new Machine at a revert would harm etcd. delivery/etcd-guard.ts then delays the revert. */
export function isEtcdGuarded({ controlPlane, controlPlaneStatus }: ClusterFacts): boolean {
  const { isHosted, kind, size } = controlPlane;
  // After a restore, nothing shows the size of a control plane that cannot be read.
  const mayBeSingle = size === 1 || (size === undefined && controlPlaneStatus?.isUnanswered === true);
  return !isHosted && (mayBeSingle || kind?.leavesEtcdMemberAtRevert === true);
}

/** Tells a user who is about to revert what the guard will ask for. */
export function announceEtcdStep(cluster: ClusterFacts): string | undefined {
  const { controlPlane, deployment, isObserver } = cluster;
  const { name } = controlPlane.nodes?.joining ?? {};
  if (name === undefined || name === deployment.etcdMemberRemoved || isObserver || !isEtcdGuarded(cluster))
    return undefined;
  return `Keep Machine "${name}". Unless it starts, a revert waits until you have removed its etcd member, as "status" then shows.`;
}

/** Finds that announcement in a condition, for a user who cannot read the Machines. */
export function findEtcdStep(message = ''): string | undefined {
  return /Keep Machine "[\w.-]+"\. [^."]+"status" then shows\./.exec(message)?.[0];
}
