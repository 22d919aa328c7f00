import type { EventLine } from '../../audit-log/event-line.ts';
import { FileReader } from '../../audit-log/file-reader.ts';
import { KnownLines } from '../../audit-log/known-lines.ts';
import type { Hint } from '../../audit-log/other-files.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import { copyString } from '../../../text/escape.ts';
import { OTHER } from '../model/actors.ts';
import { addBodies, type Samples } from './body-samples.ts';
import { SeenEvents } from './duplicates.ts';
import { JoinedLogs } from './joined-logs.ts';
import { formatLogProblem, type OtherLines } from '../evaluate/log-notes.ts';
import { computeEventIdentity, toRecordedEvent } from './read-event.ts';
import type { Identity } from '../model/recorded-event.ts';
import { type TableEntry, toTableEntry, RequestTable } from './request-table.ts';
import type { LogProblem } from '../model/result.ts';
import { type SourceFile, toLogSource } from './servers.ts';

/** Everything that is known of a log after one reading. `resultOf` answers for any policy from it. */
export interface RecordedLog {
  table: RequestTable;
  files: RecordedFile[];
  /** Size of all files, decompressed. */
  bytes: number;
  samples: Samples;
  /** As in `LogSummary`. */
  duplicates: number;
  ambiguous: number;
  wrappers: Map<string, number>;
  problems: { count: number; first: LogProblem[] };
}

export interface RecordedFile extends SourceFile {
  name: string;
  /** Whether the file has an audit event, even a damaged one. */
  hasEvent: boolean;
  /** The number of lines without an audit event, and what they are, if that is known. */
  foreign: number;
  hint: Hint | undefined;
  joinedLogs: JoinedLogs;
}

const MAX_PROBLEMS = 20;
const MAX_WRAPPERS = 20;
/** Each source has rows of its own. */
const MAX_SOURCES = 32;

/** Reads the files of a log, one after the other, into a table of requests. */
export class LogReader {
  readonly log: RecordedLog;
  readonly #seen = new SeenEvents();
  readonly #sources: string[] = [];
  readonly #known = new KnownLines<TableEntry>();

  /** @param policies the table will be exact for these, however large the log; see `RequestTable.knows` */
  constructor(policies: readonly AuditPolicy[], maxRows?: number) {
    this.log = {
      table: new RequestTable(policies, maxRows),
      files: [],
      bytes: 0,
      samples: new Map(),
      duplicates: 0,
      ambiguous: 0,
      wrappers: new Map(),
      problems: { count: 0, first: [] },
    };
  }

  /** Begins a file. Pass its lines to the result, and end it. */
  open(name: string): FileReader {
    const source = toLogSource(name);
    if (!this.#sources.includes(source) && this.#sources.length < MAX_SOURCES) this.#sources.push(source);
    const file: RecordedFile = {
      name,
      source: this.#sources.includes(source) ? source : OTHER,
      events: 0,
      repeats: new Map(),
      fromMs: Infinity,
      toMs: -Infinity,
      hasEvent: false,
      foreign: 0,
      hint: undefined,
      joinedLogs: new JoinedLogs(),
    };
    this.log.files.push(file);
    let last: TableEntry | undefined;
    return new FileReader(
      {
        event: (event, line, wrapper) => (last = this.#read(event, file, line, wrapper)),
        damaged: (line, message) => this.#report(file, line, message),
        other: (hint) => {
          file.foreign++;
          file.hint ??= hint;
        },
      },
      {
        take: (block, start, end, line) => {
          const found = this.#known.find(block, start, end);
          if (found === undefined) return false;
          const { payload: entry, auditID, requestReceivedTimestamp, stageTimestamp } = found;
          const identity = computeEventIdentity(entry.event.requestHash, auditID, requestReceivedTimestamp);
          this.#count(entry, identity, Date.parse(stageTimestamp), file, line);
          return true;
        },
        learn: (block, start, end, event) => last && this.#known.learn(block, start, end, event, last),
      },
    );
  }

  #countWrapper(wrapper: string): void {
    const { wrappers } = this.log;
    const before = wrappers.get(wrapper);
    if (before !== undefined) wrappers.set(wrapper, before + 1);
    else if (wrappers.size < MAX_WRAPPERS) wrappers.set(copyString(wrapper), 1);
  }

  #read(
    found: EventLine,
    file: RecordedFile,
    line: number,
    wrapper: string | undefined,
  ): TableEntry | undefined {
    if (wrapper !== undefined) this.#countWrapper(wrapper);
    const event = toRecordedEvent(found);
    if (event === undefined) {
      this.#report(file, line, 'the audit event has no stage, or no level of Kubernetes');
      return undefined;
    }
    const entry = toTableEntry(event);
    this.#count(entry, event.identity, event.writtenMs, file, line);
    return entry;
  }

  /** Duplicates must go here: a sum cannot be undone. */
  #count(
    entry: TableEntry,
    identity: Identity | undefined,
    writtenMs: number,
    file: RecordedFile,
    line: number,
  ): void {
    const { log } = this;
    file.hasEvent = true;
    const first = identity && this.#seen.add(identity, this.#sources.indexOf(file.source));
    if (first !== undefined) {
      log.duplicates++;
      const source = this.#sources[first] ?? OTHER;
      file.repeats.set(source, (file.repeats.get(source) ?? 0) + 1);
      return;
    }
    file.events++;
    if (entry.event.isAmbiguous) log.ambiguous++;
    if (writtenMs < file.fromMs) file.fromMs = writtenMs;
    if (writtenMs > file.toMs) file.toMs = writtenMs;
    const row = log.table.add(entry, file.source, writtenMs, { file: file.name, line });
    addBodies(log.samples, row, entry.sums);
    // Without a stageTimestamp, a watch or an exec has the time of its start, which can be hours ago.
    if (!row.isLongRunning) file.joinedLogs.add(writtenMs, line);
  }

  #report(file: RecordedFile, line: number, message: string): void {
    const { problems } = this.log;
    file.hasEvent = true;
    if (problems.count++ >= MAX_PROBLEMS) return;
    // An event over several lines is reported after the lines that follow its first one.
    const at = problems.first.findLastIndex((one) => one.file !== file.name || one.line <= line);
    problems.first.splice(at + 1, 0, { file: file.name, line, message });
  }
}

/** Returns what a log has instead of audit events; undefined if it has some. */
export function summarizeNonEvents({ table, files, problems }: RecordedLog): OtherLines | undefined {
  if (table.rows.length > 0) return undefined;
  return {
    damaged: problems.first.map(formatLogProblem)[0],
    others: files.reduce((sum, { foreign }) => sum + foreign, 0),
    hint: files.find(({ hint }) => hint !== undefined)?.hint,
  };
}
