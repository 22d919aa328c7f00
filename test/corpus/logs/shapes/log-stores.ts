import { getString } from '../../../../src/api/json.ts';
import { gzipSync } from 'node:zlib';
import type { Lines, Shape } from '../shape.ts';
import {
  csv,
  flatten,
  goJson,
  joinLines,
  jsonLines,
  readMilliseconds,
  parse,
  toPlainJson,
  readTime,
  type Json,
} from '../text.ts';

/** Audit events as queried or exported from log stores. */

const GRAFANA =
  'https://github.com/grafana/grafana/blob/main/public/app/features/inspector/utils/download.ts';
const LOGCLI = 'https://grafana.com/docs/loki/latest/query/logcli/';
const HIT: Json = { _index: 'audit-2026.11.24', _id: 'Xk3', _score: 1 };

function document(line: string): Json {
  return { '@timestamp': readTime(line), ...parse(line) };
}

function readNanoseconds(line: string): string {
  return `${readMilliseconds(line)}000000`;
}

function queryRange(lines: Lines): string {
  const result = [{ stream: { job: 'audit' }, values: lines.map((line) => [readNanoseconds(line), line]) }];
  return JSON.stringify({ status: 'success', data: { resultType: 'streams', result, stats: {} } });
}

/** VictoriaLogs flattens objects into dotted keys and stores lists as strings. */
function toFields(line: string): Json {
  const fields = Object.entries(parse(line)).map(([name, value]) => flatten(value, name, 'as text'));
  return Object.assign({}, ...fields) as Json;
}

/** Loki's `| json` parser joins keys with underscores and skips lists. */
export function toLabels(line: string): Json {
  const labels = Object.entries(toFields(line)).filter(([, text]) => !String(text).startsWith('['));
  return Object.fromEntries(labels.map(([name, text]) => [name.replace(/\W/g, '_'), text]));
}

/** The `fields` search option returns a list of values for each path. */
function kibanaFields(value: unknown, path: string): [string, unknown[]][] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [[path, [value].flat()]];
  return Object.entries(value).flatMap(([name, one]) => kibanaFields(one, `${path}.${name}`));
}

function unflatten(flat: Readonly<Record<string, string>>): Json {
  const root: Json = {};
  for (const [path, text] of Object.entries(flat)) {
    const parts = path.split('.');
    const last = parts.pop() ?? '';
    const parent = parts.reduce<Json>((object, part) => (object[part] ??= {}) as Json, root);
    parent[last] = text;
  }
  return root;
}

/**
 * Mimics k0rdent's audit-logs-exporter, which drops "_msg" and expands every dotted key into nested objects. Lists become objects with
 * numeric keys, and annotation keys are split at their dots.
 */
function toExportedLine(line: string): string {
  const unused = { action: { outcome: '', verb: '' }, actor: { id: '', type: '' }, schema_version: '' };
  const event = unflatten(flatten(parse(line), 'audit', 'by index'));
  return goJson({ ...unused, ...event, log_type: 'k8s_audit', tenant: 'PLATFORM', time: readTime(line) });
}

const GRAFANA_AND_LOKI: readonly Shape[] = [
  {
    name: 'Loki: logcli',
    source: LOGCLI,
    proof: 'derived',
    files: (lines) => ({
      'loki.log': joinLines(lines.map((line) => `2026-11-24T09:00:00Z {job="audit", node="cp-0"} ${line}`)),
    }),
  },
  {
    name: 'Loki: logcli --output=jsonl',
    source: LOGCLI,
    proof: 'derived',
    files: (lines) => ({
      'loki.jsonl': joinLines(
        lines.map((line) => goJson({ labels: { job: 'audit' }, line, timestamp: readTime(line) })),
      ),
    }),
  },
  {
    name: 'Loki: the answer of query_range',
    source: 'https://grafana.com/docs/loki/latest/reference/loki-http-api/',
    proof: 'derived',
    files: (lines) => ({ 'loki.json': queryRange(lines) }),
  },
  {
    name: 'Loki: the answer of query_range after "| json", with the fields as labels',
    source: 'https://grafana.com/docs/loki/latest/query/log_queries/',
    proof: 'derived',
    files: (lines) => {
      const result = lines.map((line) => ({
        stream: toLabels(line),
        values: [[readNanoseconds(line), line]],
      }));
      return { 'loki.json': JSON.stringify({ status: 'success', data: { resultType: 'streams', result } }) };
    },
  },
  {
    name: 'Loki: only the labels of "| json"',
    source: 'https://grafana.com/docs/loki/latest/query/log_queries/',
    proof: 'derived',
    files: (lines) => ({ 'labels.jsonl': jsonLines(lines.map(toLabels)) }),
    loses: 'lists, such as the groups of the user',
    names: [/user_username.*original line/],
  },
  {
    name: 'Loki: records of Fluent Bit as lines, JSON within JSON',
    source: 'https://docs.fluentbit.io/manual/data-pipeline/outputs/loki',
    proof: 'derived',
    files: (lines) => ({
      'loki.json': queryRange(
        lines.map((log) => JSON.stringify({ stream: 'stdout', log, time: readTime(log) })),
      ),
    }),
  },
  {
    name: 'Grafana: logs downloaded as text',
    source: GRAFANA,
    proof: 'derived',
    files: (lines) => ({
      'Explore-logs-2026-11-24 10_00_00.txt': `Common labels: {"job":"audit"}\nTotal bytes processed: "71.2 kB"\n\n\n${joinLines(
        lines.map((line) => `${readMilliseconds(line)}\t2026-11-24T09:00:00.126Z\t${line}`),
      )}`,
    }),
  },
  {
    name: 'Grafana: logs downloaded as JSON',
    source: GRAFANA,
    proof: 'derived',
    files: (lines) => ({
      'Explore-logs-2026-11-24 10_00_00.json': JSON.stringify(
        lines.map((line) => ({
          line,
          timestamp: readNanoseconds(line),
          date: '2026-11-24T09:00:00.126Z',
          fields: { job: 'audit', verb: parse(line).verb },
        })),
      ),
    }),
  },
  {
    name: 'Grafana: logs downloaded as CSV',
    source: GRAFANA,
    proof: 'derived',
    files: (lines) => ({
      'Explore-logs-2026-11-24 10_00_00.csv': `\ufeff${csv(
        ['Date', 'Time', 'Line', 'tsNs', 'id'],
        lines.map((line, i) => [
          '2026-11-24T09:00:00.126Z',
          `${readMilliseconds(line)}`,
          line,
          readNanoseconds(line),
          `id_${i}`,
        ]),
      )}`,
    }),
  },
  {
    name: 'Grafana: the data of a query with "| json" as CSV, with the labels in one column',
    source: GRAFANA,
    proof: 'derived',
    files: (lines) => ({
      'Explore-data.csv': csv(
        ['labels', 'Time', 'Line', 'tsNs'],
        lines.map((line) => [JSON.stringify(toLabels(line)), readTime(line), line, readNanoseconds(line)]),
      ).replaceAll('\n', '\r\n'),
    }),
  },
  {
    name: 'Grafana: logs of a query with "| json" as CSV, with a column for each label',
    source: GRAFANA,
    proof: 'derived',
    files: (lines) => {
      const labels = ['auditID', 'userAgent', 'user_username', 'verb'];
      const toCells = (line: string) => labels.map((name) => getString(toLabels(line), name) ?? '');
      const rows = lines.map((line) => [readTime(line), line, ...toCells(line)]);
      return { 'Explore-logs.csv': `\ufeff${csv(['Time', 'Line', ...labels], rows)}` };
    },
  },
  {
    name: 'Grafana: the data frame of a query with "| json"',
    source: 'https://grafana.com/developers/dataplane/logs',
    proof: 'derived',
    files: (lines) => {
      const schema = { fields: ['labels', 'Time', 'Line', 'tsNs'].map((name) => ({ name })) };
      const values = [lines.map(toLabels), lines.map(readMilliseconds), lines, lines.map(readNanoseconds)];
      return { 'query.json': JSON.stringify({ results: { A: { frames: [{ schema, data: { values } }] } } }) };
    },
  },
  {
    name: 'Grafana: the data frames of two queries, with the values in their fields',
    source: 'https://grafana.com/developers/dataplane/logs',
    proof: 'derived',
    files: (lines) => {
      const toFrames = (some: Lines) => ({
        frames: [
          {
            fields: [
              { name: 'labels', values: some.map(toLabels) },
              { name: 'body', values: some },
            ],
          },
        ],
      });
      const results = { A: toFrames(lines.slice(0, 2)), B: toFrames(lines.slice(2)) };
      return { 'query.json': JSON.stringify({ results }) };
    },
  },
  {
    name: 'Grafana: a data frame as CSV with semicolons',
    source: GRAFANA,
    proof: 'derived',
    files: (lines) => {
      const cell = (text: string) => `"${text.replaceAll('"', '""')}"`;
      const rows = lines.map((line) => [JSON.stringify(toLabels(line)), 'api', line].map(cell).join(';'));
      return { 'Explore-data.csv': joinLines(['labels;service.name;body', ...rows]) };
    },
  },
];

const VICTORIA_LOGS: readonly Shape[] = [
  {
    name: 'VictoriaLogs: the line in "_msg", and copies of its fields',
    source: 'https://github.com/k0rdent/kof/issues/980',
    proof: 'seen',
    files: (lines) => ({
      'query.jsonl': jsonLines(
        lines.map((line) => ({
          _time: readTime(line),
          _stream_id: '0000000000000000ec75',
          _stream: '{}',
          _msg: line,
          ...flatten(parse(line), 'audit', 'by index'),
          log_type: 'k8s_audit',
        })),
      ),
    }),
  },
  {
    name: 'VictoriaLogs: only the fields, flattened to text',
    source: 'https://docs.victoriametrics.com/victorialogs/keyconcepts/#data-model',
    proof: 'derived',
    files: (lines) => ({
      'query.jsonl': jsonLines(
        lines.map((line) => ({
          _time: readTime(line),
          _stream: '{}',
          _msg: 'missing _msg field',
          ...toFields(line),
        })),
      ),
    }),
    loses: 'types and empty objects',
    hasSizes: false,
    names: [/_msg|flatten|VictoriaLogs/i],
  },
  {
    name: 'k0rdent: what audit-logs-exporter puts into a bucket',
    source: 'https://github.com/k0rdent/kof/blob/main/kof-operator/internal/audit/vlogs.go',
    proof: 'derived',
    files: (lines) => {
      const folder = 'audit/platform-audit-log/PLATFORM/2026/11/24/09';
      return {
        [`${folder}/data.jsonl.gz`]: gzipSync(joinLines(lines.map(toExportedLine))),
        [`${folder}/manifest.json`]: JSON.stringify({
          event_count: lines.length,
          stream: 'platform-audit-log',
        }),
        [`${folder}/manifest.json.sig`]: '5ca1ab1e',
      };
    },
    loses: 'types, lists, empty objects, and names with dots',
    hasSizes: false,
    names: [/_msg|flatten|exporter|VictoriaLogs/i],
  },
];

const SEARCH: readonly Shape[] = [
  {
    name: 'Elasticsearch and OpenSearch: the answer of _search',
    source: 'https://www.elastic.co/guide/en/elasticsearch/reference/current/search-your-data.html',
    proof: 'derived',
    files: (lines) => {
      const hits = lines.map((line) => ({ ...HIT, _source: document(line) }));
      const total = { value: lines.length, relation: 'eq' };
      return {
        'search.json': JSON.stringify({ took: 3, timed_out: false, hits: { total, max_score: 1, hits } }),
      };
    },
    spelling: toPlainJson,
  },
  {
    name: 'Elasticsearch and OpenSearch: elasticdump',
    source: 'https://github.com/elasticsearch-dump/elasticsearch-dump',
    proof: 'derived',
    files: (lines) => ({
      'dump.json': jsonLines(lines.map((line) => ({ ...HIT, _source: document(line) }))),
    }),
    spelling: toPlainJson,
  },
  {
    name: 'Elasticsearch and OpenSearch: a request of _bulk',
    source: 'https://www.elastic.co/guide/en/elasticsearch/reference/current/docs-bulk.html',
    proof: 'derived',
    files: (lines) => ({
      'bulk.ndjson': jsonLines(lines.flatMap((line) => [{ create: { _index: 'audit' } }, document(line)])),
    }),
    spelling: toPlainJson,
  },
  {
    name: 'Kibana: the response under Inspect, with a list for each field',
    source: 'https://www.elastic.co/guide/en/elasticsearch/reference/current/search-fields.html',
    proof: 'derived',
    files: (lines) => {
      const hits = lines.map((line) => ({
        ...HIT,
        fields: {
          'user.name': ['filebeat'],
          ...Object.fromEntries(kibanaFields(parse(line), 'kubernetes.audit')),
        },
      }));
      return { 'response.json': JSON.stringify({ took: 3, hits: { hits } }, undefined, 2) };
    },
    loses: 'empty objects, and the nesting of bodies',
    hasSizes: false,
  },
  {
    name: 'Kibana: chosen columns, saved as CSV',
    source: 'https://www.elastic.co/guide/en/kibana/current/reporting-getting-started.html',
    proof: 'derived',
    files: (lines) => ({
      'discover.csv': `"@timestamp","kubernetes.audit.verb","kubernetes.audit.requestURI"\n${joinLines(
        lines
          .map(parse)
          .map(
            ({ verb, requestURI }) => `"Nov 24, 2026 @ 09:00:01.000",${String(verb)},"${String(requestURI)}"`,
          ),
      )}`,
    }),
    loses: 'all other fields',
    names: [/\btable\b.*Inspect, Response/],
  },
  {
    name: 'Kibana: chosen columns, saved as CSV with semicolons',
    source: 'https://www.elastic.co/guide/en/kibana/current/advanced-options.html',
    proof: 'derived',
    files: (lines) => ({
      'discover.csv': joinLines([
        '@timestamp;user.username;verb',
        ...lines.map((line) => `${readTime(line)};jane;${String(parse(line).verb)}`),
      ]),
    }),
    loses: 'all other fields',
    names: [/\btable\b.*Inspect, Response/],
  },
  {
    name: 'Splunk: a search exported as JSON',
    source: 'https://docs.splunk.com/Documentation/Splunk/latest/Search/ExportdatausingRESTAPI',
    proof: 'derived',
    files: (lines) => ({
      'splunk.json': jsonLines(
        lines.map((_raw, offset) => ({
          preview: false,
          offset,
          result: { _raw, _time: readTime(_raw), host: 'cp-0', sourcetype: 'kube:apiserver-audit' },
        })),
      ),
    }),
  },
  {
    name: 'Splunk: a search exported as CSV',
    source: 'https://docs.splunk.com/Documentation/Splunk/latest/Search/Exportsearchresults',
    proof: 'derived',
    files: (lines) => ({
      'splunk.csv': csv(
        ['_time', '_raw', 'host', 'sourcetype'],
        lines.map((line) => [readTime(line), line, 'cp-0', 'kube:apiserver-audit']),
      ),
    }),
  },
  {
    name: 'Splunk: lines are cut after 10,000 bytes',
    source: 'https://github.com/splunk/splunk-connect-for-kubernetes/issues/377',
    proof: 'derived',
    files: (lines) => ({
      'splunk.json': jsonLines(
        lines.map((line) => ({ result: { _raw: line.slice(0, 10_000), host: 'cp-0' } })),
      ),
    }),
    damaged: [7],
  },
  {
    name: 'Splunk: requests of the HTTP Event Collector, one after another',
    source: 'https://docs.splunk.com/Documentation/Splunk/latest/Data/FormateventsforHTTPEventCollector',
    proof: 'derived',
    files: (lines) => ({
      'hec.json': lines
        .map((line) =>
          JSON.stringify({
            time: readMilliseconds(line) / 1000,
            sourcetype: 'kube:audit',
            event: parse(line),
          }),
        )
        .join(''),
    }),
    spelling: toPlainJson,
  },
];

export const LOG_STORES: readonly Shape[] = [...GRAFANA_AND_LOKI, ...VICTORIA_LOGS, ...SEARCH];
