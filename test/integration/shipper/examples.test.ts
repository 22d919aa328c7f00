import { spawnSync } from 'node:child_process';
import { SHIPPING_FILES } from '../../../src/cli/commands/enrol/shipping/manifests.ts';
import { renderMetrics } from '../../../src/shipper/metrics.ts';
import { renderInjectedLogPath } from '../../collectors/injected-log-path.ts';
import { POD, readManifests } from '../../shipper/process.ts';
import { findOnly, parseManifests } from '../../support/chart.ts';
import { asArray, dig } from '../../support/json.ts';
import { ensurePromtool } from '../../tools/promtool.ts';
import { TestFolder } from '../../unit/cli/run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

test('the DaemonSet mounts each log folder read-only, even on a node where it is missing', async () => {
  const container = dig(POD, 'containers', 0);
  const paths = asArray(dig(container, 'args'), 'args').flatMap(
    (arg) => /^--folder=(.*)/.exec(String(arg))?.[1] ?? [],
  );
  expect(paths.map((path) => `${path}/audit.log`)).toContain(await renderInjectedLogPath());
  for (const path of paths) {
    const mount = asArray(dig(container, 'volumeMounts'), 'mounts').find(
      (each) => dig(each, 'mountPath') === path,
    );
    expect(mount).toHaveProperty('readOnly', true);
    expect(dig(POD, 'volumes')).toContainEqual({
      name: dig(mount, 'name'),
      hostPath: { path, type: 'DirectoryOrCreate' },
    });
  }
});

test("the example has the privileges and log folders of the fleet's shipper", () => {
  const fleet = dig(
    findOnly(parseManifests(SHIPPING_FILES['workloads.yaml']), 'DaemonSet'),
    'spec',
    'template',
    'spec',
  );
  const describe = (pod: unknown) => [
    dig(pod, 'containers', 0, 'securityContext'),
    new Set(asArray(dig(pod, 'containers', 0, 'volumeMounts'), 'mounts')),
    new Set(asArray(dig(pod, 'volumes'), 'volumes')),
  ];
  expect(describe(POD)).toEqual(describe(fleet));
});

const HEALTHY = {
  backlogBytes: 9,
  backlogAgeSeconds: 1,
  setAsideBytes: 0,
  ready: 1,
  shortened: 5,
  setAside: 5,
  givenUp: 0,
  gaps: 0,
  hasGap: 0,
  unshippedNodes: 0,
};

/** Returns the real metrics of a Pod that Prometheus scrapes once an hour, from the hour `first` on. */
async function scrape(pod: string, first: number, ...hours: object[]) {
  const texts = await Promise.all(
    hours.map(async (changes) => `${(await renderMetrics({ ...HEALTHY, ...changes })).body}up 1\n`),
  );
  const samples = texts.map((text) => [...text.matchAll(/^(\w+) (\S+)$/gm)]);
  return samples[0]!.map(([, name], index) => ({
    series: `${name}{job="audit-log-shipper",node="cp-1",pod="${pod}"}`,
    values: [...Array<string>(first).fill('_x60'), ...samples.map((hour) => `${hour[index]![2]}x59`)].join(
      ' ',
    ),
  }));
}

test.each<[string, string[], () => Promise<object[]>]>([
  ['a healthy shipper', [], () => scrape('a', 0, {}, {}, {})],
  ['no log', ['AuditShipperNotReady'], () => scrape('a', 0, {}, {}, { ready: 0 })],
  ['a deleted DaemonSet', ['AuditShipperNotReady'], () => scrape('a', 0, {}, {})],
  ['an outage', ['AuditShipperBehind'], () => scrape('a', 0, {}, {}, { backlogAgeSeconds: 1000 })],
  ['a rejected event', ['AuditEventsSetAside'], () => scrape('a', 0, {}, {}, { setAsideBytes: 500 })],
  ['a full disk', ['AuditEventsGivenUp'], () => scrape('a', 0, {}, {}, { givenUp: 7 })],
  ['an expired hold', ['AuditNodeDeletedUnshipped'], () => scrape('a', 0, {}, {}, { unshippedNodes: 1 })],
  ['a gap', ['AuditEventsMissed'], () => scrape('a', 0, {}, {}, { gaps: 1 })],
  [
    'an old gap that nobody has acknowledged',
    ['AuditEventsMissed'],
    () => scrape('a', 0, ...Array<object>(3).fill({ gaps: 1, hasGap: 1 })),
  ],
  ['a loss before the first scrape', ['AuditEventsGivenUp'], () => scrape('a', 2, { givenUp: 7 })],
  [
    'an old loss and a new Pod',
    [],
    async () => [...(await scrape('a', 0, {}, { givenUp: 7 })), ...(await scrape('b', 2, { givenUp: 7 }))],
  ],
])('%s fires %j', async (_, alerts, build) => {
  const check = {
    expr: 'max by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: '150m',
    exp_samples: alerts.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
  };
  const rules = folder.write('rules.json', JSON.stringify(dig(readManifests('alerts')[1], 'spec')));
  const tests = [{ interval: '1m', input_series: await build(), promql_expr_test: [check] }];
  const file = folder.write('test.json', JSON.stringify({ rule_files: [rules], tests }));
  const { status, stderr, stdout } = spawnSync(await ensurePromtool(), ['test', 'rules', file], {
    encoding: 'utf8',
  });
  expect(status === 0 ? 'passed' : stdout + stderr).toBe('passed');
});
