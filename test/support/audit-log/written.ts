import { compilePolicy, type Decision, type RequestAttributes } from '../../../src/policy/evaluate.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import { computeOutcome } from '../../../src/logs/simulate/model/outcome.ts';
import { readEventLine } from '../../../src/logs/audit-log/event-line.ts';
import { applyDecisionToLine } from '../../../src/logs/search/written-event.ts';
import { toRecordedEvent } from '../../../src/logs/simulate/count/read-event.ts';
import type { RecordedEvent } from '../../../src/logs/simulate/model/recorded-event.ts';
import { asRecord, asString, isRecord } from '../json.ts';

/** An event prepared for comparison: the parts that depend on the policy, and the whole event. */
export interface WrittenEvent {
  /** Step, verb, stage and URI. */
  key: string;
  /** The request's attributes, as the simulator reads them from this event. */
  request: RequestAttributes;
  /** The policy's decision on the request. */
  decision: Decision;
  level: string;
  bytes: number;
  requestBody: number;
  responseBody: number;
  /** The event itself, without its audit ID and the time of its request. */
  event: Record<string, unknown>;
}

/** Returns the events in the masked lines of a log. */
export function readWrittenEvents(lines: readonly string[], policy: AuditPolicy): WrittenEvent[] {
  const decide = compilePolicy(policy);
  return lines.map((line) => {
    const { event, recorded } = read(line);
    const { request, requestBody, responseBody, bytes } = recorded;
    const decision = decide(request);
    const level = asString(event.level, 'level');
    return { key: buildEventKey(event), request, decision, level, bytes, requestBody, responseBody, event };
  });
}

/**
 * Returns the events that the policy writes according to the simulator, from the masked lines of a complete log. The
 * simulator returns only levels and sizes, so this function builds the event itself from them.
 */
export function simulateEvents(lines: readonly string[], policy: AuditPolicy): WrittenEvent[] {
  const decide = compilePolicy(policy);
  return lines.flatMap((line) => {
    const { event, recorded } = read(line);
    const { request } = recorded;
    const decision = decide(request);
    const outcome = computeOutcome(recorded, decision);
    if (outcome === undefined) return [];
    const { level, bytes, requestBody, responseBody } = outcome;
    const simulated: Record<string, unknown> = { ...event, level };
    if (requestBody === 0) delete simulated.requestObject;
    if (responseBody === 0) delete simulated.responseObject;
    if (decision.omitManagedFields) {
      if (event.verb !== 'patch') simulated.requestObject = withoutManagedFields(simulated.requestObject);
      simulated.responseObject = withoutManagedFields(simulated.responseObject);
    }
    if (level === 'Metadata') simulated.annotations = withoutPatches(event.annotations);
    const whole = JSON.parse(JSON.stringify(simulated)) as Record<string, unknown>;
    return [
      { key: buildEventKey(event), request, decision, level, bytes, requestBody, responseBody, event: whole },
    ];
  });
}

/** Returns the lines of a log that `filter` outputs. */
export function filterLines(lines: readonly string[], policy: AuditPolicy): string[] {
  const decide = compilePolicy(policy);
  return lines.flatMap((line) => {
    const found = readEventLine(line);
    const recorded = found && toRecordedEvent(found);
    return recorded ? (applyDecisionToLine(found, recorded, decide(recorded.request)) ?? []) : [line];
  });
}

function read(line: string): { event: Record<string, unknown>; recorded: RecordedEvent } {
  const found = readEventLine(line);
  const recorded = found && toRecordedEvent(found);
  if (recorded === undefined) throw new Error(`the simulator sees no event in ${line}`);
  const event = asRecord(JSON.parse(line), 'event');
  return { event: without(event, 'auditID', 'requestReceivedTimestamp'), recorded };
}

function buildEventKey({ userAgent, verb, stage, requestURI }: Record<string, unknown>): string {
  return [userAgent, verb, stage, requestURI].join(' ');
}

/** Removes the fields that `omitManagedFields` is documented to remove: from objects, list items and table rows. */
function withoutManagedFields(body: unknown): unknown {
  if (!isRecord(body)) return body;
  const { items, rows } = body;
  return {
    ...asRecord(stripObject(body), 'body'),
    ...(Array.isArray(items) ? { items: items.map(stripObject) } : {}),
    ...(body.kind === 'Table' && Array.isArray(rows)
      ? {
          rows: rows.map((row: unknown) =>
            isRecord(row) ? { ...row, object: stripObject(row.object) } : row,
          ),
        }
      : {}),
  };
}

function stripObject(object: unknown): unknown {
  if (!isRecord(object) || !isRecord(object.metadata)) return object;
  return { ...object, metadata: without(object.metadata, 'managedFields') };
}

function without(object: Record<string, unknown>, ...fields: string[]): Record<string, unknown> {
  return Object.fromEntries(Object.entries(object).filter(([field]) => !fields.includes(field)));
}

function withoutPatches(annotations: unknown): unknown {
  if (!isRecord(annotations)) return annotations;
  return Object.fromEntries(
    Object.entries(annotations).filter(([name]) => !name.startsWith('patch.webhook.admission.k8s.io/')),
  );
}
