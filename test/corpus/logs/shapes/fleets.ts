import type { Shape } from '../shape.ts';
import {
  csv,
  flatten,
  goQuote,
  joinLines,
  jsonLines,
  parse,
  readTime,
  toPlainJson,
  type Json,
} from '../text.ts';
import { keyValues } from './collectors.ts';
import { dockerPieces } from './containers.ts';
import { toLabels } from './log-stores.ts';

/** Exports that name the cluster of each event. Many also have copies of the event's fields, beside or before the cluster's name. */

export type FleetLine = readonly [cluster: string, line: string];

interface FleetExport extends Pick<Shape, 'name' | 'source' | 'spelling' | 'holds'> {
  write: (lines: readonly FleetLine[]) => string;
  /** What the format adds before the cluster's name. */
  scope?: string;
}

const LOGCLI = 'https://grafana.com/docs/loki/latest/query/logcli/';
const GRAFANA =
  'https://github.com/grafana/grafana/blob/main/public/app/features/inspector/utils/download.ts';
const FLUENT_BIT = 'https://docs.fluentbit.io/manual/data-pipeline';
const CLOUDWATCH = 'https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs';
const AZURE = 'https://learn.microsoft.com/en-us/azure/azure-monitor';
const ACCOUNT = '123456789012';

function records(toRecord: (cluster: string, line: string) => Json): FleetExport['write'] {
  return (lines) => jsonLines(lines.map((each) => toRecord(...each)));
}

function toLokiLabels(cluster: string, line: string): Json {
  return { ...toLabels(line), k8s_cluster_name: cluster };
}

function toAzureId(cluster: string): string {
  return `/subscriptions/0/resourcegroups/fleet/providers/microsoft.containerservice/managedclusters/${cluster}`;
}

function toInsightsFields(cluster: string, line: string): Record<string, string> {
  const userAgent = String(parse(line).userAgent);
  return { userAgent, '@message': line, '@log': `${ACCOUNT}:/aws/eks/${cluster}/cluster` };
}

export const FLEET_EXPORTS: readonly FleetExport[] = [
  {
    name: 'VictoriaLogs',
    source: 'https://docs.victoriametrics.com/victorialogs/keyconcepts/#data-model',
    write: records((cluster, _msg) => ({
      ...flatten(parse(_msg), 'audit', 'by index'),
      _msg,
      'k8s.cluster.name': cluster,
    })),
  },
  {
    name: 'kof, with the namespace',
    source: 'https://github.com/k0rdent/kof/blob/main/charts/kof-collectors/values.yaml',
    scope: 'team-a/',
    write: records((cluster, _msg) => ({
      _msg,
      'k8s.cluster.name': cluster,
      'k8s.cluster.namespace': 'team-a',
    })),
  },
  {
    name: 'logcli --output=jsonl',
    source: LOGCLI,
    write: records((cluster, line) => ({ labels: toLokiLabels(cluster, line), line })),
  },
  {
    name: 'logcli',
    source: LOGCLI,
    write: (lines) =>
      joinLines(
        lines.map(([cluster, line]) => {
          const labels = Object.entries(toLokiLabels(cluster, line)).map(
            ([name, text]) => `${name}=${goQuote(String(text))}`,
          );
          return `2026-11-24T09:00:00Z {${labels.join(', ')}}   ${line}`;
        }),
      ),
  },
  {
    name: "Loki's query_range",
    source: 'https://grafana.com/docs/loki/latest/reference/loki-http-api/',
    write: (lines) => {
      const result = lines.map(([cluster, line]) => ({
        stream: toLokiLabels(cluster, line),
        values: [['1', line]],
      }));
      return JSON.stringify({ data: { result } });
    },
  },
  {
    name: "Grafana's JSON",
    source: GRAFANA,
    write: (lines) =>
      JSON.stringify(lines.map(([cluster, line]) => ({ line, fields: toLokiLabels(cluster, line) }))),
  },
  {
    name: "Grafana's text",
    source: GRAFANA,
    write: (lines) =>
      joinLines(
        lines.map(
          ([cluster, line]) =>
            `Common labels: ${JSON.stringify({ cluster })}\n\n1\t${readTime(line)}\t${line}`,
        ),
      ),
  },
  {
    name: "Grafana's CSV",
    source: GRAFANA,
    write: (lines) =>
      csv(
        ['labels', 'Line'],
        lines.map(([cluster, line]) => [JSON.stringify(toLokiLabels(cluster, line)), line]),
      ),
  },
  {
    name: "Grafana's data frame",
    source: 'https://grafana.com/developers/dataplane/logs',
    write: (lines) => {
      const values = [lines.map((each) => toLokiLabels(...each)), lines.map(([, line]) => line)];
      return JSON.stringify({ schema: { fields: [{ name: 'labels' }, { name: 'Line' }] }, data: { values } });
    },
  },
  {
    name: "Fluent Bit, with Docker's pieces",
    source: `${FLUENT_BIT}/outputs/file`,
    write: (lines) =>
      jsonLines(
        lines.flatMap(([cluster, line]) =>
          dockerPieces(line).map((log) => ({ log, stream: 'stdout', cluster })),
        ),
      ),
    holds: (lines) => lines.map((line) => dockerPieces(line).join('').trimEnd()),
  },
  {
    name: "Fluent Bit's stdout",
    source: `${FLUENT_BIT}/outputs/standard-output`,
    write: (lines) =>
      joinLines(
        lines.map(
          ([cluster, log]) =>
            `[0] audit: [[1795510800.1, {}], {"log"=>"${log}", "cluster"=>"${cluster}", "node"=>"cp-0"}]`,
        ),
      ),
  },
  {
    name: 'Elasticsearch, with parsed fields',
    source: 'https://elastic.co/guide/en/ecs/8.7/ecs-orchestrator.html',
    write: records((name, line) => ({
      _source: { kubernetes: { audit: parse(line) }, orchestrator: { cluster: { name } } },
    })),
    spelling: toPlainJson,
  },
  {
    name: 'OpenShift',
    source:
      'https://github.com/openshift/cluster-logging-operator/blob/master/internal/generator/vector/filter/openshift/viaq/v1/normalize.go',
    write: records((cluster, line) => ({ ...parse(line), openshift: { cluster_id: cluster } })),
    spelling: toPlainJson,
  },
  {
    name: 'OpenTelemetry',
    source:
      'https://github.com/open-telemetry/opentelemetry-collector-contrib/tree/main/exporter/fileexporter',
    write: records((cluster, stringValue) => {
      const record = {
        attributes: keyValues(flatten(parse(stringValue), 'audit', 'by index')),
        body: { stringValue },
      };
      const resource = { attributes: keyValues({ 'k8s.cluster.name': cluster }) };
      return { resourceLogs: [{ resource, scopeLogs: [{ logRecords: [record] }] }] };
    }),
  },
  {
    name: "Splunk's JSON",
    source: 'https://docs.splunk.com/Documentation/Splunk/latest/Search/ExportdatausingRESTAPI',
    write: records((cluster, _raw) => ({ result: { _raw, 'k8s.cluster.name': cluster } })),
  },
  {
    name: "Splunk's CSV",
    source: 'https://docs.splunk.com/Documentation/Splunk/latest/Search/Exportsearchresults',
    write: (lines) =>
      csv(
        ['_raw', 'cluster_name'],
        lines.map(([cluster, line]) => [line, cluster]),
      ),
  },
  {
    name: 'a CloudWatch subscription',
    source: `${CLOUDWATCH}/SubscriptionFilters.html`,
    scope: `${ACCOUNT}/`,
    write: records((cluster, message) => ({
      owner: ACCOUNT,
      logGroup: `/aws/eks/${cluster}/cluster`,
      logEvents: [{ message }],
    })),
  },
  {
    name: 'aws logs get-query-results',
    source: `${CLOUDWATCH}/CWL_Insights-Saving-Queries.html`,
    scope: `${ACCOUNT}/`,
    write: (lines) => {
      const results = lines.map((each) =>
        Object.entries(toInsightsFields(...each)).map(([field, value]) => ({ field, value })),
      );
      return JSON.stringify({ results }, undefined, 4);
    },
  },
  {
    name: "CloudWatch Logs Insights' CSV",
    source: `${CLOUDWATCH}/CWL_Insights-Saving-Queries.html`,
    scope: `${ACCOUNT}/`,
    write: (lines) =>
      csv(
        ['userAgent', '@message', '@log'],
        lines.map((each) => Object.values(toInsightsFields(...each))),
      ),
  },
  {
    name: 'a diagnostic setting of AKS',
    source: `${AZURE}/platform/resource-logs-schema`,
    scope: 'fleet/',
    write: records((cluster, log) => ({ properties: { log }, resourceId: toAzureId(cluster).toUpperCase() })),
  },
  {
    name: 'the table AKSAudit',
    source: `${AZURE}/reference/tables/aksaudit`,
    scope: 'fleet/',
    write: records((cluster, line) => ({ ...parse(line), _ResourceId: toAzureId(cluster) })),
    spelling: toPlainJson,
  },
];

export const FLEETS: readonly Shape[] = FLEET_EXPORTS.map((format) => ({
  ...format,
  name: `with the cluster's name: ${format.name}`,
  proof: 'derived',
  files: (lines) => ({ 'export.log': format.write(lines.map((line) => ['harbour', line])) }),
}));
