// The admission policies must hold through every version of a CRD, and must not depend on its conversion webhook. The steps build on each other.
import { readFileSync } from 'node:fs';
import { findFreePorts } from '../../control-plane/ports.ts';
import { formatId, kustomizeBuild, parseManifests, RELEASE, renderChart, set } from '../../support/chart.ts';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, releaseManifest } from '../../support/fleet.ts';
import {
  buildControlPlane,
  INJECTED,
  INJECTION_LABELS,
  INJECTION_VALUES,
  kubeadmControlPlanes,
  startInjectionServer,
  type InjectionServer,
} from '../../support/injection-server.ts';
import { asArray, dig } from '../../support/json.ts';

const ALL_POLICIES = {
  'injection.enabled': true,
  'clusterClass.enabled': true,
  'kcmRollouts.enabled': true,
  defaultPolicy: 'baseline',
  requirePolicy: true,
};
const CONTROL_PLANES = 'kubeadmcontrolplanes.controlplane.cluster.x-k8s.io';
const NEXT = 'v9';
const VALUE = '0123abcd cG9saWN5';
const DELIBERATELY = { fieldManager: RELEASE };

let s: InjectionServer;
const crdPath = (name: string) => `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}`;
const path = (version: string) => kubeadmControlPlanes('default', 'injected').replace('v1beta2', version);
const annotate = (value: string) => ({ metadata: { annotations: { [INJECTED]: value } } });
const denial = (text: string) => ({ status: 403, message: expect.stringContaining(text) as unknown });

/** Stores objects in a later version with the same fields, so that the API server itself needs no conversion for that version. */
async function addNextVersion(name: string, conversion: object): Promise<void> {
  const all = dig(await s.admin.get(crdPath(name)), 'spec', 'versions') as {
    name: string;
    storage: boolean;
  }[];
  const older = all.filter((each) => each.name !== NEXT).map((each) => ({ ...each, storage: false }));
  const versions = [...older, { ...all.find(({ storage }) => storage), name: NEXT }];
  await s.admin.mergePatch(crdPath(name), { spec: { conversion, versions } });
}

beforeAll(async () => {
  s = await startInjectionServer({ ...INJECTION_VALUES, ...ALL_POLICIES });
});
afterAll(() => s.stop());

test("only injection's mutation, which ignores its failures, names the version of a CRD", async () => {
  const objects = [
    ...(await renderChart(set(ALL_POLICIES))),
    ...(await renderChart([...set({ 'kcmRollouts.enabled': true }), '--kube-version', '1.35.0'])),
    ...(await kustomizeBuild('config/default')),
    ...parseManifests(readFileSync('config/hardening/configmap-guard.yaml', 'utf8')),
  ];
  const namesVersion = (rule: unknown) =>
    !['', 'apps', 'admissionregistration.k8s.io'].includes(String(dig(rule, 'apiGroups'))) &&
    String(dig(rule, 'apiVersions')) !== '*';
  const found = objects.filter((object) =>
    asArray(dig(object, 'spec', 'matchConstraints', 'resourceRules') ?? [], 'rules').some(namesVersion),
  );
  expect(found.map((object) => [formatId(object), dig(object, 'spec', 'failurePolicy')])).toEqual([
    [`MutatingAdmissionPolicy ${RELEASE}-injection-v1`, 'Ignore'],
  ]);
});

test.each([
  [CONTROL_PLANES, buildControlPlane('a')],
  ['helmreleases.helm.toolkit.fluxcd.io', releaseManifest('a', {})],
  ['clusterdeployments.k0rdent.mirantis.com', deploymentManifest('a', { auditPolicy: 'p' })],
  ['clusters.cluster.x-k8s.io', { kind: 'Cluster', metadata: { name: 'a' }, spec: { paused: true } }],
])(
  'while the conversion webhook of %s is down, a write that needs no conversion succeeds',
  async (crd, object) => {
    const [port = 0] = await findFreePorts(1);
    const webhook = { conversionReviewVersions: ['v1'], clientConfig: { url: `https://127.0.0.1:${port}` } };
    await addNextVersion(crd, { strategy: 'Webhook', webhook });
    const [plural = '', ...group] = crd.split('.');
    const apiVersion = `${group.join('.')}/${NEXT}`;
    const create = () =>
      s.admin.create(
        `/apis/${apiVersion}/namespaces/default/${plural}`,
        { ...object, apiVersion },
        { dryRun: true },
      );
    expect(await eventually(create)).toMatchObject({ apiVersion });
    await addNextVersion(crd, { strategy: 'None', webhook: null });
  },
);

test('once v1beta2 is gone, the guard and the confinement hold, and check counts no policies', async () => {
  await eventually(() =>
    s.admin.apply(path('v1beta2'), buildControlPlane('injected', undefined, { labels: INJECTION_LABELS }), {
      fieldManager: 'owner',
    }),
  );
  await eventually(() => s.operator.mergePatch(path('v1beta2'), annotate(VALUE), DELIBERATELY));
  await s.admin.delete(kubeadmControlPlanes('default', 'probe'));
  // Cluster API's migrator drops the field managers of old versions.
  await s.admin.mergePatch(path(NEXT), { metadata: { managedFields: [{}] } });
  const { spec } = await s.admin.patchStatus(crdPath(CONTROL_PLANES), { storedVersions: [NEXT] });
  await s.admin.mergePatch(crdPath(CONTROL_PLANES), {
    spec: { versions: asArray(spec?.versions, 'versions').slice(-1) },
  });
  await eventually(async () => expect(await s.admin.find(path('v1beta2'))).toBeUndefined());

  await eventually(() =>
    expect(
      s.admin.mergePatch(path(NEXT), { spec: { kubeadmConfigSpec: { files: null } } }, { dryRun: true }),
    ).rejects.toMatchObject(denial('could not be injected')),
  );
  await expect(s.admin.mergePatch(path(NEXT), annotate('ffffffff b2xk'), DELIBERATELY)).rejects.toMatchObject(
    denial('Only audit-policy-operator'),
  );
  await expect(s.operator.mergePatch(path(NEXT), { spec: { replicas: 5 } })).rejects.toMatchObject(
    denial('only through v1beta2'),
  );
  const { out } = await runOn(s.server.kubeconfig, ['check', '-A']);
  expect(out).toMatch(/does\s+not\s+serve\s+KubeadmControlPlane/);
  expect(out).not.toMatch(/\d\s+with\s+a\s+policy/);
});
