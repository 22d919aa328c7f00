import type { AuditPolicy } from '../../../policy/types.ts';
import { copyString } from '../../../text/escape.ts';
import { classifyRequester } from '../model/actors.ts';
import { type FoldCategory, NameFolder } from './folding.ts';
import { measureEvent } from '../model/outcome.ts';
import type { RecordedEvent, SizeTotals } from '../model/recorded-event.ts';
import type { LogPosition } from '../model/result.ts';
import { addSums, createRow, createSums, encodeKey, type Row, type RowKey, castVote } from '../model/row.ts';
import { MANY_ACTIVITIES } from '../evaluate/spread.ts';
import { clip, copyRequest, mapRequest, MAX_VALUE_LENGTH } from '../model/strings.ts';
import { choosePeriodMs } from '../model/time-series.ts';

/** A row takes about 2 kB of memory, and a time period takes about 100 bytes. */
const MAX_ROWS = 20_000;
const MAX_PERIODS = 1_000_000;

/** An account that produces at least this share of the bytes is not merged with others when the table is full. */
const MIN_ACCOUNT_SHARE = 0.01;

/** An event with all the data needed to evaluate any policy. Log lines that repeat share one entry. */
export interface TableEntry {
  event: RecordedEvent;
  sums: SizeTotals;
  receivedBytes: number;
  /** The object as `namespace/name`, or an empty string for a collection. */
  object: string;
  user: string;
  /** Caches the row that this entry was last added to. The cache is valid only until the next compaction. */
  row: Row | undefined;
  compactions: number;
}

export function toTableEntry(event: RecordedEvent): TableEntry {
  const { namespace, name, resource } = event.request;
  const object = name === '' || namespace === '' || resource === 'namespaces' ? name : `${namespace}/${name}`;
  return {
    event,
    sums: measureEvent(event),
    receivedBytes: event.receivedBytes(),
    object: clip(object),
    user: clip(event.sender),
    row: undefined,
    compactions: 0,
  };
}

/** Aggregates a log's requests per API server. When the table is full, names are replaced with placeholders, but totals stay exact. */
export class RequestTable {
  /** The length of the time periods in all rows. Periods are aligned to the Unix epoch. */
  periodMs = choosePeriodMs(0, 0);
  #rows = new Map<string, Row>();
  #maxRows: number;
  readonly #folding: NameFolder;
  readonly #folds = new Set<FoldCategory>();
  #compactions = 0;
  #periods = 0;
  #fromMs = Infinity;
  #toMs = -Infinity;

  /** @param policies any name that appears in these policies is never replaced with a placeholder */
  constructor(policies: readonly AuditPolicy[], maxRows = MAX_ROWS) {
    this.#folding = new NameFolder(policies);
    this.#maxRows = maxRows;
  }

  /** Returns the rows in the order in which they were first seen. */
  get rows(): Row[] {
    return [...this.#rows.values()];
  }

  /** Whether the table gives exact results for a policy. If a name in a rule was replaced with `OTHER`, the log must be read again. */
  isExact(policy: AuditPolicy): boolean {
    return this.#folding.preserves(policy, this.#folds);
  }

  /** @param writtenMs NaN if unknown */
  add(entry: TableEntry, source: string, writtenMs: number, place: LogPosition): Row {
    let { row } = entry;
    if (row?.source !== source || entry.compactions !== this.#compactions) {
      row = entry.row = this.#ensureRow(entry.event, source, place);
      entry.compactions = this.#compactions;
    }
    addSums(row.sums, entry.sums);
    row.receivedBytes += entry.receivedBytes;
    castVote(row.topObject, entry.object);
    castVote(row.topUser, entry.user);
    if (Number.isNaN(writtenMs)) return row;
    const periods = this.#periods;
    this.#addPeriod(row, writtenMs, entry.sums);
    if (this.#periods > periods) this.#fitPeriods(writtenMs);
    return row;
  }

  #ensureRow(event: RecordedEvent, source: string, place: LogPosition): Row {
    if (this.#rows.size >= this.#maxRows) this.#compact();
    let key: RowKey = { ...event, source, requester: classifyRequester(event) };
    if (this.#folds.has('objects')) key = this.#folding.foldObjects(key);
    let text = encodeKey(key);
    if (text.length > MAX_VALUE_LENGTH) text = encodeKey((key = this.#folding.clipNames(key)));
    let row = this.#rows.get(text);
    if (row === undefined) {
      // Copy the strings, because a substring would keep the whole line in memory.
      const [stage, request] = [copyString(key.stage), mapRequest(key.request, copyString)];
      const impersonatedUser = key.impersonatedUser && copyString(clip(key.impersonatedUser));
      const person = key.person && copyString(key.person);
      const example = {
        ...copyRequest(event.request),
        ...(impersonatedUser !== undefined && { impersonatedUser }),
        ...(person !== undefined && { person }),
      };
      row = createRow({ ...key, stage, request, impersonatedUser, person }, example, place);
      this.#rows.set(text, row);
    }
    return row;
  }

  /** Frees space for new rows by merging the least informative names first. Human users are among the last to be merged. */
  #compact(): void {
    const folding = this.#folding;
    const targetRows = this.#maxRows * 0.75;
    this.#compactions++;
    if (!this.#folds.has('objects')) {
      this.#folds.add('objects');
      this.#rekey((row) => folding.foldObjects(row));
    }
    const large = this.#findLargeAccounts();
    const isMachine = (row: Row): boolean => row.requester !== 'person';
    const steps: readonly [FoldCategory[], (row: Row) => RowKey][] = [
      [['accounts'], (row) => (isMachine(row) ? folding.foldAccounts(row, large) : row)],
      [['kinds'], (row) => (isMachine(row) && large.has(row.request.user) ? folding.foldKinds(row) : row)],
      [['accounts'], (row) => folding.foldAccounts(row, large)],
      [['kinds'], (row) => folding.foldKinds(row)],
      [['accounts', 'kinds'], (row) => folding.foldAccounts(folding.foldKinds(row), large)],
    ];
    for (const [folds, fold] of steps) {
      if (this.#rows.size <= targetRows) break;
      const chosen = this.#selectRowsToFold(fold, this.#rows.size - targetRows);
      if (chosen.size === 0) continue;
      for (const category of folds) this.#folds.add(category);
      this.#rekey((row) => (chosen.has(row) ? fold(row) : row));
    }
    // Raise the limit if necessary, because the policies may reference more names than the table can hold.
    this.#maxRows = Math.max(this.#maxRows, Math.ceil(this.#rows.size / 0.75));
  }

  /** Returns the users whose many rows add up to a large share of the bytes, even if each row is small. */
  #findLargeAccounts(): Set<string | null> {
    const measure = (rows: readonly Row[]): number => rows.reduce((sum, { sums }) => sum + sums.bytes, 0);
    const minBytes = measure(this.rows) * MIN_ACCOUNT_SHARE;
    const accounts = [...Map.groupBy(this.rows, ({ request }) => request.user)].filter(
      ([, rows]) => rows.length >= MANY_ACTIVITIES && measure(rows) >= minBytes,
    );
    return new Set(accounts.map(([user]) => user));
  }

  /**
   * Selects the rows to merge in order to shrink the table by `excess` rows. The largest rows are never selected. The biggest groups of
   * similar rows are merged first, so rare requests, such as a single deletion, keep their names.
   */
  #selectRowsToFold(fold: (row: Row) => RowKey, excess: number): Set<Row> {
    const small = this.rows.sort((a, b) => b.sums.bytes - a.sums.bytes).slice(this.#maxRows / 4);
    const groups = [...Map.groupBy(small, (row) => encodeKey(fold(row))).values()];
    const chosen = new Set<Row>();
    let left = excess;
    for (const group of groups.sort((a, b) => b.length - a.length)) {
      if (left <= 0 || group.length === 1) break;
      for (const row of group) chosen.add(row);
      left -= group.length - 1;
    }
    return chosen;
  }

  /** Recomputes each row's key and merges rows whose new keys are equal. */
  #rekey(getKey: (row: Row) => RowKey): void {
    const old = this.#rows;
    this.#rows = new Map();
    this.#periods = 0;
    for (const [oldKey, from] of old) {
      const key = getKey(from);
      const text = key === from ? oldKey : encodeKey(key);
      const into = this.#rows.get(text) ?? createRow(key, from.example, from.place);
      this.#rows.set(text, into);
      addSums(into.sums, from.sums);
      into.receivedBytes += from.receivedBytes;
      for (const top of ['topObject', 'topUser'] as const)
        castVote(into[top], from[top].name, from[top].events, from[top].lead);
      for (const period of from.periods) this.#addPeriod(into, period.startMs, period);
    }
  }

  #addPeriod({ periods }: Row, timeMs: number, sums: SizeTotals): void {
    const startMs = Math.floor(timeMs / this.periodMs) * this.periodMs;
    // Search backwards, because an event almost always belongs to the last period.
    let at = periods.length - 1;
    while (at >= 0 && (periods[at]?.startMs ?? 0) > startMs) at--;
    let period = at < 0 ? undefined : periods[at];
    if (period?.startMs !== startMs) {
      period = createSums(startMs);
      periods.splice(at + 1, 0, period);
      this.#periods++;
    }
    addSums(period, sums);
  }

  /** Makes the periods longer if they no longer cover the log's time range or if there are too many of them in total. */
  #fitPeriods(timeMs: number): void {
    this.#fromMs = Math.min(this.#fromMs, timeMs);
    this.#toMs = Math.max(this.#toMs, timeMs);
    const minMs = this.periodMs + (this.#periods > MAX_PERIODS ? 1 : 0);
    const widthMs = choosePeriodMs(this.#fromMs, this.#toMs, minMs);
    if (widthMs === this.periodMs) return;
    this.periodMs = widthMs;
    this.#periods = 0;
    for (const row of this.#rows.values())
      for (const period of row.periods.splice(0)) this.#addPeriod(row, period.startMs, period);
  }
}
