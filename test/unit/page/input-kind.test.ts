import { countEvents, isPolicyFile, isWholePolicy } from '../../../src/page/input-kind.ts';

const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n';

test.each([
  ['a policy whose comment mentions auditID', `# Keep the auditID.\n${POLICY}`, true],
  ['a policy whose comment has an event', `${POLICY}  verbs: [get] # {"auditID": "1"}\n`, true],
  ['a policy in JSON with such a user', '{"kind": "Policy", "rules": [{"users": ["auditID"]}]}', true],
  ['an event', '{"kind":"Event","auditID":"1"}', false],
  ['a table of events', 'auditID,verb\n1,get\n', false],
])('opening %s', async (_, text, isPolicy) => {
  expect(await isPolicyFile(new File([text], 'file'), true)).toBe(isPolicy);
});

test('a pasted comment is not an event', () => {
  expect(countEvents('  # {"auditID": "1"}\n')).toBe(0);
});

test.each([
  [POLICY, true],
  ['kind: Secret\ndata:\n  policy: YQ==\n', true],
  ['apiVersion: audit.k8s.io/v1', false],
  ['apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n', false],
  ['- level: None\n', false],
])('%j is a whole policy: %s', (text, expected) => {
  expect(isWholePolicy(text)).toBe(expected);
});
