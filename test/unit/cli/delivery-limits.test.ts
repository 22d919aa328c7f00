import { parse, stringify } from 'yaml';
import { renderLintResult } from '../../../src/page/findings.ts';
import { readPolicyFile } from '../../../src/policy/content.ts';
import type { AuditPolicy, PolicyRule } from '../../../src/policy/types.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

let baseline: string;
beforeAll(async () => {
  baseline = (await run(['generate', 'baseline'])).out;
});

const countBytes = (text: string) => Buffer.byteLength(readPolicyFile(text).accepted?.yaml ?? '');
/** Lengthens a user name of the preset, which causes no finding. */
const padTo = (bytes: number) =>
  baseline.replace(
    'system:cloud-controller-manager',
    `system:cloud-controller-manager${'x'.repeat(bytes - countBytes(baseline))}`,
  );

test.each(['text', 'json', 'sarif'])(
  'lint -o %s names the size and the limit, and never fails for them',
  async (format) => {
    const lint = (bytes: number) =>
      run(['lint', '-', '--fail-on', 'info,denial', '-o', format], { stdin: padTo(bytes) });
    expect((await lint(7_680)).out).not.toContain('7,680');
    const { code, err, out } = await lint(7_681);
    expect([code, err]).toEqual([0, '']);
    expect(out).toMatch(/has 7,681 bytes, but injection .* at most 7,680\./);
    expect((await lint(131_073)).out).toContain('RKE2 ClusterClass 131,072');
  },
);

test('the web page names the size and the limit', () => {
  const text = padTo(7_681);
  expect(renderLintResult(text, readPolicyFile(text)).findings).toMatch(/7,681 bytes.*7,680/);
});

test('simulate --suggest gives the size with its rules, if that exceeds the limit', async () => {
  const suggest = async (log: string) =>
    (await run(['simulate', '--suggest', '-f', folder.write('p.yaml', baseline), log])).out;
  const out = await suggest('test/corpus/logs/recorded/kubeadm-baseline.log.gz');
  const policy = parse(baseline) as AuditPolicy;
  const bytes = countBytes(
    stringify({ ...policy, rules: [...(parse(out) as PolicyRule[]), ...(policy.rules ?? [])] }),
  );
  expect(out).toMatch(new RegExp(`# Warning: .* ${bytes.toLocaleString('en-US')} bytes,\n.*7,680`));
  expect(await suggest('examples/audit.jsonl')).not.toContain('7,680');
});
