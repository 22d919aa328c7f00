import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

export interface RunningProcess {
  pid: number;
  uid: number;
  args: string;
}

/** Lists all processes. Minimal Linux systems have no `ps`, and macOS has no /proc. */
export function listProcesses(): RunningProcess[] {
  if (process.platform === 'linux')
    return readdirSync('/proc').map(Number).filter(Number.isInteger).flatMap(readProcess);
  const table = execFileSync('/bin/ps', ['-eo', 'pid=,uid=,args='], { encoding: 'utf8', maxBuffer: 1 << 24 });
  return [...table.matchAll(/^ *(\d+) +(\d+) (.*)$/gm)].map(([, pid, uid, args = '']) => ({
    pid: Number(pid),
    uid: Number(uid),
    args,
  }));
}

function readProcess(pid: number): RunningProcess[] {
  try {
    const uid = Number(/^Uid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
    return [{ pid, uid, args: readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ') }];
  } catch {
    // The process has exited.
    return [];
  }
}
