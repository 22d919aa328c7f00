import { decodePolicyText } from '../../../src/policy/decode/file.ts';

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';

test('a misspelt field inside a merge key is rejected', () => {
  const { policy, problems } = decodePolicyText(`${HEAD}rules:\n- {<<: {user: [a]}, level: None}\n`);
  expect(policy).toBeUndefined();
  expect(problems).toMatchObject([{ code: 'UnknownField', position: { line: 4, column: 9 } }]);
});

test('__proto__ in a policy is an unknown field and does not pollute the prototype', () => {
  for (const text of [
    `${HEAD}__proto__: {rules: []}\nrules:\n- __proto__: {level: None}\n`,
    '{"apiVersion":"audit.k8s.io/v1","kind":"Policy","__proto__":{"rules":[]},"rules":[{"__proto__":{"level":"None"}}]}',
  ]) {
    const { problems } = decodePolicyText(text);
    expect(problems.map(({ code, path }) => [code, path])).toEqual([
      ['UnknownField', '__proto__'],
      ['UnknownField', 'rules[0].__proto__'],
    ]);
  }
  expect({}).not.toHaveProperty('rules');
});
