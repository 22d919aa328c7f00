import { readFile } from 'node:fs/promises';
import { parse } from 'yaml';
import { findOnly, renderChart, set } from '../../support/chart.ts';
import { asArray, asRecord, asString, dig } from '../../support/json.ts';

const KOF_LABEL = 'k0rdent.mirantis.com/kof-alert-rules-cluster-name';

test('the values in docs/k0rdent.md add the ServiceMonitor, and a ConfigMap that KOF selects', async () => {
  const [, values = ''] =
    /```yaml\n( *metrics:\n.*?)```/s.exec(await readFile('docs/k0rdent.md', 'utf8')) ?? [];
  const all = await renderChart([
    `--set-json=metrics=${JSON.stringify(dig(parse(values), 'metrics'))}`,
    '--api-versions=monitoring.coreos.com/v1/ServiceMonitor',
  ]);
  expect(all.map(({ kind }) => kind)).toContain('ServiceMonitor');
  expect(findOnly(all, 'ConfigMap', 'audit-policy-operator-alerts')).toMatchObject({
    metadata: { namespace: 'kof', labels: { [KOF_LABEL]: '' } },
  });
});

test('KOF receives the same rules as Prometheus, keyed by group and alert', async () => {
  const all = await renderChart(
    set({
      'metrics.kofNamespace': 'kof',
      'metrics.prometheusRule.enabled': true,
      'metrics.prometheusRule.renderMode': 'alwaysRender',
      'metrics.prometheusRule.maxWaitDays': 40,
    }),
  );
  const [group] = asArray(dig(findOnly(all, 'PrometheusRule'), 'spec', 'groups'), 'groups');
  const text = asString(dig(findOnly(all, 'ConfigMap'), 'data', 'audit-policy-operator'), 'group');
  const rules = Object.entries(asRecord(parse(text), 'rules')).map(([alert, rule]) => ({
    alert,
    ...asRecord(rule, alert),
  }));
  // This also fails if two rules have the same name, because KOF can hold only one of them.
  expect(new Set(rules)).toEqual(new Set(asArray(dig(group, 'rules'), 'rules')));
  expect(await readFile('docs/k0rdent.md', 'utf8')).toContain(`"healthy":${rules.length},`);
});

test.each([
  ['by default', []],
  ['without metrics', set({ 'metrics.kofNamespace': 'kof', 'metrics.enabled': false })],
])('KOF receives no rules %s', async (_, args) => {
  expect(JSON.stringify(await renderChart(args))).not.toContain(KOF_LABEL);
});
