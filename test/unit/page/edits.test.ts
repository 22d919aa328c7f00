import { renderPolicyDiff } from '../../../src/page/edits.ts';

const text = (rule: string) => `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- ${rule}\n`;
const [TYPO, BODIES] = [text('{level: None, user: [jane]}'), text('{level: Request}')];

test('an invalid baseline policy is compared the way kube-apiserver would interpret it, and data leaks are listed first', () => {
  const html = renderPolicyDiff({ before: TYPO, after: BODIES });
  expect(html).toContain('unknown field');
  expect(/<b class="\w+">(.*?)</.exec(html)?.[1]).toBe('leak of secrets');
});

test('the comparison is skipped if the edited policy has errors', () => {
  expect(renderPolicyDiff({ before: BODIES, after: TYPO })).toContain('Your policy has errors');
});

test.each([
  ['omitStages: [RequestReceived]', 'no longer at RequestReceived'],
  ['omitManagedFields: true', 'without managed fields'],
])('the comparison says what %s loses', (setting, loss) => {
  expect(renderPolicyDiff({ before: BODIES, after: `${BODIES}${setting}\n` })).toContain(
    `rule\u00a01, ${loss}`,
  );
});

test('a chosen baseline that equals the policy is called identical', () => {
  expect(renderPolicyDiff({ before: BODIES, after: BODIES, isBaselineChosen: true })).toContain(
    'are identical',
  );
});
