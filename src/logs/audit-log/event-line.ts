import { isObject, type JsonObject } from '../../api/json.ts';
import { LEVELS } from '../../policy/types.ts';
import { findObjectEnd, toGoJson } from './json-text.ts';
import { exceedsDepth, MAX_BODY_DEPTH, MAX_FIELD_DEPTH } from './nesting.ts';

/** An audit event, as it stands on one line of kube-apiserver's log. */
export interface EventLine {
  /** The fields of the event, without the two bodies. */
  event: JsonObject;
  /** The JSON that it was read from, if that is the event alone. */
  text?: string;
  /** Size in bytes, with the line feed. */
  bytes: number;
  /** The bodies as JSON, if the event has them. */
  requestObject?: string;
  responseObject?: string;
  /** A log collector left out a body, so its size is unknown. */
  isBodySkipped: boolean;
}

export type FieldType = 'text' | 'time' | 'object' | 'list' | 'body';

/** The fields in the order in which kube-apiserver writes them (k8s.io/apiserver, pkg/apis/audit/v1/types.go). */
export const FIELDS: ReadonlyMap<string, FieldType> = new Map([
  ['kind', 'text'],
  ['apiVersion', 'text'],
  // Until audit.k8s.io/v1beta1.
  ['metadata', 'object'],
  ['level', 'text'],
  ['timestamp', 'time'],
  ['auditID', 'text'],
  ['stage', 'text'],
  ['requestURI', 'text'],
  ['verb', 'text'],
  ['user', 'object'],
  ['impersonatedUser', 'object'],
  ['authenticationMetadata', 'object'],
  ['sourceIPs', 'list'],
  ['userAgent', 'text'],
  ['objectRef', 'object'],
  ['responseStatus', 'object'],
  ['requestObject', 'body'],
  ['responseObject', 'body'],
  ['requestReceivedTimestamp', 'time'],
  ['stageTimestamp', 'time'],
  ['annotations', 'object'],
]);

const REQUEST = ',"requestObject":';
const RESPONSE = ',"responseObject":';

/**
 * Reads a line of kube-apiserver. Bodies are measured, not parsed.
 * @returns undefined for other JSON, and for an event that is rewritten or nested too deeply: see `restoredEvent`
 * @throws SyntaxError
 */
export function readEventLine(text: string): EventLine | undefined {
  if (isReformatted(text)) return undefined;
  // One search for a rare letter is faster than two for common ones.
  if (!text.includes('Object":')) return parseEventLine(text, text);
  const request = text.indexOf(REQUEST);
  const response = text.indexOf(RESPONSE);
  // Only the first is certainly a field of the event. The other can be inside its value.
  const first = request < 0 || (response >= 0 && response < request) ? response : request;
  if (first < 0) return parseEventLine(text, text);
  const isRequest = first === request;
  const start = first + (isRequest ? REQUEST : RESPONSE).length;
  const middle = findBodyEnd(text, start);
  const hasBoth = isRequest && text.startsWith(RESPONSE, middle);
  const end = hasBoth ? findBodyEnd(text, middle + RESPONSE.length) : middle;
  if (middle < 0 || end < 0) return undefined;
  const line = parseEventLine(text, text.slice(0, first) + text.slice(end));
  if (line === undefined) return undefined;
  const body = text.slice(start, middle);
  if (!isRequest) line.responseObject = body;
  else {
    line.requestObject = body;
    if (hasBoth) line.responseObject = text.slice(middle + RESPONSE.length, end);
  }
  return line;
}

/** Returns undefined also for a text that is no JSON. */
export function tryReadEventLine(text: string): EventLine | undefined {
  try {
    return text.startsWith('{"') ? readEventLine(text) : undefined;
  } catch {
    return undefined;
  }
}

/** A JSON patch is a list. kube-apiserver writes no other values. */
function findBodyEnd(text: string, start: number): number {
  return text[start] === '{' || text[start] === '[' ? findObjectEnd(text, start, MAX_BODY_DEPTH) : -1;
}

function parseEventLine(text: string, withoutBodies: string): EventLine | undefined {
  // Tables have a column for each field of any event, and write null if an event lacks it.
  if (withoutBodies.includes(':null')) return undefined;
  const event: unknown = JSON.parse(withoutBodies);
  if (!isObject(event) || !hasNativeShape(event)) return undefined;
  // Each level takes two brackets, so most events are too short to need the check.
  if (withoutBodies.length > 2 * MAX_FIELD_DEPTH && exceedsDepth(event, MAX_FIELD_DEPTH + 1))
    return undefined;
  return { event, text, bytes: Buffer.byteLength(text) + 1, isBodySkipped: false };
}

/** Whether a parsed value is an event of kube-apiserver and nothing else. Only its spelling can be another. */
export function isBareEvent(value: unknown): value is JsonObject {
  if (!isObject(value)) return false;
  const event = { ...value };
  delete event.requestObject;
  delete event.responseObject;
  return hasNativeShape(event);
}

/** Returns an event as kube-apiserver writes it, with the JSON of its bodies. */
export function serializeEvent(
  event: JsonObject,
  { requestObject, responseObject }: Partial<Record<'requestObject' | 'responseObject', string | undefined>>,
): string {
  const bodies: Record<string, string | undefined> = { requestObject, responseObject };
  const fields = [...FIELDS.keys()].flatMap((field) => {
    const json = bodies[field] ?? (event[field] === undefined ? undefined : toGoJson(event[field]));
    return json === undefined ? [] : [`"${field}":${json}`];
  });
  return `{${fields.join(',')}}`;
}

/** Whether kube-apiserver can have written this. */
function hasNativeShape(event: JsonObject): boolean {
  for (const field in event) if (!matchesType(event[field], FIELDS.get(field))) return false;
  const { verb, stage, level, user } = event;
  if (verb === undefined || !stage || !(LEVELS as readonly unknown[]).includes(level)) return false;
  if (event.requestURI === undefined && event.objectRef === undefined) return false;
  if (!isObject(user)) return true;
  const { username, groups = [] } = user;
  // Only the user of a failed login is empty.
  return Array.isArray(groups) && (typeof username === 'string' || Object.keys(user).length === 0);
}

export function matchesType(value: unknown, kind: FieldType | undefined): boolean {
  if (kind === 'text') return typeof value === 'string';
  if (kind === 'time') return typeof value === 'string' && value.endsWith('Z');
  return kind === 'list' ? Array.isArray(value) : kind === 'object' && isObject(value);
}

/** kube-apiserver writes no spaces between fields, and escapes `<`, `>` and `&`. Other programs, such as jq, do not. */
function isReformatted(text: string): boolean {
  // Three searches are much faster than a regular expression.
  return !/^\{"kind":"\w+","/.test(text) || text.includes('&') || text.includes('<') || text.includes('>');
}
