import { actorOf } from './actors.ts';
import { sessionsOfPrograms } from './groups.ts';
import { sumOf } from './outcome.ts';
import type { Activity, LogSummary, Volume } from './result.ts';
import { compareText } from './strings.ts';

type Named = Pick<Activity, 'who' | 'impersonatedUser' | 'person' | 'requester' | 'verb' | 'resource'>;

/** The events and bytes of a day, in the other log and in this one. */
export interface Rates {
  before: Volume;
  after: Volume;
}

/** Accounts that do the same. `who` is the one that has changed most. */
export interface GrowthRow extends Named, Rates {
  accounts: number;
}

/** Compares a log with one of another time. Logs differ in length, so all volumes are those of a day. */
export interface Growth extends Rates {
  /** The other log. */
  since: Pick<LogSummary, 'files' | 'fromMs' | 'toMs' | 'covered'>;
  /** The largest changes come first, up or down. Their number is limited. */
  rows: readonly GrowthRow[];
  /** The sum of the rows beyond that limit. */
  rest: Rates & { rows: number };
}

const MAX_ROWS = 500;
const NOTHING: Volume = { events: 0, bytes: 0 };

export function growthOf(before: LogSummary, after: LogSummary): Growth {
  const alike = Map.groupBy(accountsOf(before, after), (one) =>
    JSON.stringify([one.requester === 'person' && actorOf(one), one.verb, one.resource]),
  );
  const rows = [...alike.values()].flatMap(rowsOf).sort(byChange);
  const rest = rows.slice(MAX_ROWS);
  const { files, fromMs, toMs, covered } = before;
  return {
    since: { files, ...(fromMs !== undefined && toMs !== undefined && { fromMs, toMs }), covered },
    ...sumOfRates(rows),
    rows: rows.slice(0, MAX_ROWS),
    rest: { rows: rest.length, ...sumOfRates(rest) },
  };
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
      rows.set(key, { ...row, [side]: sumOf([row[side], perDay]) });
    }
  return [...rows.values()];
}

/** Adds up accounts that do the same. An account that makes most of their change gets a row of its own. */
function rowsOf(accounts: readonly GrowthRow[]): GrowthRow[] {
  const sorted = accounts.toSorted(byChange);
  const [largest = 0, ...others] = sorted.map((one) => Math.abs(changeOf(one)));
  const isMost = largest > others.reduce((sum, one) => sum + one, 0);
  return (isMost ? [sorted.slice(0, 1), sorted.slice(1)] : [sorted]).flatMap((some) =>
    some[0] ? [{ ...some[0], accounts: some.length, ...sumOfRates(some) }] : [],
  );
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
