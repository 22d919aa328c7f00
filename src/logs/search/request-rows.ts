import { getString, type JsonObject } from '../../api/json.ts';
import { NO_USER_LABEL } from '../../analysis/request-space/describe.ts';
import { joinResource } from '../../policy/kubernetes-api.ts';
import { copyString, cutString } from '../../text/escape.ts';
import { formatTime } from '../../text/format.ts';
import { formatActor } from '../simulate/model/actors.ts';
import { SeenEvents } from '../simulate/count/duplicates.ts';
import { isEviction } from '../simulate/model/security-relevant.ts';
import { identifyEvent, readAddresses } from '../simulate/count/read-event.ts';
import type { EventHash } from '../simulate/model/recorded-event.ts';
import type { LoggedRequest } from './selectors.ts';

export const COLUMNS = ['TIME', 'USER', 'SOURCE', 'CODE', 'VERB', 'OBJECT'];

export const MAX_PENDING_REQUESTS = 10_000;
const MAX_NAME_LENGTH = 400;

/**
 * Converts events to one row per request, using bounded memory. The cells are not escaped.
 *
 * A row is emitted at the first stage that has a response, so an exec or a watch appears when it starts. Later stages are skipped. A
 * RequestReceived event has neither the status code nor the impersonated user, so its row is held back until a response replaces it, the
 * log ends, or too many requests are pending.
 */
export class RequestRows {
  readonly #shown = new SeenEvents();
  readonly #pending = new Map<string, [EventHash, row: string[]]>();
  readonly #ready: string[][] = [];

  add(fields: JsonObject, event: LoggedRequest): void {
    const row = formatRow(fields, event);
    const identity = identifyRequest(fields, event);
    if (identity === undefined) {
      this.#ready.push(row);
      return;
    }
    const key = `${identity.high}/${identity.low}`;
    this.#pending.set(key, [identity, row.map(copyString)]);
    if (event.stage !== 'RequestReceived') this.#release(key);
    else if (this.#pending.size > MAX_PENDING_REQUESTS)
      this.#release(this.#pending.keys().next().value ?? key);
  }

  /** Flushes the rows of requests that are still waiting for a response when the log ends. */
  end(): void {
    for (const key of this.#pending.keys()) this.#release(key);
  }

  /** Returns the rows that have become ready since the last call. */
  take(): string[][] {
    return this.#ready.splice(0);
  }

  #release(key: string): void {
    const pending = this.#pending.get(key);
    this.#pending.delete(key);
    if (pending !== undefined && this.#shown.add(pending[0]) === undefined) this.#ready.push(pending[1]);
  }
}

/** Identifies a request by hashing the fields that all its stages share. The audit ID is not enough, as a client can reuse it. */
function identifyRequest(fields: JsonObject, { request }: LoggedRequest): EventHash | undefined {
  const auditID = getString(fields, 'auditID');
  if (auditID === undefined) return undefined;
  const text = JSON.stringify([auditID, request.user, request.verb, request.path]);
  return identifyEvent({ high: 1, low: 1 }, text, getString(fields, 'requestReceivedTimestamp') ?? '');
}

function formatRow(fields: JsonObject, event: LoggedRequest): string[] {
  const { request, receivedMs, status, impersonatedUser, person } = event;
  return [
    Number.isNaN(receivedMs) ? '-' : formatTime(receivedMs, 'seconds').replace(' UTC', ''),
    formatActor({
      who: shorten(request.user ?? NO_USER_LABEL),
      impersonatedUser: impersonatedUser && shorten(impersonatedUser),
      person: person && shorten(person),
    }),
    readAddresses(fields).map(shorten).join(' via ') || '-',
    status === 0 ? '-' : String(status),
    isEviction(request) ? 'delete' : shorten(request.verb),
    shorten(formatObject(event)) + (event.isDryRun ? ' (dry run)' : ''),
  ];
}

/** Formats the target of a request, for example `deployments.apps/scale prod/web`, `pods in prod` or `/healthz`. */
function formatObject({ request, name }: LoggedRequest): string {
  const { apiGroup, resource, subresource, namespace } = request;
  if (!request.isResourceRequest) return request.path;
  const qualified = apiGroup === '' ? resource : `${resource}.${apiGroup}`;
  const type = joinResource({ resource: qualified, subresource });
  // kube-apiserver reports a Namespace object as being in its own namespace.
  if (namespace === '' || type.startsWith('namespaces/') || type === 'namespaces')
    return `${type} ${name}`.trimEnd();
  return name === '' ? `${type} in ${namespace}` : `${type} ${namespace}/${name}`;
}

function shorten(text: string): string {
  return text.length > MAX_NAME_LENGTH ? `${cutString(text, MAX_NAME_LENGTH)}…` : text;
}
