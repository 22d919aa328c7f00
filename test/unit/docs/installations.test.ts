import { globSync, readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';
import { readExample } from '../../support/checkout-chart.ts';
import { dig } from '../../support/json.ts';

const CHART = 'charts/audit-policy-operator';
const VALUES_FILE = /values-(injection|cluster-class|flux|k0rdent)\.yaml/;
/** A restore installs the values that the user has saved. */
const PAGES = globSync(['README.md', 'SECURITY.md', '{charts,config,docs,examples}/**/*.md'], {
  exclude: ['docs/runbooks/backup-restore.md'],
});
const LINES = PAGES.flatMap((page) => readFileSync(page, 'utf8').replaceAll('\\\n', '').split('\n'));
const OBJECTS = globSync('examples/**/*.yaml')
  .map(readExample)
  .filter((text) => text.includes(CHART))
  .flatMap((text) => parseAllDocuments(text).map((document) => document.toJS() as unknown))
  .filter((object) => JSON.stringify(object).includes(CHART));

test.each([
  ['Helm', /helm (install|upgrade [^`]*--install)[^`]*audit-policy-operator/, VALUES_FILE],
  ['a link and chart values', /install\.md\S* (installed )?with `/, VALUES_FILE],
  ['kustomize', /(kustomize|build|apply .*-k) config\/(default|beside-kcm)/, /--webhook-lint-enforce=true/],
])('every installation with %s enforces lint', (_, pattern, setting) => {
  const installations = LINES.filter((line) => pattern.test(line));
  expect(installations).not.toEqual([]);
  expect(installations.filter((line) => !setting.test(line))).toEqual([]);
});

test('the flag that the kustomize installation replaces exists', () => {
  const [, flag] =
    /sed 's\|(.*)\|--webhook-lint-enforce/.exec(readFileSync('config/README.md', 'utf8')) ?? [];
  expect(readFileSync('config/manager/deployment.yaml', 'utf8')).toContain(`- ${String(flag)}\n`);
});

test.each([
  ['HelmRelease', ['values']],
  ['Application', ['source', 'helm', 'valuesObject']],
])('every example %s that installs the chart enforces lint', (kind, path) => {
  const installations = OBJECTS.filter((object) => dig(object, 'kind') === kind);
  expect(installations).not.toEqual([]);
  for (const object of installations)
    expect(dig(object, 'spec', ...path)).toMatchObject({ webhook: { lint: { enforce: true } } });
});

test.each(globSync(`${CHART}/values-*.yaml`))('%s enforces lint', (file) =>
  expect(parseAllDocuments(readFileSync(file, 'utf8'))[0]?.toJS()).toMatchObject({
    webhook: { lint: { enforce: true } },
  }),
);
