import { dirname } from 'node:path';
import { stringify } from 'yaml';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const writePolicy = (name: string, rule: string, omitted = 'RequestReceived') =>
  folder.write(
    name,
    `apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [${omitted}]\nrules:\n- ${rule}\n- level: Metadata\n`,
  );

describe('diff, when Request becomes Metadata,', () => {
  const diff = (verbs: string) =>
    run([
      'diff',
      writePolicy('before.yaml', `{level: Request, verbs: [${verbs}]}`),
      writePolicy('after.yaml', 'level: Metadata'),
    ]);

  test.each(['delete', 'deletecollection'])('reports that %s loses its options', async (verb) => {
    const { code, out } = await diff(verb);
    expect(code).toBe(1);
    expect(out).toContain(`verb=${verb}`);
    expect(out).not.toContain('recorded as before');
  });

  test('reports no difference for reads', async () =>
    expect((await diff('get, list')).out).toContain('recorded as before'));
});

test('a minimum that requires Request for deletions is met by Metadata', async () => {
  const minimum = folder.write(
    'minimum.yaml',
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- {level: Request, verbs: [delete]}\n',
  );
  expect(
    (await run(['lint', writePolicy('policy.yaml', 'level: Metadata'), '--minimum', minimum])).code,
  ).toBe(0);
});

test.each([
  ['RequestResponse', 'ResponseComplete', '', 1],
  ['Request', 'ResponseComplete', '', 1],
  ['Metadata', 'ResponseComplete', '', 0],
  ['RequestResponse', 'ResponseComplete', ', stages: [RequestReceived]', 0],
  ['RequestResponse', 'RequestReceived', '', 0],
])(
  'a test that expects %s without the stage %s%s exits with %i',
  async (level, omitted, stages, expected) => {
    writePolicy('staged.yaml', `level: ${level}`, omitted);
    const file = folder.write(
      'bodies.audit-test.yaml',
      `apiVersion: cli.auditpolicy.dev/v1alpha1\nkind: PolicyTest\nmetadata: {name: bodies}\npolicy: staged.yaml\ntests:\n- name: a change\n  kubectl: kubectl create deployment web --image web -n shop\n  expect: {level: ${level}${stages}}\n`,
    );
    const { code, out } = await run(['test', file]);
    expect([code, out.includes('leaves no body')]).toEqual([expected, expected === 1]);
  },
);

test.each(['validate', 'lint'])("%s does not judge OpenShift's log filter as a policy", async (command) => {
  const filter = {
    type: 'kubeAPIAudit',
    kubeAPIAudit: { omitResponseCodes: [404], rules: [{ level: 'None', namespaces: ['test-*'] }] },
  };
  const forwarder = {
    apiVersion: 'observability.openshift.io/v1',
    kind: 'ClusterLogForwarder',
    spec: { filters: [filter] },
  };
  const logs = new TestFolder();
  const policy = logs.write(
    'policy.yaml',
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n',
  );
  logs.write('forwarder.yaml', stringify(forwarder));
  const { code, out } = await run([command, dirname(policy)]);
  logs.remove();
  expect([code, out.includes('kubeAPIAudit')]).toEqual([0, false]);
});
