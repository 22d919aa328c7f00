import { globSync, readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';

const CHART = 'charts/audit-policy-operator';
const VALUES_FILE = /values-(injection|cluster-class|flux|k0rdent)\.yaml/;
/** A restore installs the values that the user has saved. */
const PAGES = globSync(['README.md', 'SECURITY.md', '{charts,config,docs,examples}/**/*.md'], {
  exclude: ['docs/runbooks/backup-restore.md'],
});
const LINES = PAGES.flatMap((page) => readFileSync(page, 'utf8').replaceAll('\\\n', '').split('\n'));

test.each([
  ['Helm', /helm (install|upgrade [^`]*--install)[^`]*audit-policy-operator/, VALUES_FILE],
  ['a link and chart values', /install\.md\S* (installed )?with `/, VALUES_FILE],
])('every installation with %s selects a path', (_, pattern, setting) => {
  const installations = LINES.filter((line) => pattern.test(line));
  expect(installations).not.toEqual([]);
  expect(installations.filter((line) => !setting.test(line))).toEqual([]);
});

test('the chart enforces lint by default', () =>
  expect(parseAllDocuments(readFileSync(`${CHART}/values.yaml`, 'utf8'))[0]?.toJS()).toMatchObject({
    webhook: { lint: { enforce: true } },
  }));
