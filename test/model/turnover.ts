import { DEFAULT_TRAITS } from './cluster.ts';
import { onCanary, type Event } from './events.ts';
import type { Report } from './invariants.ts';
import { Rebuild, REBUILDS } from './rebuild.ts';
import { ORDERS, Teardown } from './teardown.ts';

const MAX_CLUSTERS = 8;

const deleteSlowly: Event = ({ invariants, model, pick, teardowns }, cluster) => {
  if (cluster.traits.kind === 'dark' || !cluster.isInstalled || model.clusters.size < 2) return;
  teardowns.push(new Teardown(model, cluster, pick(ORDERS), (...args) => invariants.report(...args)));
};

/** The model cannot clear a reference beside KCM, so a neighbour of a KCM cluster joins through Flux. */
const enrol =
  (isSusceptible: boolean): Event =>
  ({ model, upTo }, { namespace, traits: { hasClass = false, injection } }) => {
    if (model.clusters.size >= MAX_CLUSTERS) return;
    const traits = { ...DEFAULT_TRAITS, hasClass, isSusceptible, ...(injection && { injection }) };
    const wish = { policy: 'p', wave: upTo(3), isPaused: false, changeNow: '' } as const;
    model.add(`e${model.now}`, traits, wish, namespace);
  };

/** Clusters that come and go. */
export const TURNOVER_EVENTS: Readonly<Record<string, Event>> = {
  'a cluster is deleted slowly': deleteSlowly,
  'the canary is deleted slowly': onCanary(deleteSlowly),
  'a running cluster is enrolled': enrol(false),
  'a running cluster is enrolled, and its first policy breaks it': (play, cluster) => {
    const { clusters } = play.model;
    const hash = play.model.getPolicyHash('p');
    // The revision keeps working on the clusters that it has worked on.
    if (
      play.model.getFault(hash) !== 'none' ||
      [...clusters.values()].some((each) => each.traits.isSusceptible)
    )
      return;
    play.model.edit('p', {}, 'breaks some');
    enrol(true)(play, cluster);
  },
};

const rebuild: Event = ({ invariants, model, pick, teardowns, upTo }, cluster) => {
  if (cluster.traits.kind === 'dark' || !cluster.isInstalled || model.clusters.size < 2) return;
  if (model.isBeingRestored(cluster)) return;
  const report: Report = (...args) => invariants.report(...args);
  const [kind, gapMinutes] = [pick(REBUILDS), 1 + upTo(30)];
  // README.md lists this case under "What the tests do not check".
  if (kind === 'Cluster' && cluster.traits.adoption === 'two commits' && cluster.isAwaitingPolicy) return;
  teardowns.push(new Rebuild(model, cluster, kind, report, gapMinutes));
};

/** Clusters that are deleted and created again under the same ClusterDeployment. */
export const REBUILD_EVENTS: Readonly<Record<string, Event>> = {
  'a cluster is rebuilt': rebuild,
  'the canary is rebuilt': onCanary(rebuild),
};
