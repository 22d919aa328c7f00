import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CLUSTER_STATES } from '../../../src/operator/controllers/cluster-states.ts';
import { isLossReason } from '../../../src/operator/plan/facts/last-report.ts';
import {
  ALERT_CASES,
  ALERTED_STATES,
  type AlertCase,
  clusters,
  HEALTHY,
  type Series,
  SILENT_STATES,
  UNAUDITED,
} from '../../support/alert-cases.ts';
import { NAMESPACE, findOnly, RELEASE, set, renderChart } from '../../support/chart.ts';
import { asArray, dig } from '../../support/json.ts';
import { ensurePromtool } from '../../tools/promtool.ts';
import { CASES } from '../../model/disturbances/cases.ts';
import { playCase } from '../../model/disturbances/play.ts';
import { Alerts } from '../../model/alerts.ts';

interface Rule {
  alert: string;
  labels: Record<string, string>;
  annotations: Record<string, string>;
}

const TARGET = { namespace: NAMESPACE, service: `${RELEASE}-metrics` };
/** The labels that a case must state if its alert has them. */
const NAMING_LABELS = [
  'cluster_name',
  'cluster_namespace',
  'controller',
  'instance',
  'kind',
  'name',
  'queue',
  'state',
];

let folder: string;
let rules: Rule[];

async function renderGroups(more: Record<string, string | boolean>): Promise<unknown[]> {
  const values = {
    'metrics.prometheusRule.enabled': true,
    'metrics.prometheusRule.renderMode': 'alwaysRender',
    ...more,
  };
  const rendered = findOnly(await renderChart(set(values)), 'PrometheusRule');
  return asArray(dig(rendered, 'spec', 'groups'), 'groups');
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'audit-policy-alerts-'));
  const groups = await renderGroups({});
  rules = groups.flatMap((group) => asArray(dig(group, 'rules'), 'rules') as Rule[]);
  await writeFile(join(folder, 'rules.json'), JSON.stringify({ groups }));
});
afterAll(() => rm(folder, { recursive: true }));

function formatLabels(labels: Record<string, string>): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
  return `{${pairs.join()}}`;
}

/** Returns the series as Prometheus stores them: with target labels, and once per replica. */
function scrapeSeries(all: Series): object[] {
  return Object.entries({ ...HEALTHY, ...all }).flatMap(([series, values]) => {
    const own = [...series.matchAll(/\b(\w+)="([^"]*)"/g)].map(
      ([, name = '', value = '']) => [name, value] as const,
    );
    const labels: Record<string, string> = { ...TARGET, ...Object.fromEntries(own) };
    const metric = series.slice(0, series.indexOf('{'));
    const replicas = 'pod' in labels ? [labels] : ['a', 'b'].map((pod) => ({ ...labels, pod }));
    return replicas.map((each) => ({ series: metric + formatLabels(each), values }));
  });
}

/**
 * Runs `promtool test rules`. Returns 'SUCCESS' if `expr` yields one series with value 1 for each label set, and promtool's output
 * otherwise.
 */
async function runPromtool(
  { series, minutes }: Pick<AlertCase, 'series' | 'minutes'>,
  expr: string,
  expected: Record<string, string>[],
  interval = '1m',
): Promise<string> {
  const samples = expected.map((labels) => ({ labels: formatLabels(labels), value: 1 }));
  const check = { expr, eval_time: `${minutes}m`, exp_samples: samples };
  const tests = [{ interval: '1m', input_series: scrapeSeries(series), promql_expr_test: [check] }];
  const file = join(folder, 'test.json');
  await writeFile(file, JSON.stringify({ rule_files: ['rules.json'], evaluation_interval: interval, tests }));
  const promtool = await ensurePromtool();
  return new Promise((resolve) => {
    execFile(promtool, ['test', 'rules', file], (error, stdout) => {
      resolve(error === null ? 'SUCCESS' : `${stdout}${error.message}`);
    });
  });
}

/** Counts the firing alerts, so that an alert that fires once for each replica gives 2. */
const FIRING = `count by (alertname, ${NAMING_LABELS.join()}) (ALERTS{alertstate="firing"})`;
const buildFiringQuery = (minutes: number): string =>
  `count_over_time(ALERTS{alertstate="firing"}[${minutes}m])`;

test('every alert has one test case that triggers it and one that falls just short', () => {
  const tested = Object.entries(ALERT_CASES)
    .filter(([, { fires, isSilent }]) => fires.length > 0 && isSilent.length > 0)
    .map(([alert]) => alert);
  expect(rules.map(({ alert }) => alert).sort()).toEqual(tested.sort());
});

test('alert annotations use only labels that the alert has', () => {
  for (const { alert, annotations } of rules) {
    const unguarded = JSON.stringify(annotations).replaceAll(/\{\{ with .*?\{\{ else \}\}/g, '');
    const used = [...unguarded.matchAll(/\$labels\.(\w+)/g)].map(([, name]) => name);
    for (const { labels = {} } of ALERT_CASES[alert]?.fires ?? [])
      expect(Object.keys(labels)).toEqual(expect.arrayContaining(used));
  }
});

test("every alert of the chart has the operator's namespace, by which Alertmanager routes", async () => {
  expect(rules.filter(({ labels }) => labels.namespace !== NAMESPACE).map(({ alert }) => alert)).toEqual([]);
  const failed = { series: { [clusters('RolloutFailed')]: '1x5' }, minutes: 5 };
  expect(await runPromtool(failed, 'count by (namespace) (ALERTS)', [{ namespace: NAMESPACE }])).toBe(
    'SUCCESS',
  );
});

describe.each(Object.entries(ALERT_CASES))('%s', (alertname, { fires, isSilent }) => {
  test.each(fires)('the alert fires when $when', async (each) => {
    expect(await runPromtool(each, FIRING, [{ alertname, ...each.labels }])).toBe('SUCCESS');
  });

  test.each(isSilent)('the alert does not fire when $when', async (each) => {
    expect(await runPromtool(each, buildFiringQuery(each.minutes - (each.silentFrom ?? 0)), [])).toBe(
      'SUCCESS',
    );
  });
});

describe.each([
  ['AuditPolicyRolloutFailed', 'failed', 'RolloutFailed'],
  ['AuditPolicyNotConsumed', 'unaudited', 'NotConsumed'],
  ['AuditPolicyRecordsNothing', 'records-nothing', 'Succeeded'],
])('%s names its clusters', (alertname, problem, state) => {
  const [a, b] = ['a', 'b'].map((name) => ({ cluster_namespace: 'fleet', cluster_name: name }));
  const toSeries = (labels = {}) => `audit_policy_cluster_problem${formatLabels({ problem, ...labels })}`;
  const firing = FIRING.replace('ALERTS{', `ALERTS{alertname="${alertname}",`);
  const series = { [clusters(state)]: '2x5', [toSeries(a)]: '1x5', [toSeries(b)]: '1x5' };
  const named = [a, b].map((labels) => ({ alertname, ...labels }));

  test('each cluster has one alert', async () => {
    expect(await runPromtool({ series, minutes: 5 }, firing, named)).toBe('SUCCESS');
  });

  test('one more alert covers the clusters beyond the cap', async () => {
    const capped = { ...series, [toSeries()]: '40x5' };
    expect(await runPromtool({ series: capped, minutes: 5 }, firing, [...named, { alertname }])).toBe(
      'SUCCESS',
    );
  });

  test('the alerts outlast the operator, and end when a new leader sees no problem', async () => {
    const dead = {
      ...series,
      'audit_policy_leader{pod="a"}': '1x5 _x60 1x9',
      'audit_policy_leader{pod="b"}': '0x5',
    };
    expect(await runPromtool({ series: dead, minutes: 60 }, firing, named)).toBe('SUCCESS');
    expect(await runPromtool({ series: dead, minutes: 70 }, firing, [])).toBe('SUCCESS');
  });
});

describe('cluster states', () => {
  const alerted = Object.entries(ALERTED_STATES).flatMap(([alertname, { minutes, states }]) =>
    states.map((state) => ({ state, alertname, minutes })),
  );

  test('every cluster state either raises an alert or is listed as not needing one', () => {
    const listed = [...alerted.map(({ state }) => state), ...Object.keys(SILENT_STATES)];
    expect(listed.sort()).toEqual(CLUSTER_STATES.toSorted());
  });

  test.each(alerted)('state $state raises $alertname', async ({ state, alertname, minutes }) => {
    // The operator also exports a problem for each cluster in these states.
    const series = { [clusters(state)]: '1x200', ...(isLossReason(state) && { [UNAUDITED]: '1x200' }) };
    const firing = 'count by (alertname) (ALERTS{alertstate="firing"})';
    const interval = minutes % 5 === 0 ? '5m' : '1m';
    expect(await runPromtool({ series, minutes }, firing, [{ alertname }], interval)).toBe('SUCCESS');
  });

  test('no alert fires within three hours for a non-alerting state, or for a state that no cluster is in', async () => {
    const series = Object.fromEntries(
      CLUSTER_STATES.map((state) => [clusters(state), state in SILENT_STATES ? '1x200' : '0x200']),
    );
    expect(await runPromtool({ series, minutes: 180 }, buildFiringQuery(180), [], '5m')).toBe('SUCCESS');
  });
});

describe.each([
  ['a quiet fleet', false],
  ['a fleet that keeps changing', true],
])('the model and promtool agree about %s', (_, isBusy) => {
  const MODELLED = [...Object.keys(ALERTED_STATES), 'AuditPolicyCanaryBlocked'];

  /** Plays a case. Returns its metrics, and the model's own answer as the series `expected`. */
  async function recordCase(name: string): Promise<Pick<AlertCase, 'series' | 'minutes'>> {
    const samples: Map<string, number>[] = [];
    let alerts: Alerts | undefined;
    await playCase(
      CASES.find((each) => each.name === name)!,
      {
        onMinute: ({ model }) => {
          alerts ??= new Alerts(model, { isBusy });
          const sample = new Map([
            ['audit_policy_clusters_awaiting_canary{}', model.clustersAwaitingCanary ?? 0],
            ['audit_policy_leader{pod="a"}', 1],
          ]);
          for (const [state, count] of model.clustersByState)
            sample.set(clusters(state), count + (isBusy && state === 'Succeeded' ? 10 * samples.length : 0));
          for (const { name, namespace, problem } of model.problems)
            sample.set(
              `audit_policy_cluster_problem${formatLabels({ problem, cluster_namespace: namespace, cluster_name: name })}`,
              1,
            );
          for (const alertname of alerts.evaluate()) sample.set(`expected${formatLabels({ alertname })}`, 1);
          samples.push(sample);
        },
      },
    );
    const names = [...new Set(samples.flatMap((sample) => [...sample.keys()]))];
    const series = names.map(
      (key) => [key, samples.map((sample) => sample.get(key) ?? 'stale').join(' ')] as const,
    );
    return { series: Object.fromEntries(series), minutes: samples.length - 1 };
  }

  test.each([
    ['nothing / bad-before / kcm-k0s', 'RolloutFailed'],
    ['Machines get no host (canary) / good-written / flux-kubeadm', 'RolloutFailed'],
    ['the Cluster is paused for hours (all) / good-production / flux-kubeadm', 'RolloutStalled'],
    ['the control plane is unreadable for hours (all) / good-before / class-kubeadm', 'RolloutStalled'],
    ['the providers are idle for hours / good-written / flux-hosted', 'CanaryBlocked'],
    ['the audit flags are removed (canary) / good-soaking / flux-kubeadm', 'NotConsumed'],
    ['the window of the canary is invalid / good-before / flux-rke2', 'NotDelivered'],
  ])('%s raises AuditPolicy%s', async (name, alert) => {
    const history = await recordCase(name);
    expect(Object.keys(history.series)).toContain(`expected{alertname="AuditPolicy${alert}"}`);
    const real = `group by (alertname) (ALERTS{alertstate="firing",alertname=~"${MODELLED.join('|')}"})`;
    const modelled = 'group by (alertname) (expected)';
    // Prometheus 3 leaves the oldest sample out of a range, which moves one alert by a minute.
    const differing = `count_over_time(((${real} unless ${modelled}) or (${modelled} unless ${real}))[${history.minutes}m:1m]) > 1`;
    expect(await runPromtool(history, differing, [])).toBe('SUCCESS');
  });
});

test('maxWaitDays sets when a waiting cluster raises its alert', async () => {
  const values = {
    'metrics.prometheusRule.enabled': true,
    'metrics.prometheusRule.renderMode': 'alwaysRender',
    'metrics.prometheusRule.maxWaitDays': 40,
  };
  expect(JSON.stringify(findOnly(await renderChart(set(values)), 'PrometheusRule'))).toMatch(
    /longest_wait_seconds[^>]+> 40 \* 86400/,
  );
});
