import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { Metrics } from '../../src/framework/observability/metrics.ts';
import { SHIPPER_METRICS } from '../../src/shipper/metrics.ts';
import { code, page, table } from './markdown.ts';

const ALERTS = 'charts/audit-policy-operator/files/alerts.yaml';

interface Alert {
  alert: string;
  for?: string;
  labels: { severity: string };
  annotations: { summary: string; description: string };
}

const metrics = new Metrics('');
// This metric exists only when there is a certificate.
metrics.recordCertificateExpiry(new Date(0));
const served = await metrics.render();

function showLabels(template: string): string {
  return template
    .replaceAll(/\{\{ with \S+ \}\}|\{\{ else \}\}.*?\{\{ end \}\}/g, '')
    .replace('{{ $labels.cluster_namespace }}', 'NAMESPACE')
    .replace('{{ . }}', 'NAME')
    .replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, '_$1_');
}

/** Generates docs/reference/metrics.md. */
export function renderMetricsPage(): string {
  const alerts = parse(readFileSync(ALERTS, 'utf8')) as Alert[];
  return page(
    'Metrics and alerts',
    `src/framework/observability/metrics.ts and ${ALERTS}`,
    `The operator serves ${code('/metrics')} on port 8080, without login. ${code('networkPolicy.metricsFrom')} of the chart limits who may read it. Only ${code('audit_policy_cluster_problem')} names clusters, and no label identifies a user. While a Pod is not ready, ${code('/readyz')} on port 8081 says why.`,
    '## Alerts',
    `The chart installs them if Prometheus' CRDs exist. An alert that names a cluster has the labels ${code('cluster_namespace')} and ${code('cluster_name')}, so you can silence one cluster. It keeps firing while the operator has no leader.`,
    table(
      ['Alert', 'Severity', 'Pending for', 'Meaning', 'What to do'],
      alerts.map(({ alert, for: pending = '0m', labels, annotations: { summary, description } }) => [
        code(alert),
        labels.severity,
        pending,
        showLabels(summary),
        showLabels(description),
      ]),
    ),
    '## Metrics',
    table(
      ['Metric', 'Type', 'Meaning'],
      [...served.matchAll(/^# HELP (\w+) (.+)\n# TYPE \w+ (\w+)$/gm)].map(
        ([, name = '', help = '', type = '']) => [code(name), type, help],
      ),
    ),
    '## The shipper',
    '[The shipper](../shipping.md#outages-and-alerts) serves these metrics on port 8080. Its counters survive a restart.',
    table(
      ['Metric', 'Meaning'],
      SHIPPER_METRICS.map(({ name, help }) => [code(name), help]),
    ),
  );
}
