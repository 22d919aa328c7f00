import { at, type JsonObject } from '../api/json.ts';
import { EventFinder } from '../logs/audit-log/find-events.ts';

/** Whether the input looks like an audit event. A brace alone is not enough, because kubectl options can contain JSON. */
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

/** Reduces an audit event to the fields that rules match on before it is shared, because bodies can contain secrets. */
export function redactForLink(request: string): string {
  if (!isEvent(request)) return request;
  const event = findFirstEvent(request);
  if (event === undefined) return '';
  const { level, stage, verb, requestURI, objectRef } = event;
  const user = { username: at(event, 'user', 'username'), groups: at(event, 'user', 'groups') };
  return JSON.stringify({ kind: 'Event', level, stage, verb, requestURI, user, objectRef });
}
