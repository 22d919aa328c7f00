import { gzipSync } from 'node:zlib';
import type { Lines, Shape } from '../shape.ts';
import {
  toAsciiJson,
  csv,
  joinLines,
  jsonLines,
  readMilliseconds,
  parse,
  toPlainJson,
  readTime,
  toAscii,
  type Json,
} from '../text.ts';

/** Audit events as exported by managed Kubernetes platforms. */

const AWS_LOGS = 'https://docs.aws.amazon.com/cli/latest/reference/logs';
const AWS_TAIL = 'https://github.com/aws/aws-cli/blob/develop/awscli/customizations/logs/tail.py';
const STREAM = 'kube-apiserver-audit-0123456789abcdef0123456789abcdef';

function cloudWatchEvent(message: string): Json {
  const timestamp = readMilliseconds(message);
  return { timestamp, message, ingestionTime: timestamp + 5000 };
}

function subscription(messages: Lines): string {
  return JSON.stringify({
    messageType: 'DATA_MESSAGE',
    owner: '123456789012',
    logGroup: '/aws/eks/harbour/cluster',
    logStream: STREAM,
    subscriptionFilters: ['audit'],
    logEvents: messages.map((message, i) => ({ id: `3${i}`, timestamp: readMilliseconds(message), message })),
  });
}

/** `aws … --output json` indents by four spaces and escapes non-ASCII characters. */
function awsJson(answer: Json): string {
  return `${toAscii(JSON.stringify(answer, undefined, 4))}\n`;
}

const EKS: readonly Shape[] = [
  {
    name: 'EKS: aws logs get-log-events',
    source: `${AWS_LOGS}/get-log-events.html`,
    proof: 'derived',
    files: (lines) => ({
      'events.json': awsJson({
        events: lines.map(cloudWatchEvent),
        nextForwardToken: 'f/3',
        nextBackwardToken: 'b/3',
      }),
    }),
  },
  {
    name: 'EKS: aws logs filter-log-events',
    source: `${AWS_LOGS}/filter-log-events.html`,
    proof: 'derived',
    files: (lines) => {
      const events = lines.map((line, i) => ({
        logStreamName: STREAM,
        ...cloudWatchEvent(line),
        eventId: `3${i}`,
      }));
      return { 'events.json': awsJson({ events, searchedLogStreams: [] }) };
    },
  },
  {
    name: 'EKS: aws logs … --query events[].message --output text',
    source: 'https://docs.aws.amazon.com/cli/latest/userguide/cli-usage-output-format.html',
    proof: 'derived',
    files: (lines) => ({ 'messages.txt': `${lines.join('\t')}\n` }),
  },
  {
    name: 'EKS: aws logs tail',
    source: AWS_TAIL,
    proof: 'derived',
    files: (lines) => ({
      'tail.log': joinLines(lines.map((line) => `${readTime(line).slice(0, -1)}+00:00 ${STREAM} ${line}`)),
    }),
  },
  {
    name: 'EKS: aws logs tail --format short',
    source: AWS_TAIL,
    proof: 'derived',
    files: (lines) => ({
      'tail.log': joinLines(lines.map((line) => `${readTime(line).slice(0, 19)} ${line}`)),
    }),
  },
  {
    name: 'EKS: aws logs tail --format json',
    source: AWS_TAIL,
    proof: 'derived',
    files: (lines) => ({
      'tail.log': lines
        .map((line) => `${readTime(line).slice(0, -1)}+00:00 ${STREAM} \n${awsJson(parse(line))}`)
        .join(''),
    }),
    spelling: toAsciiJson,
  },
  {
    name: 'EKS: Logs Insights, aws logs get-query-results',
    source: 'https://github.com/aws/aws-eks-best-practices/blob/main/content/upgrades/index.md',
    proof: 'seen',
    files: (lines) => {
      const results = lines.map((value) => [
        { field: '@timestamp', value: '2026-11-24 09:00:00.126' },
        { field: '@message', value },
        { field: '@ptr', value: 'CnEKNg' },
      ]);
      return { 'results.json': awsJson({ results, statistics: { recordsMatched: 9 }, status: 'Complete' }) };
    },
  },
  {
    name: 'EKS: Logs Insights, downloaded as CSV',
    source: 'https://repost.aws/knowledge-center/eks-get-control-plane-logs',
    proof: 'seen',
    files: (lines) => ({
      'logs-insights-results.csv': csv(
        ['@logStream', '@timestamp', 'verb', '@message'],
        lines.map((line) => [STREAM, '2026-11-24 09:00:00.126', String(parse(line).verb), line]),
      ),
    }),
  },
  {
    name: 'EKS: Logs Insights, downloaded as JSON',
    source: 'https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/CWL_Insights-Saving-Queries.html',
    proof: 'derived',
    files: (lines) => ({
      'logs-insights-results.json': JSON.stringify(
        lines.map((line) => ({ '@timestamp': '2026-11-24 09:00:00.126', '@message': parse(line) })),
      ),
    }),
    spelling: toPlainJson,
  },
  {
    name: 'EKS: a subscription for Lambda, compressed and as base64',
    source: 'https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/SubscriptionFilters.html',
    proof: 'derived',
    files: (lines) => ({
      'lambda-event.json': JSON.stringify({
        awslogs: { data: gzipSync(subscription(lines)).toString('base64') },
      }),
    }),
    names: [/awslogs|base64/],
  },
  {
    name: 'EKS: what Firehose writes of a subscription, objects with nothing between them',
    source: 'https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/SubscriptionFilters.html',
    proof: 'derived',
    files: (lines) => ({
      'audit-1-2026-11-24-09-00-00-5ca1ab1e': gzipSync(
        subscription(lines.slice(0, 3)) + subscription(lines.slice(3)),
      ),
    }),
  },
  {
    name: 'EKS: Firehose compresses the compressed subscription again',
    source: 'https://github.com/ministryofjustice/modernisation-platform/pull/7936',
    proof: 'derived',
    files: (lines) => ({
      'audit-1-2026-11-24-09-00-00-5ca1ab1e.gz': gzipSync(gzipSync(subscription(lines))),
    }),
    names: [/\bgzip twice\b/],
  },
  {
    name: 'EKS: an export to S3',
    source: 'https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/S3Export.html',
    proof: 'derived',
    files: (lines) => {
      const text = joinLines(lines.map((line) => `${readTime(line).slice(0, 23)}Z ${line}`));
      return {
        'exportedlogs/aws-logs-write-test': 'Permission Check Successful',
        [`exportedlogs/5ca1ab1e-1111-4222-8333-944444444444/${STREAM}/000000.gz`]: gzipSync(text),
      };
    },
  },
];

const DIAGNOSTIC_SETTINGS =
  'https://learn.microsoft.com/en-us/azure/azure-monitor/platform/resource-logs-schema';
const ELASTIC_SAMPLE =
  'https://github.com/elastic/integrations/blob/main/packages/kubernetes/data_stream/audit_logs/_dev/test/pipeline/test-kube-audit.log';
const HOUR =
  'resourceId=/SUBSCRIPTIONS/0/RESOURCEGROUPS/HARBOUR/PROVIDERS/MICROSOFT.CONTAINERSERVICE/MANAGEDCLUSTERS/HARBOUR/y=2026/m=11/d=24/h=09/m=00/PT1H.json';
const SKIPPED = 'skipped-too-big-size-object';

function azureRecord(log: string): Json {
  return {
    category: 'kube-audit',
    operationName: 'Microsoft.ContainerService/managedClusters/diagnosticLogs/Read',
    properties: { log: `${log}\n`, stream: 'stdout', pod: 'kube-apiserver-5ca1ab1e-x7' },
    resourceId:
      '/SUBSCRIPTIONS/0/RESOURCEGROUPS/HARBOUR/PROVIDERS/MICROSOFT.CONTAINERSERVICE/MANAGEDCLUSTERS/HARBOUR',
    time: readTime(log),
  };
}

/** AKS replaces a large body with a placeholder string. */
function withSkippedBodies(lines: Lines): Lines {
  return lines.map((line) => {
    const skipped = { requestObject: SKIPPED, responseObject: SKIPPED };
    return line.length < 32 * 1024 ? line : JSON.stringify({ ...parse(line), ...skipped });
  });
}

/** Returns the events as kube-apiserver writes them when it truncates large bodies itself. */
function withTruncatedBodies(lines: Lines): Lines {
  return lines.map((line) => {
    if (line.length < 32 * 1024) return line;
    const { requestObject, responseObject, annotations, ...event } = parse(line);
    const isTruncated = requestObject !== undefined || responseObject !== undefined;
    const marked = { ...(annotations as Json), 'audit.k8s.io/truncated': String(isTruncated) };
    return JSON.stringify({ ...event, annotations: marked });
  });
}

/** Builds a row of the AKSAudit table. Azure's tools print dynamic columns as strings. */
function toAksAuditRow(line: string, missing = ''): Readonly<Record<string, string>> {
  const event = parse(line);
  const text = (value: unknown): string => (value === undefined ? missing : JSON.stringify(value));
  return {
    TimeGenerated: readTime(line),
    Level: String(event.level),
    AuditId: String(event.auditID),
    Stage: String(event.stage),
    RequestUri: String(event.requestURI),
    Verb: String(event.verb),
    User: text(event.user),
    SourceIps: text(event.sourceIPs),
    UserAgent: String(event.userAgent),
    ObjectRef: text(event.objectRef),
    ResponseStatus: text(event.responseStatus),
    RequestObject: text(event.requestObject),
    ResponseObject: text(event.responseObject),
    RequestReceivedTime: String(event.requestReceivedTimestamp),
    StageReceivedTime: readTime(line),
    Annotations: text(event.annotations),
    PodName: 'kube-apiserver-5ca1ab1e-x7',
    Type: 'AKSAudit',
  };
}

const AKS_AUDIT = {
  source: 'https://learn.microsoft.com/en-us/azure/azure-monitor/reference/tables/aksaudit',
  proof: 'derived',
  loses: 'kind and apiVersion',
  hasSizes: false,
  names: [/AKSAudit|Log Analytics|column/i],
} as const;

const AKS: readonly Shape[] = [
  {
    name: 'AKS: a diagnostic setting for Event Hubs',
    source: DIAGNOSTIC_SETTINGS,
    proof: 'derived',
    files: (lines) => ({ 'hub.json': JSON.stringify({ records: lines.map(azureRecord) }) }),
  },
  {
    name: 'AKS: a diagnostic setting for a storage account',
    source: ELASTIC_SAMPLE,
    proof: 'seen',
    files: (lines) => ({ [HOUR]: jsonLines(lines.map(azureRecord)) }),
  },
  {
    name: 'AKS: a storage account, with lines that were cut after 16 KiB',
    source: 'https://github.com/Azure/AKS/issues/4635',
    proof: 'seen',
    files: (lines) => ({ [HOUR]: jsonLines(lines.map((line) => azureRecord(line.slice(0, 16 * 1024)))) }),
    damaged: [7],
  },
  {
    name: 'AKS: large bodies are skipped',
    source: 'https://learn.microsoft.com/en-us/azure/azure-monitor/reference/tables/aksaudit',
    proof: 'derived',
    files: (lines) => ({ [HOUR]: jsonLines(withSkippedBodies(lines).map(azureRecord)) }),
    holds: withTruncatedBodies,
    loses: 'large bodies, which are unknown and not 29 bytes',
    hasSizes: false,
    names: [/skipped|too.big/i],
  },
  {
    name: 'AKS: Log Analytics, az monitor log-analytics query',
    ...AKS_AUDIT,
    files: (lines) => {
      // az passes each value through Python's str(), which turns null into "None":
      // https://github.com/Azure/azure-cli-extensions/blob/main/src/log-analytics/azext_loganalytics/custom.py
      const rows = lines.map((line) => ({ TableName: 'PrimaryResult', ...toAksAuditRow(line, 'None') }));
      return { 'query.json': JSON.stringify(rows, undefined, 2) };
    },
  },
  {
    name: 'AKS: Log Analytics, a list with one row a line',
    ...AKS_AUDIT,
    files: (lines) => ({
      'query.json': `[\n${lines.map((line) => JSON.stringify(toAksAuditRow(line))).join(',\n')}\n]\n`,
    }),
  },
  {
    name: 'AKS: Log Analytics, exported as CSV',
    ...AKS_AUDIT,
    files: (lines) => {
      const rows = lines.map((line) => toAksAuditRow(line));
      return {
        'query_data.csv': csv(
          Object.keys(rows[0] ?? {}),
          rows.map((row) => Object.values(row)),
        ),
      };
    },
  },
  {
    name: 'AKS: Log Analytics, the line in the column log_s of AzureDiagnostics',
    source: 'https://github.com/MicrosoftDocs/azure-docs/issues/61961',
    proof: 'derived',
    files: (lines) => ({
      'query_data.csv': csv(
        ['TimeGenerated [UTC]', 'Category', 'log_s'],
        lines.map((line) => ['11/24/2026, 9:00:00.126 AM', 'kube-audit', `${line}\n`]),
      ),
    }),
  },
];

const OTHERS: readonly Shape[] = [
  {
    name: 'GKE: Cloud Logging has no audit events',
    source: 'https://cloud.google.com/kubernetes-engine/docs/how-to/audit-logging',
    proof: 'seen',
    files: () => {
      const entry = {
        protoPayload: {
          '@type': 'type.googleapis.com/google.cloud.audit.AuditLog',
          authenticationInfo: { principalEmail: 'zoe@harbour.example' },
          methodName: 'io.k8s.core.v1.secrets.get',
          resourceName: 'core/v1/namespaces/harbour/secrets/logbook',
          serviceName: 'k8s.io',
        },
        resource: { type: 'k8s_cluster', labels: { cluster_name: 'harbour' } },
        timestamp: '2026-11-24T09:00:00.126456Z',
        logName: 'projects/harbour/logs/cloudaudit.googleapis.com%2Fdata_access',
      };
      return { 'entries.json': JSON.stringify([entry, { ...entry, insertId: '2' }], undefined, 2) };
    },
    holds: () => [],
    loses: 'everything: Google keeps entries of its own',
    names: [/GKE|Google|Cloud Logging|protoPayload/],
  },
  {
    name: 'Alibaba Cloud: Simple Log Service has each field as text',
    source: 'https://www.alibabacloud.com/help/en/cs/user-guide/kube-apiserver-audit-logs',
    proof: 'derived',
    files: (lines) => ({
      'sls.json': jsonLines(
        lines.map((line) => {
          const texts = Object.entries(parse(line)).map(([name, value]) => [
            name,
            typeof value === 'string' ? value : JSON.stringify(value),
          ]);
          return { __time__: '1795510800', __topic__: '', ...(Object.fromEntries(texts) as Json) };
        }),
      ),
    }),
    spelling: toPlainJson,
    names: [/text|string/i],
  },
];

export const CLOUDS: readonly Shape[] = [...EKS, ...AKS, ...OTHERS];
