import { event, toJsonLines } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => {
  folder.remove();
});

const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n  user: [a]\n';

/** Returns a YAML key followed by the given text as its indented value. */
function nestUnder(key: string, text: string, columns = 4): string {
  return `${key}\n${text.replaceAll(/^(?=.)/gm, ' '.repeat(columns))}`;
}

test.each<[string, string, string]>([
  ['the operator ConfigMap', nestUnder('kind: ConfigMap\napiVersion: v1\ndata:\n  policy: |', POLICY), '9:7'],
  [
    'a ConfigMap with other keys',
    nestUnder('data:\n  a: b\n  audit.yaml: |-', `\n---\n# why\n${POLICY}`),
    '11:7',
  ],
  ['a file with CRLF line endings', nestUnder('data:\n  policy: |', POLICY).replaceAll('\n', '\r\n'), '7:7'],
  ['Talos', nestUnder('cluster:\n  apiServer:\n    auditPolicy:', POLICY, 6), '8:9'],
  [
    'a second document',
    nestUnder('machine: {}\n---\nkind: X\napiVersion: v1\nconfiguration:', POLICY),
    '10:7',
  ],
  ['kOps', nestUnder('kind: Cluster\nspec:\n  fileAssets:\n  - name: a\n    content: |', POLICY, 6), '10:9'],
  [
    'RKE',
    nestUnder('services:\n  kube-api:\n    audit_log:\n      configuration:\n        policy:', POLICY, 10),
    '10:13',
  ],
  ['Cluster API and k0s', nestUnder('spec:\n  files:\n  - content: |2', POLICY, 6), '8:9'],
  ['Helm values', 'audit:\n  policy:\n    rules:\n    - level: None\n      user: [a]\n', '5:7'],
  [
    'a nested block scalar',
    nestUnder('data:\n  a: |', nestUnder('write_files:\n- content: |', POLICY)),
    '9:11',
  ],
  ['a double-quoted string', `a: 1\ndata: {policy: ${JSON.stringify(POLICY)}}\n`, '2:16'],
  ['JSON', JSON.stringify({ items: [{ data: { policy: POLICY } }] }), '1:29'],
  ['Terraform', `module "a" {\n${nestUnder('  b = <<-EOT', POLICY)}  EOT\n}\n`, '7:7'],
  ['a Terraform function argument', `a = f(<<X\n---\n${POLICY}X\n)\nb = <<Y\nY\n`, '7:3'],
  ['a shell script', `set -e\ncat > a <<'EOF'\n${POLICY}EOF\nx=$((1<<n))\n`, '7:3'],
  ['a here-document with a dashed marker', `cat > a << 'POLICY-EOF'\n${POLICY}POLICY-EOF\n`, '6:3'],
  ['a shell script with tabs', `sudo tee a <<-EOF\n${POLICY.replaceAll(/^/gm, '\t')}\nEOF\n`, '6:4'],
  ['a script in a block scalar', nestUnder('run: |', `cat <<EOF >a\n${POLICY}EOF\n`), '7:7'],
  [
    'cloud-init in Terraform',
    nestUnder('a = <<-E', nestUnder('write_files:\n- content: |', POLICY)) + '\nE\n',
    '8:11',
  ],
  ['Kubespray', nestUnder('a: 1\ncustom_rules: |', '- level: None\n  user: [a]\n'), '4:7'],
  ['rules in a field', 'a: 1\ncustom_rules:\n- user: [a]\n  level: none\n', '3:3'],
])('validate reports the line and column of a problem in %s', async (_, stdin, place) => {
  const { code, out } = await run(['validate', '-'], { stdin });
  expect(out).toContain(
    `standard input:${place}: error: rule 1: unknown field "user", did you mean "users"?`,
  );
  expect(out).toContain('1 policy checked, 1 invalid');
  expect(code).toBe(1);
});

test('validate identifies a valid embedded policy by the object and field that contain it', async () => {
  const text = POLICY.replace('user:', 'users:');
  const stdin = nestUnder('kind: ConfigMap\napiVersion: v1\nmetadata: {name: a}\ndata:\n  policy: |', text);
  expect((await run(['validate', '-'], { stdin })).out).toContain(
    'standard input: ConfigMap a, data.policy: valid for Kubernetes',
  );
  const { out } = await run(['lint', '-', '-o', 'json'], { stdin });
  expect(JSON.parse(out)).toMatchObject({ policies: [{ path: 'data.policy' }] });
  const file = folder.write('config-map.yaml', stdin);
  const explain = (...args: string[]) =>
    run(['explain', '-f', file, ...args, '--user=a', 'kubectl', 'get', 'pods']);
  expect((await explain()).out).toMatch(/rule 1 \(line 9\)/);
  expect(JSON.parse((await explain('-o', 'json')).out)).toMatchObject({
    requests: [{ path: 'data.policy' }],
  });
});

test("every command accepts the operator's ConfigMap as printed by kubectl", async () => {
  const policy = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n';
  const map = {
    apiVersion: 'v1',
    data: { policy },
    kind: 'ConfigMap',
    metadata: { name: 'edge-audit-policy', namespace: 'fleet' },
  };
  const one = folder.write('one.yaml', JSON.stringify(map));
  const list = folder.write('list.yaml', JSON.stringify({ apiVersion: 'v1', items: [map], kind: 'List' }));
  const log = folder.write('audit.log', toJsonLines([event()]));
  const tests = folder.write(
    'test.yaml',
    `apiVersion: cli.auditpolicy.dev/v1alpha1
kind: PolicyTest
metadata: {name: mine}
policy: list.yaml
tests:
  - name: reads
    kubectl: kubectl get pods
    expect: {level: Metadata}
`,
  );
  for (const args of [
    ['validate', one, list],
    ['lint', '--fail-on', 'error', one, list],
    ['diff', one, list],
    ['explain', '-f', list, 'kubectl', 'get', 'pods'],
    ['simulate', '-f', one, '-f', list, '--recorded-with', list, log],
    ['test', tests],
  ]) {
    const { code, out, err } = await run(args);
    expect({ args, code, err }).toEqual({ args, code: 0, err: '' });
    expect(out).not.toBe('');
  }
});

test.each([
  ['an alias in the policy is an error', '    - users: *a\n      level: None\n', '5:14: error: YAML aliases'],
  ['a merge key in the policy is an error', '    - <<: *a\n      level: None\n', '5:11: error: YAML aliases'],
  ['aliases outside the policy are allowed', '    - level: None\n', '1 policy checked, 0 invalid'],
])('when validate checks a policy embedded in Helm values, %s', async (_, rule, expected) => {
  const stdin = `x: &a [b]\ny: *a\naudit:\n    rules:\n${rule}z: *a\n`;
  expect((await run(['validate', '-'], { stdin })).out).toContain(expected);
});

test('validate does not mistake unrelated objects, audit events or a copy of a policy in an annotation for a policy', async () => {
  const files = {
    'alerts.yaml': 'groups:\n- rules:\n  - {alert: a, level: page}\n',
    'copy.yaml': `metadata:\n  annotations:\n    last-applied: ${JSON.stringify(POLICY)}\n`,
    'event.json': '{"kind": "Event", "apiVersion": "audit.k8s.io/v1", "level": "Metadata"}',
    'scheduler.json': '{"kind": "Policy", "apiVersion": "v1", "predicates": []}',
    'events.yaml': 'items:\n- {level: Metadata, auditID: a, verb: get}\n- {level: none, path: /var/log}\n',
    'main.tf': 'locals {\n  a = 1 << b\n}\n',
  };
  for (const [name, text] of Object.entries(files)) folder.write(`others/${name}`, text);
  const { code, err } = await run(['validate', `${folder.path}/others`]);
  expect(err).toContain('no audit policy found');
  expect(code).toBe(2);
});

test.each([
  ['{{ if .Values.audit }}\n', '{{ end }}\n', '1:1: error: "{{ if .Values.audit }}" is a placeholder'],
  ['', '{% for rule in rules %}\n', '6:2: error: "{% for rule in rules %}" is a placeholder'],
  ['{# from Ansible #}\n', '', '1:1: error: "{# from Ansible #}" is a placeholder'],
  ['', 'POLICY\n', '6:1: error: "POLICY" is left over from a shell script'],
])(
  'validate explains the error when a policy is preceded by the stray text %j and followed by %j',
  async (before, after, expected) => {
    const { out } = await run(['validate', '-'], { stdin: `${before}${POLICY}${after}` });
    expect(out).toContain(`standard input:${expected}`);
    expect(out).not.toContain('not readable');
  },
);

test('a policy file with leftover here-document markers is invalid', async () => {
  const file = folder.write('marks.yaml', `cat <<EOF > a.yaml\n${POLICY}EOF\n`);
  expect((await run(['validate', file])).out).toContain(
    `${file}:1:1: error: "cat <<EOF > a.yaml" is left over from a shell script`,
  );
});

test('a policy file that contains only rules is accepted with a warning', async () => {
  const { code, out } = await run(['validate', '-'], { stdin: '# mine\n- level: None\n  users: [a]\n' });
  expect(out).toContain('standard input:2:1: warning: the file has only rules. Unless an installer adds');
  expect(out).toContain('standard input: valid for Kubernetes');
  expect(code).toBe(0);
});

test('policies that contain Terraform interpolation are reported as skipped when a folder is validated', async () => {
  const text = POLICY.replace('user:', 'users:');
  folder.write('terraform/a.tf', `a = <<E\n${text}E\n`);
  folder.write('terraform/b.tf', `a = <<E\n${text.replace('[a]', '["${var.a}"]')}E\n`);
  folder.write('terraform/c.tf', 'a = yamlencode({\n  apiVersion = "audit.k8s.io/v1"\n})\n');
  const path = `${folder.path}/terraform`;
  const { code, out, err } = await run(['validate', path]);
  expect(out).toContain(`${path}/a.tf: here-document (line 1): valid for Kubernetes`);
  expect(err).toBe(
    ['c.tf', 'b.tf: here-document (line 1)']
      .map(
        (title) =>
          `skipped ${path}/${title}: a program generates part of this audit policy. Check the generated policy\n`,
      )
      .join(''),
  );
  expect(code).toBe(0);
  const named = await run(['validate', `${path}/b.tf`]);
  expect(named.out).toContain('b.tf:6:11: error: rule 1, users[0]: "${var.a}" is a placeholder');
  expect(named.code).toBe(1);
});

test.each([
  ['<%= @users %>', 'ERB'],
  ['<% if @audit -%>', 'ERB'],
  ['<%= $users %>', 'Puppet (EPP)'],
  ['<%- | Array $users | -%>', 'Puppet (EPP)'],
  ['{{#users}}', 'Mustache'],
  ['{{/users}}', 'Mustache'],
  ['{{{users}}}', 'Mustache'],
  ['{{ users }}', 'Helm, Ansible or Mustache'],
  ['{% if users %}', 'Ansible'],
  ['${users}', 'a shell script or Terraform'],
  ['%{ if users }', 'Terraform'],
])('%s is recognized as template syntax from %s', async (mark, language) => {
  for (const text of [`${POLICY}${mark}\n`, POLICY.replace('[a]', `["${mark}"]`)]) {
    const { out } = await run(['validate', '-'], { stdin: text });
    expect(out).toContain(
      `is a placeholder that was never filled in: this text is a template (of ${language})`,
    );
  }
});

test('an unrelated syntax error is not attributed to a template placeholder in a block scalar', async () => {
  const stdin = 'a: |\n  {{ x }}\n  cat <<EOF\n  EOF\nb: [\n';
  expect((await run(['validate', '-'], { stdin })).out).toContain('error: not readable as YAML or JSON');
});
