import { formatShare } from '../../../text/format.ts';
import { formatActor, OTHER } from '../model/actors.ts';
import {
  describeActivities,
  toActivityGroup,
  groupActivities,
  type ActivityLabels,
  findBotSessions,
} from './groups.ts';
import type { Activity, Volume } from '../model/result.ts';

/** The requests that one account makes with one verb on one resource. */
type AccountActivity = Pick<
  Activity,
  'who' | 'impersonatedUser' | 'person' | 'requester' | 'verb' | 'resource'
>;

/** An account's rows are merged only if it has at least this many activities. A busy account with fewer already has large rows. */
export const MERGE_THRESHOLD = 5;
/** If an account has at least this many activities, no single row is representative of it. */
export const MANY_ACTIVITIES = 20;
/** A row is not merged if it makes up at least this share of the account's volume. */
const MIN_ROW_SHARE = 0.1;

export interface TopRow<T> {
  items: readonly T[];
  /** All of the account's activities. Set only if the row merges the small activities of one account. */
  account?: readonly T[];
}

/** Groups activities by account. Each person behind a shared account counts separately. */
function groupByAccount<T extends AccountActivity>(items: readonly T[]): T[][] {
  const automated = findBotSessions(items);
  const named = items.filter(({ who }) => who !== OTHER);
  const accounts = Map.groupBy(named, (item) =>
    item.requester === 'person' && !automated.has(item) ? formatActor(item) : item.who,
  );
  return [...accounts.values()];
}

function countActivities(items: readonly AccountActivity[]): number {
  return new Set(items.map(({ verb, resource }) => `${verb} ${resource}`)).size;
}

/**
 * Selects the largest rows of a table. If the row limit would hide much of an account's volume, that account's small activities are merged
 * into one row, which is ranked by the account's total size. Each item appears in exactly one row of the result.
 * @param rows sorted by size in descending order
 */
export function selectTopRows<T extends AccountActivity>(
  rows: readonly (readonly T[])[],
  top: number,
  measure: (items: readonly T[]) => number,
): { shown: TopRow<T>[]; hidden: (readonly T[])[] } {
  const largest = rows.slice(0, top).map((items) => ({ items, size: measure(items) }));
  const rowSizes = new Map(largest.flatMap(({ items, size }) => items.map((item) => [item, size] as const)));
  const smallest = largest.at(-1)?.size ?? 0;
  const merged = groupByAccount(rows.flat()).flatMap((account) => {
    const size = measure(account);
    const beyond = account.filter((item) => !rowSizes.has(item));
    const isSpread =
      countActivities(beyond) >= MANY_ACTIVITIES ||
      (countActivities(account) >= MERGE_THRESHOLD && measure(beyond) > smallest);
    if (!isSpread || size <= smallest) return [];
    const items = account.filter((item) => (rowSizes.get(item) ?? 0) < size * MIN_ROW_SHARE);
    return [{ items, account, size }];
  });
  const plain = removeItems(rows, merged).map((items) => ({ items, size: measure(items) }));
  const shown = [...plain, ...merged]
    .sort((a, b) => b.size - a.size)
    .slice(0, top)
    .sort((a, b) => measure(b.items) - measure(a.items));
  return { shown, hidden: removeItems(rows, shown) };
}

function removeItems<T>(rows: readonly (readonly T[])[], taken: readonly TopRow<T>[]): T[][] {
  const removed = new Set(taken.flatMap(({ items }) => items));
  return rows.map((items) => items.filter((item) => !removed.has(item))).filter(({ length }) => length > 0);
}

export function selectTopActivities(activities: readonly Activity[], top: number) {
  const groups = groupActivities(activities).filter(({ written }) => written.events > 0);
  const rows = groups.map((group) => group.activities);
  return selectTopRows(rows, top, (items) => toActivityGroup(items).written.bytes);
}

/** Returns a label such as `gitops:syncer list 150 kinds` for a merged row, or `ci:deployer get deployments` otherwise. */
export function describeRow(names: ActivityLabels, { items, account }: TopRow<Activity>): string {
  return account ? `${names.who(items)} ${names.kinds(items)}` : describeActivities(names, items);
}

/** Returns a suffix such as ` (75 % in total)` if a row shows only part of an account's volume, or an empty string otherwise. */
export function describeTotal({ items, account = items }: TopRow<Activity>, whole: Volume): string {
  if (account.length === items.length) return '';
  return ` (${formatShare(toActivityGroup(account).written.bytes, whole.bytes)} in total)`;
}

/** Like `describeTotal`, but applies only to accounts that have many activities. `all` is the policy's total output. */
export function describeAccountTotal(
  items: readonly Activity[],
  all: { activities: readonly Activity[]; written: Volume },
): string {
  const [name, ...others] = new Set(items.map(formatActor));
  const account = all.activities.filter((item) => item.written.events > 0 && formatActor(item) === name);
  const isSpread = items.length >= MERGE_THRESHOLD || account.length >= MANY_ACTIVITIES;
  return others.length === 0 && isSpread ? describeTotal({ items, account }, all.written) : '';
}

/** Returns a function that describes a rule's largest activity, or gives an empty string if the rule did not match any events. */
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
    const measure = (items: readonly Activity[]): number => toActivityGroup(items)[part].bytes;
    const rows = groups.map((group) => group.activities);
    const [first = []] = rows;
    const [row] = selectTopRows(rows, 1, measure).shown;
    return describeRow(
      names,
      row?.account && measure(row.items) > measure(first) ? { ...row, items: row.account } : { items: first },
    );
  };
}
