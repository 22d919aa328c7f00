import { once } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import { forEachConcurrently } from '../in-flight.ts';
import { createBareClient } from './bare-client.ts';
import type { ColdWork, FromWorker } from './messages.ts';

/** The minimal loop of a cold start: reports `ready`, waits for `go`, sends all writes, and reports `done`. */
const { connection, clusters, inFlight: limit } = workerData as ColdWork;
const parent = parentPort!;
const post = (message: FromWorker): void => parent.postMessage(message);
const client = createBareClient(connection, limit);

const cue = once(parent, 'message');
post({ type: 'ready' });
await cue;
const before = process.threadCpuUsage();
await forEachConcurrently(clusters, limit, async (writes) => {
  for (const write of writes) await client.send(write);
});
const { user, system } = process.threadCpuUsage(before);
post({ type: 'done', cpuSeconds: (user + system) / 1e6 });
client.close();
