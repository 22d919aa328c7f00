import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { dig } from '../../support/json.ts';
import { ensurePromtool } from '../../tools/promtool.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const read = (name: string): unknown => parse(readFileSync(`examples/alerts/${name}.yaml`, 'utf8'));
const SPEC = dig(read('prometheus-rule'), 'spec');
const folder = new TestFolder();
afterAll(() => folder.remove());

/** A step is two minutes. The change happens after 28 hours, and a case ends two hours later. */
const [CHANGE, END] = [840, 900];
/** How much each counter rises per step. The values were measured with 300 requests to a real kube-apiserver. */
type Rates = Record<string, number>;
const BASELINE: Rates = { event: 121, None: 181, Metadata: 91, Request: 30 };

/** @param getRates returns `stale` for a failed scrape, and `_` while the node does not exist */
function buildSeries(instance: string, getRates: (step: number) => Rates | 'stale' | '_', cluster = '') {
  const steps = Array.from({ length: END + 1 }, (_, step) => getRates(step));
  return [...new Set(steps.flatMap((rates) => (typeof rates === 'string' ? [] : Object.keys(rates))))].map(
    (key) => {
      let sum: number | undefined;
      const values = steps.map((rates) =>
        typeof rates === 'string' ? rates : key in rates ? (sum = (sum ?? 0) + rates[key]!) : (sum ?? '_'),
      );
      const metric = /^[A-Z]/.test(key)
        ? `level_total{level="${key}",`
        : `${key}_total{${key === 'error' ? 'plugin="log",' : ''}`;
      return {
        series: `apiserver_audit_${metric}${cluster && `cluster="${cluster}",`}instance="${instance}"}`,
        values: values.join(' '),
      };
    },
  );
}

const changeTo = (after: Rates) => buildSeries('a', (step) => (step < CHANGE ? BASELINE : after));
const replaceNode = (after: Rates, before = BASELINE) => [
  ...buildSeries('old', (step) => (step <= CHANGE ? before : '_')),
  ...buildSeries('new', (step) => (step >= CHANGE ? after : '_')),
];
const loseOneAt = (when: number) => (step: number) => ({ ...BASELINE, ...(step === when && { error: 1 }) });
/** An API server that Prometheus first scrapes at the step `first`. */
const scrapeFrom = (first: number, instance: string, getRates: (step: number) => Rates) =>
  buildSeries(instance, (step) => (step < first ? '_' : getRates(step)));

test.each<[string, string[], object[]]>([
  ['a full disk', ['AuditEventsLost'], changeTo({ ...BASELINE, error: 116 })],
  ['the first lost event', ['AuditEventsLost'], buildSeries('a', loseOneAt(CHANGE))],
  [
    'a second lost event, a day later',
    ['AuditEventsLost'],
    buildSeries('a', (step) => loseOneAt(step < CHANGE ? 20 : CHANGE)(step)),
  ],
  ['a new node that loses events', ['AuditEventsLost'], replaceNode({ ...BASELINE, error: 121 })],
  [
    'a new node that loses one event before its first scrape',
    ['AuditEventsLost'],
    [
      ...buildSeries('old', (step) => (step < CHANGE ? BASELINE : '_')),
      ...scrapeFrom(CHANGE, 'new', loseOneAt(CHANGE)),
    ],
  ],
  [
    'a full disk, without history',
    ['AuditEventsLost'],
    scrapeFrom(CHANGE, 'a', () => ({ ...BASELINE, error: 116 })),
  ],
  ['a loss just after the first scrape', ['AuditEventsLost'], scrapeFrom(CHANGE, 'a', loseOneAt(CHANGE + 1))],
  ['an old loss, without history', [], scrapeFrom(CHANGE, 'a', loseOneAt(CHANGE))],
  [
    'an old loss, without history, on the API server that is scraped last',
    [],
    [...scrapeFrom(CHANGE - 1, 'first', () => BASELINE), ...scrapeFrom(CHANGE, 'last', loseOneAt(CHANGE))],
  ],
  [
    'an old loss, after an hour without scrapes',
    [],
    buildSeries('a', (step) => (step >= CHANGE && step < CHANGE + 32 ? '_' : loseOneAt(20)(step))),
  ],
  ['a flood of events', ['AuditPolicyRecordsMore'], replaceNode({ event: 602, RequestResponse: 301 })],
  [
    'a flood of bodies',
    ['AuditPolicyRecordsMore'],
    replaceNode({ ...BASELINE, Metadata: 30, RequestResponse: 61 }),
  ],
  ['a replaced node', [], replaceNode(BASELINE)],
  ['the first policy', [], replaceNode(BASELINE, { event: 0 })],
  ['five times the traffic', [], changeTo({ event: 605, None: 905, Metadata: 455, Request: 150 })],
  [
    'a failed scrape, a day after a lost event',
    [],
    buildSeries('a', (step) => (step === CHANGE ? 'stale' : loseOneAt(20)(step))),
  ],
])('beside a healthy cluster, %s fires %j', async (_, alerts, series) => {
  const check = {
    expr: 'max by (alertname) (max_over_time(ALERTS{alertstate="firing"}[3h]))',
    eval_time: `${END * 2}m`,
    exp_samples: alerts.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
  };
  const tests = [
    {
      interval: '2m',
      input_series: [...series, ...buildSeries('b', () => BASELINE, 'edge')],
      promql_expr_test: [check],
    },
  ];
  const rules = folder.write('rules.json', JSON.stringify(SPEC));
  const file = folder.write(
    'test.json',
    JSON.stringify({ rule_files: [rules], evaluation_interval: '2m', tests }),
  );
  const { status, stderr, stdout } = spawnSync(await ensurePromtool(), ['test', 'rules', file], {
    encoding: 'utf8',
  });
  expect(status === 0 ? 'passed' : stdout + stderr).toBe('passed');
});

test("KOF's ConfigMap has the same rules", () => {
  const rules = parse(String(dig(read('kof'), 'data', 'audit-log'))) as Record<string, object>;
  expect(Object.entries(rules).map(([alert, rule]) => ({ alert, ...rule }))).toEqual(
    dig(SPEC, 'groups', 0, 'rules'),
  );
});
