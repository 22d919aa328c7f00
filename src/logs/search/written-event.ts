import { isObject, type JsonObject } from '../../api/json.ts';
import { PATCH_ANNOTATION, serializeEvent, type EventLine } from '../audit-log/event-line.ts';
import type { Decision } from '../../policy/evaluate.ts';
import { LEVELS, type Level } from '../../policy/types.ts';
import { withoutManagedFields } from '../simulate/model/managed-fields.ts';
import { METADATA, REQUEST, REQUEST_RESPONSE } from '../simulate/model/outcome.ts';
import type { RecordedEvent } from '../simulate/model/recorded-event.ts';

/** Returns the line that a policy would have written, if any. The level is never raised, because the bodies were not recorded. */
export function applyDecisionToLine(
  line: EventLine,
  { level, stage, request }: RecordedEvent,
  decision: Decision,
): string | undefined {
  const depth = Math.min(level, LEVELS.indexOf(decision.level as Level));
  if (depth < METADATA || decision.omitStages.includes(stage)) return undefined;
  const strip = decision.omitManagedFields ? withoutManagedFields : (body: string) => body;
  const { requestObject: sent, responseObject: received } = line;
  // kube-apiserver records a patch verbatim, including its managed fields.
  const requestObject = depth < REQUEST ? undefined : request.verb === 'patch' ? sent : sent && strip(sent);
  const responseObject = depth < REQUEST_RESPONSE ? undefined : received && strip(received);
  if (depth === level && requestObject === sent && responseObject === received) return formatEventLine(line);
  const event = depth < REQUEST ? withoutPatches(line.event) : line.event;
  return serializeEvent({ ...event, level: LEVELS[depth] }, { requestObject, responseObject });
}

/** Formats an event as a single line, preserving the original bytes if the event was not wrapped. */
export function formatEventLine(line: EventLine): string {
  return line.text ?? serializeEvent(line.event, line);
}

function withoutPatches(event: JsonObject): JsonObject {
  const all = isObject(event.annotations) ? Object.entries(event.annotations) : [];
  const remaining = all.filter(([name]) => !name.startsWith(PATCH_ANNOTATION));
  if (remaining.length === all.length) return event;
  return { ...event, annotations: remaining.length === 0 ? undefined : Object.fromEntries(remaining) };
}
