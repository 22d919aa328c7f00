import { exec } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startEventReceiver } from '../../support/event-receiver.ts';
import { expectAsExplained } from '../../support/expect-explained.ts';
import { type NodeLayout, startNode } from '../../support/node-layout.ts';
import { readSectionCommands } from '../../support/reader.ts';

const POLICY = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: None
    nonResourceURLs: [/healthz]
  - level: Request
    omitStages: [RequestReceived]
    resources: [{group: rbac.authorization.k8s.io}]
  - level: Metadata
`;
const POLICY_FLAG = '--audit-policy-file=/audit/policy.yaml';
const FILES = { '/etc/audit/policy.yaml': POLICY };
const MOUNTS = [{ host: '/etc/audit', container: '/audit', readOnly: true }];

test.each<[string, NodeLayout]>([
  [
    'a file on the host',
    {
      flags: ['--audit-policy-file=/etc/audit/policy.yaml', '--audit-log-path=/var/log/audit/audit.log'],
      files: FILES,
    },
  ],
  [
    'a file through a mount',
    {
      flags: [POLICY_FLAG, '--audit-log-path=/logs/audit.log', '--audit-log-mode=batch'],
      files: FILES,
      mounts: [...MOUNTS, { host: '/var/log/audit', container: '/logs/' }],
    },
  ],
  ['standard output', { flags: [POLICY_FLAG, '--audit-log-path=-'], files: FILES, mounts: MOUNTS }],
])('%s: kube-apiserver records the events that the explain command predicts', async (_, layout) => {
  const node = await startNode(layout);
  try {
    await expectAsExplained(node, POLICY);
  } finally {
    await node.stop();
  }
});

test('a webhook set up as in docs/shipping.md receives the events that the explain command predicts', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'falco-'));
  for (const command of readSectionCommands('docs/shipping.md', 'Falco'))
    await promisify(exec)(command, { cwd: folder });
  // Falco reads both from this file.
  const pem = await readFile(join(folder, 'falco.pem'), 'utf8');
  const receiver = await startEventReceiver({ key: pem, cert: pem });
  const example = await readFile('examples/collectors/falco-kubeconfig.yaml', 'utf8');
  const kubeconfig = example
    .replace('https://falco.example:30007', receiver.url.origin)
    .replace(/^( +)server:.*$/m, '$&\n$1tls-server-name: falco.example')
    .replace('<base64 of falco.crt>', await readFile(join(folder, 'falco.crt'), 'base64'));
  const node = await startNode({
    flags: [POLICY_FLAG, '--audit-webhook-config-file=/audit/webhook.yaml'],
    files: { ...FILES, '/etc/audit/webhook.yaml': kubeconfig },
    mounts: MOUNTS,
  });
  try {
    await expectAsExplained(node, POLICY, () => receiver.events());
    await expect(node.loggedEvents()).resolves.toEqual([]);
    expect(receiver.received[0]?.url).toMatch(/^\/k8s-audit\b/);
  } finally {
    await node.stop();
    await receiver.close();
    await rm(folder, { recursive: true });
  }
});

test.each<[string, NodeLayout, string]>([
  [
    'a policy file outside every mount',
    { flags: ['--audit-policy-file=/etc/audit/policy.yaml'], files: FILES, mounts: MOUNTS },
    '--audit-policy-file=/etc/audit/policy.yaml: /etc/audit/policy.yaml is on no mount',
  ],
  [
    'a log on a read-only mount',
    { flags: [POLICY_FLAG, '--audit-log-path=/audit/audit.log'], files: FILES, mounts: MOUNTS },
    '--audit-log-path=/audit/audit.log: its mount is read-only',
  ],
  [
    'a missing policy file',
    { flags: ['--audit-policy-file=/audit/other.yaml'], files: FILES, mounts: MOUNTS },
    'no such file or directory',
  ],
])('starting a node fails with %s', async (_, layout, message) => {
  await expect(startNode(layout)).rejects.toThrow(message);
});
