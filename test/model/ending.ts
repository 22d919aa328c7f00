import { wake } from '../support/provider/model.ts';
import { CALENDAR_WINDOWS } from './calendar.ts';
import { NONE, type SimulatedCluster } from './cluster.ts';
import { edit, repair } from './events.ts';
import { QUICK, type Simulation } from './simulation.ts';
import { chooseCanary, followAdvice } from './user.ts';

/** Ends a history. The fleet must come to rest while clusters are broken, and recover once they are repaired. */
export async function endHistory(play: Simulation): Promise<void> {
  play.draw = () => 0;
  play.followsStatus = false;
  await comeToRest(play);
  await repairAll(play);
  await recover(play);
  play.invariants.countVictims();
  await play.invariants.periods.check();
}

async function comeToRest(play: Simulation): Promise<void> {
  const { invariants, model } = play;
  play.downUntil = play.blackoutUntil = model.now;
  model.api.writesLeft = model.isUp ? Infinity : 0;
  let quiet = 0;
  const writtenAt = new Map<string, number>();
  for (const end = model.now + 900; model.now < end && quiet < 40; quiet += 1) {
    if (play.teardowns.length > 0) quiet = 0;
    const [before, histories] = [model.api.writes.length, model.api.historyWrites.length];
    await play.advanceMinute();
    if (model.api.historyWrites.length > histories) quiet = 0;
    for (const path of new Set(model.api.writes.slice(before).map((write) => write.path))) {
      // A write that keeps failing is retried with a back-off, and each attempt may update the rollout record.
      const isRetry = [...model.unwritable].some((name) => path.endsWith(`/${name}-audit-policy`));
      if (!isRetry || model.now - (writtenAt.get(path) ?? 0) < 3) quiet = 0;
      writtenAt.set(path, model.now);
    }
  }
  if (quiet < 40)
    invariants.report('the operator never comes to rest', JSON.stringify(model.api.writes.slice(-4)));
  for (const end = model.now + 400; model.now < end && invariants.waits.listQueued().length > 0;)
    await play.advanceMinute();
  invariants.waits.checkAtRest();
}

/** Users fix the policies, and end all pauses and outages. The windows of a calendar stay. */
async function repairAll(play: Simulation): Promise<void> {
  const { model } = play;
  play.log('all is repaired');
  for (const name of ['p', 'q'] as const) {
    if (model.getFault(model.getPolicyHash(name)) !== 'none') edit(play, name, 'none');
    model.edit(name, { propagation: '', ...(play.quietHours && { soak: '' }) });
  }
  await play.advanceMinute();
  model.frozenUntil = Math.min(model.frozenUntil, model.now);
  model.unsyncedNamespace = undefined;
  // A new leader retries the failed writes without a back-off.
  if (model.unwritable.size > 0) await model.kill();
  model.unwritable.clear();
  for (const cluster of play.clusters) {
    repair(play, cluster);
    cluster.repairControlPlane();
    Object.assign(cluster, {
      isSuspended: false,
      missingUntil: 0,
      rejectsUntil: 0,
      idleUntil: Math.min(cluster.idleUntil, model.now),
    });
    Object.assign(cluster, { cannotDrainUntil: 0, noQuotaUntil: 0, nodeFailsUntil: 0 });
    cluster.plane = { ...cluster.plane, pause: undefined };
    // When k0smotron misses a spec change, the operator offers advice only if it started the rollout itself.
    const isOwnRollout = ['rolling', 'stuck', 'failed'].includes(model.record(cluster).state);
    if (!isOwnRollout || cluster.otherValues.kubernetes > 0) cluster.plane = wake(cluster.plane);
    // If only Flux is observable, the operator attributes the failure to the other values.
    if (!cluster.isObservable && cluster.otherValues.changes > 0) cluster.reset();
    cluster.traits = { ...cluster.traits, ...QUICK, rollbacks: 0 };
    const window = CALENDAR_WINDOWS.find((valid) => valid === model.deployments.get(cluster.name)?.window);
    model.editDeployment(cluster.name, { isPaused: false, window });
    model.unreadableUntil.delete(cluster.name);
  }
}

/** Users follow the advice in the conditions until every cluster runs its policy. */
async function recover(play: Simulation): Promise<void> {
  const { invariants, model } = play;
  const isMissing = (cluster: SimulatedCluster) =>
    cluster.consumesPolicy &&
    !(cluster.values === model.getDesiredHash(cluster.name) && cluster.runs(cluster.values));
  // A cluster that ignores its policy still holds later waves while it reports an abandoned test.
  const needsUser = (cluster: SimulatedCluster) =>
    isMissing(cluster) || model.condition(cluster).reason === 'TestAbandoned';
  for (let steps = 1; steps < 900 && play.clusters.some(isMissing); steps += 1) {
    await play.advance();
    // A cluster that loses its quorum after the repair is restored from a snapshot.
    if (steps % 30 === 0)
      for (const cluster of play.clusters.filter(({ quorumLosses }) => quorumLosses.length > 0))
        cluster.isApiServerDown = false;
    if (steps % 5 === 0) for (const cluster of play.clusters) followAdvice(model, cluster);
    // Each kind of each policy can need a forced cluster.
    if (steps % 50 === 0) chooseCanary(model, invariants, play.clusters.filter(needsUser));
  }
  for (const cluster of play.clusters.filter(isMissing))
    if (model.getDesiredHash(cluster.name) !== NONE || !invariants.hasLostRecord(cluster))
      invariants.report(
        'a good revision never arrives',
        `${cluster.name} has ${cluster.values}: ${model.condition(cluster).message}`,
      );
}
