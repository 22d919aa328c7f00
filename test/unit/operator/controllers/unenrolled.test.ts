import { crdName, MANAGEMENTS } from '../../../../src/api/kinds.ts';
import { describeUnenrolled } from '../../../../src/cli/fleet/state/enrolment.ts';
import { ClusterStore, readCrd } from '../../../../src/operator/controllers/cluster-store.ts';
import { countUnenrolled, listUnenrolled } from '../../../../src/operator/controllers/unenrolled.ts';
import { readCapiCluster } from '../../../../src/operator/plan/objects/capi-cluster.ts';
import { readClusterDeployment } from '../../../../src/operator/plan/objects/cluster-deployment.ts';
import { readHelmRelease } from '../../../../src/operator/plan/objects/helm-release.ts';
import { readLabelledControlPlane } from '../../../../src/operator/plan/objects/injection-target.ts';

const CREATED = '2027-01-01T00:00:00Z';

interface Layout {
  /** The Clusters, each with the HelmRelease in its Flux label. */
  clusters: Record<string, string | undefined>;
  release?: string;
  deployment?: string;
  labelled?: string;
}

function fill({ clusters, deployment, labelled, release }: Layout): ClusterStore {
  const cache = new ClusterStore();
  const named = (name: string, labels = {}) => ({
    metadata: { name, namespace: 'ns', labels, creationTimestamp: CREATED },
  });
  for (const [name, owner] of Object.entries(clusters))
    cache.clusters.set(
      readCapiCluster({
        ...named(name, { 'helm.toolkit.fluxcd.io/name': owner }),
        spec: { controlPlaneRef: { kind: 'KubeadmControlPlane', name } },
      }),
    );
  if (release) cache.helmReleases.set(readHelmRelease(named(release)));
  if (deployment) cache.deployments.set(readClusterDeployment(named(deployment)));
  if (labelled) cache.labelledControlPlanes.set(readLabelledControlPlane(named(labelled)));
  return cache;
}

test.each<[string, string[], Layout]>([
  [
    'the ClusterDeployment is named after the HelmRelease',
    [],
    { clusters: { a: 'r' }, release: 'r', deployment: 'r' },
  ],
  [
    'the ClusterDeployment is named after the Cluster',
    [],
    { clusters: { a: 'r' }, release: 'r', deployment: 'a' },
  ],
  [
    'a HelmRelease is about to adopt the Cluster',
    [],
    { clusters: { 'a-k8s': undefined }, release: 'a', deployment: 'a' },
  ],
  [
    'an injected neighbour has a shorter name',
    ['a-eu'],
    { clusters: { a: undefined, 'a-eu': undefined }, labelled: 'a', deployment: 'a' },
  ],
  ['a release has two Clusters', ['r', 'b'], { clusters: { a: 'r', b: 'r' }, release: 'r' }],
  [
    'a release has the name of its second Cluster',
    ['a', 'r'],
    { clusters: { a: 'r', r: 'r' }, release: 'r' },
  ],
  [
    "one of a release's two Clusters is injected",
    ['b'],
    { clusters: { a: 'a', b: 'a' }, release: 'a', labelled: 'a', deployment: 'a' },
  ],
  ...['a', 'c'].map((forgotten): [string, string[], Layout] => [
    `"${forgotten}" shares its release with the injected "b", and so keeps the row that fails --require-policy`,
    ['r'],
    { clusters: { b: 'r', [forgotten]: 'r' }, release: 'r', labelled: 'b', deployment: 'b' },
  ]),
])('if %s, the unenrolled clusters are %j', (_, names, layout) => {
  expect(listUnenrolled(fill(layout)).map(({ cluster, target }) => (target ?? cluster).name)).toEqual(names);
});

test.each([
  [59, { new: 1, overdue: 0 }],
  [60, { new: 0, overdue: 1 }],
])('after %i minutes, the gauge is %j', (minutes, expected) => {
  expect(
    countUnenrolled(
      listUnenrolled(fill({ clusters: { a: undefined } })),
      Date.parse(CREATED) + minutes * 60_000,
    ),
  ).toEqual(expected);
});

test('beside KCM, which deploys a cluster for each ClusterDeployment, nobody is told to create one', () => {
  const cache = fill({ clusters: { a: undefined } });
  const advise = () => describeUnenrolled(listUnenrolled(cache)[0]!, cache, {});
  expect(advise()).toContain('write the ClusterDeployment "a" with "kubectl audit-policy enrol');
  const spec = { versions: [{ name: MANAGEMENTS.version, served: true }] };
  cache.crds.set(
    readCrd({ metadata: { name: crdName(MANAGEMENTS), resourceVersion: '1' }, spec }, MANAGEMENTS),
  );
  expect(advise()).not.toMatch(/(create|write) the ClusterDeployment|audit-policy enrol/);
});
