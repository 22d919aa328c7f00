import { crc32, gzipSync, zstdCompressSync } from 'node:zlib';
import type { Lines, Shape } from '../shape.ts';
import {
  toAsciiJson,
  joinLines,
  jsonLines,
  parse,
  toPlainJson,
  readTime,
  toAscii,
  type Json,
} from '../text.ts';

/** Converted, compressed and truncated audit logs, webhook payloads, and files that only resemble an audit log. */

const AUDITING = 'https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/';
const JQ = 'https://jqlang.org/manual/';

function eventList(lines: Lines): string {
  return `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[${lines.join(',')}]}`;
}

/** Converts an event to the format of Kubernetes 1.8 to 1.11. */
function v1beta1(line: string): Json {
  const time = {
    metadata: { creationTimestamp: readTime(line).slice(0, 19) + 'Z' },
    timestamp: readTime(line),
  };
  return { ...parse(line), apiVersion: 'audit.k8s.io/v1beta1', ...time };
}

/** Simulates two API servers sharing a log file, where one writes in the middle of the other's line. */
function joinTornLines(lines: Lines): string {
  const [first = '', second = '', ...others] = lines;
  return joinLines([first.slice(0, 300) + second, first.slice(300), ...others]);
}

function pythonLine(line: string): string {
  const spaced = JSON.stringify(parse(line), undefined, 1).replace(/,\n */g, ', ').replace(/\n */g, '');
  return toAscii(spaced);
}

function tar(name: string, content: string): Buffer {
  const bytes = Buffer.from(content);
  const header = Buffer.alloc(512);
  const octal = (value: number, digits: number): string => `${value.toString(8).padStart(digits, '0')}\0`;
  header.write(
    `${name.padEnd(100, '\0')}${octal(0o644, 7)}${octal(0, 7)}${octal(0, 7)}${octal(bytes.length, 11)}`,
  );
  header.write(`${octal(0, 11)}${' '.repeat(8)}0${'\0'.repeat(100)}ustar\x0000`, 136);
  header.write(
    `${octal(
      header.reduce((sum, byte) => sum + byte, 0),
      6,
    )} `,
    148,
  );
  const rest = (512 - (bytes.length % 512)) % 512;
  return Buffer.concat([header, bytes, Buffer.alloc(rest + 1024)]);
}

/** Builds a zip archive with a single uncompressed file. */
function zip(name: string, content: string): Buffer {
  const [file, bytes] = [Buffer.from(name), Buffer.from(content)];
  const common = Buffer.alloc(26);
  common.writeUInt16LE(20, 0);
  common.writeUInt32LE(crc32(bytes), 10);
  common.writeUInt32LE(bytes.length, 14);
  common.writeUInt32LE(bytes.length, 18);
  common.writeUInt16LE(file.length, 22);
  const local = Buffer.concat([Buffer.from('PK\x03\x04'), common, file, bytes]);
  const central = Buffer.concat([Buffer.from('PK\x01\x02\x14\0'), common, Buffer.alloc(14), file]);
  const end = Buffer.alloc(18);
  end.writeUInt16LE(1, 4);
  end.writeUInt16LE(1, 6);
  end.writeUInt32LE(central.length, 8);
  end.writeUInt32LE(local.length, 12);
  return Buffer.concat([local, central, Buffer.from('PK\x05\x06'), end]);
}

/** The fifth event, precompressed with `xz -9e --check=crc32` and `bzip2 -9` because Node.js cannot write these formats. */
const XZ =
  '/Td6WFoAAAFpIt42AgAhARwAAAAQz1jM4AI/AWhdAD2IiWbUH0AJZ+8s4ELIE7+5MSDSncMJ2rOlzfluHPGbFo58PPBBwHU8wMfM44bWpPHsckKZ1xIElzZ2c48uetU26NtZGbKb3kqfhaOq7vMP9B+GDXRdst1+YRqGJRNI/gfIVSwHyuj+VhcJDaket8LCrB5R6aUEGscWI18nPZS3qIutlVP4BU9SZ/BXo/ubhXBODh0MMkdZ3P2IiBPpV7X7j+SyTwEHC9soHzI715h//fH7bKZN/USvJKPBLLHZLMVIh4IVmKWqRvwYg8l63nZwbZ8/b5sVeQy+3lomiNyplbTAlsaUXCR2cZdOE/hVJtiA5t/uk1XACGas1vqkDUfEzPK6AnvtCJzQIcSbtD8GQUc0UFIBs/kO371+zsjFEWwQlqwdtuBfJCzoJr+SYdNNos6wKFaFOidv00kSZZ3BGu1/enlb0Aa7Ge4AfmL4196XJ8Tyo6u6zqqcOxa8+Eye/oGgo4CuAAAooB6vAAGAA8AEAAAP/AHrPjANiwIAAAAAAVla';
const BZIP2 =
  'QlpoOTFBWSZTWS0JRcEAARlfgECQUAf/8K4gXx4+7/+6MAFsbbVhqmKbE0npNPUAeoD0QA0GmamjQaI0JqPSMmgGgBoAAANBKaRGpPR6p4k00yZNDTTT1NA0AZMiFvJE+OauGx7DDEc5kcCQUuqDqKUnFCjCQB/di4HRlaEuCHTpO4ytcgsbHQhISbap5dRlM0NKEsLc5i/akUDaUFojXo7jcYGoKTaPvsJFRcp59GyN+gvXiofA5rjG/QVknJGwpl/M8SlhshMdtwg4LVnuX2nRPC2GaSihSfYxbHXmGvDvcykMJmUFRGlV0oaGBBBf0uLmlLGGoSYJT6cDbJ1qLY1mG5gJDJKGoVMkhQRH2UlyFAt8SNjTLy2lpmxk2+FcarmrIth5jpsKWqhU8I0CpwlKxgBPmatIHdWA8jYTm+5EAccZKvDAqJtuRE1BrK62ZdRBrCM8j074zh5s8kQa2vlv1DIRiHHLNorE1FAP/LRBUJywPAMUlQ8p4Ewpo4UspihWGGWILtJBU/zWv+LuSKcKEgWhKLgg';

const CONVERTED: readonly Shape[] = [
  {
    name: 'jq: one event over many lines',
    source: JQ,
    proof: 'derived',
    files: (lines) => ({
      'audit.json': joinLines(lines.map((line) => JSON.stringify(parse(line), undefined, 2))),
    }),
    spelling: toPlainJson,
  },
  {
    name: 'jq --slurp: a list over many lines',
    source: JQ,
    proof: 'derived',
    files: (lines) => ({ 'audit.json': `${JSON.stringify(lines.map(parse), undefined, 2)}\n` }),
    spelling: toPlainJson,
  },
  {
    name: 'events that were copied out of a list, with their indentation and commas',
    source: JQ,
    proof: 'derived',
    files: (lines) => ({
      'audit.json': joinLines(JSON.stringify(lines.map(parse), undefined, 4).split('\n').slice(1, -1)),
    }),
    spelling: toPlainJson,
  },
  {
    name: 'jq --tab in an indented block of Markdown, with CRLF',
    source: 'https://spec.commonmark.org/0.31.2/#indented-code-blocks',
    proof: 'derived',
    files: (lines) => ({
      'audit.json': `\t${JSON.stringify(lines.map(parse), undefined, '\t').replaceAll('\n', '\r\n\t')}\r\n`,
    }),
    spelling: toPlainJson,
  },
  {
    name: 'jq .log without --raw-output: each line is a JSON string',
    source: JQ,
    proof: 'derived',
    files: (lines) => ({ 'audit.json': jsonLines(lines) }),
  },
  {
    name: 'Python: json.dumps, with spaces and only ASCII',
    source: 'https://docs.python.org/3/library/json.html',
    proof: 'derived',
    files: (lines) => ({ 'audit.json': joinLines(lines.map(pythonLine)) }),
    spelling: toAsciiJson,
  },
  {
    name: 'a list with one event a line',
    source: 'https://github.com/stedolan/jq/wiki/FAQ',
    proof: 'derived',
    files: (lines) => ({ 'audit.json': `[\n${lines.join(',\n')}\n]\n` }),
  },
  {
    name: 'a list that somebody made by hand, with a comma after the last event',
    source: 'https://www.rfc-editor.org/rfc/rfc8259#section-5',
    proof: 'derived',
    files: (lines) => ({ 'audit.json': `[\n${lines.join(',\n')},\n]\n` }),
  },
  {
    name: 'grep in several files, which puts their names before the lines',
    source: 'https://www.gnu.org/software/grep/manual/grep.html',
    proof: 'derived',
    files: (lines) => ({
      'found.log': joinLines(lines.map((line) => `/var/log/audit-2026-11-24T09-05-00.000.log:${line}`)),
    }),
  },
  {
    name: 'Windows: CRLF and a byte order mark',
    source: 'https://learn.microsoft.com/en-us/powershell/module/microsoft.powershell.management/set-content',
    proof: 'derived',
    files: (lines) => ({ 'audit.log': `\ufeff${lines.map((line) => `${line}\r\n`).join('')}` }),
  },
  {
    name: 'PowerShell 5: > writes UTF-16',
    source:
      'https://learn.microsoft.com/en-us/powershell/module/microsoft.powershell.core/about/about_character_encoding',
    proof: 'derived',
    files: (lines) => ({ 'audit.log': Buffer.from(`\ufeff${lines.join('\r\n')}\r\n`, 'utf16le') }),
    names: [/UTF-?16/i],
  },
];

const PACKED: readonly Shape[] = [
  {
    name: 'zstd',
    source: 'https://github.com/facebook/zstd',
    proof: 'derived',
    files: (lines) => ({ 'audit.log.zst': zstdCompressSync(joinLines(lines)) }),
  },
  {
    name: 'tar and gzip',
    source: 'https://www.gnu.org/software/tar/manual/html_node/Standard.html',
    proof: 'derived',
    files: (lines) => ({ 'logs.tar.gz': gzipSync(tar('audit.log', joinLines(lines))) }),
    names: [/\btar\b/i],
  },
  {
    name: 'zip',
    source: 'https://pkware.cachefly.net/webdocs/casestudies/APPNOTE.TXT',
    proof: 'derived',
    files: (lines) => ({ 'logs.zip': zip('audit.log', joinLines(lines)) }),
    names: [/\bzip\b/i],
  },
  {
    name: 'xz',
    source: 'https://tukaani.org/xz/xz-file-format.txt',
    proof: 'derived',
    files: () => ({ 'audit.log.xz': Buffer.from(XZ, 'base64') }),
    holds: (lines) => lines.slice(4, 5),
    names: [/\bxz\b/i],
  },
  {
    name: 'bzip2',
    source: 'https://sourceware.org/bzip2/',
    proof: 'derived',
    files: () => ({ 'audit.log.bz2': Buffer.from(BZIP2, 'base64') }),
    holds: (lines) => lines.slice(4, 5),
    names: [/\b(bz2|bzip2)\b/i],
  },
];

const DAMAGED: readonly Shape[] = [
  {
    name: 'the last line is cut',
    source: AUDITING,
    proof: 'derived',
    files: (lines) => ({ 'audit.log': joinLines(lines).slice(0, -400) }),
    damaged: [8],
  },
  {
    name: 'two API servers write to one file at once',
    source: 'https://github.com/natefinch/lumberjack#readme',
    proof: 'derived',
    files: (lines) => ({ 'audit.log': joinTornLines(lines) }),
    damaged: [0, 1],
  },
];

const WEBHOOKS: readonly Shape[] = [
  {
    name: 'webhook: an EventList',
    source: 'https://github.com/kubernetes/apiserver/blob/master/plugin/pkg/audit/webhook/webhook.go',
    proof: 'derived',
    files: (lines) => ({ 'batch.json': eventList(lines) }),
  },
  {
    name: 'webhook: an EventList a line',
    source: 'https://github.com/falcosecurity/plugins/tree/main/plugins/k8saudit',
    proof: 'derived',
    files: (lines) => ({
      'batches.jsonl': joinLines([eventList(lines.slice(0, 4)), eventList(lines.slice(4))]),
    }),
  },
  {
    name: 'Kubernetes 1.8 to 1.11: audit.k8s.io/v1beta1',
    source: 'https://github.com/kubernetes/website/pull/5300',
    proof: 'seen',
    files: (lines) => ({ 'audit.log': jsonLines(lines.map(v1beta1)) }),
    loses: 'nothing, but it has two more fields',
    hasSizes: false,
  },
];

const FOREIGN: readonly Shape[] = [
  {
    name: 'kubectl get events: what happened to objects, not who asked for it',
    source: 'https://kubernetes.io/docs/reference/kubernetes-api/cluster-resources/event-v1/',
    proof: 'derived',
    files: () => {
      const metadata = { name: 'tug.18a', namespace: 'harbour' };
      const involvedObject = { kind: 'Pod', namespace: 'harbour', name: 'tug' };
      const event = { apiVersion: 'v1', kind: 'Event', metadata, involvedObject, reason: 'Pulled' };
      const list = { apiVersion: 'v1', items: [event, event], kind: 'List', metadata: {} };
      return { 'events.json': JSON.stringify(list, undefined, 4) };
    },
    holds: () => [],
    names: [/no audit event/i],
  },
  {
    name: 'Rancher: the log of its own API is no audit log of Kubernetes',
    source: 'https://ranchermanager.docs.rancher.com/how-to-guides/advanced-user-guides/enable-api-audit-log',
    proof: 'seen',
    files: () => {
      const user = { name: 'user-x7', group: ['system:authenticated'] };
      const request = { auditID: '5ca1ab1e-1111-4222-8333-944444444444', requestURI: '/v3/projects', user };
      const old = { ...request, sourceIPs: ['::1'], verb: 'GET', stage: 'RequestReceived' };
      return { 'rancher-api-audit.log': jsonLines([old, { ...request, method: 'POST', responseCode: 201 }]) };
    },
    holds: () => [],
    names: [/Rancher|no audit event/i],
  },
  {
    name: 'Falco: alerts are no audit events',
    source: 'https://falco.org/docs/concepts/event-sources/plugins/kubernetes-audit/',
    proof: 'derived',
    files: (lines) => ({
      'falco.json': jsonLines(
        lines.map((line) => ({
          output: 'Notice Attach/Exec to pod',
          priority: 'Notice',
          rule: 'Attach/Exec Pod',
          source: 'k8s_audit',
          time: readTime(line),
          output_fields: {
            'ka.verb': parse(line).verb,
            'ka.uri': parse(line).requestURI,
            'ka.user.name': 'zoe',
          },
        })),
      ),
    }),
    holds: () => [],
    names: [/Falco|no audit event/i],
  },
];

export const FILES: readonly Shape[] = [...CONVERTED, ...PACKED, ...DAMAGED, ...WEBHOOKS, ...FOREIGN];
