import { actorOf } from '../model/actors.ts';
import { listFailureCodes, type Responses, sumResponses } from '../model/failures.ts';
import { sessionsOfPrograms } from './groups.ts';
import { sumOf } from '../model/outcome.ts';
import type { Activity, LogSummary, Volume } from '../model/result.ts';
import { compareText } from '../model/strings.ts';

type Named = Pick<Activity, 'who' | 'impersonatedUser' | 'person' | 'requester' | 'verb' | 'resource'>;

/** The events and bytes of a day, in the other log and in this one. */
export interface Rates {
  before: Volume;
  after: Volume;
}

/** Accounts that do the same. `who` is the one that has changed most. Responses are those of the last log with the activity. */
export interface GrowthRow extends Named, Rates, Responses {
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
const NOTHING: Volume = { events: 0, bytes: 0 };

export function growthOf(before: LogSummary, after: LogSummary): Growth {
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
    ...sumOfRates(rows),
    rows: rows.slice(0, MAX_ROWS),
    rest: { rows: rest.length, ...sumOfRates(rest) },
  };
}

/** Returns the changes of all activities, grouped by accounts that do the same. The largest changes come first. */
export function groupChanges(before: LogSummary, after: LogSummary): GrowthRow[][] {
  const alike = Map.groupBy(accountsOf(before, after), (one) =>
    JSON.stringify([
      one.requester === 'person' && actorOf(one),
      one.verb,
      one.resource,
      listFailureCodes(one)[0],
    ]),
  );
  return [...alike.values()]
    .flatMap(splitOffLargest)
    .flatMap((group) => sumGroup(group).map((sum) => ({ group, sum })))
    .sort((a, b) => byChange(a.sum, b.sum))
    .map(({ group }) => group);
}

function sumGroup(group: readonly GrowthRow[]): GrowthRow[] {
  return group[0]
    ? [{ ...group[0], accounts: group.length, ...sumOfRates(group), ...sumResponses(group) }]
    : [];
}

/** Returns a row for each activity of either log. */
function accountsOf(before: LogSummary, after: LogSummary): GrowthRow[] {
  const rows = new Map<string, GrowthRow>();
  const ofPrograms = sessionsOfPrograms([...before.activities, ...after.activities]);
  for (const [side, { activities }] of [['before', before] as const, ['after', after] as const])
    for (const activity of activities) {
      const { who, impersonatedUser, requester, verb, resource, perDay = NOTHING } = activity;
      const person = ofPrograms.has(activity) ? undefined : activity.person;
      const key = JSON.stringify([who, impersonatedUser, person, verb, resource]);
      const forWhom = {
        ...(impersonatedUser !== undefined && { impersonatedUser }),
        ...(person !== undefined && { person }),
      };
      const row = rows.get(key) ?? {
        who,
        ...forWhom,
        requester,
        verb,
        resource,
        accounts: 1,
        before: NOTHING,
        after: NOTHING,
      };
      const responses = sumResponses(row[side] === NOTHING ? [activity] : [row, activity]);
      rows.set(key, { ...row, ...responses, [side]: sumOf([row[side], perDay]) });
    }
  return [...rows.values()];
}

/** An account that makes most of the change of a group gets a group of its own. */
function splitOffLargest(accounts: readonly GrowthRow[]): GrowthRow[][] {
  const sorted = accounts.toSorted(byChange);
  const [largest = 0, ...others] = sorted.map((one) => Math.abs(changeOf(one)));
  const isMost = largest > others.reduce((sum, one) => sum + one, 0);
  return isMost ? [sorted.slice(0, 1), sorted.slice(1)] : [sorted];
}

/** Returns the bytes a day that were added; negative if there are fewer. */
export function changeOf({ before, after }: Rates): number {
  return after.bytes - before.bytes;
}

export function sumOfRates(rates: readonly Rates[]): Rates {
  return { before: sumOf(rates.map(({ before }) => before)), after: sumOf(rates.map(({ after }) => after)) };
}

function byChange(a: GrowthRow, b: GrowthRow): number {
  return Math.abs(changeOf(b)) - Math.abs(changeOf(a)) || compareText(actorOf(a), actorOf(b));
}
