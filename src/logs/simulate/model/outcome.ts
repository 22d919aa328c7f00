import { compilePolicy, type Decision } from '../../../policy/evaluate.ts';
import { LEVELS, type AuditPolicy, type Level } from '../../../policy/types.ts';
import type { EventKind, RecordedEvent, SizeTotals } from './recorded-event.ts';
import type { Volume } from './result.ts';
import type { Row } from './row.ts';

export const METADATA = LEVELS.indexOf('Metadata');
export const REQUEST = LEVELS.indexOf('Request');
export const REQUEST_RESPONSE = LEVELS.indexOf('RequestResponse');

/** The event that a policy would write. When computed for a table row, the sizes are totals for all events in that row. */
export interface PredictedEvent {
  level: Level;
  /** The index of `level` in LEVELS. */
  depth: number;
  /** The size of the line, excluding bodies that are missing from the log. */
  bytes: number;
  /** The number of bytes taken up by the request and response bodies. Both are included in `bytes`. */
  requestBody: number;
  responseBody: number;
  /** True if the policy records the body, but the body was truncated or the log was recorded at a lower level. */
  missingRequestBody: boolean;
  missingResponseBody: boolean;
}

export interface EvaluatedRow {
  row: Row;
  decision: Decision;
  outcome: PredictedEvent | undefined;
}

/** @param isCollector if true, the policy only filters the log, so it cannot raise an event's level */
export function evaluateRows(rows: readonly Row[], policy: AuditPolicy, isCollector = false): EvaluatedRow[] {
  const decide = compilePolicy(policy);
  return rows.map((row) => {
    const desired = decide(row.request);
    const isRaised = isCollector && LEVELS.indexOf(desired.level as Level) > row.level;
    const decision = isRaised ? { ...desired, level: LEVELS[row.level] ?? 'None' } : desired;
    return { row, decision, outcome: computeOutcome(row, decision) };
  });
}

export function sumRecorded(rows: readonly { row: Row }[]): Volume {
  return sumVolumes(rows.map(({ row }) => row.sums));
}

export function sumWritten(rows: readonly EvaluatedRow[]): Volume {
  return sumVolumes(
    rows.flatMap(({ row, outcome }) => (outcome ? [{ events: row.sums.events, bytes: outcome.bytes }] : [])),
  );
}

export function sumVolumes(volumes: readonly Volume[]): Volume {
  const sum = { events: 0, bytes: 0 };
  for (const { events, bytes } of volumes) {
    sum.events += events;
    sum.bytes += bytes;
  }
  return sum;
}

/** Returns the event that would be written under a decision, if any. The size is exact unless the decision raises the level. */
export function computeOutcome(event: RecordedEvent | Row, decision: Decision): PredictedEvent | undefined {
  const depth = LEVELS.indexOf(decision.level as Level);
  if (depth < METADATA || decision.omitStages.includes(event.stage)) return undefined;
  const isMissing = (needed: number, hasBody: boolean): boolean =>
    depth >= needed && (event.level < needed || (event.isTruncated && !hasBody));
  const sums = 'sums' in event ? event.sums : measureEvent(event);
  return {
    level: LEVELS[depth] ?? 'Metadata',
    depth,
    ...computeSizes(sums, event.level, depth, decision.omitManagedFields),
    missingRequestBody: isMissing(REQUEST, event.hasRequestBody) && mayHaveRequestBody(event),
    missingResponseBody: isMissing(REQUEST_RESPONSE, event.hasResponseBody) && mayHaveResponseBody(event),
  };
}

/** Converts event sizes from the recorded level (`recorded`) to a target level (`depth`). Both are indices in LEVELS. */
export function computeSizes(
  sums: SizeTotals,
  recorded: number,
  depth: number,
  omitsManagedFields: boolean,
): Pick<PredictedEvent, 'bytes' | 'requestBody' | 'responseBody'> {
  const requestBody =
    depth < REQUEST ? 0 : sums.requestBody - (omitsManagedFields ? sums.managedInRequest : 0);
  const responseBody =
    depth < REQUEST_RESPONSE ? 0 : sums.responseBody - (omitsManagedFields ? sums.managedInResponse : 0);
  const rest =
    sums.bytes - sums.requestBody - sums.responseBody - (depth < REQUEST ? sums.patchAnnotations : 0);
  const levelNameBytes = sums.events * ((LEVELS[depth] ?? '').length - (LEVELS[recorded] ?? '').length);
  return { bytes: rest + requestBody + responseBody + levelNameBytes, requestBody, responseBody };
}

export function differInBodies(event: EventKind, a: PredictedEvent, b: PredictedEvent): boolean {
  const low = Math.min(a.depth, b.depth);
  const high = Math.max(a.depth, b.depth);
  return (
    (low < REQUEST && high >= REQUEST && mayHaveRequestBody(event)) ||
    (low < REQUEST_RESPONSE && high >= REQUEST_RESPONSE && mayHaveResponseBody(event))
  );
}

/** Measures one event. A patch keeps its managed fields, because kube-apiserver records patches verbatim. */
export function measureEvent(event: RecordedEvent): SizeTotals {
  const { bytes, requestBody, responseBody, patchAnnotations, request } = event;
  const managed = event.managedFields();
  return {
    events: 1,
    bytes,
    requestBody,
    responseBody,
    patchAnnotations,
    managedInRequest: request.verb === 'patch' ? 0 : managed.request,
    managedInResponse: managed.response,
  };
}

const WITH_REQUEST_BODY: readonly string[] = ['create', 'update', 'patch', 'delete', 'deletecollection'];
const WITH_RESPONSE_BODY: readonly string[] = ['get', 'list', ...WITH_REQUEST_BODY];
/** These subresources stream data instead of transferring API objects. */
const STREAMS: readonly string[] = ['exec', 'attach', 'portforward', 'proxy', 'log'];

/** kube-apiserver records bodies only for resource requests, and never at the RequestReceived stage. */
function mayHaveRequestBody({ request, stage }: EventKind): boolean {
  return (
    stage !== 'RequestReceived' &&
    request.isResourceRequest &&
    WITH_REQUEST_BODY.includes(request.verb) &&
    !STREAMS.includes(request.subresource)
  );
}

/** With these status codes, the response is an API object even for a non-resource URL. */
const REJECTION_CODES: readonly number[] = [401, 403, 405];

/** An error response has a body even for a streaming request. The body is recorded when the stream would have started. */
function mayHaveResponseBody({ request, stage, status }: EventKind): boolean {
  if (stage === 'RequestReceived' || stage === 'Panic') return false;
  if (!request.isResourceRequest) return REJECTION_CODES.includes(status);
  if (status >= 400) return true;
  return (
    stage === 'ResponseComplete' &&
    WITH_RESPONSE_BODY.includes(request.verb) &&
    !STREAMS.includes(request.subresource)
  );
}
