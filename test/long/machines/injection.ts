import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findOnly, parseManifests } from '../../support/chart.ts';
import { INJECTION_LABELS } from '../../support/injection-server.ts';
import { asRecord, dig } from '../../support/json.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { readShownOutput, toOutputPattern } from '../../support/shown-commands.ts';
import { QUIET_MS } from '../cluster-api/until.ts';
import { findEvent } from '../node/audit-log.ts';
import type { Node } from '../node/node.ts';
import { until } from '../node/processes.ts';
import { waitForMembers } from './etcd.ts';
import { buildDeployment, buildPlainCluster, formatDocuments } from './manifests.ts';
import { MAX_ROLLOUT_SECONDS, type Site } from './site.ts';

const CONTROL_PLANE = 'kubeadmcontrolplane/edge-1-control-plane -n fleet';
const QUICK_START = 'docs/quick-start/injection.md';
const DEFAULT_LOG = '/var/log/audit-policy-operator/audit.log';
const OWN_LOG = '/var/log/apiserver/audit.log';
const OWN_POLICY_PATH = '/etc/kubernetes/own-policy.yaml';
const OWN_POLICY = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: Metadata
    resources: [{resources: [secrets]}]
`;
const OWN_API_SERVER = {
  extraArgs: [
    { name: 'audit-log-maxage', value: '90' },
    { name: 'audit-log-path', value: OWN_LOG },
    { name: 'audit-policy-file', value: OWN_POLICY_PATH },
  ],
  extraVolumes: [
    { name: 'audit-policy', hostPath: OWN_POLICY_PATH, mountPath: OWN_POLICY_PATH, pathType: 'File' },
    {
      name: 'audit-log',
      hostPath: '/var/log/apiserver',
      mountPath: '/var/log/apiserver',
      pathType: 'DirectoryOrCreate',
    },
  ],
};

/** A cluster that already audits keeps its log, and returns to its own policy. */
export async function testInjectionWithOwnPolicy(site: Site): Promise<void> {
  const ownFlags = OWN_API_SERVER.extraArgs.map(({ name, value }) => `--${name}=${value}`);
  await createCluster(site, OWN_API_SERVER, [{ path: OWN_POLICY_PATH, content: OWN_POLICY }]);
  assert.equal(await isConfigMapRecorded(site, OWN_LOG, 'before'), false);
  await labelControlPlane(site);

  const policyFlag = await injectPolicy(site);
  assert.deepEqual(await readAuditFlags(site), [...ownFlags, policyFlag]);
  assert.equal(await isConfigMapRecorded(site, OWN_LOG, 'injected'), true);
  await getNode(site).run(`test ! -e ${DEFAULT_LOG}`);
  await site.verify();

  await clearPolicy(site);
  assert.deepEqual(await readAuditFlags(site), ownFlags);
  assert.equal(await isConfigMapRecorded(site, OWN_LOG, 'cleared'), false);
}

/** A cluster without any auditing gets the default log. */
export async function testInjectionWithoutAuditing(site: Site): Promise<void> {
  await createCluster(site);
  await labelControlPlane(site);

  const policyFlag = await injectPolicy(site);
  assert.deepEqual((await readAuditFlags(site)).sort(), [
    '--audit-log-maxage=30',
    '--audit-log-maxbackup=10',
    '--audit-log-maxsize=100',
    `--audit-log-path=${DEFAULT_LOG}`,
    policyFlag,
  ]);
  assert.equal(await isConfigMapRecorded(site, DEFAULT_LOG, 'injected'), true);
  await site.verify();
  await finishQuickStart(site);

  await clearPolicy(site);
  assert.deepEqual(await readAuditFlags(site), []);
}

/** The first node of a new cluster runs `kubeadm init` with the policy, and is never replaced. */
export async function testInjectionAtCreation(site: Site): Promise<void> {
  site.record('1. create a labelled cluster together with its policy');
  await site.run(`kubectl create namespace ${site.namespace}`);
  await applyPolicy(site);
  const objects = parseManifests(buildPlainCluster(site.workspace.kubernetesVersion));
  asRecord(findOnly(objects, 'KubeadmControlPlane').metadata, 'metadata').labels = INJECTION_LABELS;
  writeFileSync(join(site.dir, 'cluster.yaml'), formatDocuments(...objects));
  // A cloud takes a while to create a network and a load balancer, whereas this provider would race with the operator.
  writeFileSync(
    join(site.dir, 'first.yaml'),
    formatDocuments(...objects.filter(({ kind }) => kind !== 'NodeCluster')),
  );
  await site.run(`kubectl apply -n fleet -f first.yaml
    kubectl wait ${CONTROL_PLANE} --for=jsonpath={.spec.kubeadmConfigSpec.files[0].path} --timeout=2m
    kubectl apply -n fleet -f cluster.yaml`);

  const policyFlag = await waitForInjection(site, 1);
  assert.ok((await readAuditFlags(site)).includes(policyFlag));
  // Only `kubeadm init` creates this binding.
  await findEvent(
    getNode(site),
    ({ objectRef, verb }) => verb === 'create' && objectRef?.name === 'kubeadm:cluster-admins',
    DEFAULT_LOG,
  );
  await site.verify();
}

/** Pastes the last step of the quick start. Its `staging` is this site's only cluster. */
async function finishQuickStart(site: Site): Promise<void> {
  const commands = readSectionCommands(QUICK_START, '4. Find your request');
  const [verify = '', ...search] = commands.map((command) => command.replaceAll('staging', 'edge-1'));
  assert.match(await site.run(verify), toOutputPattern(readShownOutput(QUICK_START, commands[0] ?? '')));
  await site.expectRequest(search);
}

async function createCluster(site: Site, apiServer?: object, files?: object[]): Promise<void> {
  site.record('1. create a cluster from plain manifests');
  writeFileSync(
    join(site.dir, 'cluster.yaml'),
    buildPlainCluster(site.workspace.kubernetesVersion, apiServer, files),
  );
  await site.run(`kubectl create namespace ${site.namespace}
    kubectl apply -n fleet -f cluster.yaml
    kubectl wait -n fleet cluster/edge-1 --for=condition=ControlPlaneAvailable --timeout=10m`);
}

async function labelControlPlane(site: Site): Promise<void> {
  site.record('2. label the control plane');
  const before = await readSpec(site);
  await site.run(`kubectl label ${CONTROL_PLANE} auditpolicy.dev/delivery=injection`);
  await sleep(QUIET_MS);
  assert.equal(await readSpec(site), before);
  assert.equal(site.provider.bootCount, 1);
}

/** Returns the flag that the new node must have. */
async function injectPolicy(site: Site): Promise<string> {
  site.record('3. reference a policy');
  await applyPolicy(site);
  return waitForInjection(site, 2);
}

async function applyPolicy(site: Site): Promise<void> {
  const preset = await site.run('kubectl audit-policy generate baseline --name baseline');
  // Equal revisions share a canary across namespaces, so each scenario needs its own rules.
  const policy = preset.replace('    rules:\n', `$&      - {level: Metadata, users: [${site.namespace}]}\n`);
  writeFileSync(join(site.dir, 'audit.yaml'), `${policy}---\n${formatDocuments(buildDeployment('edge-1'))}`);
  await site.run('kubectl apply -n fleet -f audit.yaml');
  await site.run(
    'kubectl annotate -n fleet clusterauditpolicy baseline auditpolicy.dev/log=disposable --overwrite',
  );
}

async function waitForInjection(site: Site, bootCount: number): Promise<string> {
  await until(
    async () => assert.equal(dig(await site.readCondition(), 'reason'), 'Succeeded'),
    MAX_ROLLOUT_SECONDS,
  );
  const hash = await site.waitForPolicy('Succeeded');
  await assertSettled(site, bootCount);
  return `--audit-policy-file=/etc/kubernetes/audit-policy-operator/policy-${hash}.yaml`;
}

async function clearPolicy(site: Site): Promise<void> {
  site.record('4. clear the reference');
  await site.run(
    `kubectl patch clusterdeployment -n fleet edge-1 --type merge -p '{"metadata":{"annotations":{"auditpolicy.dev/default":"false"}},"spec":{"auditPolicy":null}}'`,
  );
  await until(async () => assert.equal(await site.readCondition(), undefined), MAX_ROLLOUT_SECONDS);
  await assertSettled(site, 3);
  assert.doesNotMatch(await readSpec(site), /audit-policy-operator|patches/);
}

/** Checks that only the newest node is left, and that the owner's next apply changes nothing. */
async function assertSettled(site: Site, bootCount: number): Promise<void> {
  assert.deepEqual([site.provider.bootCount, site.provider.hosts.size], [bootCount, 1]);
  await waitForMembers(site);
  const before = await readSpec(site);
  await site.run('kubectl apply -n fleet -f cluster.yaml');
  assert.equal(await readSpec(site), before);
}

/** Creates a ConfigMap, which only the injected policy records. Both policies record the later Secret, whose event ends the wait. */
async function isConfigMapRecorded(site: Site, log: string, name: string): Promise<boolean> {
  const node = getNode(site);
  await node.run(`kubectl create configmap ${name}-map; kubectl create secret generic ${name}-secret`);
  await findEvent(node, ({ objectRef }) => objectRef?.name === `${name}-secret`, log);
  return (await node.run(`cat ${log}`)).includes(`"name":"${name}-map"`);
}

async function readAuditFlags(site: Site): Promise<string[]> {
  const command = (await getNode(site).run('cat /proc/$(pgrep -x kube-apiserver)/cmdline')).split('\0');
  assert.equal(command[0], 'kube-apiserver');
  const flags = command.filter((flag) => flag.startsWith('--audit-'));
  site.record(`  kube-apiserver ${flags.join(' ')}`);
  return flags;
}

function readSpec(site: Site): Promise<string> {
  return site.run(`kubectl get ${CONTROL_PLANE} -o jsonpath={.spec}`);
}

function getNode({ provider }: Site): Node {
  const [host] = provider.hosts.values();
  assert.ok(host, 'no node is running');
  return host.node;
}
