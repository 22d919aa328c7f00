import { formatRequestChanges } from '../../../src/cli/commands/diff/comparison.ts';
import { TestFolder, policy, run } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const file = (name: string, body: string) =>
  folder.write(name, `apiVersion: audit.k8s.io/v1\nkind: Policy\n${body}`);
const diff = (...args: string[]) => run(['diff', ...args]);

const OLD = file(
  'old.yaml',
  `rules:
  - level: None
    users: [system:kube-proxy]
  - level: Request
    resources: [{resources: [secrets, configmaps]}]
  - level: None
    nonResourceURLs: [/healthz*]
  - level: Metadata
`,
);
const NEW = file(
  'new.yaml',
  `omitStages: [RequestReceived]
rules:
  - level: None
    nonResourceURLs: [/healthz*]
  - level: None
    users: [system:kube-proxy]
  - level: Metadata
    resources: [{resources: [configmaps, secrets, events]}]
  - level: Metadata
    userGroups: [auditors]
`,
);

test('diff prints the edits, example requests and a summary, and exits with 1 when policies differ', async () => {
  expect(await diff(OLD, NEW)).toEqual({
    code: 1,
    err: '',
    out: `${OLD} (revision 7b1baf20) → ${NEW} (revision 5eedc836)
no rule records new ServiceAccount tokens, kubectl exec, kubectl attach, kubectl port-forward, changes to RBAC, debug containers, requests through the API proxy, changes to cluster settings (such as webhooks or network policies), changes to workloads, failed logins (401) and anonymous requests (for example, user=jane verb=create serviceaccounts/token namespace=default name=example)
edits:
  policy   omitStages +RequestReceived
  removed  rule 4 (line 10): Metadata
  moved    rule 1 (line 4) → rule 2 (line 7): None users=system:kube-proxy
  changed  rule 2 (line 6) → rule 3 (line 9): moved; level Request → Metadata; resources +events
  added    rule 4 (line 11): Metadata userGroups=auditors
requests that are recorded differently, losses first:
  lost     Metadata by rule 4 (line 10) → None, as no rule matches
           user=jane verb=get pods namespace=default name=example
  less     Request by rule 2 (line 6) → Metadata by rule 3 (line 9); no longer at RequestReceived
           user=jane verb=create secrets namespace=default
  less     Metadata by rule 4 (line 10) → Metadata by rule 3 (line 9); no longer at RequestReceived
           user=jane verb=get events namespace=default name=example
  less     Metadata by rule 4 (line 10) → Metadata by rule 4 (line 11); no longer at RequestReceived
           user=jane groups=auditors verb=get pods namespace=default name=example
different: 5 edits. Drops security-relevant requests. Changes for requests: 1 lost, 3 less. The edit starts a rollout
`,
  });
});

test('diff exits with 0 when files differ only in comments and key order', async () => {
  const same = file('same.yaml', '# a comment\nrules: [{users: [a, b], level: None}, {level: Metadata}]\n');
  const again = file('again.yaml', 'rules: [{level: None, users: [a, b]}, {level: Metadata}]\n');
  for (const [one, other] of [
    [same, same],
    [same, again],
  ] as const) {
    const { code, out, err } = await diff(one, other);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out.split('\n').slice(1)).toEqual(['no difference', '']);
  }
});

test('diff exits with 0 for equivalent policies and notes that they render differently', async () => {
  const one = file('one.yaml', 'rules: [{level: None, users: [a, b]}, {level: Metadata}]\n');
  const other = file('other.yaml', 'rules: [{level: None, users: [b, a]}, {level: Metadata}]\n');
  const { code, out } = await diff(one, other);
  expect(code).toBe(0);
  expect(out).toContain('equivalent: every request is recorded as before. But the bytes differ');
  const [, before, after] = /\(revision (\w+)\) → .*\(revision (\w+)\)/.exec(out) ?? [];
  expect(before).not.toBe(after);
});

test('diff reports merging two rules as two edits that do not affect any request', async () => {
  const apart = file('apart.yaml', 'rules: [{level: None, users: [a]}, {level: None, users: [b]}]\n');
  const together = file('together.yaml', 'rules: [{level: None, users: [a, b]}]\n');
  const { code, out } = await diff(apart, together);
  expect(code).toBe(1);
  expect(out).not.toContain('recorded differently');
  expect(out).toContain('different: 2 edits. Every request is recorded as before. The edit');
});

test('diff shows changes to stages and managed fields even if the level is unchanged', async () => {
  const before = file(
    'before.yaml',
    'rules: [{level: Request, verbs: [update], resources: [{resources: [pods]}]}]\n',
  );
  const after = file(
    'after.yaml',
    'omitManagedFields: true\nrules: [{level: Request, verbs: [update], resources: [{resources: [pods]}], omitStages: [RequestReceived]}]\n',
  );
  const { out } = await diff(before, after);
  expect(out).toContain(
    'less     Request by rule 1 (line 3) → Request by rule 1 (line 4); no longer at RequestReceived; without managed fields\n',
  );
  expect((await diff(after, before)).out).toContain('; now also at RequestReceived; with managed fields\n');
});

test('diff shows a rule that omits every stage as level None and explains why', async () => {
  const before = file('recorded.yaml', 'rules: [{level: Metadata}]\n');
  const after = file(
    'omitted.yaml',
    'rules: [{level: Metadata, omitStages: [RequestReceived, ResponseStarted, ResponseComplete, Panic]}]\n',
  );
  expect((await diff(before, after)).out).toContain('→ None by rule 1 (line 3), which omits every stage\n');
});

test('diff -o json lists edits and changed requests with 1-based rule numbers', async () => {
  const { code, out } = await diff(OLD, NEW, '-o', 'json');
  const json = JSON.parse(out) as Record<string, unknown>;
  expect(code).toBe(1);
  expect(json).toMatchObject({
    sameness: 'different',
    before: { title: OLD, file: OLD, hash: '7b1baf20', rules: 4 },
    policy: [{ field: 'omitStages', removed: [], added: ['RequestReceived'] }],
    undecided: [],
  });
  expect(json.rules).toContainEqual({
    kind: 'removed',
    before: { rule: 4, line: 10, text: 'Metadata' },
    after: null,
  });
  expect(json.requests).toContainEqual(
    expect.objectContaining({
      kind: 'lost',
      before: expect.objectContaining({ rule: 4, line: 10, level: 'Metadata' }) as unknown,
      after: { rule: null, line: null, level: 'None', stages: [], omitManagedFields: false },
    }),
  );
});

test('diff can compare a policy on standard input with a manifest', async () => {
  const manifest = folder.write('manifest.yaml', policy('p', '[{level: Metadata}]'));
  const stdin = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n';
  const { code, out } = await run(['diff', '-', manifest], { stdin });
  expect(code).toBe(0);
  expect(out).toContain(
    `standard input (revision da099788) → ${manifest}: ClusterAuditPolicy p (revision da099788)\n`,
  );
});

test('diff prints the problems and exits with 2 if the new policy is invalid', async () => {
  const typo = file('typo.yaml', 'rules: [{level: Metadata, user: [x]}]\n');
  const { code, out, err } = await diff(OLD, typo);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(`${typo}:3:27: error: rule 1: unknown field "user", did you mean "users"?`);
});

describe('gaps', () => {
  const dropping = (name: string, condition: string) =>
    file(name, `rules:\n- {level: None, ${condition}}\n- level: Metadata\n`);
  const good = dropping('good.yaml', 'nonResourceURLs: [/healthz]');
  const bob = dropping('bob.yaml', 'users: [bob]');

  test('diff says first and last that the policy records nothing', async () => {
    const slip = dropping('slip.yaml', '');
    const lines = (await diff(good, slip)).out.split('\n');
    expect(lines[1]).toMatch(/^the policy records nothing: rule 1 has level None and no condition/);
    expect(lines.at(-2)).toBe('different: 2 edits. The policy records nothing. The edit starts a rollout');
    expect((await diff(good, slip, '--fail-on', 'leak')).code).toBe(0);
    expect((await diff(slip, good)).out).not.toContain('records nothing');
  });

  test('diff names the rule that drops security-relevant requests first', async () => {
    expect((await diff(good, bob)).out.split('\n')[1]).toMatch(/^rule 1 \(line 4\) drops .*user=bob/);
  });

  test('diff does not name a gap that the edit only narrows', async () => {
    const { out } = await diff(dropping('both.yaml', 'users: [alice, bob]'), bob);
    expect(out.split('\n')[1]).toBe('edits:');
    expect(out).not.toMatch(/drops/i);
  });
});

describe('leaks', () => {
  const [secrets, bodies] = [
    '- {level: Metadata, resources: [{resources: [secrets]}]}\n',
    '- {level: Request, resources: [{group: ""}]}\n',
  ];
  const safe = file('safe.yaml', `rules:\n${secrets}${bodies}- level: Metadata\n`);
  const moved = file('moved.yaml', `rules:\n${bodies}${secrets}`);

  test('diff lists credential leaks first, ahead of edits and lost events, and shows an example request whose body is recorded', async () => {
    const { code, out } = await diff(safe, moved);
    expect(code).toBe(1);
    expect(out.split('\n').slice(1, 5)).toEqual([
      'the content of secrets is written to the log from now on:',
      '  leak     Metadata by rule 1 (line 4) → Request by rule 1 (line 4)',
      '           user=jane verb=create secrets namespace=default',
      expect.stringMatching(/^no rule records /),
    ]);
    expect(out).toContain(
      'Records credentials. Drops security-relevant requests. Changes for requests: 1 leak, 1 lost.',
    );
    expect(JSON.parse((await diff(safe, moved, '-o', 'json')).out)).toMatchObject({
      requests: [{ kind: 'more', leak: 'secrets' }, { kind: 'lost' }],
    });
  });

  test('when a rule uses a wildcard resource, diff reports a leak for Secrets and lists the other resources separately', () => {
    const side = (resources: string[]) => ({
      policy: { rules: [{ level: 'Request', resources: [{ resources }] }, { level: 'Metadata' }] },
      findLine: () => undefined,
    });
    expect(formatRequestChanges(side(['pods']), side(['*'])).join('\n')).toMatch(
      / leak .*\n.*create secrets[^]* more .*\n.*verb=create (?!secrets)/,
    );
    expect(formatRequestChanges(side(['pods']), side(['pods']))).toEqual([]);
  });

  test.each(['denial', 'stall', 'untested', 'leak,untested', 'leak,', 'stal'])(
    '--fail-on %s never passes for two files',
    async (causes) => {
      const file = 'examples/reordered/before.yaml';
      const { code, err } = await run(['diff', file, file, '--fail-on', causes]);
      expect([code, err]).toEqual([2, expect.stringContaining('--fail-on')]);
    },
  );

  test('--fail-on leak exits with 1 for a leak, 0 for other differences and 2 for errors', async () => {
    const runFailOnLeak = async (...files: string[]) => (await diff(...files, '--fail-on', 'leak')).code;
    expect(await runFailOnLeak(safe, moved)).toBe(1);
    expect(await runFailOnLeak(moved, safe)).toBe(0);
    expect(await runFailOnLeak(safe, file('loud.yaml', 'rules: [{level: Loud}]\n'))).toBe(2);
  });
});

describe('an invalid old policy', () => {
  const rules = (field: string) =>
    `rules:\n- {level: None, ${field}: [system:kube-proxy], verbs: [watch]}\n- level: Metadata\n`;
  const corrected = file('corrected.yaml', rules('users'));

  test('diff evaluates an invalid old policy as kube-apiserver would run it, and reports the error', async () => {
    const running = file('running.yaml', rules('user'));
    const { code, out, err } = await diff(running, corrected);
    expect(code).toBe(1);
    expect(err).toContain('rule 1: unknown field "user"');
    expect(out).toMatch(
      /gained +None by rule 1 \(line 4\) → Metadata by rule 2 \(line 5\)\n +user=jane verb=watch/,
    );
    expect(JSON.parse((await diff(running, corrected, '-o', 'json')).out)).toMatchObject({
      before: { hash: null, rules: 2, errors: [expect.stringContaining('unknown field')] },
    });
  });

  test('diff treats a v1beta1 policy as equivalent to a v1 policy with the same rules', async () => {
    const beta = folder.write(
      'beta.yaml',
      `apiVersion: audit.k8s.io/v1beta1\nkind: Policy\n${rules('users')}`,
    );
    const { code, out, err } = await diff(beta, corrected);
    expect(code).toBe(0);
    expect(err).toContain('v1beta1');
    expect(out).toMatch(/\nequivalent: every request is recorded as before\n$/);
  });

  test('diff fails if kube-apiserver would not start with the old policy', async () => {
    const { code, out, err } = await diff(file('quiet.yaml', 'rules: [{level: Quiet}]\n'), corrected);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain('"Quiet"');
  });
});

test('diff prints the first 100 changes and the number of remaining changes', async () => {
  const many = (name: string, level: string) =>
    file(
      name,
      `rules:\n${Array.from({ length: 120 }, (_, i) => `- {level: ${level}, users: [u${i}], resources: [{group: apps}]}\n`).join('')}`,
    );
  const { out } = await diff(many('m1.yaml', 'Metadata'), many('m2.yaml', 'Request'));
  expect(out.match(/ {2}and 20 more \(-o json lists them all\)\n/g)).toHaveLength(2);
  expect(out).toContain('120 edits. Changes for requests: 120 more. The edit');
});

test('names in a policy cannot inject lines into the output', async () => {
  const hostile = file(
    'hostile.yaml',
    'rules: [{level: None, users: ["a\\n  lost \\e[31m"]}, {level: Metadata}]\n',
  );
  const { out } = await diff(OLD, hostile);
  expect(out).not.toContain('\u001b');
  expect(out.split('\n').filter((line) => line.startsWith('  lost \\u'))).toEqual([]);
});

test.each<[string, string[], string]>([
  [
    'no arguments',
    [],
    'diff needs two files, the old and the new one (0 are given). Use -f to compare with the management cluster.',
  ],
  ['one file', [OLD], 'diff needs two files, the old and the new one (1 is given). Use -f'],
  ['three files', [OLD, NEW, OLD], '(3 are given)'],
  ['standard input twice', ['-', '-'], 'both policies are -. Specify a file for one of them.'],
  [
    '--all without files',
    ['--all'],
    '--all needs -f, because it selects policies of the management cluster.',
  ],
  ['-n with two files', [OLD, NEW, '-n', 'fleet'], '-n needs -f, because it selects policies'],
  [
    '--kubernetes-version with -f',
    ['-f', OLD, '--kubernetes-version', '1.34'],
    '-f uses the version of each cluster',
  ],
  ['a missing file', [OLD, 'no-such.yaml'], 'no-such.yaml: no such file or folder.'],
])('diff reports a usage error for %s', async (_, args, message) => {
  const { code, out, err } = await diff(...args);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
});

test('diff rejects a file that contains two policies', async () => {
  const two = folder.write('two.yaml', `${policy('a')}---\n${policy('b')}`);
  const { code, err } = await diff(two, NEW);
  expect(code).toBe(2);
  expect(err).toContain(`${two}: has 2 policies. Specify a file with one policy.`);
});
