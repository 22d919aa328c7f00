import { toSampleRequest } from './activities.ts';
import { isDeletion, isSecurityRelevant, isRead } from '../model/security-relevant.ts';
import { sumVolumes } from '../model/outcome.ts';
import type { Activity, Simulation, Volume } from '../model/result.ts';

const MAX_ACTIVITIES = 500;
const MAX_CELLS = 400;
const MAX_CHANGES = 200;

/** The rank of machines that read or write what no investigation asks for. */
export const ROUTINE_RANK = 4;

/** Returns how much an investigation asks for an activity. Lower ranks come first, and harmless reads last. */
export function rankActivity(activity: Activity): number {
  const { requester, evidence, dryRuns, seen } = activity;
  const isRelevant = isSecurityRelevant(toSampleRequest(activity), requester);
  const isChange = !isRead(activity) && dryRuns !== seen.events;
  return [
    isRelevant && isChange && (requester === 'person' || isDeletion(toSampleRequest(activity))),
    requester === 'person',
    evidence > 0 || (isRelevant && isChange),
    isRelevant,
    isChange,
    true,
  ].indexOf(true);
}

/** Sorts by rank. Within a rank, the kind of request that is rarest in the list comes first. */
export function sortByRelevance(activities: readonly Activity[]): Activity[] {
  const kinds = Map.groupBy(activities, ({ verb, resource }) => `${verb} ${resource}`);
  return [...kinds.values()]
    .flatMap((some) => {
      const { events } = sumVolumes(some.map(({ seen }) => seen));
      return some.map((activity) => ({ activity, rank: rankActivity(activity), events }));
    })
    .sort((a, b) => a.rank - b.rank || a.events - b.events)
    .map(({ activity }) => activity);
}

/** The sum of the entries that a list leaves out. */
interface Remainder {
  rows: number;
  seen: Volume;
  written: Volume;
}

/** Cuts a list, which has the largest first. Half of the room is for these, and half for what an investigation asks for. */
export function limitActivities(all: readonly Activity[]): {
  activities: Activity[];
  otherActivities?: Remainder;
} {
  if (all.length <= MAX_ACTIVITIES) return { activities: [...all] };
  const half = MAX_ACTIVITIES / 2;
  const listed = new Set([...all.slice(0, half), ...sortByRelevance(all.slice(half)).slice(0, half)]);
  const rest = all.filter((one) => !listed.has(one));
  const [seen, written] = [
    sumVolumes(rest.map((one) => one.seen)),
    sumVolumes(rest.map((one) => one.written)),
  ];
  return {
    activities: all.filter((one) => listed.has(one)),
    otherActivities: { rows: rest.length, seen, written },
  };
}

/** Cuts the lists of a result for `--output json`. `otherActivities`, `otherCells` and `otherChanges` sum up the rest. */
export function limitSimulation(simulation: Simulation): Simulation {
  const { log, policies, comparisons, logComparison } = simulation;
  return {
    ...simulation,
    log: { ...log, ...limitActivities(log.activities) },
    policies: policies.map((policy) => {
      const rest = policy.cells.slice(MAX_CELLS);
      const seen = rest.reduce((sum, cell) => sum + cell.seen, 0);
      const otherCells = { rows: rest.length, seen, written: sumVolumes(rest.map(({ written }) => written)) };
      return {
        ...policy,
        ...limitActivities(policy.activities),
        cells: policy.cells.slice(0, MAX_CELLS),
        ...(rest.length > 0 && { otherCells }),
      };
    }),
    comparisons: comparisons.map(limitChanges),
    ...(logComparison && { logComparison: limitChanges(logComparison) }),
  };
}

function limitChanges<One extends { changes: readonly { requests: number }[] }>(comparison: One): One {
  const rest = comparison.changes.slice(MAX_CHANGES);
  const otherChanges = { rows: rest.length, requests: rest.reduce((sum, { requests }) => sum + requests, 0) };
  return {
    ...comparison,
    changes: comparison.changes.slice(0, MAX_CHANGES),
    ...(rest.length > 0 && { otherChanges }),
  };
}
