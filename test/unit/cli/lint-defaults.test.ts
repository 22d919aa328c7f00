import { dirname } from 'node:path';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const DROP = '{level: None, resources: [{resources: [secrets]}]}';
const IGNORED = `${DROP} # lint-ignore: AP050 another system records them`;
const plain = (rule: string) =>
  `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - ${rule}\n  - level: Metadata\n`;
const manifest = (rule: string) =>
  `apiVersion: k0rdent.mirantis.com/v1beta1\nkind: ClusterAuditPolicy\nmetadata: {name: p}\nspec:\n  policy:\n    rules:\n      - ${rule}\n      - level: Metadata\n`;

test.each([
  ['a plain policy that drops Secrets', plain(DROP), [], 1],
  ['a manifest that drops Secrets', manifest(DROP), [], 1],
  ['a manifest whose comment admission does not see', manifest(IGNORED), [], 1],
  ['a plain policy that explains its gap', plain(IGNORED), [], 0],
  ['a denial with --fail-on error', manifest(DROP), ['--fail-on', 'error'], 0],
])('lint exits for %s', async (_, stdin, options, code) => {
  expect((await run(['lint', '-', ...options], { stdin })).code).toBe(code);
});

const LEAK = '[{op: add, path: /spec/policy/rules/0, value: {level: RequestResponse}}]';
const WAVE = '[{op: add, path: /metadata/annotations/wave, value: "1"}]';
const patches = (patch: string) =>
  `patches: [{target: {kind: ClusterAuditPolicy, labelSelector: a=b}, patch: '${patch}'}]`;
const PLACES = {
  'kustomization.yaml': (patch: string) => `resources: [policy.yaml]\n${patches(patch)}`,
  'flux.yaml': (patch: string) =>
    `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a}\nspec:\n  ${patches(patch)}`,
};

describe.each(Object.entries(PLACES))('a patch in %s that cannot be applied', (file, write) => {
  test.each(['lint', 'validate'])('fails %s, unless it cannot change the rules', async (command) => {
    const path = dirname(folder.write(`${file}-case/policy.yaml`, manifest('level: Metadata')));
    folder.write(`${file}-case/${file}`, write(LEAK));
    expect(await run([command, path])).toMatchObject({
      code: 2,
      err: expect.stringContaining(file) as string,
    });
    folder.write(`${file}-case/${file}`, write(WAVE));
    expect((await run([command, path])).code).toBe(0);
  });
});

test('an empty List is no policy', async () => {
  const none = folder.write('none.yaml', 'apiVersion: v1\nitems: []\nkind: List\n');
  expect((await run(['validate', folder.write('fine.yaml', plain('level: Metadata')), none])).code).toBe(0);
  expect((await run(['validate', none])).code).toBe(2);
});
