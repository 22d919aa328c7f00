import { getString, type JsonObject } from '../../api/json.ts';
import { compileRule, type RequestAttributes } from '../../policy/evaluate.ts';
import { findResource, resolveKind } from '../../policy/resource-name.ts';
import { inferSubresource } from '../../policy/suggest-verbs.ts';
import type { GroupResources } from '../../policy/types.ts';
import { classifyRequester } from '../simulate/model/actors.ts';
import { isDeletion, isEviction } from '../simulate/model/security-relevant.ts';
import { isFailure } from '../simulate/model/failures.ts';
import type { RecordedEvent } from '../simulate/model/recorded-event.ts';

/** The selectors of the `filter` command, named after their flags. An event must match every selector, but only one value per list. */
export interface Selectors {
  user?: string[];
  verb?: string[];
  resource?: string[];
  namespace?: string[];
  name?: string[];
  /** The inclusive time range, in Unix milliseconds. */
  since?: number;
  until?: number;
  people?: boolean;
  failed?: boolean;
}

/** An event with additional fields that are useful in an investigation. Audit rules cannot match on these fields. */
export interface LoggedRequest extends RecordedEvent {
  /** The arrival time, which all stages of a request share. NaN if unknown. */
  receivedMs: number;
  /** The object's name. For a create request, the name appears only in `objectRef`. */
  name: string;
}

export function readRequest(fields: JsonObject, event: RecordedEvent): LoggedRequest {
  const receivedMs = Date.parse(
    getString(fields, 'requestReceivedTimestamp') ?? getString(fields, 'timestamp') ?? '',
  );
  return {
    ...event,
    receivedMs: Number.isNaN(receivedMs) ? event.writtenMs : receivedMs,
    name: event.request.name || (getString(fields, 'objectRef', 'name') ?? ''),
  };
}

/** Compiles selectors into a predicate. Users, verbs, resources, namespaces and names match as they do in audit rules. */
export function compileSelectors(selectors: Selectors): (event: LoggedRequest) => boolean {
  const { user = [], verb = [], resource, namespace = [], name, since, until, people, failed } = selectors;
  const level = 'Metadata';
  // Commas separate usernames but can also appear in an LDAP name, so try both interpretations.
  const users = user.flatMap((text) => [text, ...text.split(',').map((part) => part.trim())]);
  const matchesUser = compileRule({ level, users });
  const matchesAction = compileRule({
    level,
    verbs: verb,
    namespaces: namespace,
    resources: resource?.map(resolveResource) ?? [],
  });
  const matchesName = compileRule({
    level,
    resources: name === undefined ? [] : [{ group: '*', resources: ['*'], resourceNames: name }],
  });
  return (event) => {
    const { request, receivedMs } = event;
    // The log does not list the objects that a deletecollection request removes, so any object of that resource may be affected.
    const mayIncludeName = request.verb === 'deletecollection' && resource !== undefined;
    return (
      (since === undefined || receivedMs >= since) &&
      (until === undefined || receivedMs <= until) &&
      (failed !== true || isFailure(event.status)) &&
      (people !== true || classifyRequester(event) === 'person') &&
      listActions(request).some(matchesAction) &&
      (mayIncludeName || matchesName({ ...request, name: event.name })) &&
      [request.user, event.impersonatedUser, event.person].some((user) =>
        matchesUser({ ...request, user: user ?? null }),
      )
    );
  };
}

/** Returns a list that contains the request. For a deletecollection or an eviction, the equivalent `delete` request is added. */
function listActions(request: RequestAttributes): RequestAttributes[] {
  if (!isDeletion(request)) return [request];
  const deletion = { ...request, verb: 'delete' };
  return [request, deletion, ...(isEviction(request) ? [{ ...deletion, subresource: '' }] : [])];
}

/** Resolves a resource as kubectl does. A name without a group matches every group. */
function resolveResource(text: string): GroupResources {
  const word = inferSubresource(text) ?? text.toLowerCase();
  const { resource, subresource, group, isKnown } = findResource(word);
  // Without discovery data, accept both the plural name and the kind of a custom resource.
  const names = isKnown || resource === '*' ? [resource] : [resource, resolveKind('', resource).resource];
  return {
    group: word.includes('.') ? group.replace(/^v\d+(?:(?:alpha|beta)\d+)?\./, '') : '*',
    resources: names.map((name) => (subresource === '' ? name : `${name}/${subresource}`)),
  };
}
