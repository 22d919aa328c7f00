import { renderPolicyDiff } from '../../../src/page/edits.ts';

const text = (rule: string) => `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- ${rule}\n`;
const [TYPO, BODIES] = [text('{level: None, user: [jane]}'), text('{level: Request}')];

test('an old policy with errors is compared as kube-apiserver runs it, and leaks come first', () => {
  const html = renderPolicyDiff({ before: TYPO, after: BODIES });
  expect(html).toContain('unknown field');
  expect(/<b class="\w+">(.*?)</.exec(html)?.[1]).toBe('leak of secrets');
});

test('a new policy with errors is not compared', () => {
  expect(renderPolicyDiff({ before: BODIES, after: TYPO })).toContain('Your policy has errors');
});
