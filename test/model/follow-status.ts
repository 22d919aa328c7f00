import { FLUX_SAFE_FLAG } from '../../src/api/names.ts';
import { NONE, type SimulatedCluster } from './cluster.ts';
import type { Report } from './invariants.ts';
import type { PolicyName, RolloutModel } from './model.ts';
import { printStatus } from './status.ts';

const UNDO = /kubectl audit-policy undo -n (\S+) ([pq])( -A)? --to (\w+)/g;
const TAKE_BACK = /kubectl patch clusterdeployment -n \S+ (\S+) .*"auditPolicy":null.*/g;

/** Runs the commands with which `status -A` leaves a halted revision, but none that can break a cluster. Returns how many there were. */
export async function followStatus(model: RolloutModel, report: Report): Promise<number> {
  const status = await printStatus(model);
  const undos = [...status.matchAll(UNDO)];
  // Flux would remove the opt-out of any other field manager, and the default policy would return.
  const takeBacks = [...status.matchAll(TAKE_BACK)].filter(([command]) => command.includes(FLUX_SAFE_FLAG));
  for (const [, namespace, policy] of undos)
    if (!wouldRevertHelp(model, model.getPolicyHash(policy as PolicyName, namespace)))
      report('status advises a revert that returns no cluster to a working policy', status);
  for (const [, namespace, policy, isAll, hash] of undos)
    if (isAll) model.revert(policy as PolicyName, hash!);
    else model.undo(namespace!, policy as PolicyName, hash!);
  for (const [, name] of takeBacks) model.editDeployment(name!, { policy: undefined });
  return undos.length + takeBacks.length;
}

/** Whether any cluster that has had another policy is still without this revision, or unhealthy with it. */
function wouldRevertHelp(model: RolloutModel, hash: string): boolean {
  const hasHadOtherPolicy = (cluster: SimulatedCluster) =>
    [...cluster.ran, cluster.values, model.record(cluster, 1).hash].some(
      (each) => each !== NONE && each !== hash,
    );
  const isDone = (cluster: SimulatedCluster) =>
    cluster.runs(hash) && model.condition(cluster).reason === 'Succeeded';
  return [...model.clusters.values()].some(
    (cluster) =>
      model.getDesiredHash(cluster.name) === hash && hasHadOtherPolicy(cluster) && !isDone(cluster),
  );
}
