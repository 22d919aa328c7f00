import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { probe, readCredentials } from '../node/probe.ts';
import { NODE_ADDRESS } from './management.ts';

export const COLLECTOR_URL = new URL(`http://${NODE_ADDRESS}:8880`);
const INTERVAL_MS = 500;

/** An audit webhook that rejects the stage RequestReceived. */
export class Collector {
  readonly #uris = new Set<string>();
  readonly #server = createServer((request, response) => {
    json(request).then(
      (body) => {
        const { items } = body as { items: { requestURI: string; stage: string }[] };
        for (const { requestURI } of items) this.#uris.add(requestURI);
        response.writeHead(items.some(({ stage }) => stage === 'RequestReceived') ? 400 : 200).end();
      },
      () => response.destroy(),
    );
  });

  async listen(): Promise<void> {
    await once(this.#server.listen(Number(COLLECTOR_URL.port), NODE_ADDRESS), 'listening');
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }

  /** Sends distinct requests to a cluster until `change` ends, and counts the answered ones whose event never arrives. */
  async countLosses(
    kubeconfig: string,
    change: Promise<unknown>,
  ): Promise<{ answered: number; lost: number; outageSeconds: number }> {
    const credentials = readCredentials(kubeconfig);
    const requests: Promise<string | undefined>[] = [];
    const timer = setInterval(() => {
      const path = `/api/v1/namespaces/default?request=${randomUUID()}`;
      requests.push(probe({ ...credentials, path }).then((isOk) => (isOk ? path : undefined)));
    }, INTERVAL_MS);
    await change.finally(() => clearInterval(timer));
    const answered = (await Promise.all(requests)).filter((path) => path !== undefined);
    await sleep(5000); // The last batch is sent after one second.
    return {
      answered: answered.length,
      lost: answered.filter((path) => !this.#uris.has(path)).length,
      outageSeconds: ((requests.length - answered.length) * INTERVAL_MS) / 1000,
    };
  }
}
