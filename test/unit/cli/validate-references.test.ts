import { cluster, policy, run } from './run.ts';

async function validate(...documents: string[]) {
  const { code, out } = await run(['validate', '-', '-o', 'json'], { stdin: documents.join('---\n') });
  return { code, ...(JSON.parse(out) as { fieldProblems?: unknown }) };
}

test.each(['auditpolicy', 'auditPolcy', 'audit_policy'])('spec.%s fails, with its line', async (field) => {
  expect(await validate(policy('p'), cluster('edge', `{${field}: p}`))).toMatchObject({
    code: 1,
    fieldProblems: [{ code: 'UnknownField', position: { line: 9, column: 8 } }],
  });
});

test('a misspelt field also fails in files without a policy', async () => {
  const { code, out } = await run(['validate', '-'], { stdin: cluster('edge', '{auditPolcy: p}') });
  expect([code, out]).toEqual([1, expect.stringContaining('"auditPolcy"')]);
});

test.each([
  ['the right field beside other fields', cluster('edge', '{auditPolicy: p, updatePolicy: a}')],
  ["another project's kind", cluster('edge', '{auditPolcy: p}').replace(/k0rdent[^/]+/, 'hive.openshift.io')],
])('%s passes', async (_, manifest) => {
  const { code, fieldProblems } = await validate(policy('p'), manifest);
  expect([code, fieldProblems]).toEqual([0, undefined]);
});
