import { Command } from 'commander';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { addManagerOptions } from '../../../src/cli/commands/manager/options.ts';
import { Metrics } from '../../../src/framework/observability/metrics.ts';
import { parseValueRows } from '../../../tools/generate/chart-readme.ts';
import { renderStrictCrd } from '../../../tools/generate/strict-crd.ts';

const CHART = 'charts/audit-policy-operator';
const SOURCE = 'config/crd/k0rdent.mirantis.com_clusterauditpolicies.yaml';

describe('the chart’s README', () => {
  test('the chart README has one row for each documented value, and only one row for a documented map', () => {
    const values = `
# Not a description.
# -- Of a,
# in two lines.
a: 1
group:
  # -- Of b.
  b: []
# -- Of c.
c:
  inner: { x: 1 }
`;
    expect(parseValueRows(values)).toEqual([
      ['a', '1', 'Of a, in two lines.'],
      ['group.b', '[]', 'Of b.'],
      ['c', '{"inner":{"x":1}}', 'Of c.'],
    ]);
  });

  test.each([
    ['a: 1', 'a has no "# --" comment'],
    ['# -- Of a group.\na: 1\nb:\n  c: 1', 'b.c has no "# --" comment'],
    ['# a comment of another kind\na: {}', 'a has no "# --" comment'],
    ['- 1', 'the values are no map'],
  ])('generating the chart README fails for undocumented values: %j', (values, message) => {
    expect(() => parseValueRows(values)).toThrow(message);
  });
});

describe('the strict CRD', () => {
  const source = readFileSync(SOURCE, 'utf8');

  test('the strict CRD does not preserve unknown fields, and keeps all descriptions', () => {
    const strict = renderStrictCrd(source);
    expect(strict).not.toContain('preserve-unknown-fields');
    expect(listDescribedPaths(parse(strict))).toEqual(listDescribedPaths(parse(source)));
  });

  test('generating the strict CRD fails if the source CRD has an unknown field', () => {
    const more = source.replace(/^( +)namespaces:\n/m, '$1surprise: {}\n$&');
    expect(more).not.toBe(source);
    expect(() => renderStrictCrd(more)).toThrow(/policy\.rules\[\]: the CRD has .*surprise/);
  });
});

/** Returns all descriptions below a value, with their paths. */
function listDescribedPaths(value: unknown, path = ''): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value)
    .flatMap(([key, each]) =>
      key === 'description' && typeof each === 'string'
        ? [`${path}: ${each}`]
        : listDescribedPaths(each, `${path}/${key}`),
    )
    .sort();
}

describe('values.yaml', () => {
  test("the defaults in values.yaml match the operator's defaults", () => {
    const { manager, leaderElection } = parse(readFileSync(`${CHART}/values.yaml`, 'utf8')) as Record<
      string,
      Record<string, unknown>
    >;
    // An empty value means the program's default.
    expect(manager?.assumeKubernetesVersion).toBe('');
    const own = ['assumeKubernetesVersion', 'enabled'];
    const values = Object.entries({ ...manager, ...leaderElection }).filter(([name]) => !own.includes(name));
    expect(values.length).toBeGreaterThan(8);
    const defaults = addManagerOptions(new Command('manager')).options;
    for (const [name, value] of values) {
      const option = defaults.find((each) => each.attributeName() === name);
      expect([name, option?.defaultValueDescription ?? option?.defaultValue ?? null]).toEqual([name, value]);
    }
  });
});

describe('alerts and dashboard', () => {
  test.each(['alerts.yaml', 'dashboard.json'])('%s queries only metrics that exist', async (file) => {
    const metrics = new Metrics('0');
    metrics.recordCertificateExpiry(new Date(0));
    const known = [...(await metrics.render()).matchAll(/^# TYPE (\S+) (\S+)$/gm)].flatMap(
      ([, name = '', type]) => (type === 'histogram' ? [`${name}_bucket`, `${name}_count`] : [name]),
    );
    const used = [...readFileSync(`${CHART}/files/${file}`, 'utf8').matchAll(/audit_policy_\w+(?=\{)/g)];
    expect(used.length).toBeGreaterThan(5);
    expect(used.map(([name]) => name).filter((name) => !known.includes(name))).toEqual([]);
  });
});
