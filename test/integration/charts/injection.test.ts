// The chart's admission policies for injection, on a real API server. The long test injection-owners adds Helm, Flux and v1beta1.
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Api } from '../../support/api.ts';
import { RELEASE, renderChart, set } from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import {
  buildControlPlane,
  INJECTED,
  INJECTION_LABELS,
  INJECTION_VALUES,
  kubeadmControlPlanes,
  startInjectionServer,
  type InjectionServer,
} from '../../support/injection-server.ts';
import { inject } from '../../support/injection.ts';
import { installObjects } from '../../support/install-rbac.ts';
import { asArray, dig } from '../../support/json.ts';
import { createServiceAccount, createToken } from '../../support/namespace.ts';

/** UPDATE_GOLDEN does not rewrite this file, because any change would restart every injected cluster (ADR 24). */
const FROZEN = parse(readFileSync('test/fixtures/injection-v1.yaml', 'utf8')) as Record<
  string,
  { owner?: object; injected: object; cleared: object }
>;
const VALUE = '0123abcd cG9saWN5';
const ADMISSION = '/apis/admissionregistration.k8s.io/v1';
const OWN_FILE = { path: '/etc/motd', content: 'hello' };
/** A forced apply answers any other status by deleting the control plane. */
const FORBIDDEN = { status: 403, message: expect.stringContaining('ValidatingAdmissionPolicy') as unknown };
const DELIBERATELY = { fieldManager: RELEASE, dryRun: true };

let s: InjectionServer;
let owner: Api;
const path = (name?: string) => kubeadmControlPlanes('default', name);
const annotate = (value: string | null, more = {}) => ({
  metadata: { annotations: { [INJECTED]: value }, ...more },
});
const setConfig = (kubeadmConfigSpec: object) => ({ spec: { kubeadmConfigSpec } });
const deliver = (name: string, value: string | null) =>
  s.operator.mergePatch(path(name), annotate(value), { fieldManager: RELEASE });
const apply = (name: string, config?: object) =>
  owner.apply(path(name), buildControlPlane(name, config), { fieldManager: 'owner' });

async function createLabelled(name: string, config?: object) {
  await apply(name, config);
  return owner.mergePatch(path(name), { metadata: { labels: INJECTION_LABELS } });
}

beforeAll(async () => {
  s = await startInjectionServer();
  await createServiceAccount(s.admin, 'default', 'owner');
  const metadata = { name: 'owner', namespace: 'default' };
  await installObjects(s.admin, [
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'RoleBinding',
      metadata,
      roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'ServiceAccount', ...metadata }],
    },
  ]);
  owner = s.admin.as(await createToken(s.admin, 'default', 'owner'));
  await eventually(() => createLabelled('labelled', { files: [OWN_FILE] }));
  await createLabelled('injected', { files: [OWN_FILE] });
  await deliver('injected', VALUE);
});
afterAll(() => {
  owner.close();
  return s.stop();
});

test.each(Object.entries(FROZEN))(
  '%s: the injected spec is frozen, and survives the writes of its owner',
  async (name, frozen) => {
    const labelled = await createLabelled(name, frozen.owner);
    expect(labelled.metadata.generation).toBe(1);
    await deliver(name, 'ffffffff b2xk');
    const { metadata, spec } = await deliver(name, VALUE);
    expect(spec?.kubeadmConfigSpec).toEqual(frozen.injected);
    expect(inject(labelled.spec!, VALUE)).toEqual(spec);

    const { resourceVersion } = (await apply(name, frozen.owner)).metadata;
    const replaced = await owner.replace(
      path(name),
      buildControlPlane(name, frozen.owner, { resourceVersion }),
    );
    expect(replaced.metadata).toMatchObject({
      generation: metadata.generation,
      labels: INJECTION_LABELS,
      annotations: { [INJECTED]: VALUE },
    });

    const cleared = await deliver(name, null);
    expect(cleared.spec?.kubeadmConfigSpec).toEqual(frozen.cleared);
    expect(inject(spec!, undefined)).toEqual(cleared.spec);
    expect((await apply(name, frozen.owner)).spec).toEqual(cleared.spec);
  },
);

test("an owner's later log path replaces our log", async () => {
  const flags = { apiServer: { extraArgs: [{ name: 'audit-log-path', value: '-' }] } };
  const patched = await owner.mergePatch(path('injected'), setConfig({ clusterConfiguration: flags }), {
    dryRun: true,
  });
  expect(JSON.stringify(patched.spec)).toContain('--audit-policy-file');
  expect(JSON.stringify(patched.spec)).not.toContain('/var/log');
});

test('the largest policy fits beside 198 large files, and one more file is forbidden instead of invalid', async () => {
  const files = Array.from({ length: 199 }, (_, i) => ({
    path: `/etc/kube-apiserver-${i}`,
    content: 'x'.repeat(4000),
  }));
  await createLabelled('large', { files: files.slice(1) });
  const large = await deliver('large', `0123abcd ${'A'.repeat(10_240)}`);
  expect(dig(large, 'spec', 'kubeadmConfigSpec', 'files')).toHaveLength(200);
  await expect(apply('large', { files })).rejects.toMatchObject(FORBIDDEN);
});

describe("the operator's token", () => {
  test.each<{ metadata?: object; spec?: object }>([
    { metadata: { labels: { a: 'b' } } },
    { metadata: { finalizers: ['example.com/a'] } },
    { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'a', uid: 'a' }] } },
    { metadata: { annotations: { 'cluster.x-k8s.io/paused': '' } } },
    { spec: { replicas: 1 } },
    { spec: { replicas: null } },
    setConfig({ preKubeadmCommands: ['id'] }),
    setConfig({ files: [OWN_FILE, { path: '/etc/cron.d/a', content: 'a' }] }),
    setConfig({ files: [{ ...OWN_FILE, content: 'other' }] }),
    setConfig({ clusterConfiguration: { imageRepository: 'example.com' } }),
    setConfig({ joinConfiguration: { patches: { directory: '/etc/cron.d' } } }),
    setConfig({ joinConfiguration: { skipPhases: ['preflight'] } }),
  ])('cannot patch %j, alone or together with its annotation', async (patch) => {
    for (const name of ['labelled', 'injected']) {
      for (const own of [{}, annotate('ffffffff b2xk', patch.metadata), annotate(null, patch.metadata)])
        await expect(
          s.operator.mergePatch(path(name), { ...patch, ...own }, DELIBERATELY),
        ).rejects.toMatchObject(FORBIDDEN);
      await owner.mergePatch(path(name), patch, { dryRun: true });
    }
  });

  test('cannot choose the content of our patch', async () => {
    const patch = setConfig({
      files: [OWN_FILE, { path: '/etc/kubernetes/pki/kube-apiserverzz-audit+json.json', content: 'forged' }],
    });
    await expect(s.operator.mergePatch(path('labelled'), patch, DELIBERATELY)).rejects.toMatchObject(
      FORBIDDEN,
    );
    const { spec } = await s.operator.mergePatch(
      path('labelled'),
      { ...patch, ...annotate(VALUE) },
      DELIBERATELY,
    );
    expect(JSON.stringify(spec)).not.toContain('forged');
  });

  test.each(['../../a AA==', '0123abcd {{a}}', '0123abcd AA==\nb', '0123abcd', '0123abc" AA=='])(
    'cannot write the annotation %j',
    async (value) => {
      await expect(deliver('labelled', value)).rejects.toMatchObject(FORBIDDEN);
    },
  );

  test('cannot opt a control plane in', async () => {
    await apply('plain');
    for (const patch of [annotate(VALUE), { metadata: { labels: INJECTION_LABELS } }])
      await expect(s.operator.mergePatch(path('plain'), patch, DELIBERATELY)).rejects.toMatchObject(
        FORBIDDEN,
      );
  });
});

test('neither the owner nor an administrator can choose the policy', async () => {
  for (const api of [owner, s.admin]) {
    await expect(api.mergePatch(path('labelled'), annotate(VALUE))).rejects.toMatchObject(FORBIDDEN);
    await expect(
      api.mergePatch(path('injected'), annotate('ffffffff b2xk'), DELIBERATELY),
    ).rejects.toMatchObject(FORBIDDEN);
    for (const value of ['ffffffff b2xk', null])
      expect(await api.mergePatch(path('injected'), annotate(value, { labels: null }))).toMatchObject(
        annotate(VALUE, { labels: INJECTION_LABELS }),
      );
  }
});

test('only the cluster-wide verbs restore and release allow a copy or a removal', async () => {
  const { spec } = await owner.get(path('injected'));
  const copy = { ...buildControlPlane('copy', undefined, annotate(VALUE).metadata), spec };
  await expect(owner.create(path(), copy)).rejects.toMatchObject(FORBIDDEN);
  expect((await s.admin.create(path(), copy)).spec).toEqual(spec);
  await expect(owner.mergePatch(path('copy'), annotate(null), DELIBERATELY)).rejects.toMatchObject(FORBIDDEN);
  expect(await s.admin.mergePatch(path('copy'), annotate(null), DELIBERATELY)).toMatchObject(
    setConfig({ files: [OWN_FILE] }),
  );
});

test('the chart names the Kubernetes version that it needs', async () => {
  await expect(
    renderChart([...set({ 'injection.enabled': true }), '--kube-version', '1.35.0']),
  ).rejects.toThrow('needs Kubernetes 1.36');
});

test('all six objects survive turning the value off and an uninstall, and a new install takes them back', async () => {
  const listUids = async () => {
    const kinds = ['mutating', 'validating'].flatMap((type) => [
      `${type}admissionpolicies`,
      `${type}admissionpolicybindings`,
    ]);
    const objects = await Promise.all(kinds.map((kind) => s.admin.list(`${ADMISSION}/${kind}`)));
    return objects
      .flat()
      .flatMap(({ metadata }) => (metadata.name.includes('-injection-') ? metadata.uid : []));
  };
  const before = await listUids();
  expect(before).toHaveLength(6);
  await s.release.upgrade({ ...INJECTION_VALUES, 'injection.enabled': false });
  await s.release.upgrade(INJECTION_VALUES);
  await s.release.uninstall();
  await s.release.install(INJECTION_VALUES);
  expect(await listUids()).toEqual(before);
});

test('without the mutation, only a write that would drop our files is forbidden', async () => {
  await s.admin.delete(`${ADMISSION}/mutatingadmissionpolicybindings/${RELEASE}-injection-v1`);
  await eventually(() => expect(apply('injected', { files: [OWN_FILE] })).rejects.toMatchObject(FORBIDDEN));
  const scaled = await owner.mergePatch(path('injected'), { spec: { replicas: 5 } });
  expect(asArray(dig(scaled, 'spec', 'kubeadmConfigSpec', 'files'), 'files')).toHaveLength(3);
});

test('without the mutation, a write that keeps the policy but disconnects its patch is forbidden', async () => {
  const patch = setConfig({ joinConfiguration: { patches: { directory: '/etc/patches' } } });
  await expect(owner.mergePatch(path('injected'), patch)).rejects.toMatchObject(FORBIDDEN);
});

test('without the mutation, a control plane that is being deleted can lose its files and its finalizer', async () => {
  await owner.mergePatch(path('injected'), { metadata: { finalizers: ['example.com/cleanup'] } });
  await owner.delete(path('injected'));
  await owner.mergePatch(path('injected'), {
    metadata: { finalizers: null },
    ...setConfig({ files: [OWN_FILE] }),
  });
  expect(await owner.find(path('injected'))).toBeUndefined();
});
