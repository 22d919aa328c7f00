import { splitShellWords } from '../analysis/request-parsing/kubectl-line.ts';
import type { JsonObject } from '../api/json.ts';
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

/** Splits a pasted command without its shell prompt and line continuations. The browser has already removed or replaced the newlines. */
export function splitCommand(request: string): string[] {
  return splitShellWords(request.replaceAll(/^\s*\$ |\\(?=\s|$)/g, ''));
}
