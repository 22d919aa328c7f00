import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import {
  findCapiCluster,
  listDeploymentKeys,
} from '../../../../src/operator/controllers/cluster/find-cluster.ts';
import { readCapiCluster } from '../../../../src/operator/plan/objects/capi-cluster.ts';
import { readClusterDeployment } from '../../../../src/operator/plan/objects/cluster-deployment.ts';
import { readHelmRelease } from '../../../../src/operator/plan/objects/helm-release.ts';
import { readLabelledControlPlane } from '../../../../src/operator/plan/objects/injection-target.ts';

const named = (name: string, rest = {}) => ({
  metadata: { namespace: 'ns', name, resourceVersion: '1', ...rest },
});
const initialized = (status: string, reason: string, ...others: object[]) => ({
  ...named('prod'),
  status: { conditions: [{ type: 'ControlPlaneInitialized', status, reason }, ...others] },
});
/** As Cluster API 1.14.2 reports it. The scenario `cluster-first` of the long test `cluster-api` has 1.14.4, without the `InternalError`. */
const NO_CONTROL_PLANE = { type: 'ControlPlaneAvailable', status: 'False', reason: 'ObjectDoesNotExist' };
const EMPTY = initialized('Unknown', 'InternalError', NO_CONTROL_PLANE);
const INSTALLED = { status: { history: [{ status: 'deployed' }] } };
const OTHER_RELEASE = { labels: { 'helm.toolkit.fluxcd.io/name': 'other' } };

function buildStore(cluster: object, release: object): ClusterStore {
  const cache = new ClusterStore();
  cache.deployments.upsert(readClusterDeployment(named('prod')));
  cache.helmReleases.upsert(readHelmRelease({ ...named('prod'), ...release }));
  cache.helmReleases.upsert(readHelmRelease(named('prod-eu')));
  cache.clusters.upsert(readCapiCluster(cluster));
  return cache;
}

test.each([
  ['has its name', initialized('True', 'Initialized'), {}],
  ['has no status, as after a move', named('prod'), {}],
  [
    'was restored before its control plane',
    { ...EMPTY, ...named('prod', { labels: { 'velero.io/restore-name': 'r' } }) },
    {},
  ],
  ['has lost its control-plane object', initialized('True', 'Initialized', NO_CONTROL_PLANE), {}],
  ['is not part of the installed chart', named('prod'), INSTALLED],
  ['has a suffix', named('prod-k8s-1'), {}],
  [
    'has a suffix, after a failed install',
    named('prod-k8s'),
    { status: { history: [{ status: 'failed' }] } },
  ],
  ['Helm has installed', named('k8s', { annotations: { 'meta.helm.sh/release-name': 'prod' } }), {}],
  ['is named after releaseName', named('shop-k8s'), { spec: { releaseName: 'shop' } }],
  ['is named after the default release name', named('ns-prod'), { spec: { targetNamespace: 'ns' } }],
  ['has its name, and the label of another HelmRelease', named('prod', OTHER_RELEASE), {}],
])('HelmRelease "prod" finds and follows a Cluster that %s', (_, cluster, release) => {
  const cache = buildStore(cluster, release);
  const found = findCapiCluster(cache, 'ns/prod');
  expect(found?.name).toBe(cluster.metadata.name);
  expect(listDeploymentKeys(cache, found)).toEqual(['ns/prod']);
});

test.each([
  ['is not initialized', initialized('False', 'NotInitialized'), {}],
  ['has no control plane yet', EMPTY, {}],
  ['merely starts with the same letters', named('prod2'), {}],
  ['is in another namespace', named('prod', { namespace: 'other' }), {}],
  ['has a suffix, and was not labelled by the install', named('prod-k8s'), INSTALLED],
  ['has a suffix, and a HelmRelease of its own', named('prod-eu'), {}],
  ['has a suffix, and the label of another HelmRelease', named('prod-k8s', OTHER_RELEASE), {}],
  [
    'has its name, if KCM owns the release',
    named('prod'),
    named('prod', { labels: { 'k0rdent.mirantis.com/managed': 'true' } }),
  ],
])('HelmRelease "prod" ignores a Cluster that %s', (_, cluster, release) =>
  expect(findCapiCluster(buildStore(cluster, release), 'ns/prod')).toBeUndefined(),
);

test('an injected cluster neither waits for its topology nor counts for its ClusterClass', () => {
  const spec = {
    topology: { classRef: { name: 'vendor' } },
    controlPlaneRef: { kind: 'KubeadmControlPlane', name: 'cp' },
  };
  const cache = buildStore({ ...named('prod'), spec }, {});
  const read = () => {
    const { classKey, isTopologyPending, name } = findCapiCluster(cache, 'ns/prod') ?? {};
    return [name, classKey, isTopologyPending];
  };
  expect(read()).toEqual(['prod', 'ns/vendor', true]);
  cache.labelledControlPlanes.upsert(readLabelledControlPlane(named('cp')));
  expect(read()).toEqual(['prod', undefined, undefined]);
});
