import { join } from 'node:path';
import { readPolicyFile, readPolicySpec } from '../../../src/policy/content.ts';
import { parseLeniently } from '../../../src/policy/decode/file.ts';
import { object, type Vector } from '../../../tools/vectors/check.ts';
import { policyFromJson, withoutEmpty } from '../../../tools/vectors/policy.ts';
import { readLines } from '../../../tools/vectors/read.ts';

const RULES = 'rules:\n- level: Metadata\n';

test('the effective policy computed for an invalid file matches what kube-apiserver loads', () => {
  const documents = readLines(join(import.meta.dirname, '../../vectors/validate.jsonl.gz'))
    .map((line) => JSON.parse(line) as Vector)
    .filter(({ kind }) => kind === 'decode')
    .map(({ id, document, expect: answer }) => ({ id, text: String(document), load: object(answer.load) }))
    // The vectors come from a Kubernetes version that supports only v1.
    .filter(({ text }) => !/v1(?:alpha|beta)1/.test(text));
  let runs = 0;
  const unknown: string[] = [];
  for (const { id, text, load } of documents) {
    const { accepted, running } = readPolicyFile(text);
    const isUnknown = load.ok === true && !accepted && parseLeniently(text) === undefined;
    if (isUnknown) unknown.push(text);
    const expected = load.ok === true && !accepted && !isUnknown ? policyFromJson(load.policy) : undefined;
    expect([id, running && withoutEmpty(running)]).toEqual([id, expected && withoutEmpty(expected)]);
    if (running) runs++;
  }
  expect(runs).toBeGreaterThan(40);
  // The only undecidable case is JSON with a duplicate list key.
  expect(unknown).toEqual([expect.stringMatching(/^\{/)]);
});

test.each(['v1beta1', 'v1alpha1'])(
  'a %s policy is loaded unless it uses the group "*", which only later Kubernetes versions support',
  (version) => {
    const text = `apiVersion: audit.k8s.io/${version}\nkind: Policy\n${RULES}`;
    expect(readPolicyFile(text).running).toEqual({ rules: [{ level: 'Metadata' }] });
    expect(readPolicyFile(`${text}  resources: [{group: "*"}]\n`).running).toBeUndefined();
  },
);

test.each([
  ['without an anchor', 'a: *b\n'],
  ['inside its anchor', 'a: &a [*a]\n'],
  [
    'that doubles 40 times',
    `a0: &a0 []\n${Array.from({ length: 40 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`).join('')}`,
  ],
])('a policy file with a YAML alias %s is not loaded', (_, fields) => {
  const head = `apiVersion: audit.k8s.io/v1\nkind: Policy\n${RULES}`;
  expect(readPolicyFile(`${head}a: &a []\nb: *a\n`).running).toBeDefined();
  expect(readPolicyFile(head + fields).running).toBeUndefined();
});

test('the operator does not compute an effective policy for an invalid spec', () => {
  const spec = { policy: { rules: [{ level: 'None', user: ['jane'] }] } };
  expect(readPolicySpec(spec).running).toBeUndefined();
  expect(readPolicySpec(spec, () => undefined).running).toEqual({ rules: [{ level: 'None' }] });
});
