import { isUtf8 } from 'node:buffer';
import { createFinder, findCandidates } from '../logs/redaction/candidates.ts';
import { redactLine, redactPart } from '../logs/redaction/redact.ts';
import { condense } from './condense.ts';
import { EVENT_START, isCondensed, MAX_LINE_BYTES, splitTornLine } from './lines.ts';
import { shortenEvent } from './shorten.ts';

/** An event that is ready for the store. */
export interface Event {
  readonly bytes: Buffer;
  /** If the event was shortened, its redacted text before that. */
  readonly whole?: string;
}

export interface EventOptions {
  readonly maxEventBytes: number;
  readonly keepEnv?: boolean;
}

/** Splits whole lines into events, which it redacts and shortens. Most lines need neither, and share the memory of `lines`. */
export function prepareEvents(lines: Buffer, { keepEnv = false, maxEventBytes }: EventOptions): Event[] {
  const events: Event[] = [];
  const isValid = isUtf8(lines);
  const [isCandidate, findEvent] = [findCandidates(lines, keepEnv), createFinder(lines, EVENT_START)];
  for (let start = 0, end; (end = lines.indexOf(10, start)) >= 0; start = end + 1) {
    // A file begins with zeros if it was truncated while its writer kept an offset.
    while (lines[start] === 0) start++;
    const bytes = lines.subarray(start, end);
    const isOneEvent = findEvent(start) === start && findEvent(start + 1) > end;
    if (isValid && isOneEvent && bytes.length <= maxEventBytes && !isCandidate(start, end)) {
      events.push({ bytes });
      continue;
    }
    for (const text of redact(bytes, keepEnv)) events.push(fit(text, maxEventBytes));
  }
  return events;
}

function redact(line: Buffer, keepsEnv: boolean): string[] {
  if (isCondensed(line)) return [redactPart(condense(line).toString().trimStart(), keepsEnv)];
  // If a line has lost its middle, an imitation of an event in its body can look whole.
  const texts = line.length > MAX_LINE_BYTES / 2 ? [line.toString()] : splitTornLine(line.toString());
  return texts.map((text) => redactLine(text, keepsEnv));
}

function fit(text: string, maxBytes: number): Event {
  const bytes = Buffer.from(text);
  return bytes.length > maxBytes
    ? { bytes: Buffer.from(shortenEvent(text, maxBytes)), whole: text }
    : { bytes };
}
