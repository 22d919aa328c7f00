import { getList } from '../../src/api/json.ts';
import { type Received, sendJson, startServer } from './http-server.ts';
import type { ServerOptions } from 'node:https';

/** Receives the EventLists of kube-apiserver's webhook backend, as Falco or a log collector does. */
export interface EventReceiver {
  readonly url: URL;
  /** The requests, in order of arrival. */
  readonly received: readonly Received[];
  /** The events of all lists so far. */
  events(): unknown[];
  close(): Promise<void>;
}

/** Starts a receiver on loopback; with `tls` it speaks HTTPS. */
export async function startEventReceiver(tls?: ServerOptions): Promise<EventReceiver> {
  const server = await startServer((_, response) => {
    sendJson(response, 200, {});
  }, tls);
  return {
    url: server.url,
    received: server.received,
    events: () => server.received.flatMap(({ body }) => getList(JSON.parse(body), 'items')),
    close: () => server.close(),
  };
}
