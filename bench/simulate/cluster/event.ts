import { explainMissingBody } from '../../../src/analysis/recorded-bodies.ts';
import { getRequestKind, listRecordedStages } from '../../../src/analysis/recorded-stages.ts';
import { parseRequest } from '../../../src/policy/request-path.ts';
import type { RequestAttributes } from '../../../src/policy/evaluate.ts';
import { buildBodies } from './bodies.ts';
import { deriveUuid, type Client } from './clients.ts';

export interface Request {
  id: string;
  client: Client;
  method: string;
  uri: string;
  status: number;
  /** The name in the body of a POST. */
  name: string;
  resourceVersion: string;
  startMs: number;
  endMs: number;
}

/** A line of the log, and the time at which it is written. */
export interface Line {
  atMs: number;
  text: string;
}

/**
 * Returns a request's events as kube-apiserver 1.36 writes them.
 * @param hasBodies whether they are recorded with `examples/recording/bodies.yaml` rather than `metadata.yaml`
 */
export function buildLogLines(request: Request, hasBodies: boolean): Line[] {
  const { client, method, uri, startMs, endMs } = request;
  const { username = null, groups = [] } = client.user;
  const attributes = { ...parseRequest(method, uri), user: username, groups };
  const level = hasBodies ? 'RequestResponse' : 'Metadata';
  const omitStages = hasBodies ? ['Panic'] : ['RequestReceived', 'Panic'];
  const recorded = listRecordedStages(
    { rule: 0, level, omitStages, omitManagedFields: false },
    getRequestKind(attributes),
  );
  return recorded.map((stage) => {
    const isReceived = stage === 'RequestReceived';
    const atMs = stage === 'ResponseComplete' ? endMs : Math.min(endMs, startMs + (isReceived ? 0.1 : 3));
    const event = {
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level,
      auditID: request.id,
      stage,
      requestURI: uri,
      verb: attributes.verb,
      user: client.user,
      sourceIPs: [client.ip],
      userAgent: client.agent,
      objectRef: buildObjectRef(attributes, isReceived ? undefined : request),
      ...(isReceived ? {} : buildResponse(request, attributes, hasBodies)),
      requestReceivedTimestamp: formatTimestamp(startMs),
      stageTimestamp: formatTimestamp(atMs),
      annotations: isReceived || username === null ? undefined : buildAnnotations(request, attributes),
    };
    return { atMs, text: toGoJson(event) };
  });
}

/** Builds the event's objectRef. kube-apiserver combines details from the URI and the body. */
function buildObjectRef(attributes: RequestAttributes, body: Request | undefined): object | undefined {
  const { isResourceRequest, verb, path, resource, namespace, name, apiGroup, apiVersion, subresource } =
    attributes;
  if (!isResourceRequest) return undefined;
  const updated = verb === 'update' ? body : undefined;
  return withoutEmpty({
    resource,
    namespace,
    name: name === '' ? body?.name : name,
    uid: updated && deriveUuid(path),
    apiGroup,
    apiVersion,
    resourceVersion: updated?.resourceVersion,
    subresource,
  });
}

function withoutEmpty(object: Readonly<Record<string, string | undefined>>): object {
  return Object.fromEntries(Object.entries(object).filter(([, text]) => text !== ''));
}

function buildResponse({ status }: Request, attributes: RequestAttributes, hasBodies: boolean): object {
  const isBinding = attributes.subresource === 'binding';
  const outcome =
    status >= 400 ? buildFailureStatus(attributes, status) : isBinding ? { status: 'Success' } : {};
  const responseStatus = { metadata: {}, ...outcome, code: status };
  if (!hasBodies) return { responseStatus };
  if (status >= 400)
    return { responseStatus, responseObject: { kind: 'Status', apiVersion: 'v1', ...responseStatus } };
  return { responseStatus, ...(explainMissingBody(attributes) === undefined && buildBodies(attributes)) };
}

function buildFailureStatus(
  { user, verb, apiGroup, resource, namespace, name }: RequestAttributes,
  status: number,
): object {
  if (status === 401) return { status: 'Failure', message: 'Unauthorized', reason: 'Unauthorized' };
  const what = [resource, apiGroup].filter(Boolean).join('.') + (name === '' ? '' : ` "${name}"`);
  const scope = namespace === '' ? 'at the cluster scope' : `in the namespace "${namespace}"`;
  const may = `User "${user ?? ''}" cannot ${verb} resource "${resource}" in API group "${apiGroup}" ${scope}`;
  return {
    status: 'Failure',
    message: status === 403 ? `${what} is forbidden: ${may}` : `${what} not found`,
    reason: status === 403 ? 'Forbidden' : 'NotFound',
    details: withoutEmpty({ name, group: apiGroup, kind: resource }),
  };
}

function buildAnnotations(
  { id, client, status }: Request,
  { verb, resource, subresource }: RequestAttributes,
): object {
  const created = verb === 'create' ? `${resource}/${subresource}` : '';
  return {
    ...(created === 'serviceaccounts/token' && {
      'authentication.kubernetes.io/issued-credential-id': `JTI=${deriveUuid(id)}`,
    }),
    'authorization.k8s.io/decision': status === 403 ? 'forbid' : 'allow',
    'authorization.k8s.io/reason': status === 403 ? '' : client.reason,
    ...(created === 'pods/' && { 'pod-security.kubernetes.io/enforce-policy': 'privileged:latest' }),
  };
}

function formatTimestamp(ms: number): string {
  const micros = String(Math.floor((ms % 1) * 1000)).padStart(3, '0');
  return new Date(ms).toISOString().replace('Z', `${micros}Z`);
}

/** Returns JSON as Go writes it. Go escapes three more characters than JavaScript. */
function toGoJson(value: object): string {
  return JSON.stringify(value).replace(/[&<>]/g, (one) => `\\u00${one.charCodeAt(0).toString(16)}`);
}
