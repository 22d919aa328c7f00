import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { TestFolder, policy, run } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const POLICY = folder.write(
  'policy.yaml',
  `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - level: None
    users: [system:kube-proxy]

  # secrets
  - level: Metadata
    resources: [{resources: [secrets]}]
  - level: Request
    userGroups: [dev]
`,
);
const explain = (...args: string[]) => run(['explain', '-f', POLICY, ...args]);
const verdict = async (...args: string[]): Promise<string[]> => {
  const { code, out, err } = await explain(...args);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  return out.split('\n').filter((line) => line !== '' && !line.startsWith(' '));
};

test('explain prints only the decision by default, and -v also shows why rules do not match', async () => {
  const request = ['--', 'kubectl', 'get', 'pod', 'web'];
  const { out } = await explain(...request);
  expect(out).toMatch(/^user=.*\n→ None: no rule .*\n$/);
  expect((await explain('-v', ...request)).out).toMatch(/\n {2}3 +Request +no +user is not in "dev"\n/);
});

test('explain -v prints the decision and why each rule does or does not match', async () => {
  expect(
    await explain(
      '-v',
      '--user',
      'alice',
      '--group',
      'dev',
      '--verb',
      'get',
      '--resource',
      'po',
      '-n',
      'prod',
      '--name',
      'web',
    ),
  ).toEqual({
    code: 0,
    err: '',
    out: `user=alice groups=dev verb=get pods namespace=prod name=web
→ Request by rule 3 (line 12), recorded at ResponseComplete (or Panic), without a body: a read sends none
  rule   level      matches   why
  1      None       no        users: "alice" is not among "system:kube-proxy"
  2      Metadata   no        resources: "pods" is not among "secrets" of the core group
  3      Request    decides
`,
  });
});

test.each<[string, string[], string]>([
  [
    'no rule matches',
    ['--verb', 'get', '--resource', 'pods'],
    `None: no rule of ${POLICY} matches, so nothing is recorded`,
  ],
  [
    'a None rule matches',
    ['--user', 'system:kube-proxy', '--url', '/x'],
    `None by rule 1 (line 6): nothing is recorded`,
  ],
  [
    'a Metadata rule matches',
    ['--verb', 'get', '--resource', 'secrets'],
    `Metadata by rule 2 (line 10), recorded at ResponseComplete (or Panic)`,
  ],
  [
    'the request has no user',
    ['--no-user', '--verb', 'list', '--resource', 'pods'],
    `None: no rule of ${POLICY} matches, so nothing is recorded`,
  ],
])('explain prints the decision when %s', async (_, args, expected) => {
  expect((await verdict(...args)).at(-1)).toBe(`→ ${expected}`);
});

test.each([
  ['exec is a stream, and only its URL is recorded', '--resource', 'pods/exec'],
  [
    'another API server answers requests for metrics.k8s.io',
    '--api-group',
    'metrics.k8s.io',
    '--resource',
    'nodes',
  ],
  ['only the URLs of discovery have one', '--url', '/metrics'],
])('explain says that no body is recorded because %s', async (why, ...args) => {
  const [, answer] = await verdict('--group', 'dev', '--verb', 'get', ...args);
  expect(answer).toMatch(new RegExp(`^→ Request by rule 3 .*, without a body: ${why}$`));
});

test('explain lists every request that a kubectl command sends', async () => {
  const lines = await verdict(
    '--group',
    'dev',
    '--',
    'kubectl',
    'exec',
    '-n',
    'prod',
    'web',
    '--',
    'sh',
    '-n',
    'x',
  );
  expect(lines.filter((line) => !line.startsWith('→'))).toEqual([
    'user=someone groups=dev verb=get pods namespace=prod name=web',
    'user=someone groups=dev verb=get pods/exec namespace=prod name=web (kubectl 1.31 and newer, over WebSockets)',
    'user=someone groups=dev verb=create pods/exec namespace=prod name=web (older kubectl)',
  ]);
});

test.each(['--user=system:kube-proxy', '--user=eve', '--group=dev'])(
  'explain notes that the exec command is recorded in requestURI with %s',
  async (who) => {
    const { out } = await explain(who, '--verb=create', '--resource=pods/exec');
    expect(out).toContain('\n  Every level but None records the command and its arguments, in requestURI\n');
  },
);

test("explain lists one request per object in a kubectl -f file without printing the file's content", async () => {
  const file = folder.write(
    'objects.yaml',
    'apiVersion: v1\nkind: Secret\nmetadata: {name: s, namespace: prod}\nstringData: {a: hunter2}\n---\napiVersion: example.com/v1\nkind: Widget\nmetadata: {name: w}\n',
  );
  const { code, out, err } = await explain('--', 'kubectl', 'create', '-f', file);
  expect({ code, err }).toEqual({
    code: 0,
    err: 'note: "widgets" is not a built-in resource. This plural is a guess, in the group "example.com"\n',
  });
  expect(out).toContain('verb=create secrets namespace=prod\n→ Metadata by rule 2');
  expect(out).toContain('verb=create widgets.example.com namespace=default\n→ None: no rule');
  expect(out).not.toContain('hunter2');
});

test('--api-group sets the group of a custom resource in a kubectl command', async () => {
  const { code, out } = await explain('--api-group', 'example.com', '--', 'kubectl', 'get', 'widgets');
  expect(code).toBe(0);
  expect(out).toContain('verb=list widgets.example.com namespace=default\n');
});

describe('audit events', () => {
  const EVENT = {
    kind: 'Event',
    verb: 'get',
    user: { username: 'system:kube-proxy', groups: ['system:authenticated'] },
    impersonatedUser: { username: 'bob' },
    requestURI: '/api/v1/namespaces/a/secrets/s',
    objectRef: { resource: 'secrets', namespace: 'a', name: 's', apiVersion: 'v1' },
    responseObject: { data: 'hunter2' },
  };
  const event = (value: unknown, ...args: string[]) =>
    run(['explain', '-f', POLICY, '--event', '-', ...args], {
      stdin: typeof value === 'string' ? value : JSON.stringify(value),
    });

  test.each<[string, unknown, number]>([
    ['a single event', EVENT, 1],
    ['a pretty-printed event', JSON.stringify(EVENT, null, 2), 1],
    ['JSON lines', `${JSON.stringify(EVENT)}\n\n${JSON.stringify(EVENT)}\n`, 2],
    ['an EventList', { kind: 'EventList', items: [EVENT, EVENT, EVENT] }, 3],
  ])(
    'explain reads %s, evaluates the request as the authenticated user and does not print any bodies',
    async (_, value, count) => {
      const { code, out, err } = await event(value);
      expect({ code, err }).toEqual({ code: 0, err: '' });
      expect(
        out.match(/^user=system:kube-proxy verb=get secrets namespace=a name=s\n→ None by rule 1/gm),
      ).toHaveLength(count);
      expect(out).not.toContain('hunter2');
      expect(out).not.toContain('bob');
    },
  );

  test.each<[string, object, string]>([
    ['level', { level: 'Request', stage: 'ResponseComplete' }, 'level Request'],
    ['stage', { level: 'None', stage: 'RequestReceived' }, 'stage RequestReceived'],
  ])(
    "explain detects from an event's %s that the cluster runs a different policy",
    async (_, fields, sign) => {
      const { code, out, err } = await event({ ...EVENT, ...fields });
      expect(code).toBe(0);
      expect(out).toContain(
        `nothing is recorded\n! The event was recorded at ${sign}: the API server ran another policy at that time\n`,
      );
      expect(err).toMatch(/^note: kube-apiserver reads its policy file only when it starts\. .* verify /);
      const json = await event({ ...EVENT, ...fields }, '-o', 'json');
      expect(JSON.parse(json.out)).toMatchObject({
        requests: [{ recorded: { ...fields, byOtherPolicy: true } }],
      });
    },
  );

  test.each<[string, object]>([
    ['the expected level', { level: 'Metadata', stage: 'ResponseComplete' }],
    ['an unknown level', { level: '\u001b[31m', stage: 'x' }],
    ['another object in the URI', { level: 'Request', requestURI: '/api/v1/namespaces/a/secrets/t' }],
  ])(
    'explain does not claim that the cluster runs a different policy when given an event with %s',
    async (_, fields) => {
      const eveEvent = { ...EVENT, user: { username: 'eve' }, ...fields };
      const { out, err } = await event(eveEvent);
      expect(out).toContain('→ Metadata by rule 2');
      expect(out + err).not.toContain('another policy');
      const json = await event(eveEvent, '-o', 'json');
      expect(json.out).not.toContain('"byOtherPolicy": true');
    },
  );

  test('a 401 event has no user, so rules that select users cannot match', async () => {
    const { out } = await event({ ...EVENT, user: {}, responseStatus: { code: 401 } }, '-v');
    expect(out).toContain('no user (401) verb=get secrets');
    expect(out).toContain('→ Metadata by rule 2');
    expect(out).toContain('users: the request has no user');
  });

  test('explain describes several events for the same request only once, and advises omitting RequestReceived', async () => {
    const file = folder.write('twice.yaml', policy('a', '[{level: Metadata}]'));
    const stdin = [
      ['a', 'RequestReceived'],
      ['b', 'ResponseComplete'],
      ['a', 'ResponseComplete'],
    ]
      .map(([auditID, stage]) => `${JSON.stringify({ ...EVENT, level: 'Metadata', auditID, stage })}\n`)
      .join('');
    const { out } = await run(['explain', '-f', file, '--event', '-'], { stdin });
    expect(out.match(/^→/gm)).toHaveLength(2);
    expect(out.match(/^ {2}(?:\d events|To) .*/gm)).toEqual([
      '  2 events of one request, with the same auditID: it was recorded at RequestReceived and ResponseComplete',
      '  To drop the first event, set omitStages: [RequestReceived] in the policy',
    ]);
    const json = await run(['explain', '-f', file, '--event', '-', '-o', 'json'], { stdin });
    expect(JSON.parse(json.out)).toMatchObject({
      requests: [{ auditID: 'a' }, { auditID: 'b' }, { auditID: 'a' }],
    });
  });

  test('explain evaluates only the first 100 events and suggests using simulate for the rest', async () => {
    const { code, out, err } = await event(`${JSON.stringify(EVENT)}\n`.repeat(103));
    expect({ code, err }).toEqual({
      code: 0,
      err: 'note: skipped 3 more events. Use simulate for a whole log\n',
    });
    expect(out.match(/^→/gm)).toHaveLength(100);
  });

  test('explain exits with 1 for a truncated gzip file, and prints an error for a path that does not exist', async () => {
    folder.write('logs/audit.log', `${JSON.stringify(EVENT)}\n`);
    folder.write('logs/audit-1.log.gz', gzipSync(`${JSON.stringify(EVENT)}\n`).subarray(0, -9));
    const logs = join(folder.path, 'logs');
    const { code, out, err } = await run(['explain', '-f', POLICY, '--event', logs]);
    expect({ code, events: out.match(/^→/gm)?.length }).toEqual({ code: 1, events: 2 });
    expect(err).toMatch(/^note: .*audit-1.log.gz:2: its gzip data is truncated/);
    const missing = await run(['explain', '-f', POLICY, '--event', join(logs, 'no')]);
    expect(missing.err).toMatch(/no: no such file or folder\.\n$/);
  });

  test.each<[string, string, string]>([
    [
      'a truncated event',
      JSON.stringify({ auditID: 'a', ...EVENT }).slice(0, 99),
      'standard input:1: the audit event is damaged or cut off.',
    ],
    ['an unrelated object', '{"kind":"Pod"}', 'It has 1 line from other programs.'],
    ['empty input', '', ''],
  ])('explain --event exits with 2 for %s', async (_, text, message) => {
    const err = `error: standard input: no audit event found.${message && ` ${message}`}\n`;
    expect(await event(text)).toEqual({ code: 2, out: '', err });
  });
});

describe('JSON output', () => {
  test("explain's JSON output contains the request, the decision and all rules with 1-based numbers", async () => {
    const { out } = await explain('--verb', 'get', '--resource', 'secrets', '-o', 'json');
    expect(JSON.parse(out)).toEqual({
      requests: [
        {
          file: POLICY,
          request: {
            user: 'someone',
            groups: ['system:authenticated'],
            verb: 'get',
            namespace: '',
            apiGroup: '',
            apiVersion: 'v1',
            resource: 'secrets',
            subresource: '',
            name: '',
            path: '/api/v1/secrets',
            isResourceRequest: true,
          },
          isMain: true,
          level: 'Metadata',
          rule: 2,
          line: 10,
          stages: ['ResponseComplete', 'Panic'],
          omitStages: ['RequestReceived'],
          omitManagedFields: true,
          rules: [
            {
              rule: 1,
              line: 6,
              level: 'None',
              verdict: 'no',
              mismatch: { field: 'users', reason: '"someone" is not among "system:kube-proxy"' },
            },
            { rule: 2, line: 10, level: 'Metadata', verdict: 'decides' },
            {
              rule: 3,
              line: 12,
              level: 'Request',
              verdict: 'no',
              mismatch: { field: 'userGroups', reason: 'none of "system:authenticated" is among "dev"' },
            },
          ],
        },
      ],
    });
  });

  test('explain\'s JSON output sets "rule" to null if no rule matches', async () => {
    const { out } = await explain('--url', '/healthz', '-o', 'json');
    expect(JSON.parse(out)).toMatchObject({
      requests: [{ level: 'None', rule: null, line: null, stages: [] }],
    });
  });
});

test('explain prints a separate decision for each policy, with its name and line numbers', async () => {
  const file = folder.write('two.yaml', `${policy('a')}---\n${policy('b', '[{level: None}]')}`);
  const { code, out } = await run(['explain', '-f', file, '--url', '/x']);
  expect(code).toBe(0);
  expect(out).toContain(`${file}: ClusterAuditPolicy a: user=someone`);
  expect(out).toContain(`→ Metadata by rule 1 (line 4), recorded`);
  expect(out).toContain(`→ None by rule 1 (line 9): nothing is recorded`);
});

test('explain prints only the problems and exits with 1 if kube-apiserver would not start with the policy', async () => {
  const file = folder.write('loud.yaml', policy('a', '[{level: Loud}]'));
  expect(await run(['explain', '-f', file, '--url', '/x'])).toMatchObject({ code: 1, out: '' });
});

test.each([
  ['update', 'without managed fields'],
  ['delete', 'without a body: a delete request contains only its options'],
])('explain says that the verb %s at level Request is recorded %s', async (verb, words) => {
  const lines = await verdict(
    '--group',
    'dev',
    '--verb',
    verb,
    '--resource',
    'pods',
    '-n',
    'a',
    '--name',
    'b',
  );
  expect(lines[1]).toBe(`→ Request by rule 3 (line 12), recorded at ResponseComplete (or Panic), ${words}`);
});

test('if a policy is invalid but kube-apiserver would still load it, explain evaluates the policy and exits with 1', async () => {
  const file = folder.write('bad.yaml', policy('a', '[{level: None, user: [x]}]'));
  expect(await run(['explain', '-f', file, '--url', '/x'])).toEqual({
    code: 1,
    out: expect.stringContaining('→ None by rule 1 (line 4)') as unknown,
    err: expect.stringContaining(`${file}:4:39: error: rule 1: unknown field "user"`) as unknown,
  });
});

test.each<[string, string[], string]>([
  [
    'no policy',
    ['explain', '--url', '/x'],
    'specify the policy with -f: audit-policy-operator explain -f policy.yaml --url /x',
  ],
  [
    'no request',
    ['explain', '-f', POLICY],
    'no request given. Use --verb and --resource, --url, --event, or -- kubectl …',
  ],
  ['an incomplete request', ['explain', '-f', POLICY, '--resource', 'pods'], 'no verb given'],
  [
    '--event with request flags',
    ['explain', '-f', POLICY, '--event', '-', '--user', 'a'],
    '--event already describes the request',
  ],
  [
    'a kubectl command with request flags',
    ['explain', '-f', POLICY, '--api-version', 'v1', '--', 'kubectl', 'get', 'pods'],
    'the kubectl command already describes the request. Remove --api-version.',
  ],
  [
    '-n before a kubectl command',
    ['explain', '-f', POLICY, '-n', 'prod', '--', 'get', 'pods'],
    'Remove --namespace, or write it after --.',
  ],
  [
    '--user followed by --no-user',
    ['explain', '-f', POLICY, '--user', 'x', '--no-user', '--url', '/x'],
    '--user and --no-user contradict each other',
  ],
  [
    '--no-user followed by --user',
    ['explain', '-f', POLICY, '--no-user', '--user', 'x', '--url', '/x'],
    '--user and --no-user contradict each other',
  ],
  [
    'a missing -- before flags that only kubectl has',
    ['explain', '-f', 'p.yaml', 'kubectl', 'get', 'pods', '-l', 'a=b'],
    'a kubectl command with options needs -- before it. Write: audit-policy-operator explain -f p.yaml -- kubectl get pods -l a=b\n',
  ],
  [
    'a missing -- before flags that explain also has',
    ['explain', '--no-user', 'kubectl', 'apply', '-f', 'x.yaml'],
    'explain -f policy.yaml --no-user -- kubectl apply -f x.yaml\n',
  ],
  [
    'a policy without -f',
    ['explain', 'b.yaml', '--', 'kubectl', 'get', 'pods', '-n', 'prod'],
    'specify the policy with -f: audit-policy-operator explain -f b.yaml -- kubectl get pods -n prod\n',
  ],
  [
    'a kubectl command without -f or --',
    ['explain', 'kubectl', 'get', 'pods', '-n', 'prod'],
    'explain -f policy.yaml -- kubectl get pods -n prod\n',
  ],
  ['an unknown kubectl command', ['explain', '-f', POLICY, '--', 'rm', '-rf'], 'unknown command: kubectl rm'],
  ['a mistyped command', ['explain', '-f', POLICY, '--', 'kubectl', 'gett'], 'Did you mean "get"?\n'],
  [
    'another program',
    ['explain', '-f', POLICY, '--', 'ls'],
    'kubectl ls. For plugins and other programs, describe the request with --verb',
  ],
])('explain exits with 2 and a hint for %s', async (_, args, message) => {
  const { code, out, err } = await run(args);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
});

test.each([
  ['a kubectl command with flags after --', ['--', 'kubectl', 'get', 'pods', '-n', 'prod']],
  ['a kubectl command without flags or --', ['kubectl', 'get', 'pods']],
  ['a user named kubectl', ['--user', 'kubectl', '--verb', 'get', '--resource', 'pods']],
])('explain accepts %s', async (_, args) => {
  expect(await explain(...args)).toMatchObject({ code: 0, err: '' });
});

test('arguments cannot inject control characters or lines into the output', async () => {
  const hostile = '\u001b]0;owned\u0007\u202e\n';
  const { out, err } = await explain(
    '--user',
    hostile,
    '--verb',
    hostile,
    '--resource',
    hostile,
    '--name',
    hostile,
    '-v',
  );
  expect(out + err).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/);
  expect(out.split('\n')).toHaveLength(7);
});
