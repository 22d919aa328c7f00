import { readMinimum } from '../../../src/analysis/minimum/minimum.ts';
import { checkMinimum } from '../../../src/analysis/minimum/search.ts';
import { MAX_KUBEADM_POLICY_BYTES } from '../../../src/policy/delivery-limits.ts';
import { readPolicyFile, readPolicySpec } from '../../../src/policy/content.ts';
import { PRESETS } from '../../../src/analysis/presets/all.ts';
import { KUBERNETES_APIS, toAuditPolicy } from '../../../src/analysis/presets/preset.ts';
import { fingerprint } from '../../../src/policy/hash.ts';
import { parseDocuments, run } from './run.ts';

const GROUPS = ['--group', 'oidc:admins', '--group', 'dev ops: "x"'];
const requiredFlags = (name: string): string[] => (name === 'humans' ? GROUPS : []);
const NAMES = PRESETS.map(({ name }) => name);

describe.each(PRESETS.map((preset) => ({ name: preset.name, preset })))('$name', ({ name, preset }) => {
  const expected = toAuditPolicy(
    preset.build({ knownApis: KUBERNETES_APIS, groups: ['oidc:admins', 'dev ops: "x"'] }),
  );

  test('generate prints the preset with a comment on each rule', async () => {
    const { code, out, err } = await run(['generate', name, ...requiredFlags(name)]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    const { accepted, problems } = readPolicyFile(out);
    expect(problems).toEqual([]);
    expect(accepted?.fingerprint()).toBe(fingerprint(expected));
    expect(accepted?.checkVersion({ major: 1, minor: 34 })).toEqual([]);
    const comments = out.split('\n').filter((line) => line.trimStart().startsWith('#'));
    for (const { why } of preset.build({ knownApis: [], groups: [] }).rules)
      expect(comments.map((line) => line.trim())).toEqual(
        expect.arrayContaining(why.split('\n').map((line) => `# ${line}`)),
      );
    expect(out.split('\n').filter((line) => line.length > 125)).toEqual([]);
  });

  test("generate --name wraps the preset's policy in a ClusterAuditPolicy", async () => {
    const { code, out } = await run([
      'generate',
      name,
      ...requiredFlags(name),
      '--name',
      'mine',
      '-n',
      'fleet',
    ]);
    expect(code).toBe(0);
    const [manifest] = parseDocuments(out) as [{ spec: unknown }];
    expect(manifest).toMatchObject({
      apiVersion: 'k0rdent.mirantis.com/v1beta1',
      kind: 'ClusterAuditPolicy',
      metadata: { name: 'mine', namespace: 'fleet' },
    });
    expect(readPolicySpec(manifest.spec).accepted?.fingerprint()).toBe(fingerprint(expected));
    const validated = await run(['validate', '-', '--kubernetes-version', '1.34'], { stdin: out });
    expect(validated.out).toContain('1 policy checked, 0 invalid');
  });

  test('the generated preset does not trigger any warnings under the corresponding lint profile', async () => {
    const { out: yaml } = await run(['generate', name, ...requiredFlags(name)]);
    const { code, out } = await run(['lint', '-', '--profile', preset.profile, '--fail-on', 'warning'], {
      stdin: yaml,
    });
    // AP041 is always reported, because the kube-apiserver flags that CIS requires are not part of a policy.
    expect(out.match(/\[AP\w+\]/g) ?? []).toEqual(name === 'cis' ? ['[AP041]'] : []);
    expect(code).toBe(0);
  });
});

test('generate --list shows all presets', async () => {
  const { code, out } = await run(['generate', '--list']);
  expect(code).toBe(0);
  expect(
    out
      .split('\n')
      .slice(1, -1)
      .map((line) => line.split(' ')[0]),
  ).toEqual([...NAMES, 'minimum-cis', 'minimum-pci']);
  expect(out).toMatch(/^humans .*\(--group\) \(--known-apis\)$/m);
  expect(out).toMatch(/^gke .*\(--known-apis\)$/m);
});

test.each<[string[], string[]]>([
  [['core,apps'], ['', 'apps']],
  [
    ['default', 'example.com'],
    [...KUBERNETES_APIS, 'example.com'],
  ],
  [['apps, batch,apps'], ['apps', 'batch']],
])('--known-apis %j expands to the expected API groups', async (given, groups) => {
  const { out } = await run(['generate', 'gke', ...given.flatMap((list) => ['--known-apis', list])]);
  const written = readPolicyFile(out).accepted?.policy.rules?.findLast(
    ({ level }) => level === 'RequestResponse',
  );
  expect(written?.resources?.map(({ group = '' }) => group)).toEqual(groups);
});

test.each<[string, string[], string]>([
  ['no preset', [], `no preset given. Choose one of ${NAMES.join(', ')}.`],
  ['a misspelt preset', ['basline'], 'unknown preset "basline". Did you mean baseline?'],
  ['an unknown preset', ['x'], `unknown preset "x". Choose one of ${NAMES.join(', ')}`],
  ['--patch without a file', ['gke', '--patch'], '--patch needs -f'],
  ['a preset and --list', ['gke', '--list'], '--list shows all presets'],
  ['a namespace without a name', ['gke', '-n', 'fleet'], '-n needs --name'],
  ['an invalid name', ['gke', '--name', 'A_b'], 'Must be the name of an object'],
  ['--group on a preset that does not use it', ['gke', '--group', 'a'], 'preset gke does not use --group'],
  [
    '--known-apis on a preset that does not use it',
    ['cis', '--known-apis', 'apps'],
    'preset cis does not use --known-apis',
  ],
  ['humans without a group', ['humans'], 'humans needs at least one --group, such as oidc:platform-admins.'],
  ['humans with an empty group', ['humans', '--group', ''], 'humans needs at least one --group'],
  ['humans with a wildcard group', ['humans', '--group', '*'], 'groups have no wildcards'],
  ['an empty API group', ['gke', '--known-apis', 'apps,'], 'Write "core" for the core group'],
  [
    'a wildcard API group, which Kubernetes 1.35 rejects',
    ['gke', '--known-apis', '*'],
    'these options give an invalid policy: rule 10, resources[',
  ],
  [
    'an invalid API group',
    ['gke', '--known-apis', 'Apps/v1'],
    'these options give an invalid policy: rule 10, resources[',
  ],
])('generate exits with 2 and a hint for %s', async (_, args, message) => {
  const { code, out, err } = await run(['generate', ...args]);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
});

test('generate escapes control characters in a group name without changing the name', async () => {
  const group = 'a\u001b[2J\u202e\nb: # c';
  const { out } = await run(['generate', 'humans', '--group', group]);
  expect(out).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/);
  expect(readPolicyFile(out).accepted?.policy.rules?.[1]?.userGroups).toEqual([group]);
});

test("the preset pci needs no accepted gap, meets minimum-pci, and fits injection's size limit", async () => {
  const { out } = await run(['generate', 'pci', '--name', 'pci']);
  expect(out).not.toContain('accepted-gaps');
  const accepted = readPolicySpec((parseDocuments(out)[0] as { spec: unknown }).spec).accepted!;
  expect(accepted.yaml.length).toBeLessThan(MAX_KUBEADM_POLICY_BYTES);
  const minimum = readMinimum((await run(['generate', 'minimum-pci'])).out).minimum!;
  expect(checkMinimum(minimum, accepted.policy)).toMatchObject({ shortfalls: [], isUndecided: false });
  expect(await run(['lint', '-', '--profile', 'pci'], { stdin: out })).toMatchObject({ code: 0 });
});
