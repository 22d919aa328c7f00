import { wake } from '../../../../support/provider/model.ts';
import { createRandom } from '../../../../support/random.ts';
import { KINDS, NONE, type Kind, type SimulatedCluster, type Traits } from './cluster.ts';
import { DRIFT_EVENTS } from './drift.ts';
import { ETCD_EVENTS } from './etcd-events.ts';
import { edit, EVENTS, repair, type History } from './events.ts';
import { EVERYDAY_EVENTS } from './everyday.ts';
import { RolloutModel } from './model.ts';
import { chooseCanary, followAdvice } from './user.ts';
import { LIMIT, Invariants, type Violation, type Exception } from './invariants.ts';
import { WAVE_EVENTS } from './wave-events.ts';
import { WINDOW_EVENTS } from './windows.ts';

const QUICK = { minutes: 0, waits: false };

export interface HistoryOptions {
  /** Whether to include the events from everyday.ts. */
  hasEverydayEvents?: boolean;
  /** Whether to include the events from wave-events.ts, and clusters that need consent. By default, every fourth history has them. */
  hasWaveEvents?: boolean;
  /** Whether clusters get maintenance windows. By default, they do in every fifth history. */
  hasWindows?: boolean;
  /** Whether control planes are edited directly. By default, they are in every seventh history. */
  hasDrift?: boolean;
  /** Whether etcd is simulated, so that a cluster can lose its quorum. */
  hasEtcd?: boolean;
  /** Whether most clusters have one node, and the events from etcd-events.ts occur. By default, two in eleven histories are like that. */
  hasEtcdEvents?: boolean;
  /** The share of clusters whose target is a Cluster. By default, every third history is mixed or has no HelmRelease. */
  classShare?: number;
  /** Receives one line for each event, and for each new message of the operator. */
  trace?: ((line: string) => void) | undefined;
  /** Called in each minute in which the etcd guard holds a change. */
  onEtcdGuard?: () => void;
}

/** Simulates one random history of a small fleet. Returns the invariant violations and documented exceptions that occurred. */
export async function playHistory(
  seed: number,
  {
    hasEverydayEvents = true,
    hasWaveEvents = seed % 4 === 0,
    hasWindows = seed % 5 === 0,
    hasDrift = seed % 7 === 0,
    hasEtcd = true,
    hasEtcdEvents = hasEtcd && seed % 11 < 2,
    classShare = seed % 3 !== 0 ? 0 : seed % 9 === 0 ? 1 : 0.5,
    trace,
    onEtcdGuard,
  }: HistoryOptions = {},
): Promise<(Violation | Exception)[]> {
  const random = createRandom(seed);
  const chance = (p: number) => random() < p;
  const upTo = (count: number) => Math.floor(random() * count);
  const pick = <T>(list: readonly T[]): T => list[upTo(list.length)] as T;
  const namespaces = chance(0.5) ? ['a', 'b', 'c'] : ['a'];
  const model = new RolloutModel(createRandom(seed), { maxConcurrentChanges: LIMIT }, namespaces);
  const log = (line: string) => trace?.(`${model.now} ${line}`);
  const invariants = new Invariants(model, log);
  const play: History = { model, invariants, upTo, pick, edits: 0, downUntil: 0, blackoutUntil: 0 };
  const clusters = () => [...model.clusters.values()];

  const lastLines = new Map<string, string>();
  const advanceMinute = async (): Promise<void> => {
    const isBlackout = model.now < play.blackoutUntil;
    const shouldRun = !isBlackout && model.now >= play.downUntil;
    if (model.isUp && !shouldRun) await model.kill();
    if (!model.isUp && shouldRun) {
      model.start();
      invariants.upSince = model.now;
    }
    await model.pass(isBlackout);
    if (shouldRun && !model.isUp) play.downUntil = model.now + upTo(60);
    invariants.check();
    if (clusters().some((cluster) => model.findGuardedMachine(cluster))) onEtcdGuard?.();
    for (const cluster of clusters().filter(({ traits }) => traits.hasClass)) {
      const { message, reason } = model.condition(cluster);
      if (/Helm|Flux|chart/.test(reason + message) && reason !== 'ChangeHalted')
        invariants.report('the condition of a Cluster mentions Flux', `${cluster.name}: ${message}`);
    }
    for (const cluster of trace ? clusters() : []) {
      const line = [
        ...Object.values(model.record(cluster)),
        cluster.flux.state,
        ...Object.values(model.condition(cluster)),
      ].join(' ');
      if (lastLines.get(cluster.name) !== line) log(`    ${cluster.name}: ${line}`);
      lastLines.set(cluster.name, line);
    }
  };

  const triggerEvent = (events: typeof EVENTS): void => {
    const [name, event] = pick(Object.entries(events));
    const cluster = pick(clusters());
    log(`${name} (${cluster.name})`);
    event(play, cluster);
  };

  const randomTraits = (): Traits => ({
    kind: pick<Kind>(['kubeadm', 'kubeadm', 'k0s', 'hosted', ...(Object.keys(KINDS) as Kind[])]),
    isFragile: chance(0.3),
    needsManualRepair: chance(0.4),
    isSusceptible: chance(0.4),
    minutes: 1 + upTo(5),
    waits: chance(0.25),
    retries: chance(0.3),
    rollbacks: chance(0.15) ? 1 + upTo(2) : 0,
    hasEtcd,
  });

  try {
    // The history begins with a healthy fleet that runs its policies. The first deliveries are forced and quick.
    model.edit('p', { rules: 'rules-0' });
    model.edit('q', { rules: 'second' });
    const traits = Array.from({ length: 6 }, randomTraits);
    for (const own of traits) own.hasTwoNodes = hasWaveEvents && own.kind === 'k0s' && chance(0.3);
    for (const own of traits.filter(() => classShare > 0 && chance(classShare)))
      Object.assign(own, {
        hasClass: true,
        hasTwoNodes: false,
        kind: pick(['kubeadm', 'kubeadm', 'single', 'deaf']),
      });
    for (const own of traits.filter(() => hasEtcdEvents && chance(0.7)))
      Object.assign(own, { kind: 'single', hasTwoNodes: false });
    const fleet = traits.map((own, id) => {
      const policy = upTo(4) === 0 ? 'q' : 'p';
      const wish = {
        policy,
        wave: upTo(3),
        isPaused: false,
        changeNow: own.kind === 'managed' ? '' : model.getPolicyHash(policy),
      } as const;
      return model.add(`c${id}`, { ...own, ...QUICK }, wish, namespaces[id % namespaces.length]);
    });
    while (model.now < 6) await advanceMinute();
    for (const [id, cluster] of fleet.entries()) cluster.traits = traits[id] ?? cluster.traits;

    for (const until = model.now + 40 + upTo(120); model.now < until;) {
      if (chance(0.14)) triggerEvent(EVENTS);
      if (hasEverydayEvents && chance(0.06)) triggerEvent(EVERYDAY_EVENTS);
      if (hasWaveEvents && chance(0.04)) triggerEvent(WAVE_EVENTS);
      if (hasWindows && chance(0.05)) triggerEvent(WINDOW_EVENTS);
      if (hasDrift && chance(0.08)) triggerEvent(DRIFT_EVENTS);
      if (hasEtcdEvents && chance(0.2)) triggerEvent(ETCD_EVENTS);
      await advanceMinute();
    }

    // Stop generating events. The operator must stop writing, even if clusters are broken.
    play.downUntil = play.blackoutUntil = model.now;
    model.api.writesLeft = model.isUp ? Infinity : 0;
    let quiet = 0;
    const writtenAt = new Map<string, number>();
    for (const end = model.now + 900; model.now < end && quiet < 40; quiet += 1) {
      const before = model.api.writes.length;
      await advanceMinute();
      for (const path of new Set(model.api.writes.slice(before).map((write) => write.path))) {
        // A write that keeps failing is retried with a back-off, and each attempt may update the rollout record.
        const isRetry = [...model.unwritable].some((name) => path.endsWith(`/${name}-audit-policy`));
        if (!isRetry || model.now - (writtenAt.get(path) ?? 0) < 3) quiet = 0;
        writtenAt.set(path, model.now);
      }
    }
    if (quiet < 40)
      invariants.report('the operator never comes to rest', JSON.stringify(model.api.writes.slice(-4)));
    for (const end = model.now + 400; model.now < end && invariants.waves.listQueued().length > 0;)
      await advanceMinute();
    invariants.waves.checkAtRest();

    // Users fix the policies, end all pauses and outages, and then follow the advice in the conditions. The fleet must recover.
    log('all is repaired');
    for (const name of ['p', 'q'] as const) {
      if (model.getFault(model.getPolicyHash(name)) !== 'none') edit(play, name, 'none');
      model.edit(name, { propagation: '' });
    }
    await advanceMinute();
    model.frozenUntil = Math.min(model.frozenUntil, model.now);
    model.unsyncedNamespace = undefined;
    // A new leader retries the failed writes without a back-off.
    if (model.unwritable.size > 0) await model.kill();
    model.unwritable.clear();
    for (const cluster of clusters()) {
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
      model.editDeployment(cluster.name, { isPaused: false, window: undefined });
      model.unreadableUntil.delete(cluster.name);
    }
    const isMissing = (cluster: SimulatedCluster) =>
      cluster.consumesPolicy &&
      !(cluster.values === model.getDesiredHash(cluster.name) && cluster.runs(cluster.values));
    for (let minutes = 1; minutes < 900 && clusters().some(isMissing); minutes += 1) {
      await advanceMinute();
      // A cluster that loses its quorum after the repair is restored from a snapshot.
      if (minutes % 30 === 0)
        for (const cluster of clusters().filter(({ quorumLosses }) => quorumLosses.length > 0))
          cluster.isApiServerDown = false;
      if (minutes % 5 === 0) for (const cluster of clusters()) followAdvice(model, cluster);
      if (minutes % 100 === 0) chooseCanary(model, invariants, clusters().filter(isMissing));
    }
    for (const cluster of clusters().filter(isMissing))
      if (model.getDesiredHash(cluster.name) !== NONE || !invariants.hasLostRecord(cluster))
        invariants.report(
          'a good revision never arrives',
          `${cluster.name} has ${cluster.values}: ${model.condition(cluster).message}`,
        );
  } finally {
    await model.kill();
  }
  invariants.countVictims();
  return [...invariants.found];
}
