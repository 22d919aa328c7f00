import { isObject } from '../../api/json.ts';
import { readCutEvent } from './cut-event.ts';
import type { EventLine } from './event-line.ts';
import { type DecodedText, findObjectEnd, tryToGoJson } from './json-text.ts';
import { FragmentBuffer, type Source } from './source.ts';

/** Matches `auditID` as a JSON key, including when it is escaped inside a string or a CSV cell. */
export const AUDIT_ID = /auditID[\\"]+ ?:/i;
export const DAMAGED_MESSAGE = 'the audit event is damaged or cut off';
export const OMITTED_BY_JOURNALCTL = 'journalctl omitted a long message that may be an event; add --all';

/** The unwrappers, through which damaged content goes again. */
export interface Unwrappers {
  unwrapString: (text: string, source: Source) => boolean;
  unwrapJson: (text: string, source: Source) => boolean;
  unwrapValue: (value: unknown, source: Source) => boolean;
}

/** Matches the last field of most events. Used to detect an event whose beginning was cut off. */
const EVENT_TAIL = /stageTimestamp[\\"]+ ?:[\\" ]+[\w:.-]+[\\"]+(?:\}|, ?[\\"])/;
const EVENT_START = /\{"kind":"Event","apiVersion":"audit\.k8s\.io\//g;
/** Matches the few brackets that can precede an array item. If there are more, the event is probably nested inside a body. */
const BEFORE_ITEM = /^(?:\{"kind":"EventList"[^[]{0,200})?[\s,[]{0,4}$/;
const AFTER_ITEM = /^[\s,"}\]]{0,4}$/;
/** Limits the work per line. A body can contain thousands of unterminated events, and each one is scanned to the end of the line. */
const MAX_DAMAGED_EVENTS = 3;

/** The lines that hide events. Skipping them like another program's output would lose those events silently. */
const UNREADABLE_LINES: readonly (readonly [isMatch: (text: string) => boolean, message: string])[] = [
  [(text) => text.endsWith(' blob data]'), OMITTED_BY_JOURNALCTL],
  [
    (text) =>
      ['\x1f\x8b\x08', '\x28\xb5\x2f\xfd'].some((magic) => text.replace(/^\0+/, '').startsWith(magic)),
    'zstd or gzip data follows the text: pass the two parts as separate files',
  ],
  [
    (text) => text.includes('a\0u\0d\0i\0t'),
    'the text is UTF-16: unpack the file if it is compressed, and run "iconv -f UTF-16 -t UTF-8 FILE". Without a byte order mark, use -f UTF-16LE or -f UTF-16BE',
  ],
];

/**
 * Handles text that no unwrapper recognized, and reports it as a damaged event or as another program's output. A complete event in the text
 * is accepted only if it is an array item or results from two interleaved writes. Any other event may have been forged by a client in a
 * body or a User-Agent header.
 * @param shown the text to report instead of `line`
 */
export function recoverEvents(unwrappers: Unwrappers, line: DecodedText, source: Source, shown = line): void {
  if (source.cut) return;
  const [text, encoding] = line;
  const report = (damage: DecodedText, part: string): void =>
    source.damaged(
      DAMAGED_MESSAGE,
      damage,
      findCutEvents(source, (again) => unwrappers.unwrapString(part, again)),
    );
  const { hasWhole, torn } = readStandaloneEvents(unwrappers, text, source);
  // The text around a single event has its labels.
  if (torn !== undefined) report([torn, encoding], hasWhole ? torn : text);
  else if (hasWhole) return;
  else if (AUDIT_ID.test(text) || EVENT_TAIL.test(text)) report(shown, text);
  else reportOtherText(text, source);
}

/** Also returns the text of the events that are not whole, if there are any. */
function readStandaloneEvents(
  { unwrapJson }: Unwrappers,
  text: string,
  source: Source,
): { hasWhole: boolean; torn: string | undefined } {
  let [done, damaged, rest, hasWhole] = [0, 0, '', false];
  for (const { index } of text.matchAll(EVENT_START)) {
    if (index < done) continue;
    if (damaged === MAX_DAMAGED_EVENTS) break;
    const end = findObjectEnd(text, index);
    const isStandalone = BEFORE_ITEM.test(text.slice(done, index)) || AFTER_ITEM.test(text.slice(end));
    if (end >= 0 && isStandalone && unwrapJson(text.slice(index, end), source)) {
      hasWhole = true;
      if (damaged > 0) rest += text.slice(done, index);
      done = end;
    } else if (damaged++ === 0) done = index;
  }
  return { hasWhole, torn: damaged > 0 ? rest + text.slice(done) : undefined };
}

function reportOtherText(text: string, source: Source): void {
  const [, message] = UNREADABLE_LINES.find(([isMatch]) => isMatch(text)) ?? [];
  if (message === undefined) source.other(text);
  else source.damaged(message, ['', 'utf8']);
}

export function serializeRecord(record: unknown): DecodedText {
  return [tryToGoJson(record) ?? '', 'utf8'];
}

/** Reports an item without an event in a list whose other items have events. */
export function reportMissedItem(unwrappers: Unwrappers, item: unknown, source: Source): void {
  const cut = findCutEvents(source, (again) => unwrappers.unwrapValue(item, again));
  if (typeof item === 'string') {
    if (AUDIT_ID.test(item)) source.damaged(DAMAGED_MESSAGE, [item, 'utf8'], cut);
  } else if (cut.length > 0) source.damaged(DAMAGED_MESSAGE, serializeRecord(item), cut);
  // Otherwise, use only the field names to detect a damaged event, because a client may control the values.
  else if (isObject(item))
    recoverEvents(unwrappers, [`${Object.keys(item).join('":')}":`, 'utf8'], source, serializeRecord(item));
}

/** Unwraps damaged content again, and this time accepts the beginning of an event wherever a whole event could be. */
function findCutEvents(source: Source, read: (source: Source) => void): EventLine[] {
  const cut: EventLine[] = [];
  const ignore = (): void => undefined;
  const file = { ...source.file, fragments: new FragmentBuffer() };
  read({ ...source, file, cut, skip: undefined, event: ignore, damaged: ignore, other: ignore });
  file.fragments.flushAll();
  return cut;
}

/** An object that ends was not cut. It can be a client's imitation, in the body of an event that has lost its start. */
export function collectCutEvent(text: string, { cluster, cut, time }: Source): boolean {
  const line = findObjectEnd(text, 0) < 0 ? readCutEvent(text, time) : undefined;
  if (line) cut?.push(cluster === undefined ? line : { ...line, cluster });
  return line !== undefined;
}
