import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureBinaries } from '../control-plane/build.ts';
import { startDaemon, startWatchdog, type Daemon } from '../control-plane/daemon.ts';
import { findFreePorts } from '../control-plane/ports.ts';
import { createAuthority } from '../support/certificates.ts';
import { eventually } from '../support/eventually.ts';
import { parseShownCommands } from '../support/shown-commands.ts';
import { SKIPPED_EXIT_STATUS } from './checks.ts';

/**
 * Follows docs/runbooks/etcd-member.md with a real etcd, and shows what happens without that procedure.
 * Killing a member stands in for deleting its Machine. Needs `etcdctl` on the PATH.
 */

if (spawnSync('etcdctl', ['version']).status !== 0) {
  console.log('skipped: etcdctl is not on the PATH');
  process.exit(SKIPPED_EXIT_STATUS);
}

const section = readFileSync('docs/runbooks/etcd-member.md', 'utf8');
const [setUp = '', snapshot = '', list = '', remove = '', health = '', ...untested] = parseShownCommands(
  section,
).map(({ command }) => command);
assert.deepEqual(untested, []);
const { etcd } = await ensureBinaries();

interface Member {
  name: string;
  clientUrl: string;
  peerUrl: string;
}

class EtcdCluster {
  readonly #dir = mkdtempSync(join(tmpdir(), 'etcd-member-'));
  readonly #members: Member[] = [];
  readonly #daemons = new Map<Member, Daemon>();

  constructor() {
    startWatchdog(this.#dir, this.#dir);
    const authority = createAuthority('etcd');
    writeFileSync(join(this.#dir, 'ca.crt'), authority.ca);
    for (const name of ['server', 'client']) {
      const { cert, key } = authority.issue(name, ['127.0.0.1']);
      writeFileSync(join(this.#dir, `${name}.crt`), cert);
      writeFileSync(join(this.#dir, `${name}.key`), key);
    }
  }

  /** Runs a command on the first node, in a shell that is set up as the guide describes. */
  run(command: string, env = {}): { isOk: boolean; output: string } {
    const exports = setUp.replace('https://127.0.0.1:2379', this.#members[0]?.clientUrl ?? '');
    const { status, stdout, stderr } = spawnSync('bash', ['-c', `${exports}\n${command}`], {
      cwd: this.#dir,
      encoding: 'utf8',
      env: { PATH: process.env.PATH, PKI: this.#dir, CA: 'ca', CLIENT: 'client', ...env },
    });
    return { isOk: status === 0, output: stdout + stderr };
  }

  /** Repeats a command until it succeeds: etcd rejects membership changes for five seconds after a member has connected. */
  retryUntilOk(command: string, env = {}): Promise<string> {
    return eventually(() => {
      const { isOk, output } = this.run(command, env);
      assert.ok(isOk, `${command}: ${output}`);
      return output;
    });
  }

  async join(): Promise<Member> {
    const [clientPort, peerPort] = await findFreePorts(2);
    const member = {
      name: `node-${this.#daemons.size + 1}`,
      clientUrl: `https://127.0.0.1:${clientPort}`,
      peerUrl: `http://127.0.0.1:${peerPort}`,
    };
    const isFirst = this.#members.length === 0;
    const added = isFirst
      ? ''
      : await this.retryUntilOk(`etcdctl member add ${member.name} --peer-urls ${member.peerUrl}`);
    const [, peers = `${member.name}=${member.peerUrl}`] = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(added) ?? [];
    const flags = [
      `--name=${member.name}`,
      `--listen-client-urls=${member.clientUrl}`,
      `--advertise-client-urls=${member.clientUrl}`,
      `--listen-peer-urls=${member.peerUrl}`,
      `--initial-advertise-peer-urls=${member.peerUrl}`,
      `--initial-cluster=${peers}`,
      `--initial-cluster-state=${isFirst ? 'new' : 'existing'}`,
      ...[
        '--client-cert-auth',
        '--trusted-ca-file=ca.crt',
        '--cert-file=server.crt',
        '--key-file=server.key',
      ],
    ];
    this.#members.push(member);
    this.#daemons.set(member, await startDaemon(member.name, etcd, flags, this.#dir));
    await this.retryUntilOk(health);
    return member;
  }

  async deleteMachine(member: Member): Promise<void> {
    await this.#daemons.get(member)?.stop('SIGKILL');
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map((member) => this.deleteMachine(member)));
    rmSync(this.#dir, { recursive: true });
  }
}

/** Starts a cluster of `size` nodes, and one more member, which belongs to the broken node. */
async function check(
  title: string,
  size: number,
  play: (cluster: EtcdCluster, broken: Member) => Promise<void>,
) {
  const cluster = new EtcdCluster();
  try {
    for (let count = 0; count < size; count++) await cluster.join();
    await play(cluster, await cluster.join());
    console.log(`ok: ${title}`);
  } finally {
    await cluster.stop();
  }
}

await check('without the procedure, a single node accepts no write', 1, async (cluster, broken) => {
  await cluster.deleteMachine(broken);
  assert.match(cluster.run('etcdctl put key value').output, /deadline exceeded|timed out/);
});

await check('without the procedure, three nodes reject the next member', 3, async (cluster, broken) => {
  await cluster.deleteMachine(broken);
  // Outlasts the five seconds in which etcd would reject any new member.
  const { output } = cluster.run('sleep 7; etcdctl member add next --peer-urls http://127.0.0.1:1');
  assert.match(output, /unhealthy cluster/);
});

for (const size of [1, 3])
  await check(
    `with the procedure, a cluster of ${size} accepts writes and the next member`,
    size,
    async (cluster, broken) => {
      await cluster.retryUntilOk(snapshot);
      const line = (await cluster.retryUntilOk(list))
        .split('\n')
        .find((each) => each.includes(`${broken.peerUrl},`));
      await cluster.retryUntilOk(remove, { MEMBER: line?.split(',')[0] });
      assert.equal((await cluster.retryUntilOk(health)).match(/is healthy/g)?.length, size);
      await cluster.deleteMachine(broken);
      await cluster.retryUntilOk('etcdctl put key value');
      await cluster.join();
    },
  );
