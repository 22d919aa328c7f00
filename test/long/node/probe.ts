import { request, type RequestOptions } from 'node:https';
import { parse } from 'yaml';
import { dig } from '../../support/json.ts';

const TIMEOUT_MS = 3000;

/** Returns whether a request on a new connection succeeds in time. */
export function probe(options: RequestOptions, body?: string): Promise<boolean> {
  return new Promise((resolve) => {
    request({ ...options, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) =>
      resolve(response.resume().statusCode! < 300),
    )
      .on('error', () => resolve(false))
      .end(body);
  });
}

/** Returns the server and the client certificate from the text of a kubeconfig. */
export function readCredentials(text: string): RequestOptions {
  const kubeconfig: unknown = parse(text);
  const read = (list: string, key: string): string => String(dig(kubeconfig, `${list}s`, 0, list, key));
  const { hostname, port } = new URL(read('cluster', 'server'));
  return {
    hostname,
    port,
    ca: atob(read('cluster', 'certificate-authority-data')),
    cert: atob(read('user', 'client-certificate-data')),
    key: atob(read('user', 'client-key-data')),
  };
}
