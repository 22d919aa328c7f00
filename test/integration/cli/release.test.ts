import { startControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, sharedKubeconfig } from '../../support/api.ts';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import { clusterDeployments, configMaps, helmReleases, leases } from '../../support/kinds.ts';
import { createNamespace, createServiceAccount, createKubeconfig } from '../../support/namespace.ts';
import { Scenario } from '../../support/scenario.ts';
import type { RunResult, RunOptions } from '../../unit/cli/run.ts';

/** Each test has its own fleet whose operator has stopped, as before an uninstall. */
let s: Scenario;
/** A unique operator name, so that test files on the shared server do not see each other's operator. */
const OPERATOR = 'cli-release-operator';

async function start(clusters: readonly string[], values: Record<string, unknown> = {}): Promise<void> {
  s = await Scenario.start('cli-release');
  await s.fleet.createPolicy('p');
  for (const name of clusters) await s.deliver(name, 'p', values);
  await s.operator.stop();
}

let ownServer: Awaited<ReturnType<typeof startControlPlane>> | undefined;

afterEach(() => s.stop());
afterAll(() => ownServer?.stop());

function release(args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  const where = ['-n', s.namespace, '--operator-name', OPERATOR];
  return runOn(sharedKubeconfig(), ['release', ...args, ...where], options);
}

test("release --all announces the rollout, removes the operator's values, and finally deletes the ConfigMaps", async () => {
  await start(['a', 'b'], { replicas: 3, audit: { logMaxAge: 7 } });
  const { code, out, err } = await release(['--all', '--yes']);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  expect(out).toContain(
    `► ${s.namespace}/a: remove revision da099788 from the HelmRelease values, then delete its ConfigMap\n`,
  );
  expect(out).toContain('This replaces the control-plane nodes. Their API servers then have no audit policy');
  for (const name of ['a', 'b']) {
    const lines = out
      .split('\n')
      .filter((line) => line.includes(`${s.namespace}/${name}: `))
      .slice(1);
    expect(lines[0]).toContain('mark the ConfigMap as released');
    expect(lines[1]).toContain('remove revision da099788 from the HelmRelease values');
    expect(lines.at(-2)).toContain('delete the ConfigMap');
    expect(lines.at(-1)).toBe(`✔ ${s.namespace}/${name}: released`);
    expect(dig(await s.fleet.release(name), 'spec', 'values')).toEqual({
      replicas: 3,
      audit: { logMaxAge: 7 },
    });
    expect(await s.configMap(name)).toBeUndefined();
    expect(await s.condition(name)).toBeUndefined();
  }
  expect(out).toContain('2 clusters released, 0 not\n');
  expect(await release(['--all', '--yes'])).toEqual({
    code: 0,
    out: 'Nothing to release on 2 clusters.\n',
    err: '',
  });
});

test('the release command releases only the named cluster', async () => {
  await start(['a', 'b']);
  expect((await release(['a', '--yes'])).code).toBe(0);
  expect(await s.hash('a')).toBeUndefined();
  expect(await s.hash('b')).toBe('da099788');
  expect(await s.configMap('b')).toBeDefined();
});

test('the ConfigMap is kept until Flux has finished, and a second run resumes an interrupted release', async () => {
  await start(['a']);
  await s.pauseFlux();
  const stop = new AbortController();
  let seen = '';
  const first = release(['--all', '--yes'], { stop: stop.signal, onOut: (text) => (seen += text) });
  await eventually(() => expect(seen).toContain('waiting: Flux is rolling out the change'));
  expect(await s.hash('a')).toBeUndefined();
  expect(await s.configMap('a')).toBeDefined();
  stop.abort(new Error('stopped'));
  expect((await first).code).toBe(1);
  expect((await first).out).toContain(`✗ ${s.namespace}/a: stopped. Run this again to continue\n`);
  const generation = (await s.fleet.release('a')).metadata.generation;
  s.resumeFlux();
  const second = await release(['--all', '--yes']);
  expect(second.code).toBe(0);
  expect(second.out).not.toContain('remove revision');
  expect(await s.configMap('a')).toBeUndefined();
  expect((await s.fleet.release('a')).metadata.generation).toBe(generation);
});

test('when --timeout expires, the release command reports the unfinished cluster, keeps the ConfigMap and exits with code 1', async () => {
  await start(['a']);
  await s.pauseFlux();
  const { code, out } = await release(['--all', '--yes', '--timeout', '1s']);
  expect(code).toBe(1);
  expect(out).toContain(`✗ ${s.namespace}/a: not finished before --timeout. Run this again\n`);
  expect(await s.configMap('a')).toBeDefined();
});

test('after a failed rollout, the release command keeps the ConfigMap and does not proceed to the next cluster', async () => {
  await start(['a', 'b', 'c']);
  await s.pauseFlux();
  let seen = '';
  const ended = release(['--all', '--yes', '--max-concurrent-changes', '1'], {
    onOut: (text) => (seen += text),
  });
  await eventually(() => expect(seen).toContain('waiting: Flux is rolling out the change'));
  await s.flux.stall(s.namespace, 'a');
  const { code, out } = await ended;
  expect(code).toBe(1);
  expect(out).toContain(`✗ ${s.namespace}/a: the update failed in Flux (Stalled`);
  expect(out).toContain('0 clusters released, 1 not\n2 clusters not started');
  expect(await s.configMap('a')).toBeDefined();
  expect([await s.hash('b'), await s.hash('c')]).toEqual(['da099788', 'da099788']);
});

test('--max-concurrent-changes limits how many clusters change at a time', async () => {
  await start(['a', 'b', 'c']);
  await s.pauseFlux();
  const ended = release(['--all', '--yes', '--max-concurrent-changes', '2']);
  const readHashes = async () => {
    const hashes = await Promise.all(['a', 'b', 'c'].map((name) => s.hash(name)));
    return hashes.filter((hash) => hash === undefined).length;
  };
  await eventually(async () => expect(await readHashes()).toBe(2));
  await s.flux.settle(s.namespace, 'a');
  await eventually(async () => expect(await s.configMap('a')).toBeUndefined());
  s.resumeFlux();
  expect((await ended).code).toBe(0);
  expect(await readHashes()).toBe(3);
});

test('release --dry-run lists the steps and warns about a single-node control plane without changing anything', async () => {
  await start(['a'], { controlPlaneNumber: 1 });
  const before = (await s.fleet.release('a')).metadata.resourceVersion;
  const { code, out } = await release(['--all', '--dry-run']);
  expect(code).toBe(0);
  expect(out).toContain('remove revision da099788 from the HelmRelease values');
  expect(out).toContain('The control plane has 1 node');
  expect((await s.fleet.release('a')).metadata.resourceVersion).toBe(before);
});

describe('confirmation', () => {
  test('the release command prompts on a terminal, and does not change anything if the answer is "no"', async () => {
    await start(['a']);
    const no = await release(['--all'], { isInteractive: true, stdin: 'no\n' });
    expect({ code: no.code, err: no.err }).toEqual({
      code: 2,
      err: 'Release these clusters? Type yes: error: not confirmed, so nothing was changed.\n',
    });
    expect(await s.hash('a')).toBe('da099788');
    const yes = await release(['--all'], { isInteractive: true, stdin: 'yes\n' });
    expect(yes.code).toBe(0);
    expect(await s.hash('a')).toBeUndefined();
  });

  test('the release command requires --yes when there is no terminal', async () => {
    await start(['a']);
    const { code, err } = await release(['--all']);
    expect({ code, err }).toEqual({
      code: 2,
      err: 'error: cannot ask for confirmation without a terminal. Use --yes.\n',
    });
    expect(await s.hash('a')).toBe('da099788');
  });
});

describe('a running operator would restore the policy', () => {
  const lease = async (renewedAgoMs: number, holderIdentity = 'pod-1'): Promise<void> => {
    const body = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: OPERATOR },
      spec: {
        holderIdentity,
        leaseDurationSeconds: 600,
        renewTime: `${new Date(Date.now() - renewedAgoMs).toISOString().slice(0, -1)}000Z`,
      },
    };
    await s.api.delete(leases(s.namespace, OPERATOR));
    await s.api.create(leases(s.namespace), body);
  };
  const deployment = (replicas: number, name = OPERATOR, labels = {}) =>
    s.api.create(`/apis/apps/v1/namespaces/${s.namespace}/deployments`, {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name, labels },
      spec: {
        replicas,
        selector: { matchLabels: { app: OPERATOR } },
        template: {
          metadata: { labels: { app: OPERATOR } },
          spec: { containers: [{ name: 'm', image: 'i' }] },
        },
      },
    });
  const remove = (name: string) =>
    s.api.delete(`/apis/apps/v1/namespaces/${s.namespace}/deployments/${name}`);
  const removeOperator = () => remove(OPERATOR);
  // Other test files on the server would see these objects.
  afterEach(async () => {
    await removeOperator();
    await s.api.delete(leases(s.namespace, OPERATOR));
  });

  test('the release command refuses to run while the Lease is held, and prints the command that stops the operator', async () => {
    await start(['a']);
    await lease(0);
    const { code, err } = await release(['--all', '--yes']);
    expect(code).toBe(2);
    expect(err).toMatch(
      /^error: an operator is running \(its Lease in cli-release-\w+ was renewed \d+ s ago by "pod-1"\) and would restore the policy of cli-release-\w+\/a\./,
    );
    expect(err).toContain(`kubectl -n ${s.namespace} scale deployment/${OPERATOR} --replicas=0`);
    expect(err).toContain('auditpolicy.dev/default: "false"');
    expect(await s.hash('a')).toBe('da099788');
  });

  test("the release command refuses to run while the operator's Deployment has replicas", async () => {
    await start(['a']);
    await deployment(2);
    expect((await release(['--all', '--yes'])).err).toContain('has 2 replicas');
    expect(await s.hash('a')).toBe('da099788');
  });

  // The command looks for these labels in all namespaces, so on the shared server they would stop it in other test files too.
  test('the release command finds a renamed operator Deployment by its labels, and refuses to run', async () => {
    ownServer = await startControlPlane();
    const { kubeconfig } = ownServer;
    const api = await apiFromKubeconfig(kubeconfig);
    await installCrds(api);
    s = await Scenario.start('cli-release', { kubeconfig }, api);
    await s.fleet.createPolicy('p');
    await s.deliver('a', 'p');
    await s.operator.stop();
    await deployment(2, 'mine', {
      'app.kubernetes.io/name': 'audit-policy-operator',
      'app.kubernetes.io/component': 'manager',
    });
    const { code, err } = await runOn(kubeconfig, ['release', '--all', '--yes', '-n', s.namespace]);
    expect(code).toBe(2);
    expect(err).toContain(`kubectl -n ${s.namespace} scale deployment/mine --replicas=0`);
    expect(await s.hash('a')).toBe('da099788');
  });

  test('the release command proceeds if the Lease is expired or released and the operator has no replicas', async () => {
    await start(['a', 'b']);
    await deployment(0);
    await lease(3_600_000);
    expect((await release(['a', '--yes'])).code).toBe(0);
    await lease(0, '');
    expect((await release(['b', '--yes'])).code).toBe(0);
  });

  test('paused clusters and clusters without a reference are released even while the operator is running', async () => {
    await start(['paused', 'cleared']);
    await lease(0);
    await s.api.mergePatch(clusterDeployments(s.namespace, 'paused'), {
      metadata: { annotations: { 'auditpolicy.dev/paused': 'true' } },
    });
    await s.fleet.setReference('cleared', null);
    expect((await release(['--all', '--yes'])).code).toBe(0);
    expect([await s.hash('paused'), await s.hash('cleared')]).toEqual([undefined, undefined]);
  });

  test('a user who cannot check for a running operator must pass --operator-stopped', async () => {
    await start(['a']);
    await createServiceAccount(s.api, s.namespace, 'tenant');
    const rbac = '/apis/rbac.authorization.k8s.io/v1';
    const every = {
      apiGroups: ['k0rdent.mirantis.com', 'helm.toolkit.fluxcd.io', 'cluster.x-k8s.io', 'apps', ''],
    };
    await s.api.create(`${rbac}/namespaces/${s.namespace}/roles`, {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'Role',
      metadata: { name: 'tenant' },
      rules: [
        {
          ...every,
          resources: [
            'clusterdeployments',
            'clusterauditpolicies',
            'helmreleases',
            'clusters',
            'controllerrevisions',
            'configmaps',
          ],
          verbs: ['get', 'list', 'patch', 'delete'],
        },
      ],
    });
    await s.api.create(`${rbac}/namespaces/${s.namespace}/rolebindings`, {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'RoleBinding',
      metadata: { name: 'tenant' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'tenant' },
      subjects: [{ kind: 'ServiceAccount', name: 'tenant', namespace: s.namespace }],
    });
    const tenant = await createKubeconfig(s.api, s.namespace, 'tenant');
    const args = ['release', 'a', '--yes', '--operator-name', OPERATOR];
    const refused = await runOn(tenant, args);
    expect(refused.code).toBe(2);
    expect(refused.err).toContain('cannot check for a running operator');
    expect(refused.err).toContain('--operator-stopped');
    expect((await runOn(tenant, [...args, '--operator-stopped'])).code).toBe(0);
    expect(await s.configMap('a')).toBeUndefined();
  });
});

test('the release command succeeds when it impersonates the operator with --as', async () => {
  await start(['a']);
  const user = 'system:serviceaccount:audit-policy-system:audit-policy-operator';
  const { code, err } = await release(['--all', '--yes', '--operator-stopped', '--as', user]);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  expect(await s.configMap('a')).toBeUndefined();
  expect(await s.condition('a')).toBeUndefined();
});

test('a ConfigMap whose ClusterDeployment was deleted is reported, with the command that removes it', async () => {
  await start(['gone', 'here']);
  await s.api.delete(clusterDeployments(s.namespace, 'gone'));
  const named = `► ${s.namespace}/gone: the ClusterDeployment was deleted, but ConfigMap "gone-audit-policy" is left. HelmRelease "gone" still references it. Remove spec.values.audit.policyRef there, wait for the update, and run: kubectl -n ${s.namespace} delete configmap gone-audit-policy\n`;
  expect((await release(['--all', '--dry-run'])).out).toContain(named);
  expect(await release(['gone', '--yes'])).toEqual({
    code: 2,
    out: named,
    err: 'error: cluster not found: gone.\n',
  });
  expect((await release(['here', '--dry-run'])).out).not.toContain('was deleted');
  await s.api.delete(helmReleases(s.namespace, 'gone'));
  expect((await release(['--all', '--dry-run'])).out).toContain(
    `No HelmRelease references it. When no control plane mounts it, run: kubectl -n ${s.namespace} delete configmap gone-audit-policy\n`,
  );
  expect(await s.configMap('gone')).toBeDefined();
});

describe('clusters that the release command must not change', () => {
  test('the release command keeps a reference that another writer applied, reports its owner, and exits with code 1', async () => {
    await start(['a']);
    await s.api.apply(
      helmReleases(s.namespace, 'a'),
      {
        apiVersion: 'helm.toolkit.fluxcd.io/v2',
        kind: 'HelmRelease',
        metadata: { name: 'a' },
        spec: {
          values: { audit: { policyRef: { name: 'a-audit-policy', key: 'policy', hash: 'da099788' } } },
        },
      },
      { fieldManager: 'gitops' },
    );
    const { code, out } = await release(['--all', '--yes']);
    expect(code).toBe(1);
    expect(out).toContain('owned by "gitops"');
    expect(await s.hash('a')).toBe('da099788');
    expect(await s.configMap('a')).toBeDefined();
  });

  test('the release command keeps a manually written reference and a ConfigMap that the operator does not own', async () => {
    await start([]);
    const ref = { name: 'hand-audit-policy', key: 'policy', hash: '00000000' };
    await s.fleet.createRelease('hand', { audit: { policyRef: ref } });
    await s.fleet.createDeployment('hand');
    await s.api.create(configMaps(s.namespace), {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'hand-audit-policy' },
      data: { policy: 'mine' },
    });
    const { code, out } = await release(['--all', '--yes']);
    expect(code).toBe(1);
    expect(out).toContain('another writer may own the reference');
    expect(await s.hash('hand')).toBe('00000000');
    expect((await s.configMap('hand'))?.data).toEqual({ policy: 'mine' });
  });

  test('the release command does not remove the reference from a suspended HelmRelease', async () => {
    await start(['a']);
    await s.api.mergePatch(helmReleases(s.namespace, 'a'), { spec: { suspend: true } });
    const { code, out } = await release(['--all', '--yes']);
    expect(code).toBe(1);
    expect(out).toContain('HelmRelease "a" is suspended.');
    expect(await s.hash('a')).toBe('da099788');
  });
});

test('the release command reports a usage error if names are missing, unknown or combined with --all', async () => {
  s = await Scenario.start('cli-release');
  await s.fleet.createDeployment('a');
  const advice = 'given. Specify the clusters, or use --all.\n';
  expect(await release([])).toMatchObject({ code: 2, err: `error: no clusters ${advice}` });
  expect(await release(['a', '--all'])).toMatchObject({
    code: 2,
    err: `error: both names and --all ${advice}`,
  });
  expect(await release(['nobody'])).toMatchObject({ code: 2, err: 'error: cluster not found: nobody.\n' });
  const empty = await createNamespace(s.api, 'cli-none');
  expect((await runOn(sharedKubeconfig(), ['release', '--all', '-n', empty])).code).toBe(0);
});
