import { FileReader } from '../../../../src/logs/audit-log/file-reader.ts';
import type { EventLine } from '../../../../src/logs/audit-log/event-line.ts';

/** The events and problems that `EventFinder` finds in a log. Lines are counted from 1. */
export interface Found {
  events: Omit<EventLine, 'text'>[];
  /** The original JSON of each event, or undefined if the event was extracted from a larger JSON value. */
  texts: (string | undefined)[];
  lines: number[];
  wrappers: (string | undefined)[];
  damaged: [line: number, message: string][];
  others: number;
  hints: string[];
}

export function find(log: string | Buffer): Found {
  const found: Found = { events: [], texts: [], lines: [], wrappers: [], damaged: [], others: 0, hints: [] };
  const reader = new FileReader({
    event({ text, ...event }, line, wrapper) {
      found.events.push(event);
      found.texts.push(text);
      found.lines.push(line);
      found.wrappers.push(wrapper);
    },
    damaged: (line, message) => found.damaged.push([line, message]),
    other(hint) {
      found.others++;
      if (hint !== undefined) found.hints.push(hint.answer);
    },
  });
  reader.lines(Buffer.from(log));
  reader.end();
  return found;
}
