import { namesIn } from '../../../simulate/groups.ts';
import { changeOf, type Growth, type Rates, sumOfRates } from '../../../simulate/growth.ts';
import { dayNotes } from '../../../simulate/log-notes.ts';
import { bytesText, count, listText, numberText, shareText } from '../../../text/format.ts';
import { Table } from '../../output/table.ts';
import { printableLine } from '../../output/terminal.ts';

/** Says how a day has changed since another log, and who has changed it. */
export function growthText(growth: Growth, mostRows: number): string {
  const { since, before, after, rows, rest } = growth;
  const { who, what } = namesIn({ activities: rows });
  const cells = (rates: Rates, name: string): string[] => [
    `${changeOf(rates) < 0 ? '-' : '+'}${bytesText(Math.abs(changeOf(rates)))}`,
    factorText(rates),
    `${numberText(rates.before.events)} → ${numberText(rates.after.events)}`,
    name,
  ];
  const others = rows.slice(mostRows);
  const more = others.length + rest.rows;
  const table = new Table(['BYTES A DAY', 'CHANGE', 'EVENTS A DAY', 'WHO DOES WHAT'], 2).indented([
    ...rows.slice(0, mostRows).map((row) => {
      const accounts = row.accounts > 1 ? ` and ${numberText(row.accounts - 1)} more` : '';
      return cells(row, `${who([row])}${accounts} ${what([row])}`);
    }),
    ...(more > 0 ? [cells(sumOfRates([...others, rest]), count(more, 'more row'))] : []),
  ]);
  const files = listText(since.files);
  const lines = [
    `Compared with ${files}: ${bytesText(before.bytes)} → ${bytesText(after.bytes)} a day, ${factorText(growth)}`,
    ...dayNotes(since).map((note) => `${files}: ${note}`),
  ];
  return `${lines.map(printableLine).join('\n  ')}\n${table}\n`;
}

/** Returns `× 3.2` from twice as much on, otherwise `+12 %`. */
function factorText(rates: Rates): string {
  const [before, after] = [rates.before.bytes, rates.after.bytes];
  if (before === 0) return 'new';
  if (after === 0) return 'gone';
  const factor = after / before;
  if (factor >= 2) return `× ${factor < 10 ? factor.toFixed(1) : numberText(factor)}`;
  if (Math.abs(factor - 1) < 0.001) return 'same';
  return `${after < before ? '-' : '+'}${shareText(Math.abs(after - before), before)}`;
}
