import {
  ANNOTATION_FAILURE,
  ANNOTATION_POLICY,
  LABEL_VELERO_RESTORE,
  revisionName,
} from '../../../../src/api/names.ts';
import { KubeClient } from '../../../../src/framework/kube/client.ts';
import type { Transport } from '../../../../src/framework/kube/transport.ts';
import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import { readCapiCluster } from '../../../../src/operator/plan/objects/capi-cluster.ts';
import { readStoredRevision } from '../../../../src/operator/plan/objects/revision.ts';
import { type AdmissionRequest, summarizeRequest } from '../../../../src/operator/webhook/review.ts';
import { createReviewers, type ReviewerOptions } from '../../../../src/operator/webhook/reviewers.ts';
import { localValidator } from '../../../../src/operator/webhook/validator.ts';
import { create, deploymentObject, policy, update } from './requests.ts';

const POLICY = policy({ rules: [{ level: 'Metadata' }] });
const SILENT = { allowed: true, warnings: [] };

function cluster(annotation?: string, auditPolicy?: string, status = {}) {
  return deploymentObject({ auditPolicy }, { annotations: { [ANNOTATION_POLICY]: annotation } }, status);
}

async function review(
  request: AdmissionRequest,
  {
    hasKcm = true,
    haltedIn,
    hasCluster = false,
    ...options
  }: Partial<ReviewerOptions> & { hasKcm?: boolean; haltedIn?: string; hasCluster?: boolean } = {},
) {
  const cache = Object.defineProperty(new ClusterStore(), 'kcmPresent', { value: hasKcm });
  cache.policies.set(POLICY);
  if (hasCluster) cache.clusters.set(readCapiCluster({ metadata: { namespace: 'fleet', name: 'edge-1' } }));
  const name = revisionName(POLICY.content.accepted!.sha256);
  const annotations = { [ANNOTATION_FAILURE]: '{"secret-cluster": "secret-error"}' };
  if (haltedIn)
    cache.revisions.set(readStoredRevision({ metadata: { name, namespace: haltedIn, annotations } }));
  const reviewers = createReviewers({
    cache,
    client: new KubeClient({ transport: {} as Transport, fieldManager: 'unused' }),
    validator: localValidator,
    assumedVersion: { major: 1, minor: 34 },
    isSynced: () => true,
    ...options,
  });
  return await reviewers.get('/validate-clusterdeployment')!.review(summarizeRequest(request), Buffer.of());
}

describe.each([
  ['without KCM', false, {}, 'works only on clusters that KCM 1.10 or newer manages'],
  ['on a regional cluster', true, { region: 'eu' }, 'does not work on regional clusters'],
])('%s', (_, hasKcm, status, message) => {
  const change = (from?: string, to?: string) =>
    review(update(cluster(from, 'baseline', status), cluster(to, 'baseline', status)), { hasKcm });

  test.each([undefined, 'old'])('changing the annotation from %s is denied', async (from) =>
    expect((await change(from, 'baseline')).message).toContain(`annotation ${ANNOTATION_POLICY} ${message}`),
  );

  test.each(['old', undefined])('keeping or removing the annotation (%s) is allowed', async (to) =>
    expect(await change('old', to)).toEqual(SILENT),
  );
});

test('the annotation is allowed until the cache shows whether KCM is installed', async () =>
  expect(
    await review(create(cluster('baseline', 'baseline')), { hasKcm: false, isSynced: () => false }),
  ).toEqual(SILENT));

test.each([
  ['a new cluster', create(cluster('baseline'))],
  ['opting in', update(cluster(undefined, 'baseline'), cluster('baseline'))],
  ['a later update', update(cluster('baseline', 'baseline'), cluster('baseline'))],
])('%s is denied if no admission policy has filled in the field', async (_, request) =>
  expect((await review(request)).message).toContain('needs the chart value kcmRollouts.enabled'),
);

test.each([
  ['opting in', cluster(undefined, 'baseline'), cluster('baseline', 'baseline')],
  ['annotating an unaudited cluster', cluster(), cluster('baseline')],
  ["KCM's update of a waiting cluster", cluster('missing'), cluster('missing')],
  ["the operator's update", cluster('baseline', 'old'), cluster('baseline', 'baseline')],
  ['opting out with the current name', cluster('baseline', 'old'), cluster(undefined, 'old')],
])('%s gets no warning, even during a halt', async (_, before, after) =>
  expect(await review(update(before, after), { haltedIn: 'fleet' })).toEqual(SILENT),
);

test.each([
  ['a new cluster', create(cluster('typo', 'typo')), `or correct annotation ${ANNOTATION_POLICY}.`],
  ['a running cluster', update(cluster('old', 'old'), cluster('typo', 'old')), 'delivered automatically'],
  ['opting out', update(cluster('typo', 'old'), cluster(undefined, 'typo')), 'or correct spec.auditPolicy.'],
])('the warning about a missing policy fits %s', async (_, request, part) =>
  expect((await review(request)).warnings).toEqual([expect.stringContaining(part)]),
);

test.each([
  ['fleet', 'namespace', true],
  ['secret-namespace', 'fleet', true],
  ['secret-namespace', 'namespace', false],
] as const)(
  'a halt in namespace %s with scope %s denies a new cluster: %s',
  async (haltedIn, rolloutScope, isDenied) => {
    const response = await review(create(cluster('baseline', 'baseline')), { haltedIn, rolloutScope });
    expect(response.allowed).toBe(!isDenied);
    expect(JSON.stringify(response)).not.toContain('secret');
  },
);

describe('during a halt', () => {
  const build = (spec = {}, metadata = {}) =>
    deploymentObject({ auditPolicy: 'baseline', ...spec }, metadata);
  const draft = build({ dryRun: true });

  test.each([
    ['a new cluster that has not opted in', false, create(build()), {}],
    ['a draft that becomes a cluster', false, update(draft, build()), {}],
    ['a draft', true, create(draft), {}],
    ['a new cluster without KCM', true, create(build()), { hasKcm: false }],
    ['a restored cluster', true, create(build({}, { labels: { [LABEL_VELERO_RESTORE]: 'r' } })), {}],
    ['the ClusterDeployment of an existing cluster', true, create(build()), { hasCluster: true }],
    ['a new cluster that starts with another policy', true, create(cluster('baseline', 'old')), {}],
  ])('%s is admitted: %s', async (_, allowed, request, options) =>
    expect(await review(request, { haltedIn: 'fleet', ...options })).toMatchObject({ allowed }),
  );

  test('the annotation that the denial prints admits the cluster', async () => {
    const { message = '' } = await review(create(build()), { haltedIn: 'fleet' });
    const [, key = '', value] = /(auditpolicy\.dev\/[\w-]+): "(\w+)"/.exec(message) ?? [];
    const forced = create(build({}, { annotations: { [key]: value } }));
    expect(await review(forced, { haltedIn: 'fleet' })).toEqual(SILENT);
  });
});
