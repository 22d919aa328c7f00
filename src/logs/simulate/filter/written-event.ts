import { isObject, type JsonObject } from '../../../api/json.ts';
import { eventJson, type EventLine } from '../../audit-log/event-line.ts';
import type { Decision } from '../../../policy/evaluate.ts';
import { LEVELS, type Level } from '../../../policy/types.ts';
import { withoutManagedFields } from '../model/managed-fields.ts';
import { METADATA, REQUEST, REQUEST_RESPONSE } from '../model/outcome.ts';
import { PATCH_ANNOTATION } from '../count/read-event.ts';
import type { RecordedEvent } from '../model/recorded-event.ts';

/**
 * Returns the line that a policy would have written instead of a recorded one; undefined if it writes none. The level is
 * never higher than the recorded one, because the bodies for it are missing.
 */
export function writtenLine(
  line: EventLine,
  { level, stage, request }: RecordedEvent,
  decision: Decision,
): string | undefined {
  const depth = Math.min(level, LEVELS.indexOf(decision.level as Level));
  if (depth < METADATA || decision.omitStages.includes(stage)) return undefined;
  const cut = decision.omitManagedFields ? withoutManagedFields : (body: string) => body;
  const { requestObject: sent, responseObject: answer } = line;
  // A patch is recorded as it was sent.
  const requestObject = depth < REQUEST ? undefined : request.verb === 'patch' ? sent : sent && cut(sent);
  const responseObject = depth < REQUEST_RESPONSE ? undefined : answer && cut(answer);
  if (depth === level && requestObject === sent && responseObject === answer) return textOf(line);
  const event = depth < REQUEST ? withoutPatches(line.event) : line.event;
  return eventJson({ ...event, level: LEVELS[depth] }, { requestObject, responseObject });
}

/** Returns a recorded event on one line, with its own bytes if the log has it alone. */
export function textOf(line: EventLine): string {
  return line.text ?? eventJson(line.event, line);
}

function withoutPatches(event: JsonObject): JsonObject {
  const all = isObject(event.annotations) ? Object.entries(event.annotations) : [];
  const kept = all.filter(([name]) => !name.startsWith(PATCH_ANNOTATION));
  if (kept.length === all.length) return event;
  return { ...event, annotations: kept.length === 0 ? undefined : Object.fromEntries(kept) };
}
