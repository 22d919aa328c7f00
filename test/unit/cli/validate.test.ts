import { globSync, readdirSync } from 'node:fs';
import { formatVersion, NEWEST_TESTED } from '../../../src/policy/kubernetes-version.ts';
import { TestFolder, policy, release, run } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const POLICY_FILE = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n';
const ANY_GROUP = `${POLICY_FILE}  resources:\n  - group: "*"\n`;

describe('the examples', () => {
  const names = globSync(
    [
      'policies/*',
      'recording/*',
      'refused/rke2-wrong-order.yaml',
      'reordered/*',
      'minimum.yaml',
      'argo-cd/fleet/policy.yaml',
      'gitops/policies/baseline.yaml',
      'gitops-kcm/fleet/policy.yaml',
      'injection/policy.yaml',
      'many-namespaces/base/policy.yaml',
      'hosts/*/policy-*.yaml',
    ],
    { cwd: 'examples' },
  );
  test.each(names)('the example policy %s is valid', async (name) => {
    const { code, out, err } = await run(['validate', `examples/${name}`]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toMatch(
      /^[^\n]+: valid for Kubernetes 1\.\d+, \d+ rules?, hash [0-9a-f]{8}\n1 policy checked, 0 invalid\n$/,
    );
  });

  const refused: [file: string, lines: string[]][] = [
    [
      'article-typos.yaml',
      [
        '2:12: error: apiVersion is empty: write apiVersion: audit.k8s.io/v1',
        ' 2 | apiVersion:',
        '   |            ^',
        '6:1: error: unknown field "Rules", did you mean "rules"?',
        ' 6 | Rules:',
        '   | ^',
        '9:5: error: rule 1: unknown field "Resources", did you mean "resources"?',
        ' 9 |     Resources:',
        '   |     ^',
        '13:5: error: rule 2: unknown field "user", did you mean "users"?',
        ' 13 |     user: ["system:anonymous"]',
        '    |     ^',
      ],
    ],
    [
      'no-rules.yaml',
      [
        '7:5: error: rules: loaded illegal policy with 0 rules: kube-apiserver does not start with it. Add at least one rule; "- level: None" logs nothing.',
        ' 7 |     rules: []',
        '   |     ^',
      ],
    ],
    [
      'user-for-users.yaml',
      [
        '9:7: error: rule 1: unknown field "user", did you mean "users"?',
        ' 9 |       user: ["system:kube-proxy"]',
        '   |       ^',
      ],
    ],
  ];
  test.each(refused)(
    'the example policy %s is invalid, and the error message includes the position and a suggestion',
    async (name, lines) => {
      const file = `examples/refused/${name}`;
      const { code, out, err } = await run(['validate', '-f', file]);
      const expected = lines.map((line) => (line.startsWith(' ') ? line : `${file}:${line}`));
      expect(out.split('\n')).toEqual([...expected, '1 policy checked, 1 invalid', '']);
      expect({ code, err }).toEqual({ code: 1, err: '' });
    },
  );

  test('every invalid example has a test', () => {
    // The last example is valid, and only the webhook denies it.
    const tested = [...refused.map(([name]) => name), 'rke2-wrong-order.yaml'];
    expect(readdirSync('examples/refused').sort()).toEqual(tested.sort());
  });

  test('validating all examples lists each valid policy and ends with the totals', async () => {
    const { code, out } = await run(['validate', 'examples']);
    const total = names.length + refused.length;
    expect(code).toBe(1);
    expect(out).toMatch(new RegExp(`\\n${total} policies checked, ${refused.length} invalid\\n$`));
    expect(out.match(/: valid for /g)).toHaveLength(names.length);
  });
});

describe('JSON output', () => {
  test("validate's JSON output lists both valid and invalid policies", async () => {
    const file = folder.write('two.yaml', `${policy('fine')}---\n${policy('bad', '[{level: Metdt}]')}`);
    const { code, out, err } = await run(['validate', file, '-o', 'json']);
    expect({ code, err }).toEqual({ code: 1, err: '' });
    expect(JSON.parse(out)).toEqual({
      kubernetesVersion: formatVersion(NEWEST_TESTED),
      policies: [
        {
          file,
          name: 'fine',
          namespace: 'fleet',
          ok: true,
          hash: 'da099788',
          sha256: 'da0997888f2e0ad8de523ec2e7efde07b4551af6db9e58cad6008147246f8249',
          rules: 1,
          problems: [],
        },
        {
          file,
          name: 'bad',
          namespace: 'fleet',
          ok: false,
          problems: [
            {
              code: 'InvalidValue',
              severity: 'error',
              path: 'rules[0].level',
              message: expect.stringContaining('Unsupported value: "Metdt"') as unknown,
              suggestion: 'Metadata',
              position: { line: 9, column: 33 },
            },
          ],
        },
      ],
    });
  });

  test("validate's JSON output does not contain raw control characters and is still valid JSON", async () => {
    const bad = POLICY_FILE.replace('Metadata', '"\\u202e\\u009b2J"');
    const { out } = await run(['validate', '-', '-o', 'json'], { stdin: bad });
    expect(out).not.toMatch(/[\u0080-\u009f\u202e]/);
    expect(JSON.parse(out)).toMatchObject({ policies: [{ ok: false }] });
  });
});

test('validate sorts the problems in a file by line number', async () => {
  const stdin = `${POLICY_FILE}  verbs: [GET]
- level: Metadata
  resources: [{group: core, resources: [Pods]}]
- level: Metadata
  namespaces: [Prod]
- level: Metadata
  resources: [{group: core}]
`;
  const lines = [5, 7, 7, 9, 11];
  const { out } = await run(['validate', '-'], { stdin });
  expect(Array.from(out.matchAll(/^standard input:(\d+):/gm), ([, line]) => Number(line))).toEqual(lines);
  const json = JSON.parse((await run(['validate', '-', '-o', 'json'], { stdin })).out) as object;
  const codes = ['CapitalLetter', 'UnknownGroup', 'CapitalLetter', 'ImpossibleName', 'UnknownGroup'];
  const problems = codes.map((code, i) => ({ code, position: { line: lines[i] } }));
  expect(json).toMatchObject({ policies: [{ problems }] });
});

test('validate ends its output with a note that some problems were omitted', async () => {
  const stdin = POLICY_FILE + '- level: x\n'.repeat(200);
  const { out } = await run(['validate', '-'], { stdin });
  expect(out).toMatch(/\nstandard input: error: and more: only the first problems are reported\n1 policy/);
});

describe('--kubernetes-version', () => {
  const validate = (...args: string[]) => run(['validate', '-', ...args], { stdin: ANY_GROUP });

  test('validate defaults to the newest Kubernetes version and warns about fields that the oldest supported version rejects', async () => {
    const { code, out } = await validate();
    expect(code).toBe(0);
    expect(out).toContain(
      'standard input:6:12: warning: rule 1, resources[0].group: Kubernetes 1.34 rejects this: "*" matches every group',
    );
    expect(out).toContain(`standard input: valid for Kubernetes ${formatVersion(NEWEST_TESTED)}`);
  });

  test('a policy is invalid for a Kubernetes version that is too old', async () => {
    const { code, out } = await validate('--kubernetes-version', 'v1.35.4+k0s.0');
    expect(code).toBe(1);
    expect(out).toContain('standard input:6:12: error: rule 1, resources[0].group: Invalid value: "*"');
    expect(out).toContain('1 policy checked, 1 invalid');
  });

  test('a policy is valid without warnings for a Kubernetes version that supports it', async () => {
    const { code, out } = await validate('--kubernetes-version=1.36');
    expect({ code, out }).toEqual({ code: 0, out: expect.not.stringContaining('warning') as unknown });
  });

  test('an invalid --kubernetes-version is a usage error', async () => {
    const { code, err } = await validate('--kubernetes-version', 'newest');
    expect({ code, err }).toEqual({
      code: 2,
      err: expect.stringContaining('Use a value such as 1.34') as unknown,
    });
  });
});

test('validate accepts YAML that only the Kubernetes parser can read, but prints a warning', async () => {
  const stdin = `%YAML 1.1\n---\n${POLICY_FILE}- level: !!str None\n  users: ["a\nb"]\n`;
  const { code, out } = await run(['validate', '-'], { stdin });
  expect(out).toMatch(/^standard input:\d+:1: warning: YAML 1\.2 parsers .*: indent the line/);
  expect(out).toContain('1 policy checked, 0 invalid');
  expect(code).toBe(0);
});

describe('policy file detection', () => {
  const BESIDE = {
    'rbac.yaml': 'apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nrules: [{verbs: [get]}]\n',
    'kyverno.yaml': 'apiVersion: kyverno.io/v1\nkind: Policy\nspec: {rules: []}\n',
    'values.yaml': 'replicaCount: 2\naudit: {enabled: true}\n',
    'kustomization.yaml': 'resources: [policy.yaml]\n',
    'release.yaml': release('x'),
    'empty.yaml': '# nothing yet\n',
  };

  test('validate skips files in a folder that do not contain a policy', async () => {
    for (const [name, text] of Object.entries(BESIDE)) folder.write(`beside/${name}`, text);
    folder.write('beside/policy.yaml', POLICY_FILE);
    folder.write('beside/manifest.yaml', policy('manifest'));
    const { code, out } = await run(['validate', `${folder.path}/beside`]);
    expect(out).toContain('2 policies checked, 0 invalid');
    expect(code).toBe(0);
  });

  test('a policy in a folder is checked even without apiVersion and kind', async () => {
    folder.write('headless/policy.yaml', 'Rules: [{level: None}]\n');
    const { code, out } = await run(['validate', `${folder.path}/headless`]);
    expect(code).toBe(1);
    expect(out).toContain('policy.yaml:1:1: error: apiVersion is missing: write apiVersion: audit.k8s.io/v1');
  });

  test('an unparsable file in a folder fails validation only if it looks like an audit policy', async () => {
    folder.write('unreadable/policy.yaml', 'apiVersion: audit.k8s.io/v1\nrules: [\n');
    folder.write('unreadable/other.yaml', 'rules: [\n');
    folder.write('unreadable/log.json', '{"kind":"Event","apiVersion":"audit.k8s.io/v1"}\n'.repeat(2));
    const { code, out, err } = await run(['validate', `${folder.path}/unreadable`]);
    expect(code).toBe(1);
    expect(out).toMatch(/policy\.yaml:\d:\d: error: not readable as YAML or JSON/);
    expect(out).toContain('1 policy checked, 1 invalid');
    expect(err).toBe('skipped 2 files without an audit policy\n');
  });

  test('a file named on the command line is validated as a policy unless it contains other kinds of objects', async () => {
    const headless = await run(['validate', folder.write('headless.yaml', 'rules: []\n')]);
    expect(headless.code).toBe(1);
    expect(headless.out).toContain('apiVersion is missing');
    const values = await run([
      'validate',
      folder.write('values.yaml', BESIDE['values.yaml']),
      'examples/minimum.yaml',
    ]);
    expect(values.code).toBe(1);
    expect(values.out.match(/error: .*/g)).toEqual([expect.stringContaining('no audit policy found')]);
    const other = folder.write('release.yaml', release('x'));
    expect(await run(['validate', other])).toEqual({
      code: 2,
      out: '',
      err: `error: ${other}: no audit policy found (kind Policy or ClusterAuditPolicy).\n`,
    });
  });

  test('an audit policy that shares a file with other objects is invalid', async () => {
    const { code, out } = await run(['validate', '-'], { stdin: `${policy('a')}---\n${POLICY_FILE}` });
    expect(code).toBe(1);
    expect(out).toContain('standard input:6:1: error: the file has other objects besides this audit policy');
  });

  test.each([
    [
      'apiVersion: k0rdent.mirantis.com/v1alpha1',
      '1:13: error: apiVersion: expected "k0rdent.mirantis.com/v1beta1", found "k0rdent.mirantis.com/v1alpha1"',
    ],
    ['apiVersion:', '1:12: error: apiVersion is missing: write apiVersion: k0rdent.mirantis.com/v1beta1'],
  ])('a ClusterAuditPolicy with %s is invalid', async (head, says) => {
    const { code, out } = await run(['validate', '-'], { stdin: policy('a').replace(/^apiVersion.*/, head) });
    expect(code).toBe(1);
    expect(out).toContain(`standard input:${says}`);
  });

  test('a ClusterAuditPolicy without a name is invalid', async () => {
    const { code, err } = await run(['validate', '-'], { stdin: policy('""') });
    expect({ code, err }).toEqual({
      code: 2,
      err: 'error: standard input:1: this ClusterAuditPolicy has no metadata.name.\n',
    });
  });
});

test('control characters in a policy are escaped in the output', async () => {
  const hostile = '\u001b]0;owned\u0007\u202e';
  const stdin = `${POLICY_FILE}  users: "${hostile}"\n  # ${hostile}\n  ${hostile}x: 1\n`;
  const { code, out, err } = await run(['validate', '-'], { stdin });
  expect(code).toBe(1);
  expect(out + err).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/);
  expect(out).toContain('\\u{1b}]0;owned\\u{7}\\u{202e}');
});
