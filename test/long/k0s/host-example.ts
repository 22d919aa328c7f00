import assert from 'node:assert/strict';
import { type Node, withNode } from '../node/node.ts';
import { until } from '../node/processes.ts';
import { readCommands } from '../node/readme.ts';
import type { Workspace } from '../node/workspace.ts';
import { K0S_FLAG } from './programs.ts';

const EXAMPLE = 'examples/hosts/k0s';

/** Stands in for `systemctl restart k0scontroller`. k0s gets a copy of its configuration with telemetry turned off. */
const SYSTEMCTL = `#!/bin/bash
[ "$*" = 'restart k0scontroller' ] || exit 1
exec >>/var/log/k0s.log 2>&1 </dev/null
kill "$(cat /run/k0s.pid)"
flock /run/k0s.lock true
{ cat /etc/k0s/k0s.yaml || echo 'spec:'; echo '  telemetry: {enabled: false}'; } >/run/k0s.yaml
cd /
env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin flock --no-fork /run/k0s.lock k0s controller --config /run/k0s.yaml ${K0S_FLAG} &
echo $! >/run/k0s.pid
`;

export function followHostExample(workspace: Workspace): Promise<void> {
  return withNode(workspace, async (node) => {
    await startK0s(node);
    await follow(node, 'Validate the policy');
    await enableAuditing(node);

    console.log('misspell a level');
    await node.run(`sed -i.good 's/level: Metadata/level: Metdata/' ${EXAMPLE}/policy-1.yaml`);
    await assert.rejects(follow(node, 'Validate the policy'), { code: 1 });
    await follow(node, 'Enable auditing');
    await until(() => node.run('grep component=kube-apiserver /var/log/k0s.log | grep Metdata'));
    await assert.rejects(follow(node, 'Check the node', 12), { stderr: /^FAILED/ });
    console.log('  the validation and the check fail');

    console.log('restore the policy');
    await node.run(`mv ${EXAMPLE}/policy-1.yaml{.good,}`);
    await enableAuditing(node);
  });
}

async function startK0s(node: Node): Promise<void> {
  await node.writeFile('/usr/local/bin/systemctl', SYSTEMCTL);
  await node.run(`install k0s/* /usr/local/bin; chmod +x /usr/local/bin/systemctl
    ip route add default dev cni0
    useradd --system kube-apiserver; rm -rf /etc/k0s; systemctl restart k0scontroller`);
  await until(() => node.run('unset KUBECONFIG; k0s kubectl get --raw /readyz'));
  console.log(`k0s ${(await node.run('k0s version')).trim()} runs without /etc/k0s`);
}

async function enableAuditing(node: Node): Promise<void> {
  await follow(node, 'Enable auditing');
  assert.equal(await follow(node, 'Check the node'), readCommands('Check the node', EXAMPLE)[0]?.output);
}

function follow(node: Node, heading: string, tries?: number): Promise<string> {
  console.log(`README: ${heading}`);
  const commands = readCommands(heading, EXAMPLE).map(({ command }) => command);
  return node.run([`cd ${EXAMPLE}; unset KUBECONFIG; export TRIES=${tries ?? ''}`, ...commands].join('\n'));
}
