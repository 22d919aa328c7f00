import { readFileSync } from 'node:fs';
import { fixAll } from '../../../src/page/fix-all.ts';
import { loadPageExamples } from '../../../tools/page-examples.ts';
import { run } from '../cli/run.ts';

const EXAMPLES = loadPageExamples();
const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n';

test.each([
  ...Object.entries(EXAMPLES),
  ['a ClusterAuditPolicy', readFileSync('examples/policies/kubernetes-docs-example.yaml', 'utf8')],
  ['a shell variable', `${HEAD}- level: Metadata\n- level: Metadata\n  users: [$name]\n`],
])('makes the same changes as lint --fix: %s', async (_, text) => {
  const { out } = await run(['lint', '--fix', '-'], { stdin: text });
  expect(fixAll({ text, hasLog: false }).text).toBe(out);
});

test('makes the same changes as lint --fix --minimum', async () => {
  const [text = '', file] = [EXAMPLES['Who read the secret?'], 'examples/minimum.yaml'];
  const { out } = await run(['lint', '--fix', '--minimum', file, '-'], { stdin: text });
  expect(out).not.toBe(text);
  expect(fixAll({ text, minimum: readFileSync(file, 'utf8'), hasLog: false }).text).toBe(out);
});

test('the page explains why a fix was skipped', () => {
  const { summary } = fixAll({ text: `${HEAD}- level: Metadata\n`, hasLog: false });
  expect(summary).toContain('No fix is safe to apply automatically');
  expect(summary).toContain('The fix omits the stage RequestReceived');
});
