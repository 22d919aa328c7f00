import type { SimulatedCluster } from './cluster.ts';
import type { Event } from './events.ts';
import type { Exception, Violation } from './invariants.ts';
import type { RolloutModel } from './model.ts';

const formatClock = ({ clock }: RolloutModel, minutesFromNow: number) =>
  new Date(clock.now() + minutesFromNow * 60_000).toISOString().slice(11, 16);

const setWindow: Event = ({ model, upTo }, { name }) => {
  const start = upTo(80) - 20;
  model.editDeployment(name, {
    window: `${formatClock(model, start)}-${formatClock(model, start + 5 + upTo(40))}`,
  });
};

export const WINDOW_EVENTS: Readonly<Record<string, Event>> = {
  'a cluster gets a window': setWindow,
  'all clusters get a window': (play) => play.model.clusters.forEach((cluster) => setWindow(play, cluster)),
  'a window is invalid': ({ model }, { name }) => model.editDeployment(name, { window: 'at night' }),
  'a window is removed': ({ model }, { name }) => model.editDeployment(name, { window: undefined }),
};

/** Evaluates the model's daily windows without the operator's code. */
export function isWindowOpen(model: RolloutModel, { name }: SimulatedCluster, minutesFromNow = 0): boolean {
  const [from, to] = model.deployments.get(name)?.window?.split('-') ?? [];
  if (from === undefined || to === undefined) return from === undefined;
  const time = formatClock(model, minutesFromNow);
  return from < to ? from <= time && time < to : from <= time || time < to;
}

/** Checks that the operator writes a cluster's values outside its window only for a documented reason. */
export function checkWindow(
  model: RolloutModel,
  cluster: SimulatedCluster,
  isRestored: boolean,
): Violation | Exception | undefined {
  if (!model.isOperatorsTurn || isWindowOpen(model, cluster)) return undefined;
  const { flux, name, plane, values } = cluster;
  const previous = model.record(cluster, 1);
  const isUnfinished = ['rolling', 'stuck', 'failed'].includes(previous.state);
  const hasBrokenNode = plane.isDown || cluster.deadNode !== undefined;
  const exceptions = [
    model.deployments.get(name)?.changeNow === values,
    !cluster.isInstalled || cluster.traits.kind === 'managed',
    isRestored || cluster.mountedHash === values || (isUnfinished && cluster.ran.has(values)),
    previous.state === 'failed' || (isUnfinished && hasBrokenNode),
  ];
  if (exceptions.includes(true)) return undefined;
  // Without Cluster API, a failure of Flux is the only sign of a broken cluster.
  if (isUnfinished && !cluster.isObservable && flux.state !== 'settled')
    return 'a cluster whose nodes nobody can see skips its window, because Flux has not finished its last change';
  return cluster.traits.kind === 'dark' && flux.history.length === 0
    ? 'a cluster without Cluster API skips its window, because its HelmRelease looks new'
    : 'a change starts outside its window';
}
