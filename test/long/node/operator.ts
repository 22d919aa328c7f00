import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { asString, dig } from '../../support/json.ts';
import { assertConfigMapLevel, AUDIT_LOG, CONFIG_MAP_RULE, findEvent } from './audit-log.ts';
import { createAuditedCluster } from './host-example.ts';
import type { Node } from './node.ts';
import { until } from './processes.ts';
import { OPERATOR_REPOSITORY } from './workspace.ts';

/** The node serves as both the management cluster and the cluster `edge-1`. */
export async function deliverPolicies(node: Node): Promise<void> {
  await createAuditedCluster(node);
  await installOperator(node);
  await createClusterDeployment(node);

  console.log('as a namespace admin: reference the policy, and run status');
  await node.run('kubectl create rolebinding jane -n fleet --clusterrole=admin --user=jane');
  const reference = JSON.stringify({ spec: { auditPolicy: 'baseline' } });
  await until(() =>
    node.run(`kubectl patch clusterdeployment edge-1 -n fleet --as jane --type merge --patch '${reference}'`),
  );
  const firstHash = await waitForPolicyHash(node);
  await waitForDelivery(node, firstHash);
  // Exit status 1 means that the rollout has not finished. A missing permission would be 2.
  const status = await node.run('kubectl audit-policy status -n fleet --as jane -o json || [ $? = 1 ]');
  assert.partialDeepStrictEqual(JSON.parse(status), {
    clusters: [{ name: 'edge-1', state: 'RollingOut', helmRelease: { hash: firstHash } }],
  });

  await rollOut(node, firstHash);
  await assertExecAndSecretRecorded(node);
  await assertConfigMapLevel(node, 'Metadata');

  console.log('edit the policy to record the bodies of new ConfigMaps');
  const edit = JSON.stringify([{ op: 'add', path: '/spec/policy/rules/0', value: CONFIG_MAP_RULE }]);
  await node.run(`kubectl patch clusterauditpolicy baseline -n fleet --type json --patch '${edit}'`);
  const secondHash = await waitForPolicyHash(node);
  assert.notEqual(secondHash, firstHash);
  // Without Flux, the first rollout never finishes, and the operator would wait for it.
  await node.run(
    `kubectl annotate clusterdeployment edge-1 -n fleet auditpolicy.dev/change-now=${secondHash}`,
  );
  await waitForDelivery(node, secondHash);
  await rollOut(node, secondHash);
  await assertConfigMapLevel(node, 'Request');
}

async function installOperator(node: Node): Promise<void> {
  console.log('install the chart under restricted Pod Security');
  const controlPlaneCrds = await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-control-planes.lock'));
  for (const file of [...(await fetchUpstreamCrds()), ...controlPlaneCrds])
    await node.run('kubectl apply --server-side -f -', await readFile(file, 'utf8'));
  // Flux lets namespace admins read HelmReleases with a role like this one.
  await node.run(`kubectl create clusterrole flux-view --verb=get,list,watch --resource=helmreleases.helm.toolkit.fluxcd.io
    kubectl label clusterrole flux-view rbac.authorization.k8s.io/aggregate-to-admin=true`);
  await node.run(`kubectl create namespace audit-policy-system
    kubectl label namespace audit-policy-system pod-security.kubernetes.io/enforce=restricted`);
  await until(() => node.run('kubectl get serviceaccount default -n audit-policy-system'));
  // A pod without a security context proves that the label takes effect.
  await assert.rejects(
    node.run(`kubectl run plain -n audit-policy-system --image=${node.workspace.pauseImage}`),
    {
      stderr: /violates PodSecurity "restricted/,
    },
  );
  await node.run(`helm install audit-policy-operator charts/audit-policy-operator \
    --namespace audit-policy-system --wait --timeout 15m \
    --set crds.standaloneClusterDeployment=true --set image.repository=${OPERATOR_REPOSITORY}`);
  // The exit status is 1 if a check fails.
  await node.run('kubectl audit-policy check');
}

async function createClusterDeployment(node: Node): Promise<void> {
  console.log('apply the policy baseline, a ClusterDeployment and its HelmRelease');
  await node.run('kubectl apply -k examples/gitops/policies');
  const example = parseAllDocuments(await node.run('cat examples/gitops/clusters/edge-1.yaml'));
  const [deployment, release] = example;
  assert.ok(deployment && release);
  deployment.deleteIn(['spec', 'auditPolicy']);
  release.deleteIn(['spec', 'dependsOn']);
  const apiVersion = 'infrastructure.cluster.x-k8s.io/v1beta2';
  release.setIn(['spec', 'chart', 'spec', 'chart'], 'charts/cluster-templates/kubeadm');
  release.setIn(['spec', 'values'], {
    version: node.workspace.kubernetesVersion,
    infrastructureRef: { apiVersion, kind: 'DevCluster', name: 'edge-1' },
    machineTemplateRef: { apiVersion, kind: 'DevMachineTemplate', name: 'edge-1' },
    audit: { logPath: AUDIT_LOG },
  });
  for (const document of example) await node.run('kubectl apply -f -', JSON.stringify(document));
}

/** Waits until the operator has seen the current policy, and returns its hash. */
function waitForPolicyHash(node: Node): Promise<string> {
  return until(async () => {
    const policy = await getObject(node, 'clusterauditpolicy baseline');
    assert.equal(dig(policy, 'status', 'observedGeneration'), dig(policy, 'metadata', 'generation'));
    return asString(dig(policy, 'status', 'hash'), 'status.hash');
  });
}

function waitForDelivery(node: Node, hash: string): Promise<void> {
  return until(async () => {
    assert.equal(dig(await readValues(node), 'audit', 'policyRef', 'hash'), hash);
  });
}

/** Stands in for Flux and Cluster API: renders the kubeadm chart with the delivered values, and passes its file and flags to kubeadm. */
async function rollOut(node: Node, hash: string): Promise<void> {
  console.log(`hand revision ${hash} to the static pod`);
  const values = await readValues(node);
  const rendered = await node.run(
    'helm template edge-1 charts/cluster-templates/kubeadm -n fleet -f - --dry-run=server -s templates/control-plane.yaml',
    JSON.stringify(values),
  );
  const spec = dig(parse(rendered), 'spec', 'kubeadmConfigSpec');
  const file = dig(spec, 'files', 0) as { path: string; content: string };
  const reference = dig(values, 'audit', 'policyRef') as { name: string; key: string };
  assert.equal(
    file.content,
    dig(await getObject(node, `configmap ${reference.name}`), 'data', reference.key),
  );

  await node.writeFile(file.path, file.content);
  await node.runKubeadm('init phase control-plane apiserver', dig(spec, 'clusterConfiguration', 'apiServer'));
  await node.waitForApiServer(file.path);
  await waitUntilEnforced(node);
}

/** Repeats `verify`, because the mirror pod reports the new container with a delay. Prints each distinct result. */
async function waitUntilEnforced(node: Node): Promise<void> {
  const answers = new Set<string>();
  await until(async () => {
    const output = await node.run(
      'kubectl audit-policy verify edge-1 -n fleet --child-kubeconfig $KUBECONFIG -o json || true',
    );
    const { result, reason } = dig(JSON.parse(output), 'clusters', 0) as { result: string; reason: string };
    const answer = reason === '' ? result : `${result}: ${reason}`;
    if (!answers.has(answer)) console.log(`  verify: ${answer}`);
    answers.add(answer);
    assert.equal(result, 'enforced', reason);
  });
}

async function assertExecAndSecretRecorded(node: Node): Promise<void> {
  console.log('run kubectl exec, and read a Secret');
  const password = randomUUID();
  const encoded = Buffer.from(password).toString('base64');
  await node.run(`kubectl create secret generic db --from-literal=password=${password}
    kubectl run web --image=${node.workspace.pauseImage}
    kubectl wait pod web --for=condition=Ready --timeout=10m`);
  assert.equal(await node.run('kubectl exec web -- echo hello'), 'hello\n');
  assert.equal(await node.run('kubectl get secret db -o jsonpath={.data.password}'), encoded);

  for (const uri of ['pods/web/exec?command=echo&command=hello', 'secrets/db']) {
    const event = await findEvent(node, ({ requestURI }) =>
      requestURI.startsWith(`/api/v1/namespaces/default/${uri}`),
    );
    assert.deepEqual([event.user.username, event.level], ['kubernetes-admin', 'Metadata']);
  }
  const log = await node.run(`cat ${AUDIT_LOG}`);
  assert.ok(!log.includes(password) && !log.includes(encoded), 'the audit log contains the Secret');
}

async function readValues(node: Node): Promise<unknown> {
  return dig(await getObject(node, 'helmrelease edge-1'), 'spec', 'values');
}

async function getObject(node: Node, kindAndName: string): Promise<unknown> {
  return JSON.parse(await node.run(`kubectl get ${kindAndName} -n fleet -o json`));
}
