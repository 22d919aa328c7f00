import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { parseOutput, parseTable, runOn } from '../../support/cli.ts';
import { ControlPlanes, installControlPlaneCrds } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet, releaseManifest, type Fleet } from '../../support/fleet.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { startKcm } from '../../support/kcm-stand-in.ts';
import { auditPolicies, configMaps, crds, helmReleases, managements } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { readSectionCommands, Reader } from '../../support/reader.ts';
import type { RunResult } from '../../unit/cli/run.ts';

/** A management cluster with KCM, first 1.10 and then an older one. */
let controlPlane: ControlPlane;
let api: Api;
let namespace: string;
let clusters: Fleet;

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api, 'kcm');
  namespace = await createNamespace(api, 'cli-kcm');
  clusters = fleet(api, namespace);
  const kcm = startKcm(api, { namespace });
  const flux = createFluxStandIn(api).run({ namespace, intervalMs: 50 });
  await clusters.createPolicy('p');
  await clusters.createDeployment('agrees', { auditPolicy: 'p' });
  await clusters.createDeployment('differs', { auditPolicy: 'p' });
  await eventually(
    async () => {
      const { code, out } = await run('status');
      if (code !== 0) throw new Error(`not all in place yet: ${out}`);
    },
    { intervalMs: 300 },
  );
  await kcm.stop();
  await flux.stop();
});

afterAll(async () => {
  api.close();
  await controlPlane.stop();
});

function run(command: string, ...args: string[]): Promise<RunResult> {
  return runOn(controlPlane.kubeconfig, [...command.split(' '), '-n', namespace, ...args]);
}

async function runInShell(commands: readonly string[]): Promise<void> {
  const reader = await Reader.start(controlPlane.kubeconfig);
  try {
    for (const command of commands) expect(await reader.run(command)).toMatchObject({ code: 0 });
  } finally {
    await reader.stop();
  }
}

describe('alongside KCM 1.10 or newer', () => {
  test('check -o wide shows the schema of each CRD and the mode of each cluster', async () => {
    const { out } = await run('check', '-o', 'wide');
    expect(out).toContain(
      "✔ CRD clusterauditpolicies.k0rdent.mirantis.com: served; KCM's schema, which drops misspelt fields",
    );
    expect(out).toContain("✔ CRD clusterdeployments.k0rdent.mirantis.com: served; KCM's schema, ");
    expect(out).toContain('► 2 clusters: 0 written by the operator, 2 by KCM, 0 cannot reference a policy\n');
    expect(out).toContain(`    observer ${namespace}/agrees\n    observer ${namespace}/differs\n`);
  });

  test('the check command reports the KCM version, or explains why the version is unknown', async () => {
    const readVersion = async (): Promise<unknown> => {
      const json = parseOutput(await run('check', '-o', 'json'));
      return (json.findings as { check: string; message: string }[]).find(({ check }) => check === 'kcm')
        ?.message;
    };
    expect(await readVersion()).toBe(
      'KCM: installed, but its version is unknown (no Management references a Release)',
    );
    const kcm = { apiVersion: 'k0rdent.mirantis.com/v1beta1', kind: 'Management', metadata: { name: 'kcm' } };
    await api.create(managements(), { ...kcm, spec: { release: 'kcm-1-10-0' } });
    expect(await readVersion()).toBe(
      'KCM: installed, but its version is unknown (Release "kcm-1-10-0" has none)',
    );
    const definition = await api.get(crds('managements.k0rdent.mirantis.com'));
    await api.create(crds(), {
      apiVersion: definition.apiVersion,
      kind: definition.kind,
      metadata: { name: 'releases.k0rdent.mirantis.com' },
      spec: {
        ...definition.spec,
        names: { kind: 'Release', listKind: 'ReleaseList', plural: 'releases', singular: 'release' },
      },
    });
    const releases = '/apis/k0rdent.mirantis.com/v1beta1/releases';
    await eventually(async () => expect(await api.list(releases)).toEqual([]));
    await api.create(releases, {
      ...kcm,
      kind: 'Release',
      metadata: { name: 'kcm-1-10-0' },
      spec: { version: '1.10.0' },
    });
    expect(await readVersion()).toBe('KCM 1.10.0 (Release "kcm-1-10-0")');
    await api.mergePatch(`${releases}/kcm-1-10-0`, { spec: { version: '1.11.4' } });
    expect(await readVersion()).toMatch(
      /^warning: KCM 1\.11\.4 \(Release "kcm-1-10-0"\): .* is missing the permission to delete ConfigMaps\. .*Upgrade KCM to 1\.12/,
    );
  });

  test('the check command detects that KCM 1.11 has been granted the documented permission', async () => {
    await runInShell(
      readSectionCommands('docs/reference/kcm.md').filter((command) =>
        command.includes('kcm-clear-policies'),
      ),
    );
    await eventually(async () =>
      expect((await run('check')).out).toContain('has been granted the permission to delete ConfigMaps\n'),
    );
  });

  test.each([
    ['one namespace', () => ['-n', namespace]],
    ['all namespaces', () => ['-A']],
  ])(
    "checking %s lists the policies that are missing from KCM's backup, and prints a command that labels them for backup",
    async (_, scope) => {
      const check = async () => (await runOn(controlPlane.kubeconfig, ['check', ...scope()])).out;
      await api.mergePatch(auditPolicies(namespace, 'p'), { metadata: { labels: null } });
      const out = await check();
      expect(out).toContain(`⚠ warning: KCM's ManagementBackup omits these policies: ${namespace}/p. `);
      expect(out).toMatch(/^\d warnings?: see the lines marked ⚠\.$/m);
      await runInShell(/kubectl label [^"]+/.exec(out) ?? []);
      expect((await api.get(auditPolicies(namespace, 'p'))).metadata.labels).toEqual({
        'k0rdent.mirantis.com/component': 'kcm',
      });
      expect(await check()).toContain("✔ backup: KCM's ManagementBackup selects every policy\n");
    },
  );

  test('status reports a ConfigMap that differs from the desired policy', async () => {
    await api.mergePatch(configMaps(namespace, 'differs-audit-policy'), { data: { policy: 'other' } });
    const { code, out } = await run('status -o wide');
    expect(code).toBe(1);
    expect(parseTable(out)).toEqual([
      expect.objectContaining({ CLUSTER: 'agrees', DELIVERED: 'yes', STATE: 'InPlace' }),
      expect.objectContaining({ CLUSTER: 'differs', DELIVERED: 'other', STATE: 'ConfigMapDiffers' }),
    ]);
    expect(parseTable((await run('get clusters -o wide')).out)).toMatchObject([
      { MODE: 'observer' },
      { 'IN VALUES': 'da099788' },
    ]);
  });

  test('status does not report InPlace while the control plane is down', async () => {
    await installControlPlaneCrds(api);
    const planes = new ControlPlanes(api, namespace);
    await planes.create('agrees', 'K0sControlPlane', 3, 'da099788');
    expect((await run('status agrees')).code).toBe(0);
    await planes.takeDown('agrees');
    const ended = await run('status agrees -o json');
    expect(ended.code).toBe(1);
    expect(parseOutput(ended).clusters).toMatchObject([
      { mode: 'observer', state: 'RollingOut', rolledOut: 'no' },
    ]);
    expect(ended.out).toContain('Its API server has not answered since');
    await planes.setRolledOut('agrees', 'K0sControlPlane', true);
    expect((await run('status agrees')).code).toBe(0);
  });

  test("get policies works even though KCM's CRD has no status", async () => {
    expect(parseTable((await run('get')).out)).toEqual([
      expect.objectContaining({
        NAME: 'p',
        READY: 'True',
        REVISION: 'da099788',
        CLUSTERS: '2',
        'IN PLACE': '1',
      }),
    ]);
  });

  test('adopt --check does not predict a rollout for clusters that KCM manages', async () => {
    const { code, out } = await run('adopt --check');
    expect(code).toBe(0);
    expect(parseTable(out).map(({ OUTLOOK, UPDATE }) => [OUTLOOK, UPDATE])).toEqual([
      ['observer', 'no'],
      ['observer', 'no'],
    ]);
  });

  test('the release command keeps the values that KCM wrote, and explains how to remove the policy', async () => {
    const advice = 'KCM delivers policy "p". Clear spec.auditPolicy, and KCM removes the policy\n';
    expect(await run('release agrees --dry-run')).toMatchObject({
      code: 0,
      out: `► ${namespace}/agrees: no change: ${advice}`,
    });
    const { code, out } = await run('release agrees --yes');
    expect(code).toBe(1);
    expect(out).toContain(`✗ ${namespace}/agrees: ${advice}`);
    const [ref] = [(await api.get(helmReleases(namespace, 'agrees'))).spec?.values];
    expect(ref).toMatchObject({ audit: { policyRef: { hash: 'da099788' } } });
  });

  test("the check command assumes that the operator, not KCM, delivers the policy if a HelmRelease lacks KCM's label", async () => {
    await api.create(helmReleases(namespace), releaseManifest('free'));
    await clusters.createDeployment('free', { auditPolicy: 'p' });
    expect((await run('check')).out).toContain(
      '► 3 clusters: 1 written by the operator, 2 by KCM, 0 cannot reference a policy\n',
    );
    expect(parseTable((await run('adopt --check')).out)).toContainEqual(
      expect.objectContaining({ CLUSTER: 'free', OUTLOOK: 'rolls', UPDATE: 'yes' }),
    );
  });
});

describe('alongside KCM older than 1.10', () => {
  beforeAll(async () => {
    await installCrdFiles(api, [join(REPO_ROOT, 'test/crds/kcm-1.9/clusterdeployments.yaml')]);
  });

  test('with an old KCM, the check command fails because clusters cannot reference a policy, and recommends upgrading', async () => {
    const { code, out } = await run('check');
    expect(code).toBe(1);
    expect(out).toContain(
      '✗ CRD clusterdeployments.k0rdent.mirantis.com: drops spec.auditPolicy, so no cluster can reference a policy. Upgrade KCM to 1.10 or newer\n',
    );
    expect(out).toContain('✗ 3 clusters: 0 written by the operator, 0 by KCM, 3 cannot reference a policy\n');
  });

  test('check --accept-old-kcm reports the old KCM version without failing', async () => {
    const { out } = await run('check --accept-old-kcm');
    expect(out).toContain('⚠ warning: CRD clusterdeployments.k0rdent.mirantis.com: drops spec.auditPolicy');
    expect(out).toContain('► 3 clusters: 0 written by the operator, 0 by KCM, 3 cannot reference a policy\n');
  });

  test('the release command refuses to run alongside KCM older than 1.10', async () => {
    expect(await run('release --all --yes')).toMatchObject({
      code: 2,
      err: 'error: the ClusterDeployment CRD drops spec.auditPolicy (KCM before 1.10): upgrade KCM.\n',
    });
  });
});
