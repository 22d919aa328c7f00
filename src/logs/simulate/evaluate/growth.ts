import { formatActor } from '../model/actors.ts';
import { listFailureCodes, type Responses, sumResponses } from '../model/failures.ts';
import { findAutomatedSessions } from './groups.ts';
import { sumVolumes } from '../model/outcome.ts';
import type { Activity, LogSummary, Volume } from '../model/result.ts';
import { compareCodeUnits } from '../model/strings.ts';

type NamedActivity = Pick<
  Activity,
  'who' | 'impersonatedUser' | 'person' | 'requester' | 'verb' | 'resource'
>;

/** The events and bytes of a day, in the other log and in this one. */
export interface Rates {
  before: Volume;
  after: Volume;
}

/** Accounts that do the same. `who` is the one that has changed most. Responses are those of the last log with the activity. */
export interface GrowthRow extends NamedActivity, Rates, Responses {
  accounts: number;
}

/** Compares a log with one of another time. Logs differ in length, so all volumes are those of a day. */
export interface Growth extends Rates {
  /** The other log. */
  since: Pick<LogSummary, 'files' | 'fromMs' | 'toMs' | 'covered' | 'joinedFiles'>;
  /** The largest changes come first, up or down. Their number is limited. */
  rows: readonly GrowthRow[];
  /** The sum of the rows beyond that limit. */
  rest: Rates & { rows: number };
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

/** Returns the changes of all activities, grouped by accounts that do the same. The largest changes come first. */
export function groupChanges(before: LogSummary, after: LogSummary): GrowthRow[][] {
  const similar = Map.groupBy(listAccountChanges(before, after), (one) =>
    JSON.stringify([
      one.requester === 'person' && formatActor(one),
      one.verb,
      one.resource,
      listFailureCodes(one)[0],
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

/** Returns a row for each activity of either log. */
function listAccountChanges(before: LogSummary, after: LogSummary): GrowthRow[] {
  const rows = new Map<string, GrowthRow>();
  const automated = findAutomatedSessions([...before.activities, ...after.activities]);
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

/** An account that makes most of the change of a group gets a group of its own. */
function splitOffLargest(accounts: readonly GrowthRow[]): GrowthRow[][] {
  const sorted = accounts.toSorted(byChange);
  const [largest = 0, ...others] = sorted.map((one) => Math.abs(computeByteChange(one)));
  const isDominant = largest > others.reduce((sum, one) => sum + one, 0);
  return isDominant ? [sorted.slice(0, 1), sorted.slice(1)] : [sorted];
}

/** Returns the bytes a day that were added; negative if there are fewer. */
export function computeByteChange({ before, after }: Rates): number {
  return after.bytes - before.bytes;
}

export function sumRates(rates: readonly Rates[]): Rates {
  return {
    before: sumVolumes(rates.map(({ before }) => before)),
    after: sumVolumes(rates.map(({ after }) => after)),
  };
}

function byChange(a: GrowthRow, b: GrowthRow): number {
  return (
    Math.abs(computeByteChange(b)) - Math.abs(computeByteChange(a)) ||
    compareCodeUnits(formatActor(a), formatActor(b))
  );
}
