import { readFileSync } from 'node:fs';
import { readPolicyFile } from '../../../src/policy/content.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const CORPUS = 'test/corpus/minimum';
const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const SECRETS = [{ resources: ['secrets'] }];
const lintCase = (name: string) =>
  run(['lint', '--minimum', `${CORPUS}/${name}/minimum.yaml`, `${CORPUS}/${name}/policy.yaml`]);

async function repair(minimum: string, stdin: string, ...args: string[]) {
  const result = await run(['lint', '--fix', '--minimum', minimum, ...args, '-'], { stdin });
  const policy: AuditPolicy = readPolicyFile(result.out).accepted!.policy;
  return { ...result, policy, rules: policy.rules! };
}

const repairCase = (name: string, file = 'policy.yaml', ...args: string[]) =>
  repair(`${CORPUS}/${name}/minimum.yaml`, readFileSync(`${CORPUS}/${name}/${file}`, 'utf8'), ...args);

test.each(['rule.yaml', 'whole.yaml'])(
  'when --fix inserts a rule to record bodies, the rule keeps the only stage at which a YAML server-side apply is logged (%s)',
  async (file) => {
    const { policy, rules, out, err } = await repairCase('yaml-apply', file, '--kubernetes-version', '1.34');
    expect([policy, ...rules].map(({ omitStages = [] }) => omitStages)).toEqual([
      [],
      [],
      ['RequestReceived'],
    ]);
    expect(rules.map(({ level }) => level)).toEqual(['Request', 'Metadata']);
    expect(out).toMatch(/# Keep all stages: .* server-side apply/);
    expect(err).not.toContain('AP049');
    expect((await repairCase('yaml-apply', file)).out).toBe(out);
  },
);

test('when --fix moves RequestReceived into the rules, an existing rule for RBAC bodies does not omit that stage', async () => {
  const rbac = '- {level: Request, resources: [{group: rbac.authorization.k8s.io}]}\n';
  const minimum = folder.write(
    'apps.yaml',
    `${HEAD}rules:\n- {level: Request, resources: [{group: apps}]}\n`,
  );
  const { out, policy, rules } = await repair(
    minimum,
    `${HEAD}omitStages: [RequestReceived]\nrules:\n${rbac}- level: Metadata\n`,
  );
  expect([policy, ...rules].map(({ omitStages = [] }) => omitStages)).toEqual([
    [],
    [],
    [],
    ['RequestReceived'],
  ]);
  expect((await run(['lint', '--kubernetes-version', '1.34', '-'], { stdin: out })).out).not.toContain(
    'AP049',
  );
});

test('a rule that --fix inserts still omits RequestReceived on Kubernetes 1.37 and later', async () => {
  const { policy, rules } = await repairCase('yaml-apply', 'whole.yaml', '--kubernetes-version', '1.37');
  expect([policy.omitStages, rules.length]).toEqual([['RequestReceived'], 2]);
});

test('a policy may drop health checks even if the minimum policy requires all changes by administrators to be recorded', async () => {
  const { code, out } = await lintCase('read-only-urls');
  expect({ code, out }).toEqual({ code: 0, out: expect.not.stringContaining('AP056') as string });
});

test.each([
  ['an exempt account', 'exempted-account'],
  ['a name that matches no account', 'wrong-name'],
])('the rule that --fix inserts to meet the minimum policy excludes %s', async (_, name) => {
  const { rules } = await repairCase(name);
  expect(rules).toHaveLength(3);
  expect(rules[0]).toMatchObject({ level: 'Metadata', users: ['backup-robot'], resources: SECRETS });
});

test('after --fix, requests from exempt accounts are still dropped if the violating rule does not list those accounts', async () => {
  const { rules, out } = await repair(
    'examples/minimum.yaml',
    `${HEAD}rules:\n- level: None\n  verbs: [list]\n- level: Metadata\n`,
  );
  expect(rules.slice(0, 3)).toMatchObject([
    { level: 'None', verbs: ['list'], users: expect.arrayContaining(['system:apiserver']) as string[] },
    { level: 'None', verbs: ['list'], userGroups: ['system:nodes', 'system:serviceaccounts:kube-system'] },
    { level: 'Metadata', verbs: ['list'], resources: SECRETS },
  ]);
  expect(out.match(/^#.*\n- level/gm)).toHaveLength(rules.length - 2);
});

test('lint reports all the requirements that a rule violates in one finding, and --fix covers similar requirements with a single new rule', async () => {
  const { code, out } = await lintCase('many-requirements');
  expect(code).toBe(1);
  expect(out.match(/^.*AP056.*$/gm)).toEqual([
    expect.stringContaining('Metadata for 3 kinds of requests, but'),
  ]);
  expect(out.match(/(?<=requires: ).*/g)).toEqual([
    'Metadata for "Who used a secret"',
    'Metadata for "Who opened a shell"',
    'Metadata for "Who deleted a namespace"',
  ]);
  const repaired = await repairCase('many-requirements');
  expect(repaired.rules).toHaveLength(4);
  expect(repaired.out).toContain('# Minimum: Who used a secret.\n  # Minimum: Who opened a shell.\n');
});

test('--fix brings a long policy that contains incorrect names into compliance with minimum-pci', async () => {
  const minimum = folder.write('pci.yaml', (await run(['generate', 'minimum-pci'])).out);
  const { out, rules } = await repair(minimum, readFileSync(`${CORPUS}/many-exemptions.yaml`, 'utf8'));
  expect(rules.length).toBeGreaterThan(20);
  expect((await run(['lint', '--minimum', minimum, '-'], { stdin: out })).out).not.toContain('AP056');
});

test('the lint hint explains why --fix does not insert a rule for an unknown resource', async () => {
  const stdin = `${HEAD}rules:\n- level: None\n  resources: [{resources: [gadgets]}]\n- level: Metadata\n`;
  const { out, err } = await repair(`${CORPUS}/read-only-urls/minimum.yaml`, stdin);
  expect(out).toBe(stdin);
  expect(err).toContain('cannot insert a rule');
});
