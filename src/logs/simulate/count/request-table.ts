import type { AuditPolicy } from '../../../policy/types.ts';
import { copyString } from '../../../text/escape.ts';
import { classifyRequester } from '../model/actors.ts';
import { type Fold, Folding } from './folding.ts';
import { measureEvent } from '../model/outcome.ts';
import type { RecordedEvent, Sums } from '../model/recorded-event.ts';
import type { Place } from '../model/result.ts';
import {
  addSums,
  createRow,
  createSums,
  serializeRowKey,
  type Row,
  type RowKey,
  castVote,
} from '../model/row.ts';
import { MANY_ACTIVITIES } from '../evaluate/spread.ts';
import { clip, copyRequest, mapRequest, MAX_ATTRIBUTE_LENGTH } from '../model/strings.ts';
import { choosePeriodMs } from '../model/time-series.ts';

/** A row takes about 2 kB, and a period 100 bytes. */
const MAX_ROWS = 20_000;
const MAX_PERIODS = 1_000_000;

/** An account with this share of the bytes keeps its name in a full table. */
const MIN_LARGE_ACCOUNT_SHARE = 0.01;

/** An event with everything that any policy can ask about it. A line that repeats adds the same entry again. */
export interface TableEntry {
  event: RecordedEvent;
  sums: Sums;
  receivedBytes: number;
  /** `namespace/name`; empty for a collection. */
  object: string;
  user: string;
  /** The row that it was last added to, and the number of compactions before that. */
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

/**
 * The requests of a log, with rows of their own for each API server. A full table folds names, so that its size does not
 * depend on the size of the cluster. All sums stay exact.
 */
export class RequestTable {
  /** The width of the periods of all rows. They start at multiples of it since 1970. */
  periodMs = choosePeriodMs(0, 0);
  #rows = new Map<string, Row>();
  #maxRows: number;
  readonly #folding: Folding;
  readonly #folds = new Set<Fold>();
  #compactions = 0;
  #periods = 0;
  #fromMs = Infinity;
  #toMs = -Infinity;

  /** @param policies the names in their rules are never folded */
  constructor(policies: readonly AuditPolicy[], maxRows = MAX_ROWS) {
    this.#folding = new Folding(policies);
    this.#maxRows = maxRows;
  }

  /** In the order of their first events. */
  get rows(): Row[] {
    return [...this.#rows.values()];
  }

  /** Whether the table is exact for a policy. If not, a rule has a name that was folded: read the log again. */
  isExact(policy: AuditPolicy): boolean {
    return this.#folding.preserves(policy, this.#folds);
  }

  /** @param writtenMs NaN if unknown */
  add(entry: TableEntry, source: string, writtenMs: number, place: Place): Row {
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

  #ensureRow(event: RecordedEvent, source: string, place: Place): Row {
    if (this.#rows.size >= this.#maxRows) this.#compact();
    let key: RowKey = { ...event, source, requester: classifyRequester(event) };
    if (this.#folds.has('objects')) key = this.#folding.foldObjects(key);
    let text = serializeRowKey(key);
    if (text.length > MAX_ATTRIBUTE_LENGTH) text = serializeRowKey((key = this.#folding.clipNames(key)));
    let row = this.#rows.get(text);
    if (row === undefined) {
      // Parts of a text would keep the whole line in memory.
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

  /** Makes room for new rows. It gives up the names that say least first, and the names of people late. */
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
    const steps: readonly [Fold[], (row: Row) => RowKey][] = [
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
      for (const one of folds) this.#folds.add(one);
      this.#rekey((row) => (chosen.has(row) ? fold(row) : row));
    }
    // The policies themselves can have more names than the table has rows.
    this.#maxRows = Math.max(this.#maxRows, Math.ceil(this.#rows.size / 0.75));
  }

  /** Returns the users with many rows and a large share of the bytes. Each of their rows can be small. */
  #findLargeAccounts(): Set<string | null> {
    const measure = (rows: readonly Row[]): number => rows.reduce((sum, { sums }) => sum + sums.bytes, 0);
    const minBytes = measure(this.rows) * MIN_LARGE_ACCOUNT_SHARE;
    const accounts = [...Map.groupBy(this.rows, ({ request }) => request.user)].filter(
      ([, rows]) => rows.length >= MANY_ACTIVITIES && measure(rows) >= minBytes,
    );
    return new Set(accounts.map(([user]) => user));
  }

  /**
   * Chooses rows to fold, until `excess` rows would go. The largest rows keep their names. So do rare requests, such as a
   * single deletion, because rows with many like them go first.
   */
  #selectRowsToFold(fold: (row: Row) => RowKey, excess: number): Set<Row> {
    const small = this.rows.sort((a, b) => b.sums.bytes - a.sums.bytes).slice(this.#maxRows / 4);
    const groups = [...Map.groupBy(small, (row) => serializeRowKey(fold(row))).values()];
    const chosen = new Set<Row>();
    let left = excess;
    for (const group of groups.sort((a, b) => b.length - a.length)) {
      if (left <= 0 || group.length === 1) break;
      for (const row of group) chosen.add(row);
      left -= group.length - 1;
    }
    return chosen;
  }

  /** Gives rows new keys, and adds up those that then have the same. */
  #rekey(getKey: (row: Row) => RowKey): void {
    const old = this.#rows;
    this.#rows = new Map();
    this.#periods = 0;
    for (const [oldText, from] of old) {
      const key = getKey(from);
      const text = key === from ? oldText : serializeRowKey(key);
      const into = this.#rows.get(text) ?? createRow(key, from.example, from.place);
      this.#rows.set(text, into);
      addSums(into.sums, from.sums);
      into.receivedBytes += from.receivedBytes;
      for (const top of ['topObject', 'topUser'] as const)
        castVote(into[top], from[top].name, from[top].events, from[top].lead);
      for (const period of from.periods) this.#addPeriod(into, period.startMs, period);
    }
  }

  #addPeriod({ periods }: Row, timeMs: number, sums: Sums): void {
    const startMs = Math.floor(timeMs / this.periodMs) * this.periodMs;
    // Nearly always, an event belongs to the last period.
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

  /** Widens the periods if the log has become too long for them, or if there are too many. */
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
