import { gzipSync } from 'node:zlib';
import type { Lines, Shape } from '../shape.ts';
import { cutBytes, joinLines, jsonLines, KLOG, readTime, withKlog } from '../text.ts';

/** kube-apiserver's container log, as stored by container runtimes and printed by kubectl and other tools. */

const KUBECTL_LOGS = 'https://kubernetes.io/docs/reference/kubectl/generated/kubectl_logs/';
const POD = 'kube-system_kube-apiserver-cp-0_5ca1ab1e/kube-apiserver';

/** Splits one line of container output into CRI log lines. All but the last are marked as partial. */
function criLines(line: string, head: string, bytes: number): Buffer[] {
  const pieces = cutBytes(line, bytes);
  return pieces.map((piece, i) =>
    Buffer.concat([Buffer.from(`${head} ${i < pieces.length - 1 ? 'P' : 'F'} `), piece, Buffer.from('\n')]),
  );
}

function containerdLines(lines: Lines): Buffer[] {
  const events = lines.map((line) => criLines(line, `${readTime(line).slice(0, -1)}789Z stdout`, 16 * 1024));
  return withKlog(events, (text) =>
    criLines(text, '2026-11-24T09:00:00.100000001Z stderr', 16 * 1024),
  ).flat();
}

/** CRI-O writes output in 8 KiB chunks, so a message on stderr can appear between the chunks of an event. */
function crioLines(lines: Lines): Buffer[] {
  const time = '2026-11-24T09:00:00.100000001+00:00';
  const message = criLines(KLOG[0] ?? '', `${time} stderr`, 8192);
  return lines.flatMap((line) => {
    const [first, ...more] = criLines(line, `${time} stdout`, 8192);
    return first === undefined ? [] : [first, ...(more.length > 0 ? message : []), ...more];
  });
}

/** Docker splits lines by bytes and encodes each chunk as JSON, which corrupts any character that it splits. */
export function dockerPieces(line: string): string[] {
  return cutBytes(`${line}\n`, 16 * 1024).map((piece) => piece.toString());
}

function apiServerLog(lines: Lines): Lines {
  return withKlog(lines, (message) => message);
}

export const CONTAINERS: readonly Shape[] = [
  {
    name: 'kubectl logs',
    source: 'https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/',
    proof: 'derived',
    files: (lines) => ({ 'apiserver.log': joinLines(apiServerLog(lines)) }),
  },
  {
    name: 'kubectl logs --prefix',
    source: KUBECTL_LOGS,
    proof: 'derived',
    files: (lines) => ({
      'apiserver.log': joinLines(
        apiServerLog(lines).map((line) => `[pod/kube-apiserver-cp-0/kube-apiserver] ${line}`),
      ),
    }),
  },
  {
    name: 'kubectl logs --prefix --timestamps',
    source: KUBECTL_LOGS,
    proof: 'derived',
    files: (lines) => ({
      'apiserver.log': joinLines(
        apiServerLog(lines).map(
          (line) => `[pod/kube-apiserver-cp-0/kube-apiserver] 2026-11-24T09:00:00.126456789Z ${line}`,
        ),
      ),
    }),
  },
  {
    name: 'kubectl logs --timestamps',
    source: KUBECTL_LOGS,
    proof: 'derived',
    files: (lines) => ({
      'apiserver.log': joinLines(apiServerLog(lines).map((line) => `2026-11-24T09:00:00.126456789Z ${line}`)),
    }),
  },
  {
    name: 'stern',
    source: 'https://github.com/stern/stern#output',
    proof: 'derived',
    files: (lines) => ({
      'stern.log': joinLines(apiServerLog(lines).map((line) => `kube-apiserver-cp-0 kube-apiserver ${line}`)),
    }),
  },
  {
    name: 'stern --output json',
    source: 'https://github.com/stern/stern#output',
    proof: 'derived',
    files: (lines) => ({
      'stern.json': jsonLines(
        apiServerLog(lines).map((message) => ({
          message,
          nodeName: 'cp-0',
          namespace: 'kube-system',
          podName: 'kube-apiserver-cp-0',
          containerName: 'kube-apiserver',
        })),
      ),
    }),
  },
  {
    name: 'containerd: /var/log/pods',
    source: 'https://github.com/containerd/containerd/blob/main/internal/cri/io/logger.go',
    proof: 'derived',
    files: (lines) => ({ [`${POD}/0.log`]: Buffer.concat(containerdLines(lines)) }),
  },
  {
    name: 'containerd: a log that was rotated within an event',
    source: 'https://kubernetes.io/docs/concepts/cluster-administration/logging/#log-rotation',
    proof: 'derived',
    files: (lines) => {
      const all = containerdLines(lines);
      const cut = all.findIndex((line) => /^\S+ stdout P /.test(line.toString())) + 2;
      return {
        [`${POD}/0.log.20261124-090000.gz`]: gzipSync(Buffer.concat(all.slice(0, cut))),
        [`${POD}/0.log`]: Buffer.concat(all.slice(cut)),
      };
    },
    damaged: [7],
  },
  {
    name: 'CRI-O: /var/log/pods, with a message on stderr between the pieces of an event',
    source: 'https://github.com/containers/conmon/blob/main/src/ctr_logging.c',
    proof: 'derived',
    files: (lines) => ({ [`${POD}/0.log`]: Buffer.concat(crioLines(lines)) }),
  },
  {
    name: 'Docker: json-file',
    source: 'https://github.com/moby/moby/blob/master/daemon/logger/copier.go',
    proof: 'derived',
    files: (lines) => ({
      '5ca1ab1e-json.log': jsonLines(
        apiServerLog(lines).flatMap((line) =>
          dockerPieces(line).map((log) => ({
            log,
            stream: KLOG.includes(line) ? 'stderr' : 'stdout',
            time: '2026-11-24T09:00:00.126456789Z',
          })),
        ),
      ),
    }),
    holds: (lines) => lines.map((line) => dockerPieces(line).join('').trimEnd()),
    loses: 'a character at a cut',
  },
];
