import { isObject, type JsonObject, getList, getString } from '../../api/json.ts';
import { isBareEvent, tryReadEventLine } from './event-line.ts';
import {
  splitCsvRow,
  decodeCsvField,
  type Decoded,
  decodeText,
  findObjectEnd,
  findStringEnd,
  tryToGoJson,
  tryParse,
  unquoteGo,
} from './json-text.ts';
import { TABLE_HEADER } from './other-files.ts';
import {
  extractEvent,
  EventTooDeep,
  fromKibana,
  fromOpenTelemetry,
  restoreEvent,
  UnreadableEvent,
} from './record.ts';
import type { Source } from './source.ts';

/**
 * Takes off one wrapping, and hands the inside to `unwrapText` or `unwrapValue`, so wrappings nest in any order.
 * @returns whether it has found an event or a piece of a line; undefined to let the next unwrapper try
 */
type Unwrapper<Content> = (content: Content, source: Source) => boolean | undefined;

const TEXT_UNWRAPPERS: readonly Unwrapper<string>[] = [
  unwrapGrafanaRow,
  unwrapCriLine,
  unwrapK0sLine,
  unwrapFluentBitLine,
  unwrapJsonString,
  unwrapEmbeddedJson,
];
/** The line as it was written comes before copies of its fields, which lose types and lists. */
const RECORD_UNWRAPPERS: readonly Unwrapper<JsonObject>[] = [
  unwrapLineField,
  unwrapLokiStream,
  unwrapGrafanaFrame,
  unwrapElasticHit,
  unwrapKibanaHit,
  unwrapEventFields,
  unwrapAnyField,
];

/** Collectors put records into records, but not endlessly. */
const MAX_DEPTH = 12;
/** Fields in which collectors keep a line as it was written. */
const LINE_FIELDS = ['_msg', 'message', 'log', 'msg', '_raw', 'line', '@message', 'MESSAGE', 'original'];
/** Clients can write events into these fields. */
const CLIENT_CONTROLLED = /(?:request|response)object|user.?agent|ur[il]$/i;
/** `auditID` as a field of JSON, which can stand in a string or in a table. */
const AUDIT_ID = /auditID[\\"]+ ?:/i;
const DAMAGED = 'the audit event is damaged or cut off';
const OMITTED_BY_JOURNALCTL = 'journalctl left out a long message, perhaps an event; add --all';

/** Returns whether the text holds an event, or a piece of a line. */
export function unwrapText(text: string, source: Source): boolean {
  return unwrap(TEXT_UNWRAPPERS, text, source);
}

function unwrap<Content>(
  unwrappers: readonly Unwrapper<Content>[],
  content: Content,
  source: Source,
): boolean {
  if (source.depth > MAX_DEPTH) return false;
  const inner = { ...source, depth: source.depth + 1 };
  for (const unwrapper of unwrappers) {
    const isFound = unwrapper(content, inner);
    if (isFound !== undefined) return isFound;
  }
  return false;
}

/** Reads an event, a record, or several of them with nothing in between. */
export function unwrapJson(untrimmed: string, source: Source): boolean {
  const text = untrimmed.trimEnd();
  const event = tryReadEventLine(text);
  if (event !== undefined) {
    source.event(event, source.wrapper);
    return true;
  }
  const value = tryParse(text);
  if (isBareEvent(value)) return emitRestored(value, source, text);
  if (value !== undefined) return unwrapValue(value, source);
  const parts = text.split(/(?<=\})\s*(?=\{\s*"[\w@])/);
  if (parts.length === 1) return false;
  for (const [index, part] of parts.entries())
    // If the beginning of the line is missing, an event in the first part can be one of a body.
    if (index === 0 && tryParse(part) === undefined) source.damaged(DAMAGED, [part, source.encoding]);
    else if (!unwrapJson(part, source)) readLeftover([part, source.encoding], source);
  return true;
}

/** Reads a part of a list: whole objects, with nothing but commas and square brackets around them. */
export function unwrapItems(text: string, source: Source): boolean {
  const [start, end] = [text.indexOf('{'), text.lastIndexOf('}') + 1];
  if (start < 0 || /[^\s,[\]]/.test(text.slice(0, start) + text.slice(end))) return false;
  const items = text.slice(start, end);
  // A single event keeps its bytes.
  return unwrapJson(findObjectEnd(items, 0) === items.length ? items : `[${items}]`, source);
}

function unwrapValue(value: unknown, source: Source): boolean {
  if (typeof value === 'string') return AUDIT_ID.test(value) && unwrapText(value.trim(), source);
  if (Array.isArray(value)) return unwrap([unwrapList], value, source);
  return isObject(value) && unwrap(RECORD_UNWRAPPERS, value, source);
}

/** Reads a row of a CSV file from Grafana by its column of lines. After `| json`, other columns have copies of their fields. */
function unwrapGrafanaRow(text: string, source: Source): boolean | undefined {
  const { file, depth } = source;
  if (depth > 1) return undefined;
  if (file.lineColumn === undefined && /^[\w" .,;\t\r-]+$/.test(text)) {
    const separator = /[,;\t]/.exec(text)?.[0] ?? ',';
    const names = splitCsvRow(text.trimEnd(), separator);
    const index = names.findIndex(isLineColumn);
    if (index >= 0 && names.some((name) => name === 'Time' || name === 'labels'))
      file.lineColumn = { index, separator };
  }
  const line = file.lineColumn && splitCsvRow(text, file.lineColumn.separator)[file.lineColumn.index];
  return (line !== undefined && unwrapText(line.trim(), source)) || undefined;
}

function isLineColumn(name: string | undefined): boolean {
  return name === 'Line' || name === 'body';
}

/** Reads a line of containerd or CRI-O: time, stream, and P for a piece or F for the end of a line. */
function unwrapCriLine(text: string, source: Source): boolean | undefined {
  const [head, stream, tag] = /^\d{4}-\d\d-\d\dT\S+ (stdout|stderr) ([PF])(?::\S*)? /.exec(text) ?? [];
  if (head === undefined) return undefined;
  return joinFragment(text.slice(head.length), tag === 'F', {
    ...source,
    stream: `${source.stream} ${stream}`,
  });
}

/** Reads a line of k0s, which quotes what its components print. Long lines are split, and numbered by `chunk`. */
function unwrapK0sLine(text: string, source: Source): boolean | undefined {
  const level = text.search(/ level=\w+ msg="/);
  if (level < 0) return undefined;
  const start = text.indexOf('"', level);
  const end = findStringEnd(text, start);
  if (end < 0) return false;
  const [message, fields] = [text.slice(start + 1, end - 1), text.slice(end).trimEnd()];
  const [chunk = '', number = '1'] = / chunk=(\d+)/.exec(fields) ?? [];
  // The pieces of a line can have different times.
  const head = text.slice(0, start).split(' ');
  const words = [...head.filter((word) => !/\d:\d\d/.test(word)), fields.replace(chunk, '')];
  const inner = { ...source, stream: [source.stream, ...words].join(' '), wrapper: 'msg' };
  // Nothing marks the last piece, so the next line ends it.
  if (number === '1') source.file.fragments.flush(inner.stream);
  if (chunk === '') return unwrapText(unquoteGo(message), inner);
  source.file.fragments.add(inner.stream, [message, source.encoding], ([whole, encoding]) =>
    readJoined([unquoteGo(whole), encoding], inner),
  );
  return true;
}

/** Reads a line of Fluent Bit's output `file`: `tag: [time, {…}]`. */
function unwrapFluentBitLine(text: string, source: Source): boolean | undefined {
  const record = /^[^\s"{]+: \[[\d.]+, (\{.*)\]\s*$/s.exec(text)?.[1];
  return record === undefined ? undefined : unwrapJson(record, source);
}

function unwrapJsonString(text: string, source: Source): boolean | undefined {
  const value = text.startsWith('"{') ? tryParse(text) : undefined;
  return value === undefined ? undefined : unwrapValue(value, source);
}

/** Reads JSON behind any prefix, or in a cell of a CSV file. */
function unwrapEmbeddedJson(text: string, source: Source): boolean {
  const start = text.search(/[[{]\s*["{[]/);
  if (start < 0) {
    source.file.isTable ||= TABLE_HEADER.test(text);
    return false;
  }
  if (!text.startsWith('{""', start)) return unwrapJson(text.slice(start), source);
  // In a table with a column for each field, a cell with JSON can be the name of a client.
  return !source.file.isTable && unwrapText(decodeCsvField(text, start), source);
}

/** Reads a record that has a line, or a piece of one, in a known field. */
function unwrapLineField(record: JsonObject, source: Source): true | undefined {
  if (record.MESSAGE === null) {
    source.damaged(OMITTED_BY_JOURNALCTL, ['', 'utf8']);
    return true;
  }
  const stream = `${source.stream} ${getString(record, 'stream') ?? ''}`;
  for (const wrapper of LINE_FIELDS) {
    const [text, encoding] = decodeLineField(record[wrapper]) ?? [];
    if (text === undefined || encoding === undefined) continue;
    const inner = { ...source, stream, wrapper, encoding };
    // Docker ends only the last piece with a line feed, but collectors also remove it from whole lines.
    const isOpen = wrapper === 'log' && record.logtag !== 'F' && !text.endsWith('\n');
    const mayBeDocker = isOpen && 'stream' in record;
    // CRI's tag as a field, and journald's.
    const isMarked = record.logtag === 'P' || record._LINE_BREAK === 'line-max';
    const isSplit = isMarked || (mayBeDocker && hasDockerSize(text));
    if (isSplit || source.file.fragments.has(stream))
      return joinFragment(text, !isSplit && !isOpen, inner) || undefined;
    if (unwrapText(text, inner) || (mayBeDocker && AUDIT_ID.test(text) && joinFragment(text, false, inner)))
      return true;
  }
  return undefined;
}

/** Docker splits after 16 KiB, and writes U+FFFD for each of up to three bytes of a split character. */
function hasDockerSize(text: string): boolean {
  const excess = Buffer.byteLength(text) - 16 * 1024;
  return excess >= 0 && excess <= 6;
}

/** Reads the lines of a stream in an answer of Loki. After `| json`, its labels are copies of their fields. */
function unwrapLokiStream(record: JsonObject, source: Source): true | undefined {
  if (!isObject(record.stream)) return undefined;
  const lines = getList(record, 'values').map((entry): unknown => (Array.isArray(entry) ? entry[1] : entry));
  return unwrapValue(lines, { ...source, wrapper: 'values' }) || undefined;
}

/** Reads the column of lines in a data frame of Grafana. The column of labels has copies of their fields. */
function unwrapGrafanaFrame(record: JsonObject, source: Source): true | undefined {
  const fields = getList(record.schema ?? record, 'fields');
  const index = fields.findIndex((field) => isLineColumn(getString(field, 'name')));
  const lines = getList(record, 'data', 'values')[index] ?? getList(fields[index], 'values');
  return unwrapValue(lines, { ...source, wrapper: 'values' }) || undefined;
}

/** Reads a hit of Elasticsearch by its document, because `fields` beside it can have only some copies. */
function unwrapElasticHit(record: JsonObject, source: Source): true | undefined {
  return (
    (isObject(record._source) && unwrapValue(record._source, { ...source, wrapper: '_source' })) || undefined
  );
}

function unwrapKibanaHit(record: JsonObject, source: Source): boolean | undefined {
  const fields = fromKibana(record);
  return fields && (unwrapLineField(fields, source) ?? unwrapEventFields(fields, source));
}

function unwrapEventFields(record: JsonObject, source: Source): true | undefined {
  const event = extractEvent(record);
  return event && emitRestored(event, source);
}

/** Reads the first field with events, and later ones of the same shape, such as the results of other queries. Others hold copies. */
function unwrapAnyField(record: JsonObject, source: Source): boolean {
  const getShape = (value: unknown) =>
    isObject(value) ? Object.keys(value).sort().join() : Array.isArray(value);
  let found: ReturnType<typeof getShape> | undefined;
  for (const [field, value] of Object.entries(record)) {
    // OpenTelemetry keeps the name of a field in `key`.
    if (CLIENT_CONTROLLED.test(field === 'value' ? (getString(record, 'key') ?? '') : field)) continue;
    if (found === false || (found !== undefined && getShape(value) !== found)) continue;
    if (unwrapValue(fromOpenTelemetry(value), field === 'items' ? source : { ...source, wrapper: field }))
      found = getShape(value);
  }
  return found !== undefined;
}

function unwrapList(values: readonly unknown[], source: Source): boolean {
  const missed = values.filter((value) => !unwrapValue(value, source));
  if (missed.length === values.length) return false;
  for (const line of missed)
    if (typeof line === 'string' && AUDIT_ID.test(line)) source.damaged(DAMAGED, [line, 'utf8']);
  // Only the names of the fields tell whether it is a damaged event. The values can be those of a client.
  for (const record of missed.filter(isObject))
    readLeftover([`${Object.keys(record).join('":')}":`, 'utf8'], source, serializeRecord(record));
  return true;
}

/** Adds a piece to the line of its stream, and reads the line after its last piece. */
function joinFragment(text: string, isLast: boolean, source: Source): boolean {
  const { fragments: pieces } = source.file;
  // The end of the previous event is lost.
  if (text.startsWith('{"kind":"Event"')) pieces.flush(source.stream);
  if (isLast && !pieces.has(source.stream)) return unwrapText(text.trim(), source);
  pieces.add(source.stream, [text, source.encoding], (whole) => readJoined(whole, source));
  if (isLast) pieces.flush(source.stream);
  return true;
}

function readJoined([untrimmed, encoding]: Decoded, source: Source): void {
  const text = untrimmed.trim();
  if (!unwrapText(text, { ...source, encoding })) readLeftover([text, encoding], source);
}

/** @param text the event alone */
function emitRestored(event: JsonObject, source: Source, text?: string): true {
  try {
    source.event({ ...restoreEvent(event), ...(text?.includes('\n') === false && { text }) }, source.wrapper);
  } catch (error) {
    if (error instanceof UnreadableEvent)
      source.damaged(`the audit event is unusable: ${error.message}`, serializeRecord(event));
    else if (error instanceof EventTooDeep || error instanceof RangeError) {
      const why = error instanceof RangeError ? 'it is too large' : error.message;
      source.damaged(`the audit event is skipped: ${why}`, ['', 'utf8']);
    } else throw error;
  }
  return true;
}

/** The last field of most events, in the middle of a line: the beginning of the event can be cut off. */
const EVENT_TAIL = /stageTimestamp[\\"]+ ?:[\\" ]+[\w:.-]+[\\"]+(?:\}|, ?[\\"])/;
const EVENT_START = /\{"kind":"Event","apiVersion":"audit\.k8s\.io\//g;
/** Brackets around an item of a list. More of them would be those of a body. */
const BEFORE_ITEM = /^(?:\{"kind":"EventList"[^[]{0,200})?[\s,[]{0,4}$/;
const AFTER_ITEM = /^[\s,"}\]]{0,4}$/;
/** A body can have thousands of unfinished events, and each costs a search to the end of the line. */
const MAX_DAMAGED = 3;

/**
 * Reads a text that no unwrapper could open, and reports it as damaged or as another program's. Whole events in it count
 * if they are items of a list, or lines that two programs wrote at once. Other events can be in a body or a client's name.
 * @param shown the text to report, if it is another
 */
export function readLeftover(line: Decoded, source: Source, shown = line): void {
  const [text, encoding] = line;
  let [done, damaged, rest] = [0, 0, ''];
  for (const { index } of text.matchAll(EVENT_START)) {
    if (index < done) continue;
    if (damaged === MAX_DAMAGED) break;
    const end = findObjectEnd(text, index);
    const isStandalone = BEFORE_ITEM.test(text.slice(done, index)) || AFTER_ITEM.test(text.slice(end));
    if (end >= 0 && isStandalone && unwrapJson(text.slice(index, end), source)) {
      if (damaged > 0) rest += text.slice(done, index);
      done = end;
    } else if (damaged++ === 0) done = index;
  }
  if (damaged > 0) source.damaged(DAMAGED, [rest + text.slice(done), encoding]);
  else if (done > 0) return;
  else if (AUDIT_ID.test(text) || EVENT_TAIL.test(text)) source.damaged(DAMAGED, shown);
  else if (text.endsWith(' blob data]')) source.damaged(OMITTED_BY_JOURNALCTL, ['', 'utf8']);
  else source.other(text);
}

function serializeRecord(record: JsonObject): Decoded {
  return [tryToGoJson(record) ?? '', 'utf8'];
}

/** journalctl prints a text as its bytes if a character in it cannot be printed. */
function decodeLineField(value: unknown): Decoded | undefined {
  if (typeof value === 'string') return [value, 'utf8'];
  const isBytes = Array.isArray(value) && value.every((byte) => typeof byte === 'number');
  return isBytes ? decodeText(Buffer.from(value)) : undefined;
}
