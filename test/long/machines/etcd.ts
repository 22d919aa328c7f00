import assert from 'node:assert/strict';
import { dig } from '../../support/json.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { until } from '../node/processes.ts';
import type { Site } from './site.ts';

const COMMANDS = readSectionCommands('docs/runbooks/etcd-member.md').filter((command) =>
  /etcdctl/i.test(command),
);
const VARIABLES = 'PKI=/etc/kubernetes/pki/etcd CA=ca CLIENT=healthcheck-client';

/** Runs the guide's command that contains `part` on the oldest node, in a shell that is set up as the guide describes. */
function follow(site: Site, part: string, variables = ''): Promise<string> {
  const [oldest] = site.provider.hosts.values();
  const command = COMMANDS.find((each) => each.includes(part));
  assert.ok(oldest && command);
  return oldest.node.run(`cd; ${VARIABLES} ${variables}\n${COMMANDS[0]}\n${command} 2>&1`);
}

/** Waits until the running nodes, and no others, are voting members of etcd. */
export function waitForMembers(site: Site): Promise<void> {
  return until(async () => {
    const rows = (await follow(site, 'member list'))
      .trim()
      .split('\n')
      .map((line) => line.split(', '));
    const members = rows.map(([, , name, , , isLearner]) => `${name} learner=${isLearner}`);
    const nodes = [...site.provider.hosts.keys()].map((name) => `${name} learner=false`);
    assert.deepEqual(members.sort(), nodes.sort());
  });
}

/** Follows "Remove the etcd member of a broken node". */
export async function removeBrokenMember(site: Site): Promise<void> {
  const broken = (await site.listMachines()).find(({ status }) => status?.nodeRef === undefined);
  const address = String(dig(broken, 'status', 'addresses', 0, 'address'));
  await follow(site, 'snapshot save');
  const member = (await follow(site, 'member list'))
    .split('\n')
    .find((line) => line.includes(`//${address}:`));
  assert.ok(member, 'the broken node has not joined etcd');
  site.record(`  ${await follow(site, 'member remove', `MEMBER=${member.split(',')[0]}`)}`);
  site.record(`  ${await until(() => follow(site, 'endpoint health'))}`);
}
