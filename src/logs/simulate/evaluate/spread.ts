import { formatShare } from '../../../text/format.ts';
import { formatActor, OTHER } from '../model/actors.ts';
import {
  describeActivities,
  toActivityGroup,
  groupActivities,
  type ActivityLabels,
  findAutomatedSessions,
} from './groups.ts';
import type { Activity, Volume } from '../model/result.ts';

/** The activity of an account: one verb on one resource. */
type Item = Pick<Activity, 'who' | 'impersonatedUser' | 'person' | 'requester' | 'verb' | 'resource'>;

/** An account with fewer activities has large rows if it matters. */
export const MIN_SPREAD_ACTIVITIES = 5;
/** With so many activities, no single row gives an idea of the account. */
export const MANY_ACTIVITIES = 20;
/** An activity keeps its own row if that row has this share of the account's volume. */
const MIN_OWN_ROW_SHARE = 0.1;

export interface TopRow<One> {
  items: readonly One[];
  /** Set if the row merges the small activities of one account: all activities of that account. */
  account?: readonly One[];
}

/** Groups activities by account. Each person behind a shared account counts separately. */
function groupByAccount<One extends Item>(items: readonly One[]): One[][] {
  const automated = findAutomatedSessions(items);
  const named = items.filter(({ who }) => who !== OTHER);
  const accounts = Map.groupBy(named, (one) =>
    one.requester === 'person' && !automated.has(one) ? formatActor(one) : one.who,
  );
  return [...accounts.values()];
}

function countActivities(items: readonly Item[]): number {
  return new Set(items.map(({ verb, resource }) => `${verb} ${resource}`)).size;
}

/**
 * Selects the largest rows of a table. If the limit would hide much of an account, the small activities of that account are
 * merged into one row, which competes with the account's whole size. Each item is in exactly one row of the result.
 * @param rows the largest first
 */
export function selectTopRows<One extends Item>(
  rows: readonly (readonly One[])[],
  top: number,
  measure: (items: readonly One[]) => number,
): { shown: TopRow<One>[]; hidden: (readonly One[])[] } {
  const largest = rows.slice(0, top).map((items) => ({ items, size: measure(items) }));
  const rowSizes = new Map(largest.flatMap(({ items, size }) => items.map((one) => [one, size] as const)));
  const smallest = largest.at(-1)?.size ?? 0;
  const merged = groupByAccount(rows.flat()).flatMap((account) => {
    const size = measure(account);
    const beyond = account.filter((one) => !rowSizes.has(one));
    const isSpread =
      countActivities(beyond) >= MANY_ACTIVITIES ||
      (countActivities(account) >= MIN_SPREAD_ACTIVITIES && measure(beyond) > smallest);
    if (!isSpread || size <= smallest) return [];
    const items = account.filter((one) => (rowSizes.get(one) ?? 0) < size * MIN_OWN_ROW_SHARE);
    return [{ items, account, size }];
  });
  const plain = removeItems(rows, merged).map((items) => ({ items, size: measure(items) }));
  const shown = [...plain, ...merged]
    .sort((a, b) => b.size - a.size)
    .slice(0, top)
    .sort((a, b) => measure(b.items) - measure(a.items));
  return { shown, hidden: removeItems(rows, shown) };
}

function removeItems<One>(rows: readonly (readonly One[])[], taken: readonly TopRow<One>[]): One[][] {
  const removed = new Set(taken.flatMap(({ items }) => items));
  return rows.map((items) => items.filter((one) => !removed.has(one))).filter(({ length }) => length > 0);
}

/** Selects the rows that a policy writes most of. */
export function selectTopActivities(activities: readonly Activity[], top: number) {
  const groups = groupActivities(activities).filter(({ written }) => written.events > 0);
  const rows = groups.map((group) => group.activities);
  return selectTopRows(rows, top, (some) => toActivityGroup(some).written.bytes);
}

/** Returns `gitops:syncer list 150 kinds` for a merged row, and `ci:deployer get deployments` for any other. */
export function describeRow(names: ActivityLabels, { items, account }: TopRow<Activity>): string {
  return account ? `${names.who(items)} ${names.kinds(items)}` : describeActivities(names, items);
}

/** Returns ` (75 % in total)` if a row has only a part of its account; otherwise an empty text. */
export function describeTotal({ items, account = items }: TopRow<Activity>, whole: Volume): string {
  if (account.length === items.length) return '';
  return ` (${formatShare(toActivityGroup(account).written.bytes, whole.bytes)} in total)`;
}

/**
 * Like `describeTotal`, for a part of the activities of one account that has many.
 * @param all the activities that a policy writes, and their sum
 */
export function describeAccountTotal(
  items: readonly Activity[],
  all: { activities: readonly Activity[]; written: Volume },
): string {
  const [name, ...others] = new Set(items.map(formatActor));
  const account = all.activities.filter((one) => one.written.events > 0 && formatActor(one) === name);
  const isSpread = items.length >= MIN_SPREAD_ACTIVITIES || account.length >= MANY_ACTIVITIES;
  return others.length === 0 && isSpread ? describeTotal({ items, account }, all.written) : '';
}

/** Returns a function that names what a rule mostly takes; an empty text for a rule without events. */
export function describeRules(
  names: ActivityLabels,
  activities: readonly Activity[],
): (rule: number) => string {
  const byRule = Map.groupBy(
    groupActivities(activities).flatMap((group) =>
      (group.activities[0]?.rules ?? []).map(({ rule }) => ({ rule, group })),
    ),
    ({ rule }) => rule,
  );
  return (rule) => {
    const groups = (byRule.get(rule) ?? []).map(({ group }) => group);
    const part = groups.some(({ written }) => written.bytes > 0) ? 'written' : 'seen';
    const measure = (some: readonly Activity[]): number => toActivityGroup(some)[part].bytes;
    const rows = groups.map((group) => group.activities);
    const [first = []] = rows;
    const [row] = selectTopRows(rows, 1, measure).shown;
    return describeRow(
      names,
      row?.account && measure(row.items) > measure(first) ? { ...row, items: row.account } : { items: first },
    );
  };
}
