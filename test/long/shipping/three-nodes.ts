import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { FATAL } from '../../cluster-api/kubeadm.ts';
import { findOnly, parseManifests } from '../../support/chart.ts';
import { asRecord } from '../../support/json.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { buildPlainCluster, formatDocuments } from '../machines/manifests.ts';
import { MAX_ROLLOUT_SECONDS, type Site } from '../machines/site.ts';
import { until } from '../node/processes.ts';
import type { Store } from '../stores/programs.ts';
import { startGateway } from './network.ts';
import { createToken, IMAGE, readVerify, startRequests, waitForReason, WORKLOAD } from './user.ts';

type Gateway = Awaited<ReturnType<typeof startGateway>>;

const POLICY = 'audit/base/policy.yaml';
const listNodes = (site: Site) => [...site.provider.hosts.keys()];

/** Follows the README on a running cluster, and then edits its policy while the store works, and while it does not. */
export async function followReadme(site: Site, store: Store): Promise<void> {
  const gateway = await startGateway(store.url);
  try {
    await createCluster(site);
    await enrol(site, gateway);
    const requests = await startRequests(site, store);
    for (const step of [
      editWithoutImage,
      failInMidDrain,
      replaceWithExpiredToken,
      editWithExpiredToken,
      editBadly,
      updateImage,
    ]) {
      await step(site, gateway);
      assert.deepEqual(await requests.takeMissing(), []);
    }
    requests.stop();
    await repairNode(site, gateway);
    await removeShipping(site, gateway);
  } catch (error) {
    site.record(await site.run(`${WORKLOAD} get pods -A -o wide || true`));
    site.record((await site.readStatus()) + (await readVerify(site)));
    throw error;
  } finally {
    gateway.stop();
  }
}

async function createCluster(site: Site): Promise<void> {
  site.record('1. create a cluster that does not audit');
  const objects = parseManifests(buildPlainCluster(site.workspace.kubernetesVersion));
  const spec = asRecord(findOnly(objects, 'KubeadmControlPlane').spec, 'spec');
  spec.replicas = 3;
  asRecord(spec.kubeadmConfigSpec, 'config').preKubeadmCommands = [
    `grep -rls ${FATAL} /etc/kubernetes/audit-policy-operator | xargs -r sed -i s/Metadata/Misspelled/`,
  ];
  writeFileSync(join(site.dir, 'cluster.yaml'), formatDocuments(...objects));
  await site.run(`kubectl create namespace ${site.namespace}
    kubectl apply -n fleet -f cluster.yaml
    kubectl wait -n fleet cluster/edge-1 --for=jsonpath={.status.controlPlane.readyReplicas}=3 --timeout=15m`);
}

async function enrol(site: Site, gateway: Gateway): Promise<void> {
  site.record("2. the README's commands");
  const commands = readSectionCommands('README.md');
  for (const command of commands.slice(0, commands.findIndex((each) => each.includes('--watch')) + 1)) {
    const own = command
      .replace(
        /--first staging --store \S+/,
        `--first edge-1 --soak 1m --store ${gateway.url} --image ${IMAGE}`,
      )
      .replace(/diff .*/, '$& || [ $? = 1 ]')
      .replace('2h', '15m');
    const output = await site.run(own);
    site.record(`$ ${own}\n${output}`);
    if (own.includes(' enrol ')) await createToken(site, output);
  }
  assert.equal(site.provider.bootCount, 6);
}

async function editPolicy(site: Site, from: string, to: string): Promise<void> {
  const path = join(site.dir, POLICY);
  writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
  await site.run('kubectl apply -k audit');
}

const formatRule = (user: string) => `      - {level: Metadata, users: [${user}]}\n`;
const addRule = (site: Site, user: string) => editPolicy(site, '    rules:\n', `$&${formatRule(user)}`);

async function waitForUpdate(site: Site, before: readonly string[]): Promise<void> {
  await until(
    () =>
      assert.deepEqual(
        listNodes(site).filter((name) => before.includes(name)),
        [],
      ),
    MAX_ROLLOUT_SECONDS,
  );
  await waitForReason(site, 'Succeeded');
}

/** Once the image is back, this is an ordinary edit. */
async function editWithoutImage(site: Site): Promise<void> {
  site.record('3. an edit whose first new node cannot pull the image');
  const before = listNodes(site);
  const images = 'ctr --namespace k8s.io images';
  site.provider.imageSuffix = `${images} tag ${IMAGE} ${IMAGE}-hidden; ${images} remove ${IMAGE}`;
  await addRule(site, 'first');
  await expectBlockedDrain(site, before, /Its\s+shipper\s+is\s+not\s+running/);
  site.provider.imageSuffix = '';
  await [...site.provider.hosts.values()].at(-1)?.node.run(`${images} tag ${IMAGE}-hidden ${IMAGE}`);
  await waitForUpdate(site, before);
  await until(async () =>
    assert.match(await site.run('kubectl audit-policy verify -n fleet edge-1'), /enforced +shipping/),
  );
}

/** Waits until `status` names a guard, and checks that the old nodes stay, and that `verify` has the cause. */
async function expectBlockedDrain(site: Site, before: readonly string[], cause: RegExp): Promise<void> {
  await until(
    async () =>
      assert.match(await site.readStatus(), /kubectl label machine .* auditpolicy.dev\/log=disposable/),
    MAX_ROLLOUT_SECONDS,
  );
  await sleep(45_000);
  const [status, report] = [await site.readStatus(), await readVerify(site)];
  site.record(status + report);
  assert.doesNotMatch(status, /Nothing to do/);
  assert.match(report, cause);
  assert.deepEqual(listNodes(site).slice(0, 3), before);
}

async function waitForReplacement(site: Site, machine: string): Promise<void> {
  await until(() => assert.ok(!listNodes(site).includes(machine)), 180);
  await until(async () => assert.equal((await listRunningGuards(site)).length, 3), MAX_ROLLOUT_SECONDS);
  await site.run(
    'kubectl wait -n fleet cluster/edge-1 --for=condition=ControlPlaneMachinesReady --timeout=5m',
  );
}

async function failInMidDrain(site: Site, gateway: Gateway): Promise<void> {
  site.record('4a. the store fails while another Pod keeps a drain open');
  const before = listNodes(site);
  const [first = ''] = before;
  const overrides = JSON.stringify({
    metadata: { finalizers: ['example.com/slow'] },
    spec: { nodeName: first },
  });
  await site.run(`${WORKLOAD} run slow --image=${site.workspace.pauseImage} --overrides='${overrides}'
    kubectl delete machine -n fleet ${first} --wait=false`);
  await until(async () =>
    assert.match(await site.run(`${WORKLOAD} get pod slow -o yaml`), /deletionTimestamp/),
  );
  await sleep(25_000);
  gateway.failure = 503;
  await sleep(10_000);
  await site.run(
    `${WORKLOAD} patch pod slow --type=json -p '[{"op":"remove","path":"/metadata/finalizers"}]'`,
  );
  await expectBlockedDrain(site, before, /503/);
  gateway.failure = undefined;
  await waitForReplacement(site, first);
}

async function replaceWithExpiredToken(site: Site, gateway: Gateway): Promise<void> {
  site.record('4b. a replacement that is no policy edit, while the store answers 401');
  const before = listNodes(site);
  const [first = ''] = before;
  gateway.failure = 401;
  await site.run(`kubectl delete machine -n fleet ${first} --wait=false`);
  await expectBlockedDrain(site, before, /401/);
  await until(async () =>
    assert.match(await site.run('kubectl get clusterdeployment -n fleet edge-1 -o yaml'), /reason: Guard/),
  );
  gateway.failure = undefined;
  await waitForReplacement(site, first);
}

async function editWithExpiredToken(site: Site, gateway: Gateway): Promise<void> {
  site.record('4c. an edit while the store answers 401');
  const before = listNodes(site);
  gateway.failure = 401;
  await addRule(site, 'second');
  await expectBlockedDrain(site, before, /401/);
  gateway.failure = undefined;
  await waitForUpdate(site, before);
}

async function editBadly(site: Site, gateway: Gateway): Promise<void> {
  site.record('5. a bad edit and its revert, while the store is down');
  const before = listNodes(site);
  gateway.failure = 503;
  await addRule(site, FATAL);
  await site.waitForPolicy('ChangeHalted');
  await editPolicy(site, formatRule(FATAL), '');
  await until(() => assert.deepEqual(listNodes(site), before));
  await waitForReason(site, 'Succeeded');
  gateway.failure = undefined;
}

async function updateImage(site: Site): Promise<void> {
  site.record('6. one commit has an image that cannot be pulled, and an edit');
  const [before, guards] = [listNodes(site), await listRunningGuards(site)];
  assert.equal(guards.length, 3);
  await site.run(`kubectl audit-policy enrol audit -A --image ${IMAGE}-missing`);
  await site.run('kubectl apply -k audit/shippers');
  await addRule(site, 'third');
  await waitForReason(site, 'LogNotShipped');
  await sleep(45_000);
  site.record((await site.readStatus()) + (await readVerify(site)));
  assert.deepEqual([listNodes(site), await listRunningGuards(site)], [before, guards]);

  site.record('  the edit is reverted, and the image is corrected');
  await site.run(`kubectl audit-policy enrol audit -A --image ${IMAGE}`);
  await editPolicy(site, formatRule('third'), '');
  await site.run('kubectl apply -k audit/shippers');
  await until(() => site.run('kubectl audit-policy verify -n fleet edge-1'));
}

async function listRunningGuards(site: Site): Promise<string[]> {
  const text = await site.run(
    `${WORKLOAD} get pods -n audit-log-shipping -l app.kubernetes.io/name=audit-log-guard --no-headers`,
  );
  return text.match(/^\S+(?= +1\/1 +Running)/gm) ?? [];
}

async function repairNode(site: Site, gateway: Gateway): Promise<void> {
  site.record('7. a health check repairs an unready node while the store is down');
  gateway.failure = 503;
  // Cluster API cannot take etcd's leadership from a node without containerd, and gives it to the newest node.
  const sick = listNodes(site)[1] ?? '';
  await site.provider.hosts.get(sick)?.node.run('kill $(pgrep -x containerd)');
  const unhealthyNodeConditions = [{ type: 'Ready', status: 'False', timeoutSeconds: 10 }];
  const check = {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'MachineHealthCheck',
    metadata: { name: 'edge-1', namespace: site.namespace },
    spec: {
      clusterName: 'edge-1',
      selector: { matchLabels: { 'cluster.x-k8s.io/control-plane': '' } },
      checks: { unhealthyNodeConditions },
    },
  };
  await site.management.apply(check);
  await until(async () =>
    assert.ok((await site.listMachines()).some(({ metadata }) => metadata.deletionTimestamp)),
  );
  await site.run('kubectl delete -n fleet machinehealthcheck edge-1');
  await waitForReplacement(site, sick);
}

async function removeShipping(site: Site, gateway: Gateway): Promise<void> {
  site.record('8. a user deletes a Machine, and releases its guard with the printed command');
  assert.ok(gateway.failure);
  const [first = '', second = ''] = listNodes(site);
  await site.run(`kubectl delete machine -n fleet ${first} --wait=false`);
  const [release] = await until(async () => {
    const found = /kubectl label machine .*/.exec(await site.readStatus());
    assert.ok(found);
    return found;
  });
  await site.run(release);
  await until(() => assert.ok(!listNodes(site).includes(first)), 90);
  await until(async () => assert.match(await readVerify(site), new RegExp(`"${first}"\\s+was\\s+deleted`)));
  await until(async () => assert.equal((await listRunningGuards(site)).length, 3));
  await site.run(
    'kubectl wait -n fleet cluster/edge-1 --for=condition=ControlPlaneMachinesReady --timeout=5m',
  );

  site.record('9. shipping is removed while a guard blocks a drain');
  await site.run(`kubectl delete machine -n fleet ${second} --wait=false`);
  await until(async () => assert.match(await site.readStatus(), /kubectl label machine/));
  site.record(await site.follow('docs/shipping.md', 'unship'));
  await until(() => assert.ok(!listNodes(site).includes(second)), 90);
  await until(async () =>
    assert.doesNotMatch(
      await site.run(`${WORKLOAD} get namespaces,clusterroles,clusterrolebindings,roles,rolebindings -A`),
      /audit-log/,
    ),
  );
  await addRule(site, 'unshipped');
  await waitForReason(site, 'LogNotShipped');
}
