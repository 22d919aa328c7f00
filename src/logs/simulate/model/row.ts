import { isLongRunning } from '../../../analysis/recorded-stages.ts';
import { formatResource } from '../../../analysis/request-space/describe.ts';
import type { RequestAttributes } from '../../../policy/evaluate.ts';
import { type Actor, toActor } from './actors.ts';
import type { EventKind, Sums } from './recorded-event.ts';
import type { Change, Place, Requester } from './result.ts';
import { clip } from './strings.ts';

/** The fields that all events of a row have in common. Folding replaces names in them by `OTHER`. */
export interface RowKey extends EventKind {
  /** Tells the API servers apart, see `sourceOf`. */
  source: string;
  requester: Requester;
}

/** Events that every policy treats alike, and their sums. */
export interface Row extends RowKey, Actor {
  /** Verb and resource as people read them: `pods/exec`, or for a URL its first segment. Long names are cut. */
  verb: string;
  resource: string;
  /** Verb and resource. Bodies of the same kind have similar sizes. */
  kind: string;
  /** The events report how their requests ended. Each request has exactly one such event. */
  isEnd: boolean;
  isLongRunning: boolean;
  sums: Sums;
  /** The size of the same requests at stage RequestReceived. */
  receivedBytes: number;
  /** The sums of each part of the time that has events. */
  periods: Period[];
  /** The first event: its request, never folded, and its place. */
  example: Change['example'];
  place: Place;
  /** The object and the user with most events, even after their names are folded. An address stands for a missing user. */
  topObject: Majority;
  topUser: Majority;
}

export interface Period extends Sums {
  startMs: number;
}

/** Finds the name that most events have, without remembering the others (the majority vote of Boyer and Moore). */
export interface Majority {
  name: string;
  /** At least so many events have this name. */
  events: number;
  lead: number;
}

export function castVote(majority: Majority, name: string, events = 1, lead = events): void {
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

/** Totals and periods have the same fields, which keeps `addSums` fast. */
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

export function addSums(into: Sums, from: Sums): void {
  into.events += from.events;
  into.bytes += from.bytes;
  into.requestBody += from.requestBody;
  into.responseBody += from.responseBody;
  into.patchAnnotations += from.patchAnnotations;
  into.managedInRequest += from.managedInRequest;
  into.managedInResponse += from.managedInResponse;
}

/** Returns a row without events. */
export function createRow(key: RowKey, example: Row['example'], place: Place): Row {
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

/** Returns `pods/exec` or `deployments.apps/scale`; for a URL its first segment, such as `/healthz`. */
export function formatRowResource(request: RequestAttributes): string {
  if (request.isResourceRequest) return formatResource(request);
  const { path } = request;
  const after = path.indexOf('/', 1);
  return after < 0 ? path : path.slice(0, after);
}

/** Returns a text that is equal for equal keys. Rules see neither the version nor the path of a resource. */
export function serializeRowKey(key: RowKey): string {
  const { user, groups, verb, namespace, apiGroup, resource, subresource, name, path } = key.request;
  return JSON.stringify([
    [key.source, key.level, key.stage, key.status, key.requester, key.impersonatedUser, key.person],
    [+key.isDryRun, key.isTruncated ? 1 + +key.hasRequestBody + 2 * +key.hasResponseBody : 0],
    [user, groups, verb],
    key.request.isResourceRequest ? [namespace, apiGroup, resource, subresource, name] : path,
  ]);
}
