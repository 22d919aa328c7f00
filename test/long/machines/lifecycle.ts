import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ANNOTATION_CHANGE_NOW, FLUX_SAFE_FLAG } from '../../../src/api/names.ts';
import { FATAL } from '../../cluster-api/kubeadm.ts';
import { dig } from '../../support/json.ts';
import { configMaps, helmReleases } from '../../support/kinds.ts';
import { until } from '../node/processes.ts';
import { measureOutage } from './availability.ts';
import { removeBrokenMember, waitForMembers } from './etcd.ts';
import { buildClusters } from './manifests.ts';
import { MAX_ROLLOUT_SECONDS, type Site } from './site.ts';

const QUICK_START = 'docs/quick-start/cluster-api.md';
const KUBECTL = 'kubectl --kubeconfig edge-1.kubeconfig';
/** How long to wait for a deletion that must not happen. */
const PROVIDER_REACTION_MS = 20_000;

/** Takes a cluster from its first commit to the removal of its policy. */
export async function testLifecycle(site: Site, replicas: number): Promise<void> {
  const first = await createCluster(site, replicas);
  await site.run(`${KUBECTL} create secret generic precious --from-literal=value=kept`);
  const edited = await editPolicy(site, replicas, first);
  await breakAndRecover(site, replicas, edited);
  await editAgain(site, replicas, edited);
  await removePolicy(site, replicas);
  assert.equal(site.provider.bootCount, 4 * replicas + 1, 'nodes were replaced without a reason');
}

async function createCluster(site: Site, replicas: number): Promise<string> {
  site.record('1. commit a policy and two clusters');
  const {
    namespace,
    management: { repository },
  } = site;
  const files = {
    policies: `${repository.read('policies/namespace.yaml')}---\n${repository.read('policies/baseline.yaml')}`,
    clusters: buildClusters(site.workspace.kubernetesVersion, replicas),
  };
  for (const [folder, text] of Object.entries(files)) {
    repository.write(`${folder}/${namespace}/all.yaml`, text);
    repository.write(
      `${folder}/${namespace}/kustomization.yaml`,
      `namespace: ${namespace}\nresources: [all.yaml]\n`,
    );
    repository.edit(`${folder}/kustomization.yaml`, /$/, `  - ${namespace}\n`);
  }
  // Equal revisions share a canary across namespaces, so each scenario needs its own rules.
  commitRule(site, { level: 'Metadata', users: [namespace] });

  const [first] = await until(async () => {
    const hosts = [...site.provider.hosts.values()];
    assert.match((await hosts[0]?.node.run('cat /run/user-data')) ?? '', /kubeadm init/);
    return hosts;
  });
  assert.notEqual(
    await first?.node.run('grep audit-policy-file /run/user-data || true'),
    '',
    'the first node has no policy',
  );
  const hash = await site.waitForPolicy('Succeeded');
  await site.assertNodesRun(hash, replicas);
  assert.equal(site.provider.bootCount, replicas, 'a node was replaced');
  await waitForMembers(site);
  await site.follow(QUICK_START, 'get secret edge-1-kubeconfig');
  await site.findRequest(QUICK_START);
  assert.equal(await readConfigMapLevel(site, 'before-edit'), 'Metadata');
  return hash;
}

async function editPolicy(site: Site, replicas: number, previous: string): Promise<string> {
  site.record('2. commit an edit');
  commitRule(site, {
    level: 'Request',
    verbs: ['create'],
    namespaces: ['default'],
    resources: [{ group: '', resources: ['configmaps'] }],
  });
  const hash = await measureOutage(site, () => site.waitForPolicy('Succeeded', previous));
  await site.assertNodesRun(hash, replicas);
  await waitForMembers(site);
  await site.verify();
  assert.equal(await readConfigMapLevel(site, 'after-edit'), 'Request');
  return hash;
}

async function breakAndRecover(site: Site, replicas: number, good: string): Promise<void> {
  site.record('3. commit a bad edit');
  const { api, repository } = site.management;
  const readSecondCluster = async () => [
    (await api.get(helmReleases(site.namespace, 'edge-2'))).metadata.generation,
    (await api.get(configMaps(site.namespace, 'edge-2-audit-policy'))).data,
    site.simulated.nodes.size,
  ];
  const untouched = await readSecondCluster();
  const commit = commitRule(site, { level: 'Metadata', users: [FATAL] });
  const bad = await site.waitForPolicy('ChangeHalted', good);
  const broken = [...site.provider.hosts.values()].at(-1);
  await broken?.node.run('grep -q "loading audit policy file" /var/log/pods/*kube-apiserver*/*/*.log');
  await waitForMembers(site);

  await assertSecretExists(site);
  const status = await site.readStatus();
  site.record(status);
  assert.doesNotMatch(status, /API\s+server/, 'status reports an outage, but the old nodes still answer');
  await measureOutage(site, async () => {
    const fix = replicas === 1 ? await commitFix(site) : undefined;
    site.record('  revert');
    repository.git('revert', '--no-edit', ...(fix === undefined ? [] : [fix]), commit);
    if (replicas === 1) await followAdvice(site, good);
    assert.equal(await site.waitForPolicy('Succeeded', bad), good);
  });
  await site.assertNodesRun(good, replicas);
  await waitForMembers(site);
  await site.verify();
  await assertSecretExists(site);
  assert.deepEqual(await readSecondCluster(), untouched);
}

/** Commits a fix, and checks that the provider keeps the broken Machine. Returns the commit's ID. */
async function commitFix(site: Site): Promise<string> {
  site.record('  commit a fix');
  const { repository } = site.management;
  const machines = await listKeptMachines(site);
  repository.edit(`policies/${site.namespace}/all.yaml`, FATAL, 'harmless');
  const commit = repository.commit();
  await until(
    async () => assert.match(String(dig(await site.readCondition(), 'message')), /has an earlier revision/),
    MAX_ROLLOUT_SECONDS,
  );
  await sleep(PROVIDER_REACTION_MS);
  assert.deepEqual(await listKeptMachines(site), machines);
  await assertSecretExists(site);
  return commit;
}

async function listKeptMachines(site: Site): Promise<string[]> {
  const machines = await site.listMachines();
  return machines.filter(({ metadata }) => !metadata.deletionTimestamp).map(({ metadata }) => metadata.name);
}

/** Waits until `status` asks for the removal of an etcd member, checks that change-now does not skip that step, and does what it says. */
async function followAdvice(site: Site, hash: string): Promise<void> {
  await until(async () => assert.equal(dig(await site.readCondition(), 'reason'), 'ConsentNeeded'));
  const annotate = `kubectl annotate clusterdeployment -n fleet edge-1 ${FLUX_SAFE_FLAG} ${ANNOTATION_CHANGE_NOW}`;
  await site.run(`${annotate}=${hash}`);
  await sleep(PROVIDER_REACTION_MS);
  assert.equal((await listKeptMachines(site)).length, 2);
  await site.run(`${annotate}-`);
  const advice = await site.readStatus();
  site.record(advice);
  assert.match(advice, /remove\s+its\s+etcd\s+member/);
  await removeBrokenMember(site);
  for (const command of advice.match(/(?<=^ +)kubectl (?!audit-policy).+/gm) ?? []) await site.run(command);
}

/** An etcd member that the recovery left behind does its damage only in the next rollout. */
async function editAgain(site: Site, replicas: number, previous: string): Promise<void> {
  site.record('4. commit another edit');
  commitRule(site, { level: 'Metadata', users: ['after-recovery'] });
  await site.assertNodesRun(await site.waitForPolicy('Succeeded', previous), replicas);
  await waitForMembers(site);
  await assertSecretExists(site);
}

async function removePolicy(site: Site, replicas: number): Promise<void> {
  site.record('5. remove the policy');
  const { repository } = site.management;
  repository.edit(`clusters/${site.namespace}/all.yaml`, 'auditPolicy: baseline', '{}');
  repository.commit();
  await until(async () => assert.equal(await site.readCondition(), undefined), MAX_ROLLOUT_SECONDS);
  await site.assertNodesRun(undefined, replicas);
  await waitForMembers(site);
  await assertSecretExists(site);
}

/** Commits a new first rule, and returns the commit's ID. */
function commitRule({ management: { repository }, namespace }: Site, rule: object): string {
  repository.edit(`policies/${namespace}/all.yaml`, '    rules:\n', `$&      - ${JSON.stringify(rule)}\n`);
  return repository.commit();
}

/** Creates a ConfigMap, and returns the level of its audit event. */
async function readConfigMapLevel(site: Site, name: string): Promise<string | undefined> {
  await site.run(`${KUBECTL} create configmap ${name}`);
  await site.follow(QUICK_START, '> audit.log');
  const events = await site.run(`kubectl audit-policy filter audit.log --resource configmaps --name ${name}`);
  return /"level":"(\w+)"/.exec(events)?.[1];
}

async function assertSecretExists(site: Site): Promise<void> {
  assert.equal(atob(await site.run(`${KUBECTL} get secret precious -o jsonpath={.data.value}`)), 'kept');
  site.record('  the Secret from the start still exists');
}
