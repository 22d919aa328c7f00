import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { readPolicyFile, readPolicySpec } from '../../../src/policy/content.ts';
import { formatProblemLine } from '../../../src/policy/problem.ts';
import { renderPolicy } from '../../../src/policy/render/render.ts';
import { UNSAFE_CHARACTER } from '../../../src/policy/user-data.ts';
import { run, TestFolder } from '../cli/run.ts';

const PADDED = `robot-{{ 6*7${'+0'.repeat(150)} }}`;
const policyFile = (user: string) => `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: None
    users:
      - jane
      - "${user}"
  - level: Metadata
`;

test.each([
  [PADDED, '{{'],
  ['{{ deploy_user }', '{{'],
  ['100{%', '{%'],
  ['team{#1', '{#'],
  [String.raw`team\x7b\x231`, '{#'],
])(
  'the user name %s is rejected as template syntax, and the error gives the position and the reason',
  (user, delimiter) => {
    const { accepted, problems } = readPolicyFile(policyFile(user));
    expect(accepted).toBeUndefined();
    expect(problems).toMatchObject([
      { code: 'TemplateSyntax', path: 'rules[0].users[1]', position: { line: 7, column: 9 } },
    ]);
    expect(formatProblemLine(problems[0]!)).toContain(
      `contains "${delimiter}", which cloud-init would run as Jinja template code on control-plane nodes`,
    );
  },
);

test('template syntax is allowed in comments and metadata, which are not rendered', () => {
  const text = `# {{ 6*7\nmetadata: { annotations: { note: "team{#1" } }\n${policyFile('a{b}')}`;
  expect(readPolicyFile(text).accepted?.yaml).toContain('a{b}');
});

test('a policy is accepted only if its rendered text has no Jinja delimiter and no final empty line', async () => {
  const name = fc.string({ unit: fc.constantFrom('{', '{', '%', '#', ' ', '\n', 'a', 'a'.repeat(79)) });
  const rule = fc.oneof(
    ...['users', 'userGroups', 'verbs', 'namespaces'].map((field) => fc.record({ [field]: fc.tuple(name) })),
    name.map((text) => ({ nonResourceURLs: [`/${text}`] })),
    name.map((text) => ({ resources: [{}, { resources: [text] }] })),
    name.map((text) => ({ resources: [{ resources: ['pods'], resourceNames: [text] }] })),
  );
  await fc.assert(
    fc.property(rule, (fields) => {
      const policy = { rules: [{ level: 'Metadata', ...fields }] };
      const rendered = renderPolicy(policy);
      const isSafe = rendered.ok && !/\{[{%#]|\n\n$/.test(rendered.yaml);
      expect(readPolicySpec({ policy }).accepted !== undefined).toBe(isSafe);
    }),
    { numRuns: 300 },
  );
});

test.each(['validate', 'lint'])(
  '%s rejects a policy that contains a Jinja delimiter and explains why',
  async (command) => {
    const folder = new TestFolder();
    const { code, out, err } = await run([command, folder.write('policy.yaml', policyFile('team{#1'))]);
    folder.remove();
    expect(code).toBe(1);
    expect(out + err).toContain('Jinja');
  },
);

test.each(['2028', '2029'])('a user name with the line break U+%s is rejected', (point) => {
  const { accepted, problems } = readPolicyFile(policyFile(`jane\\u${point}doe`));
  expect(accepted).toBeUndefined();
  expect(problems).toMatchObject([
    { code: 'CannotRender', path: 'rules[0].users[1]', position: { line: 7 } },
  ]);
  expect(problems[0]?.message).toContain(`U+${point}`);
});

test.each([
  ['José', '4fd24779'],
  ['田中', 'bb04edf2'],
  ['😀', '2265b6d6'],
])('the user name %s has the same hash as in release 0.4.0', (user, hash) => {
  expect(readPolicyFile(policyFile(user)).accepted?.hash).toBe(hash);
});

test('the cluster charts reject the same characters', () => {
  const template = readFileSync('charts/cluster-templates/common/templates/_audit.tpl', 'utf8');
  expect(template).toContain(UNSAFE_CHARACTER.source.replaceAll('\\u', '\\x'));
});
