import { readFile } from 'node:fs/promises';
import { expectAsExplained } from '../../support/expect-explained.ts';
import { startNode } from '../../support/node-layout.ts';
import { policy, run } from '../../unit/cli/run.ts';

test.each([
  ['as in the ConfigMap', 'examples/policies/k0rdent-full-example.yaml'],
  ['escaped for the terminal', undefined],
])('kube-apiserver starts with the output of render --policy-only: %s', async (_, example) => {
  const stdin =
    example === undefined
      ? policy('p', '[{level: None, users: ["\\u202ex"]}, {level: Metadata}]')
      : await readFile(example, 'utf8');
  const { out } = await run(['render', '-', '--policy-only'], { stdin });
  const node = await startNode({
    flags: ['--audit-policy-file=/etc/policy.yaml', '--audit-log-path=/var/log/audit.log'],
    files: { '/etc/policy.yaml': out },
  });
  try {
    await expectAsExplained(node, out);
    expect(await readFile(node.controlPlane.logs.apiserver, 'utf8')).not.toContain('lenient decoding');
  } finally {
    await node.stop();
  }
});
