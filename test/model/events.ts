import { wake, type Pause } from '../support/provider/model.ts';
import { NONE, type Fault, type SimulatedCluster } from './cluster.ts';
import type { RolloutModel } from './model.ts';
import type { Invariants } from './invariants.ts';
import type { Teardown } from './teardown.ts';
import { restoreBackup, type Restore } from './backup.ts';

/** The state of a random history that events can modify. */
export interface History {
  model: RolloutModel;
  invariants: Invariants;
  upTo: (count: number) => number;
  pick: <T>(list: readonly T[]) => T;
  edits: number;
  /** The minute until which the operator is down. `blackoutUntil` does the same for the whole management cluster. */
  downUntil: number;
  blackoutUntil: number;
  /** How long the operator stays down after it is killed between two writes. */
  restartMinutes: number;
  /** The deletions and rebuilds that are under way. */
  teardowns: Pick<Teardown, 'step'>[];
}

export type Event = (play: History, cluster: SimulatedCluster) => void;

const PAUSES: readonly Pause[] = ['spec', 'cluster-annotation', 'control-plane-annotation'];
const LOST = 'a second cluster breaks, because the records of the canary were lost';

export function edit(play: History, name: 'p' | 'q', fault: Fault): void {
  play.edits += 1;
  play.model.edit(name, { rules: `rules-${play.edits}`, soak: play.pick(['', '', '10m']) }, fault);
}

/** Makes the repairs that no condition can suggest: restarts the API server, and makes the cluster tolerate the revision. */
export function repair({ invariants }: History, cluster: SimulatedCluster): void {
  cluster.isApiServerDown = false;
  cluster.outage = undefined;
  cluster.traits = { ...cluster.traits, isSusceptible: false, needsManualRepair: false };
  invariants.onRepair(cluster);
}

const randomEdit =
  (...faults: Fault[]): Event =>
  (play) =>
    edit(play, play.pick(['p', 'p', 'q']), play.pick(faults));

/** Targets an event at a cluster that is rolling out, which is usually the canary. */
export const onCanary =
  (event: Event): Event =>
  (play) => {
    const canary = [...play.model.clusters.values()].find(
      (cluster) =>
        cluster.values !== NONE && play.model.record(cluster).state === 'rolling' && cluster.isObservable,
    );
    if (canary) event(play, canary);
  };

const pauseClusterApi: Event = ({ pick }, cluster) => {
  if (cluster.traits.kind !== 'dark')
    cluster.plane = { ...cluster.plane, pause: cluster.plane.pause ? undefined : pick(PAUSES) };
};
const suspend: Event = (_, cluster) => void (cluster.isSuspended = !cluster.isSuspended);
const removeReference: Event = ({ model }, cluster) => model.removeReference(cluster);
const remove: Event = ({ model }, cluster) => (model.clusters.size > 4 ? model.remove(cluster) : undefined);

export function loseRecords({ model, invariants }: History, namespace: string): void {
  invariants.pendingTests.onRecordsLost(namespace);
  const written = [...model.clusters.values()]
    .filter((cluster) => cluster.namespace === namespace)
    .map(({ values }) => values);
  for (const hash of new Set([...written, ...invariants.listHarmfulRevisions(namespace)]))
    invariants.allowException(hash, LOST);
}

const rebuild: Event = (play, { namespace }) => {
  const { model, upTo } = play;
  const [missingUntil, silentUntil] = [model.now + upTo(20), model.now + upTo(5)];
  const clusters = [...model.clusters.values()].filter((cluster) => cluster.namespace === namespace);
  for (const cluster of clusters) Object.assign(cluster, { missingUntil, silentUntil });
  loseRecords(play, namespace);
  model.restore(namespace, 'git');
};

/** A new operator process starts during the restore. */
export function restore(play: History, options: Restore): void {
  play.downUntil = Math.max(play.downUntil, play.model.now + 1);
  restoreBackup(play.model, options);
}

const restoreNamespace: Event = (play, { namespace }) =>
  restore(play, { namespace, fluxMinutes: play.upTo(20), silentMinutes: play.upTo(5) });

/** Everything that users, other controllers and clocks can do to a fleet. Repeated entries occur more often. */
export const EVENTS: Readonly<Record<string, Event>> = {
  edit: randomEdit('none', 'none', 'breaks all', 'breaks all', 'breaks some'),
  'edit 2': randomEdit('none', 'breaks all'),
  'edit 3': randomEdit('none', 'breaks all'),
  'edit 4': randomEdit('none', 'breaks all'),
  'edit 5': randomEdit('none', 'breaks all', 'breaks some'),
  'an older revision returns': ({ edits, model, pick, upTo }) =>
    model.edit(pick(['p', 'q']), { rules: `rules-${upTo(edits + 1)}` }),
  'another policy': ({ model, pick }, { name }) =>
    model.editDeployment(name, { policy: pick(['p', 'p', 'q', undefined]) }),
  propagation: ({ model, pick }) =>
    model.edit(pick(['p', 'q']), { propagation: pick(['', '', 'Hold', 'Immediate']) }),
  force: ({ model }, { name }) => model.editDeployment(name, { changeNow: model.getDesiredHash(name) }),
  pause: ({ model }, { name }) =>
    model.editDeployment(name, { isPaused: model.deployments.get(name)?.isPaused !== true }),
  suspend,
  'suspend the canary': onCanary(suspend),
  'resume all': ({ model }) => model.clusters.forEach((cluster) => (cluster.isSuspended = false)),
  'a dependency is missing': ({ model, upTo }, cluster) => void (cluster.missingUntil = model.now + upTo(90)),
  'a webhook refuses': ({ model, upTo }, cluster) => void (cluster.rejectsUntil = model.now + upTo(20)),
  'pause in Cluster API': pauseClusterApi,
  'pause the canary in Cluster API': onCanary(pauseClusterApi),
  'the providers are idle': ({ model, upTo }) => {
    const idleUntil = model.now + upTo(60);
    for (const cluster of model.clusters.values())
      if (cluster.traits.kind !== 'dark') cluster.idleUntil = idleUntil;
  },
  'the providers restart': ({ model }) =>
    model.clusters.forEach((cluster) => (cluster.plane = wake(cluster.plane))),
  'Cluster API is down': ({ model, upTo }) => void (model.frozenUntil = model.now + upTo(40)),
  'a Cluster is restored': ({ model, upTo }, cluster) => void (cluster.silentUntil = model.now + upTo(10)),
  'a health check replaces a Machine': ({ model }) => {
    for (const cluster of model.clusters.values())
      if (cluster.deadNode && cluster.traits.kind !== 'hosted')
        cluster.deleteNode(cluster.deadNode.name, 'health check');
  },
  'the API server fails': (_, cluster) => void (cluster.isApiServerDown = true),
  repair,
  'repair 2': repair,
  delete: remove,
  'delete the canary': onCanary(remove),
  'a broken cluster is created again': ({ model }) => {
    const broken = [...model.clusters.values()].find((cluster) => cluster.deadNode);
    const wish = model.deployments.get(broken?.name ?? '');
    if (broken === undefined || wish === undefined) return;
    model.remove(broken);
    // The simulated Machines get the same names again, unlike real Machines.
    model.add(
      broken.name,
      broken.traits,
      { ...wish, changeNow: '', etcdMemberRemoved: undefined },
      broken.namespace,
    );
  },
  'the ConfigMap is deleted': ({ invariants, model }, cluster) => {
    invariants.waves.forget(cluster);
    invariants.loss.onRecordLost(cluster);
    model.loseConfigMap(cluster);
  },
  'another writer removes the reference': removeReference,
  'another writer removes the reference of the canary': onCanary(removeReference),
  'restore from a backup': restoreNamespace,
  'restore from Git or a backup': (play, cluster) => play.pick([rebuild, restoreNamespace])(play, cluster),
  unreadable: ({ model, upTo }, { name }) => void model.unreadableUntil.set(name, model.now + upTo(60)),
  'the operator is down': (play) => void (play.downUntil = play.model.now + play.upTo(120)),
  'the operator is down for minutes': (play) => void (play.downUntil = play.model.now + play.upTo(20)),
  'another leader': (play) => void (play.downUntil = play.model.now + 2),
  'the operator is killed between two writes': (play) => {
    play.model.api.writesLeft = Math.min(play.model.api.writesLeft, 1 + play.upTo(4));
    play.restartMinutes = play.upTo(60);
  },
  'the management cluster is down': (play) => void (play.blackoutUntil = play.model.now + play.upTo(90)),
  'the clock jumps': ({ invariants, model, pick, upTo }) => {
    const minutes = pick([-1, 1]) * upTo(180);
    model.clock.jump(minutes * 60_000);
    invariants.waves.onClockJump(minutes);
    invariants.waits.onClockJump();
    invariants.loss.wasClockSetBack ||= minutes < 0;
  },
};
