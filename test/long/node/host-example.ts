import assert from 'node:assert/strict';
import { parse, stringify } from 'yaml';
import { hasSpinningBatchTimer } from '../../support/batch-timer.ts';
import { dig } from '../../support/json.ts';
import { assertConfigMapLevel, AUDIT_LOG, CONFIG_MAP_RULE } from './audit-log.ts';
import type { Node } from './node.ts';
import { EXAMPLE, readCommands, readScript } from './readme.ts';

const MANIFEST = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const WORKING_COPY = '/etc/kubernetes/kube-apiserver.base.yaml';

/** The settings of https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/. The example also has a volume `audit-log`. */
const EARLIER_POLICY = '/etc/kubernetes/audit-policy.yaml';
const EARLIER_SETTINGS = {
  extraArgs: [
    { name: 'audit-policy-file', value: EARLIER_POLICY },
    { name: 'audit-log-path', value: AUDIT_LOG },
  ],
  extraVolumes: [
    { name: 'audit', hostPath: EARLIER_POLICY, mountPath: EARLIER_POLICY, pathType: 'File' },
    {
      name: 'audit-log',
      hostPath: '/var/log/kubernetes/audit/',
      mountPath: '/var/log/kubernetes/audit/',
      pathType: 'DirectoryOrCreate',
    },
  ],
};

/** Creates a cluster as the section "A new cluster" describes. */
export async function createAuditedCluster(node: Node): Promise<void> {
  await follow(node, 'Validate the policy', 'First, on every control-plane node');
  console.log('kubeadm init, with apiServer from cluster-configuration.yaml');
  const configuration: unknown = parse(await node.run(`cat ${EXAMPLE}/cluster-configuration.yaml`));
  await node.runKubeadm('init', dig(configuration, 'apiServer'));
  await checkExample(node);
}

export async function patchFreshNode(node: Node): Promise<void> {
  console.log('kubeadm init, without audit settings');
  await node.runKubeadm('init', {});
  await follow(node, 'First, on every control-plane node', 'Copy the manifest', 'Patch the manifest');
  await checkExample(node);

  const policy = parse(await node.run(`cat ${EXAMPLE}/policy-1.yaml`)) as { rules: object[] };
  policy.rules.unshift(CONFIG_MAP_RULE);
  await node.writeFile(`${EXAMPLE}/policy-2.yaml`, stringify(policy));
  await follow(node, 'Change the policy');
  await node.waitForApiServer('/etc/kubernetes/audit/policy-2.yaml');
  await assertConfigMapLevel(node, 'Request');

  await follow(node, 'Undo');
  await node.waitForApiServer(undefined);
  console.log('  kube-apiserver is ready, without a policy');
  await assert.rejects(node.run(`cd ${EXAMPLE}\nTRIES=1 ${readScript('Check the node')}`), {
    stderr: /^FAILED/,
  });
}

export async function patchAuditingNode(node: Node): Promise<void> {
  console.log('kubeadm init, with the audit settings of the Kubernetes documentation');
  const policy = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: [CONFIG_MAP_RULE] };
  await node.writeFile(EARLIER_POLICY, stringify(policy));
  await node.runKubeadm('init', EARLIER_SETTINGS);
  await assertConfigMapLevel(node, 'Request');

  const manifest = await node.run(`cat ${MANIFEST}`);
  await follow(node, 'First, on every control-plane node', 'Copy the manifest');
  await assert.rejects(follow(node, 'Patch the manifest'), { stdout: /name: audit-log/ });
  assert.equal(await node.run(`cat ${MANIFEST}`), manifest);
  console.log('  the command lists the earlier settings, and leaves the manifest unchanged');

  console.log('remove the earlier settings from the working copy');
  await node.writeFile(WORKING_COPY, removeAuditSettings(manifest));
  await follow(node, 'Patch the manifest');
  await checkExample(node);
}

/** Runs the commands below these headings of the README in one shell. */
async function follow(node: Node, ...headings: string[]): Promise<void> {
  for (const heading of headings) console.log(`README: ${heading}`);
  await node.run(`cd ${EXAMPLE}\n${readScript(...headings)}`);
}

/** Checks that kube-apiserver runs with the example, and that the commands of the README show this. */
async function checkExample(node: Node): Promise<void> {
  console.log('README: Check the node');
  for (const { command, output } of readCommands('Check the node'))
    assert.equal(await node.run(`cd ${EXAMPLE}\n${command}`), output);
  const flags = await node.waitForApiServer('/etc/kubernetes/audit/policy-1.yaml');
  assert.ok(!hasSpinningBatchTimer(flags), 'the batch timer of kube-apiserver spins');
  await assertConfigMapLevel(node, 'Metadata');
}

/** Makes the manual edit that the README describes for a node that already audits. */
function removeAuditSettings(manifest: string): string {
  const pod = parse(manifest) as {
    spec: { containers: [{ command: unknown[]; volumeMounts: unknown[] }]; volumes: unknown[] };
  };
  const isUnrelated = (entry: unknown): boolean => !JSON.stringify(entry).includes('audit');
  const [container] = pod.spec.containers;
  container.command = container.command.filter(isUnrelated);
  container.volumeMounts = container.volumeMounts.filter(isUnrelated);
  pod.spec.volumes = pod.spec.volumes.filter(isUnrelated);
  return stringify(pod);
}
