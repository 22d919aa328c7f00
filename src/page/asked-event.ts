import { at, type JsonObject } from '../api/json.ts';
import { EventFinder } from '../logs/audit-log/find-events.ts';

/** Reports whether the input looks like an audit event. Checking for any brace is not enough, since kubectl flags can contain JSON. */
export function isEvent(request: string): boolean {
  return /auditID|^\W*\{/.test(request);
}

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

/** Strips an audit event down to the fields that rules can match. Bodies may contain secrets, so they must not end up in a link. */
export function redactForLink(request: string): string {
  if (!isEvent(request)) return request;
  const event = findFirstEvent(request);
  if (event === undefined) return '';
  const { level, stage, verb, requestURI, objectRef } = event;
  const user = { username: at(event, 'user', 'username'), groups: at(event, 'user', 'groups') };
  return JSON.stringify({ kind: 'Event', level, stage, verb, requestURI, user, objectRef });
}
