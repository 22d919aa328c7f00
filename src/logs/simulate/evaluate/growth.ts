import { formatActor } from '../model/actors.ts';
import { listFailureCodes, type ResponseStats, sumResponses } from '../model/failures.ts';
import { findBotSessions } from './groups.ts';
import { sumVolumes } from '../model/outcome.ts';
import type { Activity, LogSummary, Volume } from '../model/result.ts';
import { compareStrings } from '../model/strings.ts';

type GrowthKey = Pick<Activity, 'who' | 'impersonatedUser' | 'person' | 'requester' | 'verb' | 'resource'>;

/** Daily events and bytes in the baseline log (`before`) and in the current log (`after`). */
export interface DailyRates {
  before: Volume;
  after: Volume;
}

/** A row of accounts with the same activity. `who` is the account that changed most. Response codes come from the latest log with any. */
export interface GrowthRow extends GrowthKey, DailyRates, ResponseStats {
  accounts: number;
}

/** Compares two logs from different periods. All volumes are per day, because the logs can differ in length. */
export interface Growth extends DailyRates {
  /** The baseline log. */
  since: Pick<LogSummary, 'files' | 'fromMs' | 'toMs' | 'covered' | 'joinedFiles'>;
  /** The largest increases and decreases, up to `MAX_ROWS`. */
  rows: readonly GrowthRow[];
  /** The totals of the rows that were omitted because of the limit. */
  rest: DailyRates & { rows: number };
}

const MAX_ROWS = 500;
const ZERO_VOLUME: Volume = { events: 0, bytes: 0 };

export function computeGrowth(before: LogSummary, after: LogSummary): Growth {
  const rows = groupChanges(before, after).flatMap(sumGroup);
  const rest = rows.slice(MAX_ROWS);
  const { files, fromMs, toMs, covered, joinedFiles } = before;
  return {
    since: {
      files,
      ...(fromMs !== undefined && toMs !== undefined && { fromMs, toMs }),
      covered,
      ...(joinedFiles && { joinedFiles }),
    },
    ...sumRates(rows),
    rows: rows.slice(0, MAX_ROWS),
    rest: { rows: rest.length, ...sumRates(rest) },
  };
}

/** Returns the change in volume for every activity, largest first. Accounts with the same activity are grouped together. */
export function groupChanges(before: LogSummary, after: LogSummary): GrowthRow[][] {
  const similar = Map.groupBy(listAccountChanges(before, after), (row) =>
    JSON.stringify([
      row.requester === 'person' && formatActor(row),
      row.verb,
      row.resource,
      listFailureCodes(row)[0],
    ]),
  );
  return [...similar.values()]
    .flatMap(splitOffLargest)
    .flatMap((group) => sumGroup(group).map((sum) => ({ group, sum })))
    .sort((a, b) => byChange(a.sum, b.sum))
    .map(({ group }) => group);
}

function sumGroup(group: readonly GrowthRow[]): GrowthRow[] {
  return group[0]
    ? [{ ...group[0], accounts: group.length, ...sumRates(group), ...sumResponses(group) }]
    : [];
}

function listAccountChanges(before: LogSummary, after: LogSummary): GrowthRow[] {
  const rows = new Map<string, GrowthRow>();
  const automated = findBotSessions([...before.activities, ...after.activities]);
  for (const [side, { activities }] of [['before', before] as const, ['after', after] as const])
    for (const activity of activities) {
      const { who, impersonatedUser, requester, verb, resource, perDay = ZERO_VOLUME } = activity;
      const person = automated.has(activity) ? undefined : activity.person;
      const key = JSON.stringify([who, impersonatedUser, person, verb, resource]);
      const delegation = {
        ...(impersonatedUser !== undefined && { impersonatedUser }),
        ...(person !== undefined && { person }),
      };
      const row = rows.get(key) ?? {
        who,
        ...delegation,
        requester,
        verb,
        resource,
        accounts: 1,
        before: ZERO_VOLUME,
        after: ZERO_VOLUME,
      };
      const responses = sumResponses(row[side] === ZERO_VOLUME ? [activity] : [row, activity]);
      rows.set(key, { ...row, ...responses, [side]: sumVolumes([row[side], perDay]) });
    }
  return [...rows.values()];
}

/** Moves an account into a separate group if it is responsible for most of the group's change. */
function splitOffLargest(accounts: readonly GrowthRow[]): GrowthRow[][] {
  const sorted = accounts.toSorted(byChange);
  const [largest = 0, ...others] = sorted.map((account) => Math.abs(computeByteChange(account)));
  const isDominant = largest > others.reduce((sum, change) => sum + change, 0);
  return isDominant ? [sorted.slice(0, 1), sorted.slice(1)] : [sorted];
}

/** Returns the increase in bytes per day, which is negative for a decrease. */
export function computeByteChange({ before, after }: DailyRates): number {
  return after.bytes - before.bytes;
}

export function sumRates(rates: readonly DailyRates[]): DailyRates {
  return {
    before: sumVolumes(rates.map(({ before }) => before)),
    after: sumVolumes(rates.map(({ after }) => after)),
  };
}

function byChange(a: GrowthRow, b: GrowthRow): number {
  return (
    Math.abs(computeByteChange(b)) - Math.abs(computeByteChange(a)) ||
    compareStrings(formatActor(a), formatActor(b))
  );
}
