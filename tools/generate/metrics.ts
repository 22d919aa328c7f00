import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { Metrics } from '../../src/framework/observability/metrics.ts';
import { code, page, table } from './markdown.ts';

const ALERTS = 'charts/audit-policy-operator/files/alerts.yaml';

interface Alert {
  alert: string;
  annotations: { summary: string; description: string };
}

const metrics = new Metrics('');
// This metric exists only when there is a certificate.
metrics.recordCertificateExpiry(new Date(0));
const served = await metrics.render();

/** Generates docs/reference/metrics.md. */
export function renderMetricsPage(): string {
  const alerts = parse(readFileSync(ALERTS, 'utf8')) as Alert[];
  return page(
    'Metrics and alerts',
    `src/framework/observability/metrics.ts and ${ALERTS}`,
    `The operator serves ${code('/metrics')} on port 8080, without login. ${code('networkPolicy.metricsFrom')} of the chart limits who may read it. No label identifies a cluster or a user. While a Pod is not ready, ${code('/readyz')} on port 8081 says why.`,
    '## Alerts',
    `The chart installs them with ${code('metrics.prometheusRule.enabled')}.`,
    table(
      ['Alert', 'Meaning', 'What to do'],
      alerts.map(({ alert, annotations: { summary, description } }) => [
        code(alert),
        summary.replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, '_$1_'),
        description,
      ]),
    ),
    '## Metrics',
    table(
      ['Metric', 'Type', 'Meaning'],
      [...served.matchAll(/^# HELP (\w+) (.+)\n# TYPE \w+ (\w+)$/gm)].map(
        ([, name = '', help = '', type = '']) => [code(name), type, help],
      ),
    ),
  );
}
