import { isObject, type JsonObject } from '../../src/api/json.ts';
import type { Decision, RequestAttributes } from '../../src/policy/evaluate.ts';
import { LEVELS, STAGES } from '../../src/policy/types.ts';

export interface RequestEvent {
  /** The attributes that policy rules are matched against. */
  request: RequestAttributes;
  line: string;
}

const object = { metadata: { name: 'web', managedFields: [{ manager: 'kubectl' }] }, data: { a: '<b> & é' } };
const BODIES = [
  object,
  { kind: 'PodList', metadata: {}, items: [object, { metadata: {} }] },
  { kind: 'Table', metadata: {}, rows: [{ cells: ['web'], object }] },
  { kind: 'Status', metadata: {}, code: 403 },
  // AKS writes this instead of a large body.
  'skipped-too-big-size-object',
];

/** Returns an event for a request, or nothing if no API server would write one. `i` selects the stage, level and bodies. */
export function buildEvents(request: RequestAttributes, i: number): RequestEvent[] {
  const { verb, isResourceRequest, apiGroup, apiVersion, namespace, resource, subresource, name } = request;
  if (isResourceRequest ? resource === '' : !request.path.startsWith('/')) return [];
  const path = request.path.split('/').map(encodeURIComponent).join('/');
  const withoutEmpty = (fields: JsonObject) =>
    Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== ''));
  const level = LEVELS[3 - (i % 3)] ?? 'Metadata';
  const annotations = {
    ...(i % 2 && { 'authorization.k8s.io/decision': 'allow' }),
    ...(level !== 'Metadata' && { 'patch.webhook.admission.k8s.io/round_0_index_0': '{}' }),
  };
  const event = {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level,
    auditID: `${i}`,
    stage: STAGES[Math.trunc(i / 3) % STAGES.length],
    requestURI: `${path}?timeout=5s`,
    verb,
    user: request.user ? { username: request.user, groups: request.groups } : {},
    ...(isResourceRequest && {
      objectRef: withoutEmpty({ resource, namespace, name, apiGroup, apiVersion, subresource }),
    }),
    ...(level !== 'Metadata' && { requestObject: object }),
    ...(level === 'RequestResponse' && { responseObject: BODIES[i % BODIES.length] }),
    ...(Object.keys(annotations).length > 0 && { annotations }),
  };
  // A new object's name comes from the body, so rules cannot match it. An empty username is treated as no user.
  const isNameOfBody = verb === 'create' && subresource === '';
  const seen = {
    ...request,
    user: request.user === '' ? null : request.user,
    name: isNameOfBody ? '' : name,
  };
  return [{ request: seen, line: JSON.stringify(event) }];
}

/** Returns the expected output line for a decision, or null if the event is dropped. Lines are serialized with JSON.stringify. */
export function computeExpectedLine(line: string, decision: Decision, hasLists: boolean): string | null {
  const event = JSON.parse(line) as Record<string, unknown>;
  if (decision.level === 'None' || decision.omitStages.includes(String(event.stage))) return null;
  const levels: readonly unknown[] = LEVELS;
  const level = Math.min(levels.indexOf(event.level), levels.indexOf(decision.level));
  event.level = LEVELS[level];
  if (level < 3) delete event.responseObject;
  if (level < 2) {
    delete event.requestObject;
    const annotations = Object.entries(event.annotations ?? {}).filter(
      ([key]) => !key.startsWith('patch.webhook.'),
    );
    if (annotations.length > 0) event.annotations = Object.fromEntries(annotations);
    else delete event.annotations;
  }
  if (decision.omitManagedFields) {
    if (event.verb !== 'patch') event.requestObject = withoutManagedFields(event.requestObject, hasLists);
    event.responseObject = withoutManagedFields(event.responseObject, hasLists);
  }
  return JSON.stringify(event);
}

function withoutManagedFields(body: unknown, hasLists: boolean): unknown {
  if (!isObject(body)) return body;
  const { metadata, items, rows } = body;
  const list = (values: unknown) =>
    Array.isArray(values) && hasLists ? values.map((value) => withoutManagedFields(value, hasLists)) : values;
  return {
    ...body,
    metadata: isObject(metadata) ? { ...metadata, managedFields: undefined } : metadata,
    items: list(items),
    rows: list(rows),
    ...('object' in body && { object: withoutManagedFields(body.object, hasLists) }),
  };
}
