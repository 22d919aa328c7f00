import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import type { KubeClient } from '../../../../src/framework/kube/client.ts';
import { readClusterAuditReport } from '../../../../src/operator/plan/objects/audit-report.ts';
import { readCapiCluster } from '../../../../src/operator/plan/objects/capi-cluster.ts';
import { MAX_CONTROL_PLANE_READS } from '../../../../src/operator/webhook/cluster-versions.ts';
import { summarizeRequest } from '../../../../src/operator/webhook/review.ts';
import { createReviewers } from '../../../../src/operator/webhook/reviewers.ts';
import { localValidator } from '../../../../src/operator/webhook/validator.ts';
import { create, deployment, policyObject } from './requests.ts';

/** Tests which Kubernetes version the policy webhook uses for a cluster, and how many API requests that takes. */

const REQUIRES_1_36 = [{ level: 'Metadata', resources: [{ group: '*' }] }];

let cache: ClusterStore;
let reads: number;
beforeEach(() => {
  cache = new ClusterStore();
  reads = 0;
});

function addClusters(count: number, prefix = 'c', metadata = {}): void {
  for (let i = 0; i < count; i += 1) {
    const name = `${prefix}-${i}`;
    cache.deployments.upsert(deployment(name, { resourceVersion: '1', ...metadata }));
    cache.clusters.upsert(
      readCapiCluster({
        metadata: {
          namespace: 'fleet',
          name,
          resourceVersion: '1',
          labels: { 'helm.toolkit.fluxcd.io/name': name },
        },
        spec: { controlPlaneRef: { kind: 'K0sControlPlane', name } },
      }),
    );
  }
}

/** @param version the version that every control plane reports; if omitted, the reads fail */
async function admit(version?: string, rules: object[] = REQUIRES_1_36, assumedMinor = 34) {
  const get = () => {
    reads += 1;
    return version === undefined
      ? Promise.reject(new Error('aborted'))
      : Promise.resolve({ status: { version } });
  };
  const request = create(policyObject({ rules }));
  const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request };
  const response = await createReviewers({
    cache,
    client: { get } as unknown as KubeClient,
    validator: localValidator,
    assumedVersion: { major: 1, minor: assumedMinor },
    isSynced: () => true,
  })
    .get('/validate-clusterauditpolicy')
    ?.review(summarizeRequest(request), Buffer.from(JSON.stringify(body)));
  expect(response?.allowed).toBe(true);
  return response?.warnings;
}

test("there is no warning if the control plane's version supports the policy, even if the assumed version is older", async () => {
  addClusters(1);
  expect(await admit('v1.36.1+k0s.0')).toEqual([]);
});

test.each(['1.30', '1.35'])(
  'the warning lists up to ten clusters that run version %s, even if the assumed version is newer',
  async (version) => {
    addClusters(12);
    expect(await admit(`v${version}.1`, REQUIRES_1_36, 36)).toEqual([
      expect.stringContaining(
        `not delivered to 12 of 12 clusters (c-0, c-1, c-10, c-11, c-2, c-3, c-4, c-5, c-6, c-7 and 2 more). kube-apiserver ${version} would reject it: `,
      ),
    ]);
  },
);

test('the warning omits clusters that run a newer Kubernetes version or are being deleted', async () => {
  addClusters(1, 'old', { annotations: { 'auditpolicy.dev/kubernetes-version': 'v1.34' } });
  addClusters(1, 'newer');
  addClusters(1, 'going', {
    deletionTimestamp: 'x',
    annotations: { 'auditpolicy.dev/kubernetes-version': 'v1.34' },
  });
  expect(await admit('v1.36.0')).toEqual([
    expect.stringContaining('not delivered to 1 of 2 clusters (old-0).'),
  ]);
});

test('if the control plane cannot be read, the webhook falls back to the assumed version and says so in the warning', async () => {
  addClusters(1);
  expect(await admit()).toEqual([
    expect.stringContaining(
      '(c-0), whose version was not determined. The assumed kube-apiserver 1.34 would reject it',
    ),
  ]);
  expect(await admit(undefined, REQUIRES_1_36, 36)).toEqual([]);
});

describe('a policy that is used by thousands of clusters', () => {
  beforeEach(() => addClusters(5_000));

  test('the webhook does not read any control planes if every Kubernetes version accepts the policy', async () => {
    expect([await admit('v1.36.0', [{ level: 'Metadata' }]), reads]).toEqual([[], 0]);
  });

  test('the number of control-plane reads is bounded', async () => {
    expect(await admit('v1.36.0')).toEqual([
      expect.stringContaining(`may not be supported by ${5_000 - MAX_CONTROL_PLANE_READS} of 5000 clusters`),
    ]);
    expect(reads).toBe(MAX_CONTROL_PLANE_READS);
  });

  test('the webhook does not read any control planes if the audit reports already contain the Kubernetes versions', async () => {
    for (const { name, namespace } of cache.deployments.list())
      cache.reports.upsert(
        readClusterAuditReport({
          metadata: { name, namespace, resourceVersion: '1' },
          status: { kubernetesVersion: '1.36', kubernetesVersionAssumed: false },
        }),
      );
    expect([await admit('v1.34.0'), reads]).toEqual([[], 0]);
  });
});
