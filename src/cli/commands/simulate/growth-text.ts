import { createActivityLabels } from '../../../logs/simulate/evaluate/groups.ts';
import {
  computeByteChange,
  type Growth,
  type GrowthRow,
  type DailyRates,
  sumRates,
} from '../../../logs/simulate/evaluate/growth.ts';
import { listDailyCaveats } from '../../../logs/simulate/evaluate/log-notes.ts';
import { selectTopRows, type TopRow } from '../../../logs/simulate/evaluate/spread.ts';
import { formatBytes, count, formatList, formatNumber, formatShare } from '../../../text/format.ts';
import { Table } from '../../output/table.ts';
import { printableLine } from '../../output/terminal.ts';

/** Describes how the daily volume has changed since an earlier log, and which accounts caused the change. */
export function formatGrowth(growth: Growth, changes: readonly GrowthRow[][], maxRows: number): string {
  const { since, before, after } = growth;
  const { who, what, kinds } = createActivityLabels({ activities: changes.flat() });
  const cells = (rates: DailyRates, name: string): string[] => [
    formatChange(rates),
    formatFactor(rates),
    `${formatNumber(rates.before.events)} → ${formatNumber(rates.after.events)}`,
    name,
  ];
  const describe = ({ items, account }: TopRow<GrowthRow>): string => {
    if (account === undefined) return `${who(items)} ${what(items)}`;
    const total = account.length > items.length ? ` (${formatChange(sumRates(account))} in total)` : '';
    return `${who(items)} ${kinds(items)}${total}`;
  };
  const { shown, hidden } = selectTopRows(changes, maxRows, (some) =>
    Math.abs(computeByteChange(sumRates(some))),
  );
  const table = new Table(['BYTES PER DAY', 'CHANGE', 'EVENTS PER DAY', 'WHO DOES WHAT'], 2).indented([
    ...shown.map((row) => cells(sumRates(row.items), describe(row))),
    ...(hidden.length > 0 ? [cells(sumRates(hidden.flat()), count(hidden.length, 'more row'))] : []),
  ]);
  const files = formatList(since.files);
  const lines = [
    `Compared with ${files}: ${formatBytes(before.bytes)} → ${formatBytes(after.bytes)} per day, ${formatFactor(growth)}`,
    ...listDailyCaveats(since).map((note) => `${files}: ${note}`),
  ];
  return `${lines.map(printableLine).join('\n  ')}\n${table}\n`;
}

function formatChange(rates: DailyRates): string {
  return `${computeByteChange(rates) < 0 ? '-' : '+'}${formatBytes(Math.abs(computeByteChange(rates)))}`;
}

/** Formats growth as a factor (`× 3.2`) if the volume has at least doubled, and as a percentage (`+12 %`) otherwise. */
function formatFactor(rates: DailyRates): string {
  const [before, after] = [rates.before.bytes, rates.after.bytes];
  if (before === 0) return 'new';
  if (after === 0) return 'gone';
  const factor = after / before;
  if (factor >= 2) return `× ${factor < 10 ? factor.toFixed(1) : formatNumber(factor)}`;
  if (Math.abs(factor - 1) < 0.001) return 'same';
  return `${after < before ? '-' : '+'}${formatShare(Math.abs(after - before), before)}`;
}
