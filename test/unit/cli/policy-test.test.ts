import { TestFolder, policy, run } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const POLICY = folder.write(
  'a/policy.yaml',
  `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  # Secrets, never what
  # is in them.
  - level: Metadata
    resources: [{resources: [secrets]}]
  - level: Request
    userGroups: [dev]
`,
);
folder.write('a/pod.yaml', 'apiVersion: v1\nkind: Secret\nmetadata: {name: s}\n');

const file = (tests: string, head = 'policy: policy.yaml'): string =>
  `apiVersion: cli.auditpolicy.dev/v1alpha1\nkind: PolicyTest\nmetadata: {name: mine}\n${head}\ntests:\n${tests}`;
const PASSES = `  - name: a secret
    kubectl: kubectl apply -f pod.yaml
    expect: {level: Metadata, rule: "secrets, NEVER what is in them"}
  - name: a failed login
    request: {noUser: true, verb: list, resource: pods}
    expect: {level: None, rule: none, stages: []}
`;
const FAILS = `  - name: exec "by" <dev> & co
    kubectl: kubectl exec web -n prod -- sh
    request: {user: alice, groups: [dev]}
    expect: {level: Metadata, rule: 1}
`;

test('the test command exits with 0 when all policy tests pass', async () => {
  const path = folder.write('a/pass.yaml', file(PASSES));
  expect(await run(['test', path])).toEqual({
    code: 0,
    err: '',
    out: `${path}: ${POLICY}\n  ok      a secret\n  ok      a failed login\n2 tests, 0 failed\n`,
  });
});

describe('failing policy tests', () => {
  const path = folder.write('a/fail.yaml', file(PASSES + FAILS));
  const VERDICT = `→ Request by rule 2 (line 9), recorded at ResponseStarted, ResponseComplete (or Panic), without a body: exec is a stream, and only its URL is recorded`;
  const WHO = `${path}:12: user=alice groups=dev`;

  test('the test command prints the location, request, and expected and actual results of a failed test', async () => {
    expect(await run(['test', '-f', path])).toEqual({
      code: 1,
      err: '',
      out: `${path}: ${POLICY}
  ok      a secret
  ok      a failed login
  FAILED  exec "by" <dev> & co
          ${WHO} verb=get pods/exec namespace=prod name=web
          expected level Metadata, found Request
          expected rule 1, found rule 2
          ${VERDICT}
          ${WHO} verb=create pods/exec namespace=prod name=web
          expected level Metadata, found Request
          expected rule 1, found rule 2
          ${VERDICT}
3 tests, 1 failed
`,
    });
  });

  test("the test command's JSON output reports passed and failed tests", async () => {
    const { code, out } = await run(['test', path, '-o', 'json']);
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({
      passed: 2,
      failed: 1,
      files: [
        {
          file: path,
          name: 'mine',
          policy: POLICY,
          problems: [],
          tests: [
            { name: 'a secret', line: 6, ok: true, failures: [] },
            {
              ok: true,
              found: [{ level: 'None', rule: null, stages: [], request: { user: null, verb: 'list' } }],
            },
            {
              name: 'exec "by" <dev> & co',
              line: 12,
              ok: false,
              expected: { level: 'Metadata', rule: 1 },
              found: [
                {
                  level: 'Request',
                  rule: 2,
                  place: `${POLICY}:9`,
                  request: { verb: 'get', subresource: 'exec' },
                },
                { level: 'Request', rule: 2, request: { verb: 'create' } },
              ],
            },
          ],
        },
      ],
    });
  });

  test('JUnit output is well-formed XML with one suite per file and one case per test', async () => {
    const { code, out } = await run(['test', path, '-o', 'junit']);
    expect(code).toBe(1);
    expectWellFormed(out);
    const NUMBERS = 'tests="3" failures="1" errors="0" skipped="0"';
    const BY = `classname="mine" file="${path}"`;
    const failed = `${WHO} verb=VERB pods/exec namespace=prod name=web
expected level Metadata, found Request
expected rule 1, found rule 2
${VERDICT}`;
    expect(out).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="audit-policy" ${NUMBERS}>
  <testsuite name="mine" file="${path}" ${NUMBERS}>
    <testcase name="a secret" ${BY} line="6"/>
    <testcase name="a failed login" ${BY} line="9"/>
    <testcase name="exec &quot;by&quot; &lt;dev&gt; &amp; co" ${BY} line="12">
      <failure message="expected level Metadata, found Request" type="expectation">${failed.replace('VERB', 'get')}
${failed.replace('VERB', 'create')}</failure>
    </testcase>
  </testsuite>
</testsuites>
`);
  });
});

test('JUnit output escapes characters that XML does not allow', async () => {
  const name = '"a\\u0000\\u001b[2J\\ufffe\\n]]> <!-- \\u202e\\U0001F600"';
  const path = folder.write('a/hostile.yaml', file(FAILS.replace(/name: .*/, `name: ${name}`)));
  const { code, out } = await run(['test', path, '-o', 'junit']);
  expect(code).toBe(1);
  expectWellFormed(out);
  expect(out).toMatch(/name="a\\u\{0\}\\u\{1b\}\[2J.*\\n\]\]&gt; &lt;!-- \\u\{202e\}😀"/u);
});

/** Checks that the text uses only XML 1.0 characters, nests its elements correctly, and has no unescaped `<` or `&`. */
function expectWellFormed(xml: string): void {
  expect(xml).toMatch(/^[\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]*$/u);
  const open: string[] = [];
  const rest = xml
    .replace(/^<\?xml version="1.0" encoding="UTF-8"\?>/, '')
    .replace(
      /<(\/?)([a-z]+)((?: [a-z]+="[^"<&]*(?:&[a-z]+;[^"<&]*)*")*)(\/?)>/g,
      (_, close: string, tag: string, _attributes, empty: string) => {
        if (close !== '') expect(open.pop()).toBe(tag);
        else if (empty === '') open.push(tag);
        return '';
      },
    );
  expect(open).toEqual([]);
  expect(rest).not.toMatch(/[<>]|&(?!(?:amp|lt|gt|quot|apos);)/);
}

test('the test command runs only the *.audit-test.yaml and .yml files in a folder, sorted by path', async () => {
  folder.write(
    'b/z/two.audit-test.yml',
    file(PASSES, `policy: ${POLICY}`).replace('pod.yaml', '../../a/pod.yaml'),
  );
  folder.write('b/one.audit-test.yaml', file(FAILS, 'policy: ../a/policy.yaml'));
  folder.write('b/.git/no.audit-test.yaml', 'x');
  folder.write('b/other.yaml', 'x');
  const { code, out } = await run(['test', `${folder.path}/b`]);
  expect(code).toBe(1);
  expect(out.split('\n').filter((line) => line.startsWith(folder.path))).toEqual([
    `${folder.path}/b/one.audit-test.yaml: ${POLICY}`,
    `${folder.path}/b/z/two.audit-test.yml: ${POLICY}`,
  ]);
  expect(out).toMatch(/\n3 tests, 1 failed\n$/);
});

test('every policy test fails if the policy is invalid for the given Kubernetes version', async () => {
  const any = folder.write('a/any.yaml', policy('any', '[{level: Metadata, resources: [{group: "*"}]}]'));
  const tests = file(PASSES, 'policy: any.yaml\nkubernetesVersion: "1.35"');
  const path = folder.write('a/refused.yaml', tests);
  const { code, out } = await run(['test', path]);
  expect(code).toBe(1);
  expect(out).toContain(`${any}:4:`);
  expect(out).toContain('error: rule 1, resources[0].group: Invalid value: "*"');
  expect(out).toContain(
    `  FAILED  a secret\n          ${path}:7: ${any}: ClusterAuditPolicy any: invalid. rule 1, resources[0].group (line 4): Invalid value`,
  );
  expect(out).toMatch(/\n2 tests, 2 failed\n$/);
  const junit = await run(['test', path, '-o', 'junit']);
  expect(junit.out).toContain('failures="2"');
  const newer = folder.write(
    'a/newer.yaml',
    tests.replace('1.35', '1.36').replace('level: None, rule: none, stages: []', 'level: Metadata'),
  );
  expect((await run(['test', newer])).out).toContain('  ok      a failed login');
});

test.each<[string, string, string]>([
  [
    'an unknown key',
    file(PASSES.replace('expect:', 'expects:')),
    ':8:5: error: tests[0]: unknown field "expects", did you mean "expect"?',
  ],
  [
    'a file of the wrong kind',
    policy('x'),
    ':2:7: error: kind: expected "PolicyTest", found "ClusterAuditPolicy"',
  ],
  ['a missing policy file', file(PASSES, 'policy: gone.yaml'), 'gone.yaml: no such file or folder.'],
  [
    'a file with two policies',
    file(PASSES, 'policy: two.yaml'),
    'two.yaml has 2 policies. Specify a file with one policy.',
  ],
  ['a file without a policy', file(PASSES, 'policy: objects.yaml'), 'no audit policy found'],
  [
    'an incomplete request',
    file(PASSES.replace('verb: list, ', '')),
    ':9: test "a failed login": no verb given',
  ],
  [
    'an unknown kubectl command',
    file(PASSES.replace('kubectl apply', 'kubectl frob')),
    ':6: test "a secret": unknown command: kubectl frob',
  ],
  [
    'a pipe in the kubectl command',
    file(PASSES.replace('pod.yaml', 'pod.yaml | sh')),
    ':6: test "a secret": the command line contains |',
  ],
  [
    'a missing kubectl -f file',
    file(PASSES.replace('pod.yaml', 'gone.yaml')),
    'gone.yaml: no such file or folder.',
  ],
])('the test command exits with 2 for %s', async (_, text, message) => {
  folder.write('a/two.yaml', `${policy('a')}---\n${policy('b')}`);
  folder.write('a/objects.yaml', 'apiVersion: v1\nkind: Namespace\nmetadata: {name: n}\n');
  const { code, out, err } = await run(['test', folder.write('a/unusable.yaml', text)]);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
});

test('the test command exits with 2 for a folder without test files', async () => {
  folder.write('c/policy.yaml', policy('x'));
  const { code, err } = await run(['test', `${folder.path}/c`]);
  expect({ code, err }).toEqual({
    code: 2,
    err: `error: ${folder.path}/c: the folder contains no *.audit-test.yaml file.\n`,
  });
});

describe('custom resources', () => {
  const DATABASES = '{group: store.example, resources: [databases, indices, redises, clusterclasses]}';
  const writePolicy = (entry: string) =>
    folder.write(
      'custom/policy.yaml',
      `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- {level: RequestResponse, resources: [${entry}]}\n- level: Metadata\n`,
    );
  const runCase = (request: string, level: string, entry: string) => {
    writePolicy(entry);
    return run([
      'test',
      folder.write('custom/test.yaml', file(`- {name: a, ${request}, expect: {level: ${level}}}\n`)),
    ]);
  };
  folder.write('custom/index.yaml', 'apiVersion: store.example/v1\nkind: Index\nmetadata: {name: a}\n');

  test.each([
    ['kubectl: kubectl get databases -n shop', 'Metadata', DATABASES],
    ['kubectl: kubectl get databases', 'RequestResponse', DATABASES],
    ['kubectl: kubectl get db.store.example', 'Metadata', DATABASES],
    ['kubectl: kubectl get redis.store.example', 'Metadata', DATABASES],
    ['kubectl: kubectl create -f index.yaml', 'Metadata', DATABASES],
    ['request: {verb: get, resource: database, apiGroup: store.example}', 'Metadata', DATABASES],
    ['kubectl: kubectl get widgets', 'Metadata', '{group: store.example}'],
    ['kubectl: kubectl get widgets', 'RequestResponse', '{group: ""}'],
  ])('"%s" does not pass as %s on a guess, with %s', async (request, level, entry) => {
    const { code, out } = await runCase(request, level, entry);
    expect(out).toContain('depends on its plural and group');
    expect(code).toBe(1);
  });

  test.each([
    ['kubectl: kubectl get Database.v1.store.example', 'RequestResponse', DATABASES],
    ['kubectl: kubectl get databases.other.example', 'Metadata', DATABASES],
    ['kubectl: kubectl get clusters.store.example', 'Metadata', DATABASES],
    ['kubectl: kubectl get widget', 'Metadata', DATABASES],
    ['kubectl: kubectl get widgets', 'Metadata', '{group: apps}'],
    ['kubectl: kubectl get db.store.example', 'RequestResponse', '{group: store.example}'],
    ['request: {verb: get, resource: dbs, apiGroup: store.example}', 'Metadata', DATABASES],
  ])('"%s" passes as %s, with %s', async (request, level, entry) =>
    expect(await runCase(request, level, entry)).toMatchObject({ code: 0 }),
  );

  test('explain guesses the plural, and says so', async () => {
    const { out, err } = await run([
      'explain',
      '-f',
      writePolicy(DATABASES),
      ...'-- kubectl get database.store.example orders -n shop'.split(' '),
    ]);
    expect(out).toContain('RequestResponse by rule 1');
    expect(err).toContain('This plural is a guess');
  });
});
