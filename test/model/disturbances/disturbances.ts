import assert from 'node:assert/strict';
import type { Restore } from '../backup.ts';
import type { SimulatedCluster } from '../cluster.ts';
import { ALL_EVENTS } from '../event-list.ts';
import { edit, restore } from '../events.ts';
import { REBUILDS } from '../rebuild.ts';
import type { Simulation } from '../simulation.ts';
import { ORDERS } from '../teardown.ts';

export type Action = (play: Simulation, cluster: SimulatedCluster) => unknown;

export interface Disturbance {
  name: string;
  clusters: readonly string[];
  start: Action;
  minutes?: number;
  end?: Action | undefined;
  /** Further production clusters. Three clusters cannot show whether an edit spreads. */
  addedClusters?: readonly string[];
  badEditAfterMinutes?: number;
  /** Limits the case to these moments. */
  moments?: readonly string[];
  /** Before the revert, the user tries two fixes that are bad too, with or without deleting the broken Machines in between. */
  badFixes?: 'attended' | 'unattended';
  /** The user leaves a halt only with the commands that `status` prints. */
  followsStatus?: true;
}

/** The first outlasts the deadline of 30 minutes, and the second outlasts the slowest alert. */
const [MINUTES, HOURS] = [39, 180];
const ALL = ['canary', 'staging', 'production'];

/** Plays an event of the random histories with fixed choices. */
function event(name: string, ...choices: number[]): Action {
  const found = ALL_EVENTS[name] ?? assert.fail(`there is no event "${name}"`);
  return (play, cluster) => {
    const rest = [...choices];
    play.draw = () => rest.shift() ?? 0;
    found(play, cluster);
  };
}

const restoreAll =
  (options: Restore): Action =>
  (play) =>
    restore(play, options);

/** Moments that concern the whole fleet. */
const FLEET_EVENTS: Record<string, Action> = {
  nothing: () => undefined,
  'a good edit follows': (play) => edit(play, 'p', 'none'),
  'a bad edit follows': (play) => edit(play, 'p', 'breaks all'),
  'the edit is reverted': ({ model }) => model.edit('p', { rules: 'rules-0' }),
  'the edit is undone in one namespace': event('undo in one namespace'),
  'the reference of the canary is cleared': ({ model }) =>
    model.editDeployment('canary', { policy: undefined }),
  'a cluster is created': event('a cluster is created'),
  'a running cluster is enrolled': event('a running cluster is enrolled'),
  'the canary gets a window': event('a cluster gets a window', 59, 39),
  'another leader takes over': event('another leader'),
  ...Object.fromEntries(
    [1, 2, 3, 4].map((count) => [
      `the operator is killed after write ${count}`,
      event('the operator is killed between two writes', count - 1, 2),
    ]),
  ),
  'a health check replaces a Machine': event('a health check replaces a Machine'),
  'the clock is set back': event('the clock jumps', 0, 60),
  'the clock is set forward': event('the clock jumps', 1, 60),
  'a backup is restored': restoreAll({}),
  'a backup is restored, production first': restoreAll({ gapMinutes: 8, isReversed: true }),
  'a backup is restored, over hours': restoreAll({ gapMinutes: 60, isReversed: true }),
};

/** Moments that hit the canary or production. The last three hit its whole namespace. */
const CLUSTER_EVENTS: Record<string, Action> = {
  'another policy is referenced': ({ model }, { name }) => model.editDeployment(name, { policy: 'q' }),
  'the cluster is deleted': ({ model }, cluster) => model.remove(cluster),
  ...Object.fromEntries(
    ORDERS.map((order, index) => [
      `the ${order} is deleted first, and slowly`,
      event('a cluster is deleted slowly', index),
    ]),
  ),
  'a restore': event('restore from a backup', 2, 2),
  'a rebuild from Git': event('restore from Git or a backup', 0, 2, 2),
  'a move': event('clusterctl moves a namespace', 4, 2),
};

/** Moments that hit the canary, production or all clusters. */
const SHARED_EVENTS = [
  'Kubernetes is upgraded',
  'another writer removes the reference',
  'a HelmRelease is recreated from Git',
  'the ConfigMap is deleted',
];

type Period = (minutes: number) => [start: Action, end?: Action];
const timed =
  (name: string): Period =>
  (minutes) => [event(name, minutes)];
const between =
  (start: string, end = start): Period =>
  () => [event(start), event(end)];

/** Periods that concern the whole fleet, for minutes or for hours. */
const FLEET_PERIODS: Record<string, Period> = {
  'the policy is on hold': () => [
    ({ model }) => model.edit('p', { propagation: 'Hold' }),
    ({ model }) => model.edit('p', { propagation: '' }),
  ],
  'the soak time is invalid': () => [
    event('the soak time is invalid'),
    ({ model }) => model.edit('p', { soak: '5m' }),
  ],
  'the window of the canary is invalid': between('a window is invalid', 'a window is removed'),
  'the first wave is down': () => [
    event('the first wave goes down'),
    ({ clusters }) => clusters.forEach((cluster) => (cluster.isApiServerDown = false)),
  ],
  'the providers are idle': timed('the providers are idle'),
  'Cluster API is down': timed('Cluster API is down'),
  'the operator is down': timed('the operator is down'),
  'the management cluster is down': timed('the management cluster is down'),
};

/** Periods that hit the canary or production for minutes, or all clusters for hours. */
const CLUSTER_PERIODS: Record<string, Period> = {
  'the ClusterDeployment is paused': between('pause'),
  'the HelmRelease is suspended': between('suspend'),
  'the Cluster is paused': between('pause in Cluster API'),
  'a drain is stuck': timed('a drain is stuck'),
  'Machines get no host': timed('the quota is exhausted'),
  'the oldest node fails': timed('the oldest node fails'),
  'the API server is down': between('the API server fails', 'repair'),
  'a dependency is missing': timed('a dependency is missing'),
  'a webhook denies the upgrade': timed('a webhook refuses'),
  'other values make the upgrade fail': timed('other values make the HelmRelease fail'),
  'the control plane is unreadable': timed('unreadable'),
  'writes fail': () => [event('writes fail with 500'), ({ model }) => model.unwritable.clear()],
  'the audit flags are removed': between('the audit flags are removed', 'the control plane is repaired'),
  'the log flag is removed': between('the log flag is removed', 'the control plane is repaired'),
};

function hit(who: string, name: string): Pick<Disturbance, 'clusters' | 'name'> {
  return { name: `${name} (${who})`, clusters: who === 'all' ? ALL : [who] };
}

function last(period: Period, minutes: number): Pick<Disturbance, 'end' | 'minutes' | 'start'> {
  const [start, end] = period(minutes);
  return { start, minutes, end };
}

const ADDED = ['production-2', 'production-3', 'production-4'];

/** The edit comes shortly before the outage can halt a revision, or after that. The clusters return when the edit is three minutes old. */
function editDuringOutage(who: string, clusters: readonly string[], minutes: number): Disturbance {
  return {
    name: `an outage, then an edit after ${minutes} minutes (${who})`,
    clusters,
    addedClusters: ADDED,
    moments: ['good-replacing', 'good-soaking', 'good-production'],
    start: (_, cluster) => (cluster.isApiServerDown = true),
    badEditAfterMinutes: minutes,
    minutes: minutes + 3,
    end: (_, cluster) => (cluster.isApiServerDown = false),
  };
}

export const DISTURBANCES: readonly Disturbance[] = [
  ...Object.entries(FLEET_EVENTS).map(([name, start]) => ({ name, clusters: ['canary'], start })),
  ...Object.entries(CLUSTER_EVENTS).flatMap(([name, start]) =>
    ['canary', 'production'].map((who) => ({ ...hit(who, name), start })),
  ),
  ...SHARED_EVENTS.flatMap((name) =>
    ['canary', 'production', 'all'].map((who) => ({ ...hit(who, name), start: event(name) })),
  ),
  ...Object.entries(FLEET_PERIODS).flatMap(([name, period]) => [
    { name, clusters: ['canary'], ...last(period, MINUTES) },
    { name: `${name} for hours`, clusters: ['canary'], ...last(period, HOURS) },
  ]),
  ...Object.entries(CLUSTER_PERIODS).flatMap(([name, period]) => [
    ...['canary', 'production'].map((who) => ({ ...hit(who, name), ...last(period, MINUTES) })),
    { ...hit('all', `${name} for hours`), ...last(period, HOURS) },
  ]),
  ...[3, 20].flatMap((minutes) => [
    editDuringOutage('production', ['production', ...ADDED], minutes),
    editDuringOutage('all', [...ALL, ...ADDED], minutes),
  ]),
  ...(['attended', 'unattended'] as const).map((badFixes) => ({
    name: `a bad correction (${badFixes})`,
    clusters: [],
    addedClusters: ADDED,
    moments: ['bad-halted'],
    start: () => undefined,
    badFixes,
  })),
  {
    name: 'the user follows status',
    clusters: [],
    moments: ['bad-before'],
    start: () => undefined,
    followsStatus: true,
  },
  {
    name: 'a first policy breaks a cluster that joins after the edit',
    clusters: ['canary'],
    moments: ['good-production'],
    start: () => undefined,
    minutes: 40,
    end: event('a running cluster is enrolled, and its first policy breaks it'),
    followsStatus: true,
  },
  ...REBUILDS.flatMap((kind, index) =>
    ['canary', 'production'].map((who) => ({
      ...hit(who, `a rebuild of the ${kind}`),
      start: event('a cluster is rebuilt', index),
    })),
  ),
];
