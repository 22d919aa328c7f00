import { createApi, type Api, type Body } from '../api.ts';
import { eventually } from '../eventually.ts';
import { dig } from '../json.ts';
import { configMaps, namespaces } from '../kinds.ts';
import type { KubeletStandIn } from './kubelet.ts';
import { MUTATED_LABEL, startMutatingWebhook } from './mutating-webhook.ts';
import { USERS } from './users.ts';

export const NAMESPACE = 'day';
/** The name of a node that the simulated kubelet serves. */
export const NODE = 'reachable';

const RBAC = 'rbac.authorization.k8s.io';
const RULES = [
  { apiGroups: ['*'], resources: ['*'], verbs: ['*'] },
  { nonResourceURLs: ['*'], verbs: ['*'] },
];

/** Creates the objects that the workload needs. The administrator sends these requests, and they belong to no step. */
export async function prepareWorld(api: Api, kubelet: KubeletStandIn): Promise<() => Promise<void>> {
  const webhook = await startMutatingWebhook();
  for (const name of [NAMESPACE, 'other'])
    await api.create(namespaces(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  const rbac = `/apis/${RBAC}/v1`;
  await api.create(`${rbac}/clusterroles`, { metadata: { name: 'everything' }, rules: RULES });
  await api.create(`${rbac}/clusterrolebindings`, {
    metadata: { name: 'developers' },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'everything' },
    subjects: [{ kind: 'Group', name: 'developers', apiGroup: RBAC }],
  });
  await addNode(api, kubelet.port);
  const admission = '/apis/admissionregistration.k8s.io/v1';
  await api.create(`${admission}/mutatingwebhookconfigurations`, webhook.configuration);
  for (const [collection, body] of buildAuditingPolicy())
    await api.create(`${admission}/${collection}`, body);
  const alice = createApi(api.server, api.ca, USERS.alice.token);
  try {
    await waitForAdmission(alice);
  } finally {
    alice.close();
  }
  return () => webhook.server.close();
}

async function addNode(api: Api, port: number): Promise<void> {
  await api.create('/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name: NODE } });
  await api.patchStatus(`/api/v1/nodes/${NODE}`, {
    addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
  });
}

/** Returns an admission policy that denies nothing, and only adds an annotation to the event. */
function buildAuditingPolicy(): [string, Body][] {
  const metadata = { name: 'noted' };
  return [
    [
      'validatingadmissionpolicies',
      {
        metadata,
        spec: {
          failurePolicy: 'Fail',
          matchConstraints: {
            resourceRules: [
              { apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'], operations: ['CREATE'] },
            ],
          },
          validations: [{ expression: "!object.metadata.name.startsWith('noted')", message: 'noted' }],
          auditAnnotations: [{ key: 'name', valueExpression: "'the name is ' + object.metadata.name" }],
        },
      },
    ],
    [
      'validatingadmissionpolicybindings',
      { metadata, spec: { policyName: 'noted', validationActions: ['Audit', 'Warn'] } },
    ],
  ];
}

/** Waits until the API server applies the new permissions and admission policies, which takes a moment. */
async function waitForAdmission(alice: Api): Promise<void> {
  await eventually(async () => {
    const { status, body, headers } = await alice.raw('POST', configMaps(NAMESPACE), {
      body: { metadata: { name: 'noted-probe', labels: { [MUTATED_LABEL]: 'yes' } } },
      query: { dryRun: 'All' },
    });
    const isMutated = dig(body, 'metadata', 'annotations', 'example.com/by') !== undefined;
    const isNoted = headers.warning !== undefined;
    if (status !== 201 || !isMutated || !isNoted)
      throw new Error(`not in force: ${String(status)} ${JSON.stringify(body)}`);
  });
  // The API server itself creates these objects soon after its start.
  await eventually(async () => {
    for (const name of ['default', 'kube-system', 'kube-public', 'kube-node-lease'])
      await alice.get(namespaces(name));
  });
}
