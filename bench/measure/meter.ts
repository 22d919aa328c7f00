import { setTimeout as sleep } from 'node:timers/promises';
import type { Api } from '../../test/support/api.ts';
import type { ControlPlane } from '../../test/control-plane/start.ts';
import { readRequestCounts, type RequestCount, diffRequestCounts } from './api-metrics.ts';
import { readCpuSeconds, readMachineCpuSeconds } from './usage.ts';

/** The CPU seconds used by each process during a measurement window. */
export interface CpuUse {
  apiserver: number;
  etcd: number;
  /** CPU seconds of the measured client: the operator's process or the floor's thread. */
  client: number;
  /** CPU seconds of all other processes except the bench itself. These disturb the measurement. */
  others: number;
}

/** A period in which the bench observes the API server, etcd and the machine from outside. */
export interface Window {
  /** Returns the elapsed time in seconds. */
  seconds(): number;
  /** Returns the CPU time since the start of the period. For a thread, the caller passes the time that it has measured itself. */
  cpu(client: { pid: number } | { threadSeconds: number }): Promise<CpuUse>;
  /** Returns the requests of all clients since the start of the period. */
  requests(): Promise<RequestCount[]>;
}

/** Returns the API server's current request counts. Scraping costs the server CPU time, so call this outside measured periods. */
export async function scrapeRequestCounts(api: Api): Promise<RequestCount[]> {
  const { status, body } = await api.raw('GET', '/metrics', { headers: { accept: 'text/plain' } });
  if (status !== 200 || typeof body !== 'string') throw new Error(`GET /metrics: ${status}`);
  return readRequestCounts(body);
}

export async function openWindow(api: Api, controlPlane: ControlPlane): Promise<Window> {
  const countsBefore = await scrapeRequestCounts(api);
  const readUsage = async () => {
    const { apiserver, etcd } = controlPlane.pids();
    if (apiserver === undefined) throw new Error('the API server has stopped');
    const [machine, api, store, bench] = await Promise.all([
      readMachineCpuSeconds(),
      readCpuSeconds(apiserver),
      readCpuSeconds(etcd),
      readCpuSeconds(process.pid),
    ]);
    return { machine, apiserver: api, etcd: store, bench };
  };
  const before = await readUsage();
  const start = performance.now();
  return {
    seconds: () => (performance.now() - start) / 1000,
    async cpu(client) {
      const after = await readUsage();
      const apiserver = after.apiserver - before.apiserver;
      const etcd = after.etcd - before.etcd;
      // The floor client's thread runs in the bench process, whereas the operator's process started within the window.
      const ofProcess = 'pid' in client ? await readCpuSeconds(client.pid) : 0;
      const known = apiserver + etcd + ofProcess + after.bench - before.bench;
      const others = Math.max(0, after.machine - before.machine - known);
      return { apiserver, etcd, client: 'pid' in client ? ofProcess : client.threadSeconds, others };
    },
    requests: async () => diffRequestCounts(countsBefore, await scrapeRequestCounts(api)),
  };
}

const IDLE_SHARE = 0.15;
const IDLE_TIMEOUT_MS = 20_000;

/**
 * Resolves when the API server has used little CPU for a second, or after 20 seconds. After seeding and lists, its
 * garbage collection would disturb the measurement.
 */
export async function waitForIdleApiServer(controlPlane: ControlPlane, signal: AbortSignal): Promise<void> {
  const start = performance.now();
  const readCpu = async (): Promise<number> => {
    const { apiserver } = controlPlane.pids();
    return apiserver === undefined ? 0 : await readCpuSeconds(apiserver);
  };
  for (let before = await readCpu(); performance.now() - start < IDLE_TIMEOUT_MS;) {
    await sleep(1000, undefined, { signal });
    const now = await readCpu();
    if (now - before < IDLE_SHARE) return;
    before = now;
  }
}

const QUIET_CORES = 0.15;
const QUIET_SECONDS = 10;

/**
 * Resolves when other processes have used little CPU for ten seconds, or when the timeout expires.
 * @param timeoutMinutes the maximum wait, or 0 to skip waiting
 * @returns whether the machine is quiet
 */
export async function waitForQuietMachine(
  controlPlane: ControlPlane,
  timeoutMinutes: number,
  signal: AbortSignal,
): Promise<boolean> {
  const deadline = performance.now() + timeoutMinutes * 60_000;
  let quietSeconds = 0;
  let before = await readOtherCpuSeconds(controlPlane);
  while (quietSeconds < QUIET_SECONDS && performance.now() < deadline) {
    await sleep(1000, undefined, { signal });
    const now = await readOtherCpuSeconds(controlPlane);
    quietSeconds = now - before < QUIET_CORES ? quietSeconds + 1 : 0;
    before = now;
  }
  return quietSeconds >= QUIET_SECONDS;
}

/** Returns the CPU seconds used so far by everything except the control plane and the bench. */
async function readOtherCpuSeconds(controlPlane: ControlPlane): Promise<number> {
  const { apiserver, etcd } = controlPlane.pids();
  const own = [etcd, process.pid, ...(apiserver === undefined ? [] : [apiserver])];
  const [machine, ...used] = await Promise.all([readMachineCpuSeconds(), ...own.map(readCpuSeconds)]);
  return machine - used.reduce((sum, seconds) => sum + seconds, 0);
}
