import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { EXAMPLE_PASSAGES, LEFTOVER, PASSAGES } from '../../../tools/release/passages.ts';
import {
  findRegistry,
  locateRelease,
  switchGuides,
  toPassagePattern,
} from '../../../tools/release/switch-guides.ts';
import { readExample, useCheckoutInExample } from '../../support/checkout-chart.ts';
import { dig } from '../../support/json.ts';
import { parseShownCommands } from '../../support/shown-commands.ts';

const WORKFLOW = '.github/workflows/release.yml';
const DATE = '2030-01-02';
const read = (file: string) => readFileSync(file, 'utf8');
const { version } = JSON.parse(read('package.json')) as { version: string };
const locate = (repository: string) =>
  locateRelease(repository, version, 'https://git.example.org', 'oci.example.org');
const readSwitched = (file: string) => switchGuides(read, locate('Acme/Audit'), DATE).get(file) ?? read(file);

test('the guides and examples contain every passage that prepare-release changes', () => {
  expect(readSwitched('CHANGELOG.md')).toContain(`\n## ${version} (${DATE})\n`);
  expect(readSwitched('SECURITY.md')).toContain(
    'oci://oci.example.org/acme/audit:VERSION --repo Acme/Audit\n',
  );
  const guide = readSwitched('docs/install.md');
  expect(guide).toContain(`oci://oci.example.org/acme/charts/audit-policy-operator --version ${version} `);
  expect(guide).toContain(
    `-f https://git.example.org/Acme/Audit/releases/download/v${version}/values-injection.yaml\n`,
  );
});

test("no page or example keeps a placeholder, the checkout's chart or a sentence that nothing is published", () => {
  const switched = switchGuides(read, locate('Acme/Audit'), DATE);
  const files = globSync(['{README,SECURITY}.md', '{charts,config,docs}/**/*.md', 'examples/**/*.{md,yaml}']);
  const lines = files.flatMap((file) =>
    (switched.get(file) ?? read(file)).split('\n').map((line) => `${file}: ${line}`),
  );
  expect(lines.filter((line) => LEFTOVER.test(line))).toEqual([]);
});

test('no passage looks switched before the switch, because rewording it would go unnoticed', () => {
  const passages = Object.values(PASSAGES).flat();
  expect(passages.filter(({ before = '', after }) => toPassagePattern(after).test(before))).toEqual([]);
});

test("a new command with the checkout's chart is an error", () => {
  const readChanged = (file: string) => `${read(file)}helm template test charts/audit-policy-operator\n`;
  expect(() => switchGuides(readChanged, locate('acme/audit'), DATE)).toThrow(
    'docs/install.md has a line that no passage switches',
  );
});

test('a second run replaces the name of the first run everywhere', () => {
  const first = switchGuides(read, locate('wrong/name'), '2029-12-31');
  const second = switchGuides((file) => first.get(file) ?? '', locate('Acme/Audit'), DATE);
  expect(second).toEqual(switchGuides(read, locate('Acme/Audit'), DATE));
});

test('the examples install the published chart with its own image', () => {
  const parse = (file: string) =>
    parseAllDocuments(readSwitched(file)).map((document) => document.toJS() as unknown);
  const [, source, release] = parse('examples/gitops/operator/operator.yaml');
  const url = 'oci://oci.example.org/acme/charts/audit-policy-operator';
  expect(source).toMatchObject({ kind: 'OCIRepository', spec: { url, ref: { tag: version } } });
  expect(dig(release, 'spec', 'chartRef')).toEqual({
    kind: 'OCIRepository',
    name: dig(source, 'metadata', 'name'),
  });
  const argo = dig(parse('examples/argo-cd/operator.yaml')[0], 'spec', 'source');
  expect(argo).toMatchObject({
    repoURL: 'oci.example.org/acme/charts',
    chart: 'audit-policy-operator',
    targetRevision: version,
  });
  for (const values of [dig(release, 'spec', 'values'), dig(argo, 'helm', 'valuesObject')]) {
    expect(Object.keys(values ?? {})).not.toEqual([]);
    expect(values).not.toHaveProperty('image');
  }
});

test.each(Object.keys(EXAMPLE_PASSAGES))('tests read the same %s before and after the switch', (file) =>
  expect(useCheckoutInExample(file, readSwitched(file))).toBe(readExample(file)),
);

test.each(['docs/install.md', 'docs/upgrade.md', 'docs/runbooks/backup-restore.md'])(
  'tests run the same Helm commands of %s before and after the switch, except for the image',
  (file) => {
    const listCommands = (text: string) =>
      parseShownCommands(text)
        .map(({ command }) => command.replace(/ \\\n +--set image\.repository=\S+/, ''))
        .filter((command) => command.includes('charts/'));
    expect(listCommands(read(file))).not.toEqual([]);
    expect(listCommands(readSwitched(file))).toEqual(listCommands(read(file)));
  },
);

test("the registry is the release workflow's, and other addresses in that workflow are an error", () => {
  expect(read(WORKFLOW)).toContain(`registry: ${findRegistry(read(WORKFLOW))}\n`);
  expect(() => findRegistry(read(WORKFLOW).replace(',,}/charts', ',,}/helm'))).toThrow('new addresses');
});

test.each(['audit', 'OWNER/REPO', 'acme/audit.git', 'https://git.example.org/acme/audit', 'acme/a b'])(
  '"%s" is not a valid repository name',
  (name) => expect(() => locate(name)).toThrow("is not a repository's name"),
);

test('if passages are missing, the command names them all and changes no file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'audit-policy-prepare-'));
  try {
    const files = Object.keys(PASSAGES);
    for (const file of [...files, WORKFLOW, 'package.json']) cpSync(file, join(folder, file));
    for (const file of ['README.md', 'docs/upgrade.md']) writeFileSync(join(folder, file), 'Reworded.\n');
    const readAll = () => files.map((file) => read(join(folder, file)));
    const before = readAll();
    const args = [resolve('tools/release/prepare.ts'), 'acme/audit'];
    const { status, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
    expect(stderr).toMatch(
      /^No file was changed\.\nREADME\.md does not contain: .*docs\/upgrade\.md does not contain: .*passages\.ts/s,
    );
    expect(status).toBe(1);
    expect(readAll()).toEqual(before);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
