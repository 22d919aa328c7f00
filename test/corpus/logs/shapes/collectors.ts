import { dockerPieces } from './containers.ts';
import type { Files, Lines, Shape } from '../shape.ts';
import {
  toAsciiJson,
  cutBytes,
  flatten,
  goJson,
  joinLines,
  jsonLines,
  readMilliseconds,
  parse,
  toPlainJson,
  readTime,
  toAscii,
  type Json,
} from '../text.ts';

/** Audit events as forwarded by log collectors. */

const FLUENT_BIT = 'https://docs.fluentbit.io/manual/data-pipeline';
const FILE_EXPORTER =
  'https://github.com/open-telemetry/opentelemetry-collector-contrib/tree/main/exporter/fileexporter';

const BEAT: Json = {
  '@metadata': { beat: 'filebeat', type: '_doc', version: '8.15.0' },
  agent: { type: 'filebeat', version: '8.15.0', name: 'cp-0', id: '5ca1ab1e-1111-4222-8333-944444444444' },
  ecs: { version: '8.0.0' },
  host: { name: 'cp-0', ip: ['192.0.2.7'] },
  input: { type: 'filestream' },
  log: { offset: 12345, file: { path: '/var/log/kubernetes/audit/audit.log' } },
};

/** Escapes non-ASCII characters in the records, as Fluent Bit does. */
function fluentBit(records: readonly unknown[]): string {
  return toAscii(jsonLines(records));
}

function fluentBitFile(records: readonly unknown[]): Files {
  const lines = records.map((record) => `kube.audit: [1795510800.126456789, ${JSON.stringify(record)}]`);
  return { 'kube.audit': toAscii(joinLines(lines)) };
}

/** Converts a value to an OpenTelemetry AnyValue, which is tagged with its type. */
function anyValue(value: unknown): Json {
  if (typeof value === 'string') return { stringValue: value };
  if (typeof value === 'number') return { intValue: String(value) };
  if (typeof value === 'boolean') return { boolValue: value };
  if (Array.isArray(value)) return { arrayValue: { values: value.map(anyValue) } };
  return { kvlistValue: { values: keyValues(value as Json) } };
}

export function keyValues(object: Json): Json[] {
  return Object.entries(object).map(([key, value]) => ({ key, value: anyValue(value) }));
}

function otlp(line: string, body: Json, attributes: Json): Json {
  const timeUnixNano = `${readMilliseconds(line)}000000`;
  const record = {
    timeUnixNano,
    observedTimeUnixNano: timeUnixNano,
    body,
    attributes: keyValues(attributes),
  };
  return { resourceLogs: [{ resource: {}, scopeLogs: [{ scope: {}, logRecords: [record] }] }] };
}

/** Elastic's pipeline removes the metadata from the bodies and the dots from annotation keys. */
function elasticAgent(line: string): Json {
  return JSON.parse(line, (name, value: unknown) => {
    if (name === 'annotations')
      return Object.fromEntries(
        Object.entries(value as Json).map(([field, text]) => [field.replaceAll('.', '_'), text]),
      );
    if ((name !== 'requestObject' && name !== 'responseObject') || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value as Json).filter(([field]) => field !== 'metadata'));
  }) as Json;
}

/** A widely copied filter converts bodies to strings, and writes "none" if there is no body. */
function withBodiesAsText(line: string): Json {
  const { requestObject, responseObject, ...event } = parse(line);
  const text = (body: unknown): string => (body === undefined ? 'none' : JSON.stringify(body));
  return {
    ...event,
    responseObject: text(responseObject),
    requestObject: text(requestObject),
    host: 'cp-0',
    origin: 'kubernetes-api-audit',
  };
}

/** OpenShift's log collector adds its own fields alongside the event's fields. */
function viaq(line: string): Json {
  return {
    '@timestamp': readTime(line),
    hostname: 'cp-0',
    k8s_audit_level: parse(line).level,
    log_source: 'kubeAPI',
    log_type: 'audit',
    openshift: { cluster_id: '5ca1ab1e-1111-4222-8333-944444444444', sequence: 1795510800126456 },
  };
}

function json(name: string, records: (lines: Lines) => readonly unknown[]): Shape['files'] {
  return (lines) => ({ [name]: jsonLines(records(lines)) });
}

const FLUENT: readonly Shape[] = [
  {
    name: 'Fluent Bit: the line in "log"',
    source:
      'https://github.com/DaoCloud/DaoCloud-docs/blob/main/docs/en/docs/insight/quickstart/install/big-log-and-trace.md',
    proof: 'seen',
    files: (lines) => ({
      'audit.json': fluentBit(
        lines.map((log) => ({ '@timestamp': readMilliseconds(log) / 1000, cluster_name: 'harbour', log })),
      ),
    }),
  },
  {
    name: 'Fluent Bit: a container log without multiline.parser, each piece a record',
    source: `${FLUENT_BIT}/parsers/multiline-parsing`,
    proof: 'derived',
    files: (lines) => ({
      'apiserver.json': fluentBit(
        lines.flatMap((line) => {
          const pieces = dockerPieces(line).map((piece) => piece.replace(/\n$/, ''));
          return pieces.map((log, i) => ({
            date: readMilliseconds(line) / 1000,
            stream: 'stdout',
            logtag: i < pieces.length - 1 ? 'P' : 'F',
            log,
          }));
        }),
      ),
    }),
    holds: (lines) => lines.map((line) => dockerPieces(line).join('').trimEnd()),
    loses: 'a character at a cut',
  },
  {
    name: 'Fluent Bit: Merge_Log puts the fields beside its own',
    source: `${FLUENT_BIT}/filters/kubernetes`,
    proof: 'derived',
    files: (lines) => ({
      'audit.json': fluentBit(
        lines.map((line) => ({
          date: readMilliseconds(line) / 1000,
          stream: 'stdout',
          _p: 'F',
          ...parse(line),
          kubernetes: { pod_name: 'kube-apiserver-cp-0', namespace_name: 'kube-system' },
        })),
      ),
    }),
    spelling: toAsciiJson,
  },
  {
    name: 'Fluent Bit: stdout in its own format, which escapes nothing',
    source: `${FLUENT_BIT}/outputs/standard-output`,
    proof: 'derived',
    files: (lines) => ({
      'fluent-bit.log': joinLines([
        '[2026/11/24 09:00:00] [ info] [output:stdout:stdout.0] worker #0 started',
        ...lines.map((log, i) => `[${i}] kube.audit: [[1795510800.126456789, {}], {"log"=>"${log}"}]`),
      ]),
    }),
  },
  {
    name: 'Fluent Bit: a file, with the line in "log"',
    source: `${FLUENT_BIT}/outputs/file`,
    proof: 'derived',
    files: (lines) => fluentBitFile(lines.map((log) => ({ log }))),
  },
  {
    name: 'Fluent Bit: a file, with parsed fields',
    source: `${FLUENT_BIT}/outputs/file`,
    proof: 'derived',
    files: (lines) => fluentBitFile(lines.map(parse)),
    spelling: toAsciiJson,
  },
  {
    name: 'Fluentd: a file',
    source: 'https://docs.fluentd.org/formatter/out_file',
    proof: 'derived',
    files: (lines) => ({
      'audit.20261124.log': joinLines(
        lines.map((line) => `2026-11-24T09:00:00+00:00\tkube.audit\t${toPlainJson(line)}`),
      ),
    }),
    spelling: toPlainJson,
  },
  {
    name: 'Fluentd: stdout',
    source: 'https://docs.fluentd.org/output/stdout',
    proof: 'derived',
    files: (lines) => ({
      'fluentd.log': joinLines(
        lines.map((line) => `2026-11-24 09:00:00.126456789 +0000 kube.audit: ${toPlainJson(line)}`),
      ),
    }),
    spelling: toPlainJson,
  },
  {
    name: 'Fluentd: bodies as text, and "none" where there is none',
    source: 'https://github.com/uken/fluent-plugin-elasticsearch/blob/master/README.Troubleshooting.md',
    proof: 'derived',
    files: json('audit.json', (lines) => lines.map(withBodiesAsText)),
    spelling: toPlainJson,
  },
];

const ELASTIC: readonly Shape[] = [
  {
    name: 'Filebeat: the line in "message"',
    source: 'https://www.elastic.co/guide/en/beats/filebeat/current/file-output.html',
    proof: 'derived',
    files: json('filebeat.ndjson', (lines) =>
      lines.map((message) => ({ '@timestamp': readTime(message), ...BEAT, message })),
    ),
  },
  {
    name: 'Filebeat: json.keys_under_root puts the fields beside its own',
    source: 'https://www.elastic.co/guide/en/beats/filebeat/current/filebeat-input-log.html',
    proof: 'derived',
    files: json('filebeat.ndjson', (lines) =>
      lines.map((line) => ({ '@timestamp': readTime(line), ...BEAT, ...parse(line) })),
    ),
    spelling: toPlainJson,
  },
  {
    name: 'Filebeat: a Docker log read as plain text, JSON within JSON',
    source: 'https://www.elastic.co/guide/en/beats/filebeat/current/filebeat-input-container.html',
    proof: 'derived',
    files: json('filebeat.ndjson', (lines) =>
      lines
        .filter((line) => line.length < 16 * 1024)
        .map((line) => ({ ...BEAT, message: JSON.stringify({ log: `${line}\n`, stream: 'stdout' }) })),
    ),
    holds: (lines) => lines.filter((line) => line.length < 16 * 1024),
  },
  {
    name: 'Elastic Agent: the event in "kubernetes.audit"',
    source:
      'https://github.com/elastic/integrations/blob/main/packages/kubernetes/data_stream/audit_logs/sample_event.json',
    proof: 'seen',
    files: json('elastic.ndjson', (lines) =>
      lines.map((line) => ({
        '@timestamp': readTime(line),
        ...BEAT,
        event: { dataset: 'kubernetes.audit_logs', kind: 'event', action: parse(line).verb },
        user: { name: (parse(line).user as Json).username },
        kubernetes: { audit: elasticAgent(line) },
      })),
    ),
    holds: (lines) => lines.map((line) => goJson(elasticAgent(line))),
    loses: 'the metadata of bodies',
    spelling: toPlainJson,
  },
  {
    name: 'Logstash: the event in "event", from the webhook',
    source: 'https://v1-18.docs.kubernetes.io/docs/tasks/debug-application-cluster/audit/',
    proof: 'derived',
    files: json('audit', (lines) => lines.map((line) => ({ event: parse(line) }))),
    spelling: toPlainJson,
  },
  {
    name: 'Logstash: the fields, and the line once more in "event.original"',
    source: 'https://www.elastic.co/guide/en/logstash/current/ecs-ls.html',
    proof: 'derived',
    files: json('logstash.json', (lines) =>
      lines.map((line) => ({
        ...parse(line),
        event: { original: line },
        '@timestamp': readTime(line),
        '@version': '1',
        host: { name: 'cp-0' },
      })),
    ),
    spelling: toPlainJson,
  },
];

const OTHERS: readonly Shape[] = [
  {
    name: 'Vector: the line in "message"',
    source: 'https://vector.dev/docs/reference/configuration/sources/file/',
    proof: 'derived',
    files: json('vector.json', (lines) =>
      lines.map((message) => ({
        file: '/var/log/kubernetes/audit/audit.log',
        host: 'cp-0',
        message,
        source_type: 'file',
        timestamp: readTime(message),
      })),
    ),
  },
  {
    name: 'OpenShift: ClusterLogForwarder',
    source:
      'https://github.com/openshift/cluster-logging-operator/blob/master/internal/generator/vector/filter/openshift/viaq/v1/normalize.go',
    proof: 'derived',
    files: json('audit.json', (lines) => lines.map((line) => ({ ...viaq(line), ...parse(line) }))),
    spelling: toPlainJson,
  },
  {
    name: 'OpenShift: ClusterLogForwarder up to 5.8, which overwrites "level"',
    source:
      'https://github.com/openshift/cluster-logging-operator/blob/master/test/helpers/types/types_test.go',
    proof: 'seen',
    files: json('audit.json', (lines) =>
      lines.map((line) => ({ ...viaq(line), ...parse(line), level: 'default', tag: '.k8s-audit.log' })),
    ),
    spelling: toPlainJson,
  },
  {
    name: 'OpenTelemetry: the line as text, and copies of its fields',
    source: 'https://github.com/k0rdent/kof/blob/main/charts/kof-collectors/values.yaml',
    proof: 'derived',
    files: json('otel.json', (lines) =>
      lines.map((line) => otlp(line, anyValue(line), flatten(parse(line), 'audit', 'by index'))),
    ),
  },
  {
    name: 'OpenTelemetry: the event as keys and values',
    source: FILE_EXPORTER,
    proof: 'derived',
    files: json('otel.json', (lines) =>
      lines.map((line) => otlp(line, anyValue(parse(line)), { 'log.file.name': 'audit.log' })),
    ),
    spelling: toPlainJson,
  },
  {
    name: 'rsyslog: lines are cut after 8 KiB',
    source: 'https://www.rsyslog.com/doc/rainerscript/global.html',
    proof: 'derived',
    files: (lines) => ({
      syslog: Buffer.concat(
        lines.flatMap((line) => [
          Buffer.from('2026-11-24T09:00:00.126456+00:00 cp-0 k8s-audit: '),
          cutBytes(line, 8000)[0]!,
          Buffer.from('\n'),
        ]),
      ),
    }),
    damaged: [7],
  },
];

export const COLLECTORS: readonly Shape[] = [...FLUENT, ...ELASTIC, ...OTHERS];
