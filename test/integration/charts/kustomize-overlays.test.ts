import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { asArray, dig } from '../../support/json.ts';
import { BASE, buildPatch, buildRepository } from '../../support/overlays.ts';
import { ensureTools } from '../../tools/build.ts';
import { run, TestFolder } from '../../unit/cli/run.ts';

const folder = new TestFolder();
afterAll(() => {
  folder.remove();
});

const FILE = 'patches: [{path: p.yaml}]';
const SMALLER = buildPatch('{omitManagedFields: true}');
const TARGET = '{kind: ClusterAuditPolicy}';
const withFile = (patch: string, kustomization = FILE) =>
  buildRepository(kustomization, { 'prod/p.yaml': patch });
const operations = (list: string, target = TARGET) =>
  withFile(list, `patches: [{path: p.yaml, target: ${target}}]`);

/** Returns the policies that `validate` reports, excluding unpatched policies from plain files. */
async function results(path: string, stdin = '') {
  const { out } = await run(['validate', path, '-o', 'json'], { stdin });
  return asArray(dig(JSON.parse(out), 'policies'), 'policies')
    .filter((one) => path === '-' || String(dig(one, 'patchedBy')).includes('/prod/'))
    .map((one) => ['namespace', 'name', 'ok', 'sha256'].map((field) => dig(one, field)));
}

test.each<[string, Record<string, string>]>([
  ['a new field', withFile(SMALLER)],
  ['lists are replaced', withFile(buildPatch('{omitStages: [Panic], rules: [{level: Request}]}'))],
  ['null removes a field', withFile(buildPatch('{omitStages: null}'))],
  ['an empty list', withFile(buildPatch('{rules: []}'))],
  ['$patch: replace', withFile(buildPatch('{$patch: replace, rules: [{level: Request}]}'))],
  ['$patch: delete', withFile(`${SMALLER}$patch: delete\n`)],
  ['two documents', withFile(`${SMALLER}---\n${buildPatch('{omitStages: [Panic]}')}`)],
  ['an inline patch', buildRepository(`patches: [{patch: ${JSON.stringify(SMALLER)}}]`)],
  ['an inline patchesStrategicMerge', buildRepository(`patchesStrategicMerge: [${JSON.stringify(SMALLER)}]`)],
  [
    'patches follow patchesStrategicMerge',
    buildRepository(`${FILE}\npatchesStrategicMerge: [q.yaml]`, {
      'prod/p.yaml': buildPatch('{omitStages: [Panic]}'),
      'prod/q.yaml': buildPatch('{omitStages: [ResponseStarted], omitManagedFields: true}'),
    }),
  ],
  [
    'a target overrides the name',
    operations(buildPatch('{omitStages: []}', '{name: ANY}'), '{name: "tr.*"}'),
  ],
  [
    'JSON operations',
    operations(`- {op: add, path: /spec/policy/rules/0, value: {level: None, users: [a]}}
- {op: add, path: /spec/policy/rules/-, value: {level: None}}
- {op: replace, path: /spec/policy/rules/2/level, value: Request}
- {op: remove, path: /spec/policy/rules/1}
- {op: remove, path: /spec/policy/omitStages}`),
  ],
  [
    'replace of a missing field',
    operations('[{"op": "replace", "path": "/spec/policy/omitManagedFields", "value": true}]'),
  ],
  [
    'patchesJson6902',
    withFile(
      '- {op: remove, path: /spec/policy/rules/0}',
      'namePrefix: a-\npatchesJson6902: [{path: p.yaml, target: {kind: ClusterAuditPolicy, name: a-trail}}]',
    ),
  ],
  [
    'a name and a namespace from a lower layer',
    buildRepository('namespace: prod\npatches: [{path: p.yaml}, {path: q.yaml}]', {
      'base/kustomization.yaml': 'resources: [policy.yaml]\nnameSuffix: -b\nnamespace: other\n',
      'prod/p.yaml': SMALLER,
      'prod/q.yaml': buildPatch('{omitStages: [Panic]}', '{name: trail-b, namespace: other}'),
    }),
  ],
  [
    'no namespace',
    buildRepository(FILE, {
      'base/policy.yaml': BASE.replace(', namespace: fleet', ''),
      'prod/p.yaml': buildPatch('{omitStages: [Panic]}', '{name: trail}'),
    }),
  ],
  [
    'a patched base, and a component',
    buildRepository(`components: [../part]\n${FILE}`, {
      'base/kustomization.yaml': `resources: [policy.yaml]\n${FILE}`,
      'base/p.yaml': SMALLER,
      'part/kustomization.yaml': `apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n${FILE}`,
      'part/p.yaml': buildPatch('{omitStages: [Panic], rules: [{level: Request}]}'),
      'prod/p.yaml': buildPatch('{omitStages: [ResponseStarted]}'),
    }),
  ],
])('%s: validate checks the output of kubectl kustomize', async (title, files) => {
  const root = title.replaceAll(/\W+/g, '-');
  for (const [name, text] of Object.entries(files)) folder.write(join(root, name), text);
  const { kubectl } = await ensureTools();
  const { stdout } = await promisify(execFile)(kubectl, ['kustomize', join(folder.path, root, 'prod')]);
  expect(await results(join(folder.path, root))).toEqual(stdout === '' ? [] : await results('-', stdout));
});
