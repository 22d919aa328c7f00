import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { REPO_ROOT } from '../../../control-plane/paths.ts';
import { asRecord, dig } from '../../../support/json.ts';
import { readSectionCommands } from '../../../support/reader.ts';
import type { AnySite } from '../../machines/site.ts';
import type { Node } from '../../node/node.ts';
import { until } from '../../node/processes.ts';

const PAGE = 'docs/runbooks/k0s-etcd.md';

function findOldestNode(site: AnySite): Node {
  const [oldest] = site.provider.hosts.values();
  assert.ok(oldest);
  return oldest.node;
}

/** Runs the commands of a section, and returns the last command's output. The page says to repeat a command that fails. */
async function follow(site: AnySite, heading: string, variables = ''): Promise<string> {
  let output = '';
  for (const command of readSectionCommands(PAGE, heading)) {
    site.record(`  $ ${command}`);
    if (command.startsWith('vi ')) await editConfig(findOldestNode(site), command.slice('vi '.length));
    else
      output = await until(
        () => findOldestNode(site).run(`cd; unset KUBECONFIG; ${variables}\n${command}`),
        60,
      );
  }
  return output;
}

/** Makes the edit that the page describes. */
async function editConfig(node: Node, path: string): Promise<void> {
  const [, key, value, parent] =
    /add `([\w-]+): "(\w+)"` to `([\w.]+)`/.exec(readFileSync(join(REPO_ROOT, PAGE), 'utf8')) ?? [];
  assert.ok(parent, `${PAGE} describes no edit`);
  const config = parseDocument(await node.run(`cat ${path}`));
  config.setIn([...parent.split('.'), key], value);
  await node.run(`cat >${path}`, config.toString());
}

async function listMembers(site: AnySite): Promise<Record<string, unknown>> {
  const output = await follow(site, 'Check the members');
  site.record(`  ${output}`);
  return asRecord(dig(JSON.parse(output), 'members'), 'members');
}

export async function removeMember(site: AnySite, machine: string): Promise<void> {
  await follow(site, 'Back up');
  assert.match(await findOldestNode(site).run('tar -tzf ~/k0s_backup_*; rm ~/k0s_backup_*'), /etcd-snapshot/);
  const { [machine]: url, ...others } = await listMembers(site);
  if (typeof url !== 'string') return;
  await follow(site, 'Remove a member', `ADDRESS=${new URL(url).hostname}`);
  assert.deepEqual(await listMembers(site), others);
}

export async function recoverQuorum(site: AnySite): Promise<void> {
  await follow(site, 'Recover a lost quorum');
  assert.deepEqual(Object.keys(await listMembers(site)), [...site.provider.hosts.keys()]);
  assert.doesNotMatch(await findOldestNode(site).run('pgrep -ax etcd'), /force-new-cluster/);
}

export async function restartK0s(site: AnySite): Promise<void> {
  await follow(site, 'Restart after the revert');
}
