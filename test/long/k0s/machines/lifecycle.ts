import assert from 'node:assert/strict';
import { FATAL } from '../../../cluster-api/kubeadm.ts';
import { dig } from '../../../support/json.ts';
import { clusterDeployments } from '../../../support/kinds.ts';
import { findCondition } from '../../gitops/management.ts';
import { assertMembersAreMachines } from '../../machines/etcd.ts';
import { type AnySite, MAX_ROLLOUT_SECONDS } from '../../machines/site.ts';
import { readCredentials } from '../../node/probe.ts';
import { execute, until } from '../../node/processes.ts';
import { findReleaseFile } from '../programs.ts';
import { buildCluster, buildPolicy } from './manifests.ts';
import { countVoters, readMemberList, recordVoters } from './members.ts';
import { recoverQuorum, removeMember, restartK0s } from './runbook.ts';
import { Writer } from './writer.ts';

/** Far less than the ten minutes after which Cluster API refreshes a Cluster's stale conditions. */
const MAX_START_SECONDS = 60;

/** Takes a running cluster from its first policy to the policy's removal, and checks etcd after each step. */
export async function testLifecycle(site: AnySite, replicas: number): Promise<void> {
  using cleanup = new DisposableStack();
  const writer = cleanup.use(await createCluster(site, replicas));
  cleanup.use(recordVoters(site));
  const step = async (title: string, action: () => Promise<void>): Promise<void> => {
    site.record(`== ${title}`);
    await action();
    await assertMembersAreMachines(site, await until(() => readMemberList(site), 30));
    await writer.check(site);
  };

  await step('deliver a first policy', () => rollOut(site, replicas, 'first'));
  await step('edit the policy', () => rollOut(site, replicas, 'second'));
  await step('make a bad edit', () => makeBadEdit(site, replicas));
  await step('revert, and follow status', async () => {
    await revert(site, replicas, 'second');
    await waitForRollout(site, replicas);
  });
  if (replicas === 1) await step('lose the quorum, and recover it', () => loseQuorum(site, 'second'));
  await step('make another good edit', () => rollOut(site, replicas, 'third'));
  await step('remove the policy', () => removePolicy(site, replicas));
}

async function createCluster(site: AnySite, replicas: number): Promise<Writer> {
  site.record('== create a cluster without a policy');
  await apply(site, buildCluster((await execute([findReleaseFile('k0s'), 'version'])).trim(), replicas));
  await until(() => site.follow('docs/quick-start/cluster-api.md', 'get secret edge-1-kubeconfig'));
  const credentials = readCredentials(await site.run('cat edge-1.kubeconfig'));
  site.provider.balancer.credentials = { cert: credentials.cert, key: credentials.key };
  await until(async () => {
    const states = (await site.listMachines()).map((each) => dig(findCondition(each, 'Ready'), 'status'));
    assert.deepEqual(states, Array(replicas).fill('True'));
  }, MAX_ROLLOUT_SECONDS);
  await site.assertNodesRun(undefined, replicas);
  return new Writer(credentials);
}

async function rollOut(site: AnySite, replicas: number, user: string): Promise<void> {
  await startEdit(site, replicas, user);
  await waitForRollout(site, replicas);
}

async function makeBadEdit(site: AnySite, replicas: number): Promise<void> {
  await startEdit(site, replicas, FATAL);
  await site.waitForPolicy('ChangeHalted');
  await [...site.provider.hosts.values()]
    .at(-1)!
    .node.run('grep -q "loading audit policy file" /var/log/k0s.log');
  site.record(await site.readStatus());
}

/** Reverts a bad edit, and then does only what `status` says. */
async function revert(site: AnySite, replicas: number, user: string): Promise<void> {
  await apply(site, buildPolicy(site.namespace, user));
  // A single node needs a confirmation before its Machine can be deleted.
  if (replicas === 1) await followAdvice(site, /kubectl annotate [^"\n]*etcd-member-removed=([\w-]+)[^"\n]*/);
  await followAdvice(site, /kubectl delete machine -n \S+ ([\w-]+)/);
}

/** Waits until `status` prints a command for a Machine, and runs it. Removes the Machine's member first only if `status` says so. */
async function followAdvice(site: AnySite, pattern: RegExp): Promise<void> {
  await until(async () => assert.match(String(dig(await site.readCondition(), 'message')), pattern));
  const status = await site.readStatus();
  site.record(status);
  const [command, machine] = pattern.exec(status) ?? [];
  assert.ok(command && machine, 'status does not print the command of the condition');
  if (/remove\s+its\s+etcd\s+member/i.test(status)) await removeMember(site, machine);
  await site.run(command);
}

/** Switches a broken machine off against our advice, while it is one of two members. */
async function loseQuorum(site: AnySite, goodUser: string): Promise<void> {
  await startEdit(site, 1, `${FATAL}-again`);
  await until(async () => assert.equal(await countVoters(site), 2));
  await site.provider.powerOff([...site.provider.hosts.keys()].at(-1)!);
  await until(async () => {
    const output = await site.run('kubectl audit-policy verify -n fleet edge-1 || echo "exit status $?"');
    assert.match(output, /cannot\s+read\s+from\s+etcd.*exit status 1/s);
    site.record(output);
  }, 10);
  await recoverQuorum(site);
  await revert(site, 1, goodUser);
  await restartK0s(site);
  await waitForRollout(site, 1);
}

async function removePolicy(site: AnySite, replicas: number): Promise<void> {
  await setReference(site, null);
  await waitForStart(site, replicas);
  await until(async () => assert.equal(await site.readCondition(), undefined), MAX_ROLLOUT_SECONDS);
  await site.assertNodesRun(undefined, replicas);
}

async function startEdit(site: AnySite, replicas: number, user: string): Promise<void> {
  await apply(site, buildPolicy(site.namespace, user));
  await setReference(site, 'baseline');
  await waitForStart(site, replicas);
}

/** Waits until a change starts. A single node must wait for consent. */
async function waitForStart(site: AnySite, replicas: number): Promise<void> {
  const waitFor = (reason: string) =>
    until(
      async () => assert.partialDeepStrictEqual(await site.readCondition(), { reason }),
      MAX_START_SECONDS,
    );
  if (replicas === 1) {
    await waitFor('ConsentNeeded');
    await site.run('kubectl audit-policy approve -n fleet edge-1');
  }
  await waitFor('RollingOut');
}

async function waitForRollout(site: AnySite, replicas: number): Promise<void> {
  // For a moment after an edit, the policy's status still describes the previous revision.
  await until(
    async () => assert.partialDeepStrictEqual(await site.readCondition(), { status: 'True' }),
    MAX_ROLLOUT_SECONDS,
  );
  await site.assertNodesRun(await site.waitForPolicy('Succeeded'), replicas);
  await site.verify();
}

async function apply(site: AnySite, manifests: string): Promise<void> {
  await site.run(`kubectl apply -n fleet -f - <<'YAML'\n${manifests}\nYAML`);
}

async function setReference({ management, namespace }: AnySite, auditPolicy: string | null): Promise<void> {
  await management.api.mergePatch(clusterDeployments(namespace, 'edge-1'), {
    metadata: { annotations: { 'auditpolicy.dev/default': auditPolicy === null ? 'false' : null } },
    spec: { auditPolicy },
  });
}
