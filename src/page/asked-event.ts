import { at, type JsonObject } from '../api/json.ts';
import { EventFinder } from '../logs/audit-log/find-events.ts';

/** Whether a question is meant as an audit event. The options of a command can have braces, too. */
export function isEvent(request: string): boolean {
  return /auditID|^\W*\{/.test(request);
}

/** Returns the first audit event in a text, whatever wraps it. */
export function findFirstEvent(text: string): JsonObject | undefined {
  const found: JsonObject[] = [];
  const finder = new EventFinder<number>({
    event: ({ event }) => void found.push(event),
    damaged: () => undefined,
    other: () => undefined,
  });
  for (const [index, line] of text.split('\n').entries()) finder.read([line, 'utf8'], index);
  finder.end();
  return found[0];
}

/** Returns a question for a link. Of an event it keeps only what rules look at: bodies can hold secrets. */
export function redactForLink(request: string): string {
  if (!isEvent(request)) return request;
  const event = findFirstEvent(request);
  if (event === undefined) return '';
  const { level, stage, verb, requestURI, objectRef } = event;
  const user = { username: at(event, 'user', 'username'), groups: at(event, 'user', 'groups') };
  return JSON.stringify({ kind: 'Event', level, stage, verb, requestURI, user, objectRef });
}
