import { join } from 'node:path';
import { BASE, buildPatch, buildRepository } from '../../support/overlays.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => {
  folder.remove();
});

const FILE = 'patches: [{path: p.yaml}]';
const WITH_TARGET = 'patches: [{path: p.yaml, target: {kind: ClusterAuditPolicy}}]';
const SMALLER = buildPatch('{omitManagedFields: true}');
let repositories = 0;

/** Runs a command on a path in a fresh repository. Paths in the output are relative to the repository. */
async function check(files: Record<string, string>, path = '.', command = ['validate']) {
  const root = String(repositories++);
  for (const [name, text] of Object.entries(files)) folder.write(join(root, name), text);
  const { code, out, err } = await run([...command, join(folder.path, root, path)]);
  const relative = (text: string) => text.replaceAll(`${folder.path}/${root}/`, '');
  return { code, out: relative(out), err: relative(err) };
}

test('validate checks a kustomize base and the patched result, but not the patch itself', async () => {
  const files = buildRepository(FILE, { 'prod/p.yaml': SMALLER });
  const { code, out } = await check(files);
  expect(out).toContain('base/policy.yaml: ClusterAuditPolicy trail: valid');
  expect(out).toContain(
    'base/policy.yaml: ClusterAuditPolicy trail, patched by prod/kustomization.yaml: valid',
  );
  expect(out).toContain('2 policies checked, 0 invalid');
  expect(code).toBe(0);
  expect((await check(files, '.', ['lint', '--fail-on', 'error'])).code).toBe(0);
});

test('a kustomize patch in a subfolder is applied to its base even when the patch is the only input', async () => {
  const files = buildRepository('patchesStrategicMerge: [more/p.yaml]', { 'prod/more/p.yaml': SMALLER });
  const { code, out } = await check(files, 'prod/more/p.yaml');
  expect(out).toContain('1 policy checked, 0 invalid');
  expect(code).toBe(0);
});

test('a JSON patch whose test succeeds changes nothing', async () => {
  const patch = '- {op: test, path: /kind, value: ClusterAuditPolicy}';
  const { code, out } = await check(buildRepository(WITH_TARGET, { 'prod/p.yaml': patch }));
  expect([code, out]).toEqual([0, expect.stringContaining('2 policies checked, 0 invalid')]);
});

test('a policy without rules is still invalid unless it is a kustomize patch', async () => {
  const { code, out } = await check(
    buildRepository(FILE, { 'prod/p.yaml': SMALLER, 'prod/q.yaml': SMALLER }),
  );
  expect(out).toMatch(/^prod\/q\.yaml:.*0 rules/m);
  expect(out).toContain('3 policies checked, 1 invalid');
  expect(code).toBe(1);
});

test.each([
  ['a misspelt field', FILE, buildPatch('{omitStage: [Panic]}'), /^prod\/p\.yaml:5:12: error: .*omitStages/],
  ['removed rules', FILE, buildPatch('{rules: null}'), /^prod\/p\.yaml:5:\d+: error: .*0 rules/],
  ['broken YAML', FILE, buildPatch('{rules: ['), /^prod\/p\.yaml:\d+:\d+: error: not readable/],
  [
    'a rule of a JSON patch',
    WITH_TARGET,
    '- op: add\n  path: /spec/policy/rules/1\n  value: {level: None, user: [a]}\n',
    /^prod\/p\.yaml:3:24: error: rule 2: unknown field "user"/,
  ],
  [
    'an inline patch',
    `patches:\n- patch: |\n${buildPatch('{rules: [{level: Meta}]}').replaceAll(/^/gm, '    ')}`,
    '',
    /^prod\/kustomization\.yaml:8:\d+: error: .*"Meta"/,
  ],
  [
    'rules for a remote base',
    FILE,
    buildPatch('{rules: [{level: Meta}]}', '{name: remote}'),
    /^prod\/p\.yaml:5:\d+: error: .*"Meta"/,
  ],
  [
    'a policy in the patch of a ConfigMap',
    FILE,
    'apiVersion: v1\nkind: ConfigMap\ndata:\n  policy: |\n    rules: [{level: None, user: [a]}]\n',
    /^prod\/p\.yaml:5:27: error: rule 1: unknown field "user"/m,
  ],
])(
  'the error for %s points to the correct position in the kustomize patch',
  async (_, kustomization, patch, error) => {
    const { code, out } = await check(buildRepository(kustomization, { 'prod/p.yaml': patch }));
    expect(out).toMatch(error);
    expect(out).toContain('2 policies checked, 1 invalid');
    expect(code).toBe(1);
  },
);

test.each([
  [FILE, buildPatch('{omitStages: []}', '{name: remote}'), 'no local ClusterAuditPolicy matches it'],
  [FILE, buildPatch('{rules: [{$patch: replace}]}'), 'a list has $patch'],
  [
    'patches: [{path: p.yaml, target: {labelSelector: a=b}}]',
    SMALLER,
    'its target has a selector or a complex pattern',
  ],
  [
    'patches: [{path: p.yaml, target: {name: "t[a-z]+"}}]',
    SMALLER,
    'its target has a selector or a complex pattern',
  ],
  [WITH_TARGET, '- {op: move, from: /a, path: /b}', 'only add, replace, remove and test are evaluated'],
  [WITH_TARGET, '- {op: test, path: /kind, value: Other}', 'its test of /kind fails'],
  [WITH_TARGET, '- {op: remove, path: /spec/policy/rules/7}', 'the base has no /spec/policy/rules/7'],
])(
  'given the kustomization %s, the unsupported patch %j fails the check',
  async (kustomization, patch, reason) => {
    const { code, err } = await check(
      buildRepository(kustomization, { 'prod/p.yaml': patch }),
      'prod/p.yaml',
    );
    expect(err).toBe(
      `error: prod/p.yaml: a kustomize patch, and ${reason}. Check the output of "kubectl kustomize"\n`,
    );
    expect(code).toBe(2);
  },
);

test('a lint-ignore comment in a kustomize base also applies to the patched result', async () => {
  const base = BASE.replace('- level: Metadata', '- level: RequestResponse');
  const files = (text: string) => buildRepository(FILE, { 'base/policy.yaml': text, 'prod/p.yaml': SMALLER });
  const before = await check(files(base), 'prod', ['lint']);
  const [, id = ''] = /error: rule 2.*\[(AP\w+)\]/.exec(before.out) ?? [];
  expect(id).toMatch(/^AP/);
  const silenced = base.replace('RequestResponse', `RequestResponse # lint-ignore: ${id} a test cluster`);
  expect((await check(files(silenced), 'prod', ['lint'])).out).not.toContain(`[${id}]`);
});

test('kustomizations that include each other do not cause an infinite loop', async () => {
  const files = buildRepository(FILE, {
    'base/kustomization.yaml': 'resources: [../prod, ., .]',
    'prod/p.yaml': SMALLER,
  });
  expect((await check(files)).err).toContain('error: prod/p.yaml: a kustomize patch');
});
