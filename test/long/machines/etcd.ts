import assert from 'node:assert/strict';
import { dig } from '../../support/json.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { until } from '../node/processes.ts';
import type { AnySite, Site } from './site.ts';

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

/** Parses the output of `etcdctl member list`. */
export function parseMembers(output: string): { name: string; isLearner: boolean }[] {
  const rows = output
    .trim()
    .split('\n')
    .map((line) => line.split(', '));
  return rows.map(([, , name = '', , , isLearner]) => ({ name, isLearner: isLearner !== 'false' }));
}

/** Waits until the Machines, and no others, are voting members of etcd. */
export function waitForMembers(site: Site): Promise<void> {
  return until(async () => assertMembersAreMachines(site, await follow(site, 'member list')));
}

export async function assertMembersAreMachines(site: AnySite, memberList: string): Promise<void> {
  const members = parseMembers(memberList).map(({ name, isLearner }) =>
    isLearner ? `${name} (learner)` : name,
  );
  const machines = (await site.listMachines()).map(({ metadata }) => metadata.name);
  assert.deepEqual(members.sort(), machines.sort());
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
