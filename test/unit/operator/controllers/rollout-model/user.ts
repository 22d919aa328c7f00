import { wake } from '../../../../support/provider/model.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { RolloutModel } from './model.ts';
import type { Invariants } from './invariants.ts';

/** Does what the condition of a cluster advises. Where the operator cannot see the nodes, the person looks at them. */
export function followAdvice(model: RolloutModel, cluster: SimulatedCluster): void {
  const { message } = model.condition(cluster);
  const { deadNode, plane } = cluster;
  const [, advised] = /kubectl delete \w+ -n \S+ ([^"]+)"/.exec(message) ?? [];
  // The operator never advises deleting the only Machine. Users install such a cluster again.
  const isStillborn = plane.nodes.length === 1;
  if (plane.nodes.some(({ name }) => name === advised)) cluster.deleteNode(advised ?? '');
  else if (deadNode && message.includes('kubectl get pods')) cluster.deleteNode(deadNode.name);
  // A node that broke for a cause that has been repaired needs a restart, which no message can know.
  else if (
    deadNode &&
    !cluster.isBrokenBy(model.getFault(plane.target.hash ?? '')) &&
    (!cluster.isObservable || deadNode.revision.hash === plane.target.hash || isStillborn)
  )
    cluster.deleteNode(deadNode.name);
  if (message.includes('auditpolicy.dev/wake=')) cluster.plane = wake(cluster.plane);
  if (message.includes('resetAt=')) cluster.reset();
  // Any change of the spec makes Flux try again.
  if (message.includes('raise spec.timeout')) cluster.reset();
  if (message.includes('remove annotation auditpolicy.dev/reverted')) model.forgetReverts(cluster);
}

/** Chooses a new canary for a good revision that only a person can start. */
export function chooseCanary(
  model: RolloutModel,
  invariants: Invariants,
  waiting: readonly SimulatedCluster[],
): void {
  const isForced = ({ name }: SimulatedCluster) =>
    model.deployments.get(name)?.changeNow === model.getDesiredHash(name);
  const candidates = waiting
    .filter((cluster) => !isForced(cluster))
    .toSorted((a, b) => Number(b.isObservable) - Number(a.isObservable));
  for (const cluster of candidates) {
    const { message, reason } = model.condition(cluster);
    const isUnrecorded = reason === 'ControlPlaneUnwell' && model.record(cluster).state === '';
    const causes = [
      ['its canary was deleted', reason === 'CanaryDeleted'],
      ['it was halted', reason === 'ChangeHalted'],
      ['the record of a broken cluster was lost', isUnrecorded],
      ['nobody saw what broke the cluster', reason === 'ControlPlaneUnwell' && !cluster.isObservable],
    ] as const;
    const [cause] = causes.find(([, isTrue]) => isTrue) ?? [];
    if (cause === undefined) continue;
    invariants.report(`a good revision waits for a person, because ${cause}`, `${cluster.name}: ${message}`);
    model.editDeployment(cluster.name, { changeNow: model.getDesiredHash(cluster.name) });
    return;
  }
}
