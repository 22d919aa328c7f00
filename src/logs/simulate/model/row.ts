import { isLongRunning } from '../../../analysis/recorded-stages.ts';
import { formatResource } from '../../../analysis/request-space/describe.ts';
import type { RequestAttributes } from '../../../policy/evaluate.ts';
import { type Actor, toActor } from './actors.ts';
import type { EventKind, SizeTotals } from './recorded-event.ts';
import type { Change, LogPosition, Requester } from './result.ts';
import { clip } from './strings.ts';

/** The fields that all events in a row share. When the table is full, some of the names are replaced with `OTHER`. */
export interface RowKey extends EventKind {
  /** Distinguishes API servers. See `toLogSource`. */
  source: string;
  requester: Requester;
}

/** A group of events that every policy treats identically, together with their total sizes. */
export interface Row extends RowKey, Actor {
  /** The verb and resource for display, such as `pods/exec` or a URL's first segment. Long names are truncated. */
  verb: string;
  resource: string;
  /** The verb and resource combined into one key. Requests with the same key have bodies of similar size. */
  kind: string;
  /** True if the events in this row are at their final stage. Each request has exactly one final event. */
  isEnd: boolean;
  isLongRunning: boolean;
  sums: SizeTotals;
  /** The total size of the RequestReceived events for the requests in this row. */
  receivedBytes: number;
  /** The sums for each time period that has events. */
  periods: Period[];
  /** The original request and position of the row's first event, before any names were replaced. */
  example: Change['example'];
  place: LogPosition;
  /** The most frequent object and user, tracked even after names are merged. The source address is used if there is no user. */
  topObject: MajorityVote;
  topUser: MajorityVote;
}

export interface Period extends SizeTotals {
  startMs: number;
}

/** The state of a Boyer-Moore majority vote, which finds the majority name without storing the other names. */
export interface MajorityVote {
  name: string;
  /** A lower bound on the number of events with this name. */
  events: number;
  lead: number;
}

export function castVote(majority: MajorityVote, name: string, events = 1, lead = events): void {
  if (name === majority.name) {
    majority.events += events;
    majority.lead += lead;
  } else if (lead <= majority.lead) majority.lead -= lead;
  else {
    majority.name = name;
    majority.events = events;
    majority.lead = lead - majority.lead;
  }
}

/** Creates zeroed sums. Totals and periods use the same object shape, which keeps `addSums` fast. */
export function createSums(startMs = NaN): Period {
  return {
    startMs,
    events: 0,
    bytes: 0,
    requestBody: 0,
    responseBody: 0,
    patchAnnotations: 0,
    managedInRequest: 0,
    managedInResponse: 0,
  };
}

export function addSums(into: SizeTotals, from: SizeTotals): void {
  into.events += from.events;
  into.bytes += from.bytes;
  into.requestBody += from.requestBody;
  into.responseBody += from.responseBody;
  into.patchAnnotations += from.patchAnnotations;
  into.managedInRequest += from.managedInRequest;
  into.managedInResponse += from.managedInResponse;
}

export function createRow(key: RowKey, example: Row['example'], place: LogPosition): Row {
  const { request, stage } = key;
  const { who, impersonatedUser, person } = toActor(key);
  const [verb, resource] = [clip(request.verb), clip(formatRowResource(request))];
  return {
    source: key.source,
    level: key.level,
    stage,
    request,
    status: key.status,
    isDryRun: key.isDryRun,
    isTruncated: key.isTruncated,
    hasRequestBody: key.hasRequestBody,
    hasResponseBody: key.hasResponseBody,
    requester: key.requester,
    who,
    impersonatedUser,
    person,
    verb,
    resource,
    kind: `${verb} ${resource}`,
    // A request that fails to authenticate (401) has only one event, at ResponseStarted.
    isEnd:
      stage === 'ResponseComplete' ||
      stage === 'Panic' ||
      (stage === 'ResponseStarted' && request.user === null),
    isLongRunning: isLongRunning(request),
    sums: createSums(),
    receivedBytes: 0,
    periods: [],
    example,
    place,
    topObject: { name: '', events: 0, lead: 0 },
    topUser: { name: '', events: 0, lead: 0 },
  };
}

/** Returns a resource such as `pods/exec` or `deployments.apps/scale`, or the first segment of a URL, such as `/healthz`. */
export function formatRowResource(request: RequestAttributes): string {
  if (request.isResourceRequest) return formatResource(request);
  const { path } = request;
  const after = path.indexOf('/', 1);
  return after < 0 ? path : path.slice(0, after);
}

/** Encodes a row key as a string. The API version and path of resource requests are omitted, as rules cannot match on them. */
export function encodeKey(key: RowKey): string {
  const { user, groups, verb, namespace, apiGroup, resource, subresource, name, path } = key.request;
  return JSON.stringify([
    [key.source, key.level, key.stage, key.status, key.requester, key.impersonatedUser, key.person],
    [+key.isDryRun, key.isTruncated ? 1 + +key.hasRequestBody + 2 * +key.hasResponseBody : 0],
    [user, groups, verb],
    key.request.isResourceRequest ? [namespace, apiGroup, resource, subresource, name] : path,
  ]);
}
