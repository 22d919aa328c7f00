import { isObject, type JsonObject, getList } from '../../api/json.ts';
import { type EventLine, FIELDS, matchesType, type FieldType } from './event-line.ts';
import { toGoJson, tryToGoJson, tryParse } from './json-text.ts';
import { exceedsDepth, MAX_BODY_DEPTH, MAX_FIELD_DEPTH } from './nesting.ts';

/** Thrown when an audit event has an invalid field. The message never quotes the log. */
export class UnreadableEvent extends Error {
  override readonly name = 'UnreadableEvent';
}

export class EventTooDeep extends Error {
  override readonly name = 'EventTooDeep';
}

/** Maps lowercase field names to their canonical spelling, because Azure tables capitalize column names. */
const FIELD_NAMES: ReadonlyMap<string, string> = new Map([
  ...[...FIELDS.keys()].map((field) => [field.toLowerCase(), field] as const),
  ['requestreceivedtime', 'requestReceivedTimestamp'],
  ['stagereceivedtime', 'stageTimestamp'],
]);

/** Marks a user that was flattened into fields such as `user_username`. Flattening drops lists, so the groups are unknown. */
const FLATTENED = Symbol('flattened');

/** Extracts the audit event, if any, from a log collector's record. Flattened fields such as `user.username` are supported. */
export function extractEvent(record: JsonObject): JsonObject | undefined {
  const event: Record<string, unknown> = {};
  const nested: Record<string, Record<string, unknown>> = {};
  for (const [name, value] of Object.entries(record)) {
    const [first = '', ...rest] = name.split('.');
    const field = FIELD_NAMES.get(first.toLowerCase());
    if (field === undefined) continue;
    if (rest.length === 0) event[field] = value;
    else (nested[field] ??= {})[rest.join('.')] = value;
  }
  // OpenShift's ClusterLogForwarder overwrites the level.
  if (typeof record.k8s_audit_level === 'string') event.level = record.k8s_audit_level;
  // Loki's `| json` and Graylog flatten nested fields into names with underscores. `restoreEvent` rejects such events.
  if ('user_username' in record) event.user ??= FLATTENED;
  const all = { ...nested, ...event };
  const isAuditEvent = 'stage' in all || all.kind === 'Event';
  return isAuditEvent && 'verb' in all && ('requestURI' in all || 'objectRef' in all) ? all : undefined;
}

/**
 * Reconstructs the event that kube-apiserver wrote from a copy that a log collector reserialized. Collectors change whitespace, encode
 * objects as strings and encode arrays as objects.
 * @throws UnreadableEvent or EventTooDeep
 */
export function restoreEvent(found: JsonObject): EventLine {
  if (found.user === FLATTENED)
    throw new UnreadableEvent(
      'it has only copies of its fields, such as user_username; export the original line',
    );
  const event: Record<string, unknown> = {};
  const bodies: Record<string, string> = {};
  let isBodySkipped = false;
  for (const [field, kind] of FIELDS) {
    const value = decodeField(found[field], field, kind);
    // `az monitor log-analytics query` prints null as "None".
    const isEmpty = kind !== 'text' && (value === '' || value === 'none' || value === 'None');
    // Never skip the user field, even if it is empty, because an event without a user looks like an authentication failure.
    if (value === undefined || value === null || (isEmpty && field !== 'user')) continue;
    if (kind === 'body') {
      // Accept arrays as well as objects, because a JSON patch is an array.
      const body = typeof value === 'object' ? tryToGoJson(value) : undefined;
      if (body === undefined) isBodySkipped = true;
      else bodies[field] = body;
    } else if (kind === 'list') event[field] = toList(value);
    else if (kind === 'time' && typeof value === 'string') event[field] = restoreTime(value);
    else if (matchesType(value, kind)) event[field] = value;
    else throw new UnreadableEvent(`its ${field} is not a${kind === 'object' ? 'n' : ''} ${kind}`);
  }
  if (event.verb === undefined) throw new UnreadableEvent('it has no verb');
  if (!event.requestURI && !event.objectRef) throw new UnreadableEvent('it has no requestURI');
  if (isObject(event.user)) event.user = restoreUser(event.user);
  // An event without a user would be miscounted as an authentication failure.
  else if (isObject(event.responseStatus) && Number(event.responseStatus.code ?? 401) !== 401)
    throw new UnreadableEvent('it has no user');
  // Match only the end of `audit.k8s.io/truncated`, because k0rdent's exporter splits annotation keys at dots.
  if (toGoJson(event.annotations ?? {}).includes('io/truncated":')) isBodySkipped = true;
  const sizes = Object.entries(bodies).map(([field, body]) => Buffer.byteLength(`,"${field}":${body}`));
  const bytes = sizes.reduce((sum, size) => sum + size, Buffer.byteLength(toGoJson(event)) + 1);
  return { event, bytes, isBodySkipped, ...bodies };
}

function decodeField(value: unknown, field: string, kind: FieldType): unknown {
  if (kind === 'text' || kind === 'time') return checkDepth(value, field);
  if (kind === 'body') return checkDepth(parseIfJson(value), field, MAX_BODY_DEPTH);
  return withoutNulls(checkDepth(parseIfJson(value), field), field);
}

function checkDepth(value: unknown, field: string, maxDepth = MAX_FIELD_DEPTH): unknown {
  if (!exceedsDepth(value, maxDepth)) return value;
  throw new EventTooDeep(`its ${field} is nested too deeply (more than ${maxDepth} levels)`);
}

/** kube-apiserver writes these objects even if they are empty. */
const ALWAYS_PRESENT = ['user', 'metadata'];

/** Removes nulls recursively. Returns undefined for null and for an object that contains only nulls. */
function withoutNulls(value: unknown, field = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutNulls(item));
  if (!isObject(value)) return value ?? undefined;
  const all = Object.entries(value).map(([name, child]) => [name, withoutNulls(child, name)] as const);
  const present = all.filter(([, child]) => child !== undefined);
  const isOmitted = present.length === 0 && all.length > 0 && !ALWAYS_PRESENT.includes(field);
  return isOmitted ? undefined : Object.fromEntries(present);
}

/** Databases export UTC timestamps without a time zone and without trailing zeros. */
function restoreTime(text: string): string {
  const [, date, time, fraction = ''] =
    /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d+))?(?:Z| UTC|\+00(?::?00)?)?$/.exec(text) ?? [];
  if (date !== undefined) return `${date}T${time}.${fraction.padEnd(6, '0')}Z`;
  // Append "UTC", because JavaScript parses `11/24/2026, 9:00:00 AM` as local time.
  const ms = /(?:[A-Z]{3}|Z|[+-]\d\d(?::?\d\d)?)$/.test(text) ? NaN : Date.parse(`${text} UTC`);
  return Number.isNaN(ms) ? text : new Date(ms).toISOString().replace('Z', '000Z');
}

function restoreUser(user: JsonObject): JsonObject {
  const { username, groups } = user;
  // The user is empty only when authentication failed.
  if (typeof username !== 'string' && Object.keys(user).length > 0)
    throw new UnreadableEvent('its user has no username');
  return groups === undefined ? user : { ...user, groups: toList(checkDepth(parseIfJson(groups), 'user')) };
}

/** Some log stores support only strings, and store other values as JSON-encoded strings. */
function parseIfJson(value: unknown): unknown {
  const json = typeof value === 'string' ? tryParse(value) : undefined;
  return json === undefined ? value : json;
}

/** k0rdent's exporter converts an array to an object with the keys 0, 1, and so on. */
function toList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : isObject(value) ? Object.values(value) : [value];
}

/** Converts the `fields` of a Kibana search hit (Inspect view), such as `"kubernetes.audit.verb": ["get"]`, to plain event fields. */
export function fromKibana(record: JsonObject): JsonObject | undefined {
  const names = Object.keys(record);
  if (!names.every((name) => Array.isArray(record[name]))) return undefined;
  // Use the shortest match, because longer names belong to fields inside a body.
  const [uri] = names.filter((name) => /(?:^|\.)requestURI$/.test(name)).sort((a, b) => a.length - b.length);
  const prefix = uri?.slice(0, -'requestURI'.length);
  if (prefix === undefined) return undefined;
  return Object.fromEntries(
    names
      // Skip the duplicate string fields that Elasticsearch adds, and the collector's fields outside the prefix, such as `user.name`.
      .filter((name) => !/\.(?:keyword|text)$/.test(name) && (name.startsWith(prefix) || name === 'message'))
      .map((name) => {
        const values = getList(record, name);
        return [name.replace(prefix, ''), values.length === 1 ? values[0] : values];
      }),
  );
}

/** Converts OpenTelemetry's typed values to plain JSON. Returns other values unchanged. */
export function fromOpenTelemetry(value: unknown, depth = 0): unknown {
  // Leave deeper levels unconverted so that the recursion cannot overflow the stack.
  if (!isObject(value) || depth > MAX_FIELD_DEPTH + 1) return value;
  const [type = '', ...others] = Object.keys(value);
  if (others.length > 0 || !/^(?:string|int|bool|double|array|kvlist)Value$/.test(type)) return value;
  const convert = (child: unknown): unknown => fromOpenTelemetry(child, depth + 1);
  if (type === 'arrayValue') return getList(value, type, 'values').map(convert);
  if (type === 'intValue' && typeof value[type] === 'string') return Number(value[type]);
  if (type !== 'kvlistValue') return value[type];
  return Object.fromEntries(
    getList(value, type, 'values').flatMap((pair) =>
      isObject(pair) && typeof pair.key === 'string' ? [[pair.key, convert(pair.value)]] : [],
    ),
  );
}
