import { readFile } from 'node:fs/promises';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Daemon } from './daemon.ts';

/** Each probe costs both sides a TLS handshake, and the API server logs each failed check. */
const POLL_MS = 250;
const LOG_LINES = 20;

interface Readiness {
  url: string;
  token?: string;
  caFile?: string;
  timeoutMs: number;
  log: string;
}

/**
 * Resolves when the URL returns 200. Rejects with the tail of the log if the process exits or the timeout expires. The process is dead in
 * both cases.
 */
export async function waitUntilReady(daemon: Daemon, name: string, probe: Readiness): Promise<void> {
  const deadline = performance.now() + probe.timeoutMs;
  while (daemon.isRunning()) {
    if (await isResponding(probe)) return;
    if (performance.now() > deadline) {
      await daemon.stop('SIGKILL');
      const seconds = String(probe.timeoutMs / 1000);
      throw new Error(
        `${name} is not ready after ${seconds} s; its log ends:\n${await readLogTail(probe.log)}`,
      );
    }
    await sleep(POLL_MS);
  }
  throw new Error(`${name} ended while starting; its log ends:\n${await readLogTail(probe.log)}`);
}

async function isResponding({ url, token, caFile }: Readiness): Promise<boolean> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  try {
    const ca = caFile === undefined ? {} : { ca: await readFile(caFile) };
    const request = url.startsWith('https:') ? httpsRequest : httpRequest;
    return await new Promise((resolve, reject) => {
      const signal = AbortSignal.timeout(2000);
      request(url, { headers, agent: false, signal, ...ca }, (response) => {
        response.resume();
        resolve(response.statusCode === 200);
      })
        .on('error', reject)
        .end();
    });
  } catch {
    return false;
  }
}

async function readLogTail(path: string): Promise<string> {
  const text = await readFile(path, 'utf8').catch(() => '(no log)');
  return text.trimEnd().split('\n').slice(-LOG_LINES).join('\n');
}
