import type { ServerResponse } from 'node:http';
import { dig } from '../json.ts';
import type { Snapshot } from './faults.ts';
import { buildCollectionKey, type ProxiedRequest } from './request.ts';
import type { Forwarded, UpstreamServer } from './upstream.ts';
import { endsInitialEvents, readEvent } from './watch-relay.ts';

/** Reads collections again with the same requests and credentials that a client used before. */
export class SnapshotTaker {
  readonly #upstream: UpstreamServer;
  readonly #watchLists = new Map<string, Forwarded>();

  constructor(upstream: UpstreamServer) {
    this.#upstream = upstream;
  }

  /** Stores the request with which a collection was read. */
  record(request: ProxiedRequest, forwarded: Forwarded): void {
    this.#watchLists.set(buildCollectionKey(request), forwarded);
  }

  /** Returns the current content of all collections that were read so far. Leaves out those that the server does not serve. */
  async take(): Promise<Snapshot> {
    const collections = new Map<string, readonly string[]>();
    for (const [collection, forwarded] of this.#watchLists) {
      const lines = await this.#read(forwarded);
      if (lines !== undefined) collections.set(collection, lines);
    }
    return collections;
  }

  async #read(forwarded: Forwarded): Promise<string[] | undefined> {
    const { answer, abandon } = await this.#upstream.send(forwarded);
    try {
      if (answer.statusCode !== 200) return undefined;
      const lines: string[] = [];
      let rest = '';
      answer.setEncoding('utf8');
      for await (const chunk of answer) {
        const parts = (rest + String(chunk)).split('\n');
        rest = parts.pop() ?? '';
        for (const line of parts) {
          lines.push(line);
          if (endsInitialEvents(line)) return lines;
        }
      }
      return undefined;
    } finally {
      abandon();
    }
  }
}

/**
 * Serves a list or WatchList from a snapshot. A WatchList stream stays open and silent.
 * @returns false if the request is not a list, or the snapshot does not have its collection
 */
export function serveSnapshot(
  request: ProxiedRequest,
  snapshot: Snapshot,
  response: ServerResponse,
): boolean {
  const lines = snapshot.get(buildCollectionKey(request));
  if (lines === undefined || !(request.isList || request.isWatchList)) return false;
  request.status = 200;
  response.writeHead(200, { 'content-type': 'application/json' });
  if (request.isWatchList) {
    response.write(`${lines.join('\n')}\n`);
    return true;
  }
  const objects = lines.map((line) => readEvent(line).object);
  const bookmark = objects.pop();
  const metadata = { resourceVersion: dig(bookmark, 'metadata', 'resourceVersion') };
  response.end(JSON.stringify({ kind: 'List', apiVersion: 'v1', metadata, items: objects }));
  return true;
}
