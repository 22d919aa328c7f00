import { isUtf8 } from 'node:buffer';
import { gzipSync } from 'node:zlib';
import { dockerPieces } from './containers.ts';
import type { Lines, Shape } from '../shape.ts';
import {
  cutBytes,
  cutCharacters,
  goQuote,
  joinLines,
  jsonLines,
  KLOG,
  toAscii,
  withKlog,
  withRareCharacters,
  type Json,
} from '../text.ts';

/** Logs on control plane nodes: kube-apiserver's log file, the k0s log that wraps it, and the journal. */

const JOURNALCTL = 'https://github.com/systemd/systemd/blob/main/src/shared/logs-show.c';

/** k0s logs each line from kube-apiserver in chunks of 16 KiB. */
function k0sLines(line: string, stream = 'stdout'): string[] {
  const pieces = cutCharacters(line, 16 * 1024);
  return pieces.map((piece, i) => {
    const chunk = pieces.length > 1 ? ` chunk=${i + 1}` : '';
    return `time="2026-11-24 09:00:00" level=info msg=${goQuote(piece)}${chunk} component=kube-apiserver stream=${stream}`;
  });
}

function k0sLog(lines: Lines): string[] {
  const etcd = '{"level":"info","msg":"ready to serve client requests"}';
  return withKlog(
    lines.map((line) => k0sLines(line)),
    (message) => [
      ...k0sLines(message, 'stderr'),
      `time="2026-11-24 09:00:00" level=info msg=${goQuote(etcd)} component=etcd stream=stderr`,
    ],
  ).flat();
}

/** Interleaves the chunks of events from two replicas that log concurrently. */
function interleave(lines: Lines): string[] {
  const [first, second] = [lines.slice(0, 4), lines.slice(4)].map((part, pod) =>
    part.flatMap((line) => k0sLines(line)).map((line) => `[pod/kmc-child-${pod}/controller] ${line}`),
  ) as [string[], string[]];
  const long = second.findIndex((line) => line.endsWith(' chunk=2 component=kube-apiserver stream=stdout'));
  return [...second.slice(0, long), ...first, ...second.slice(long)];
}

/** journald splits a line into entries of 48 KiB, even in the middle of a character. */
function journalEntries(line: string): { message: Buffer; isCut: boolean }[] {
  const pieces = cutBytes(line, 48 * 1024);
  return pieces.map((message, i) => ({ message, isCut: i < pieces.length - 1 }));
}

function isPrintable(message: Buffer): boolean {
  return isUtf8(message) && !message.includes(0x7f);
}

function journalJson(lines: Lines, isAll: boolean): string {
  const entries = withKlog(lines, (message) => message).flatMap(journalEntries);
  return jsonLines(
    entries.map(({ message, isCut }): Json => {
      const text = isPrintable(message) ? message.toString() : [...message];
      return {
        __REALTIME_TIMESTAMP: '1795510800126456',
        _SYSTEMD_UNIT: 'k3s.service',
        SYSLOG_IDENTIFIER: 'k3s',
        ...(isCut ? { _LINE_BREAK: 'line-max' } : {}),
        MESSAGE: isAll || message.length + 'MESSAGE='.length < 4096 ? text : null,
      };
    }),
  );
}

/** In the journal export format, a non-printable field has an eight-byte length instead of an equals sign. */
function journalExport(lines: Lines): Buffer {
  return Buffer.concat(
    lines.flatMap(journalEntries).flatMap(({ message, isCut }) => {
      const length = Buffer.alloc(8);
      length.writeBigUInt64LE(BigInt(message.length));
      const head = `__REALTIME_TIMESTAMP=1795510800126456\n_SYSTEMD_UNIT=k3s.service\n${isCut ? '_LINE_BREAK=line-max\n' : ''}`;
      return isPrintable(message)
        ? [Buffer.from(`${head}MESSAGE=`), message, Buffer.from('\n\n')]
        : [Buffer.from(`${head}MESSAGE\n`), length, message, Buffer.from('\n\n')];
    }),
  );
}

function journalShort(lines: Lines): string {
  const entries = withKlog(lines, (message) => message).flatMap(journalEntries);
  return joinLines(
    entries.map(({ message }) => {
      const text = isPrintable(message)
        ? message.toString()
        : `[${(message.length / 1024).toFixed(1)}K blob data]`;
      return `Nov 24 09:00:00 cp-0 k3s[812]: ${text}`;
    }),
  );
}

export const NODES: readonly Shape[] = [
  {
    name: 'the file of --audit-log-path',
    source:
      'https://github.com/openshift/openshift-docs/blob/main/modules/nodes-nodes-audit-log-basic-viewing.adoc',
    proof: 'seen',
    files: (lines) => ({ 'audit.log': joinLines(lines) }),
  },
  {
    name: 'rotated files, the old ones compressed',
    source: 'https://kubernetes.io/docs/reference/command-line-tools-reference/kube-apiserver/',
    proof: 'derived',
    files: (lines) => ({
      'audit-2026-11-24T09-05-00.000.log.gz': gzipSync(joinLines(lines.slice(0, 4))),
      'audit.log': joinLines(lines.slice(4)),
    }),
  },
  {
    name: 'k0s: kubectl logs of a hosted control plane',
    source: 'https://github.com/k0sproject/k0s/blob/main/internal/pkg/log/writer.go',
    proof: 'derived',
    files: (lines) => ({ 'kmc-child-0.log': joinLines(k0sLog(lines)) }),
  },
  {
    name: 'k0s: two replicas of a hosted control plane, followed at once',
    source: 'https://github.com/k0sproject/k0s/blob/main/internal/pkg/log/writer.go',
    proof: 'derived',
    files: (lines) => ({ 'kmc-child.log': joinLines(interleave(lines)) }),
  },
  {
    name: 'k0s: characters that Go escapes and JSON does not',
    source: 'https://pkg.go.dev/strconv#Quote',
    proof: 'derived',
    files: (lines) => ({ 'kmc-child-0.log': joinLines(k0sLog(withRareCharacters(lines))) }),
    holds: withRareCharacters,
  },
  {
    name: 'k0s: in Docker, which splits the pieces again',
    source: 'https://github.com/moby/moby/blob/master/daemon/logger/copier.go',
    proof: 'derived',
    files: (lines) => ({
      '5ca1ab1e-json.log': jsonLines(
        k0sLog(lines.map(toAscii))
          .flatMap(dockerPieces)
          .map((log) => ({ log, stream: 'stdout' })),
      ),
    }),
    // Docker corrupts any multi-byte character that it splits.
    holds: (lines) => lines.map(toAscii),
  },
  {
    name: 'k0s: journalctl -u k0scontroller',
    source: 'https://docs.k0sproject.io/stable/troubleshooting/troubleshooting/',
    proof: 'derived',
    files: (lines) => ({
      'k0scontroller.log': joinLines(k0sLog(lines).map((line) => `Nov 24 09:00:00 cp-0 k0s[812]: ${line}`)),
    }),
  },
  {
    name: 'k3s: journalctl',
    source: JOURNALCTL,
    proof: 'derived',
    files: (lines) => ({ 'k3s.log': journalShort(lines) }),
    damaged: [7],
  },
  {
    name: 'k3s: journalctl --output json: long messages are null',
    source: 'https://github.com/systemd/systemd/issues/24186',
    proof: 'derived',
    files: (lines) => ({ 'k3s.json': journalJson(lines, false) }),
    damaged: [7],
  },
  {
    name: 'k3s: journalctl --output json --all: some messages are lists of bytes',
    source: JOURNALCTL,
    proof: 'derived',
    files: (lines) => ({ 'k3s.json': journalJson(withRareCharacters(lines), true) }),
    holds: withRareCharacters,
    damaged: [7],
  },
  {
    name: 'k3s: journalctl --output export',
    source: 'https://systemd.io/JOURNAL_EXPORT_FORMATS/',
    proof: 'derived',
    files: (lines) => ({ 'k3s.export': journalExport(lines) }),
    damaged: [7],
  },
  {
    name: 'OpenShift: oc adm node-logs --role=master',
    source: 'https://github.com/openshift/oc/blob/main/pkg/cli/admin/node/logs.go',
    proof: 'derived',
    files: (lines) => ({ 'audit.log': joinLines(lines.map((line, i) => `cp-${i % 3} ${line}`)) }),
  },
  {
    name: 'OpenShift: must-gather',
    source: 'https://github.com/openshift/must-gather/blob/main/collection-scripts/gather_audit_logs',
    proof: 'derived',
    files: (lines) => {
      const folder = 'must-gather.local.5ca1ab1e/quay-io-openshift-must-gather';
      const logs = `${folder}/audit_logs/kube-apiserver`;
      return {
        [`${folder}/audit_logs/kube-apiserver.audit_logs_listing`]: 'cp-0 audit.log\ncp-1 audit.log\n',
        [`${logs}/cp-0-audit-2026-11-24T09-05-00.000.log.gz`]: gzipSync(joinLines(lines.slice(0, 3))),
        [`${logs}/cp-0-audit.log.gz`]: gzipSync(joinLines(lines.slice(3, 6))),
        [`${logs}/cp-0-termination.log.gz`]: gzipSync(joinLines(KLOG)),
        [`${logs}/cp-1-audit.log.gz`]: gzipSync(joinLines(lines.slice(6))),
        [`${folder}/cluster-scoped-resources/core/nodes/cp-0.yaml`]: 'apiVersion: v1\nkind: Node\n',
      };
    },
  },
  {
    name: 'Talos: talosctl logs',
    source: 'https://github.com/siderolabs/talos/blob/main/cmd/talosctl/cmd/talos/logs.go',
    proof: 'derived',
    files: (lines) => ({
      'talos.log': joinLines(withKlog(lines, (text) => text).map((line) => `192.0.2.7: ${line}`)),
    }),
  },
  {
    name: 'syslog, as QRadar takes it',
    source: 'https://www.ibm.com/docs/en/dsm?topic=auditing-kubernetes-sample-event-message',
    proof: 'seen',
    files: (lines) => ({
      'syslog.log': joinLines(
        lines.map((line) => `<133>Nov 24 09:00:00 cp-0.example.com k8s-audit: ${line}`),
      ),
    }),
  },
];
