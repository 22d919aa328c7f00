import { toActivityGroup } from './groups.ts';
import { toSampleRequest } from './activities.ts';
import { isDeletion, isSecurityRelevant, isRead } from '../model/security-relevant.ts';
import { sumVolumes } from '../model/outcome.ts';
import type { Activity, Simulation, Volume } from '../model/result.ts';

const MAX_ACTIVITIES = 500;
const MAX_CELLS = 400;
const MAX_CHANGES = 200;

/** The rank of automated writes that are not security-relevant. Only harmless reads rank lower. */
export const ROUTINE_RANK = 4;

/** Ranks an activity by its relevance to an investigation. Lower ranks are more relevant, and harmless reads rank last. */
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

/** Sorts activities by rank and, within a rank, puts the rarest kind of request first. */
export function sortByRelevance(activities: readonly Activity[]): Activity[] {
  const kinds = Map.groupBy(activities, ({ verb, resource }) => `${verb} ${resource}`);
  return [...kinds.values()]
    .flatMap((group) => {
      const { events } = sumVolumes(group.map(({ seen }) => seen));
      return group.map((activity) => ({ activity, rank: rankActivity(activity), events }));
    })
    .sort((a, b) => a.rank - b.rank || a.events - b.events)
    .map(({ activity }) => activity);
}

interface Remainder {
  rows: number;
  seen: Volume;
  written: Volume;
}

/** Truncates a list of activities sorted by size. Half of the kept entries are chosen by size, and the other half by relevance. */
export function limitActivities(all: readonly Activity[]): {
  activities: Activity[];
  otherActivities?: Remainder;
} {
  if (all.length <= MAX_ACTIVITIES) return { activities: [...all] };
  const half = MAX_ACTIVITIES / 2;
  const listed = new Set([...all.slice(0, half), ...sortByRelevance(all.slice(half)).slice(0, half)]);
  const rest = all.filter((activity) => !listed.has(activity));
  const { seen, written } = toActivityGroup(rest);
  return {
    activities: all.filter((activity) => listed.has(activity)),
    otherActivities: { rows: rest.length, seen, written },
  };
}

/** Truncates the lists for `--output json`. Omitted entries are totalled in `otherActivities`, `otherCells` and `otherChanges`. */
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

function limitChanges<T extends { changes: readonly { requests: number }[] }>(comparison: T): T {
  const rest = comparison.changes.slice(MAX_CHANGES);
  const otherChanges = { rows: rest.length, requests: rest.reduce((sum, { requests }) => sum + requests, 0) };
  return {
    ...comparison,
    changes: comparison.changes.slice(0, MAX_CHANGES),
    ...(rest.length > 0 && { otherChanges }),
  };
}
