import { spawn } from 'node:child_process';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { generateLargeClusterLog } from './cluster/large-cluster.ts';
import { POLICY } from './run.ts';

/** The target for a cluster with 15,000 namespaces. 1 MB is 1,000,000 bytes. */
export const MAX_MEGABYTES = 600;
const BLOCK_BYTES = 1024 * 1024;

/** Prints the peak memory in KiB. On Linux, `maxRSS` would include the peak of the parent before the fork. */
export const PRINT_PEAK = `data:text/javascript,${encodeURIComponent(`
  import { existsSync, readFileSync } from 'node:fs';
  const status = '/proc/self/status';
  process.on('exit', () => process.stderr.write(String(
    existsSync(status) ? /VmHWM:\\s+(\\d+)/.exec(readFileSync(status, 'utf8'))[1] : process.resourceUsage().maxRSS)));`)}`;

export interface LargeClusterRun {
  /** The number of lines in the log. */
  events: number;
  output: string;
  peakMegabytes: number;
}

/** Pipes a large cluster's log into `simulate` with one policy, in a separate process. */
export async function simulateLargeCluster(program: string, namespaces: number): Promise<LargeClusterRun> {
  const child = spawn(process.execPath, ['--import', PRINT_PEAK, program, 'simulate', '-f', POLICY, '-']);
  let events = 0;
  function* generateBlocks(): Generator<string> {
    let block = '';
    for (const line of generateLargeClusterLog(namespaces)) {
      events++;
      block += `${line}\n`;
      if (block.length < BLOCK_BYTES) continue;
      yield block;
      block = '';
    }
    yield block;
  }
  const [output, peak] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    pipeline(Readable.from(generateBlocks()), child.stdin),
  ]);
  if (!/^\d+$/.test(peak)) throw new Error(`simulate failed: ${peak}`);
  return { events, output, peakMegabytes: (Number(peak) * 1024) / 1e6 };
}

export async function reportMemory(program: string): Promise<string> {
  const { events, peakMegabytes } = await simulateLargeCluster(program, 15_000);
  return `15,000 namespaces, ${events} events: peak memory ${Math.round(peakMegabytes)} MB, target ${MAX_MEGABYTES} MB\n`;
}
