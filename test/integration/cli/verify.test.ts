import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { renderKubeconfig } from '../../control-plane/credentials.ts';
import type { ApiserverOptions } from '../../control-plane/flags.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, sharedKubeconfig, type Api } from '../../support/api.ts';
import { createAuthority } from '../../support/certificates.ts';
import { parseManifests } from '../../support/chart.ts';
import { parseOutput, runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { startServer } from '../../support/http-server.ts';
import { asArray, asRecord } from '../../support/json.ts';
import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  leases,
  pods,
  roleBindings,
  roles,
  secrets,
} from '../../support/kinds.ts';
import { writeKubeconfig } from '../../support/kubeconfig.ts';
import { createServiceAccount, createKubeconfig } from '../../support/namespace.ts';
import { Scenario } from '../../support/scenario.ts';
import { readShownOutput } from '../../support/shown-commands.ts';
import type { RunResult } from '../../unit/cli/run.ts';

/**
 * The child cluster has three real API servers on one etcd, each with its own audit policy. When addressed directly, each also serves as a
 * cluster with a single API server.
 */
const METADATA = 'da099788';
const REQUEST = '61d03756';
const AUDITOR = { token: 'token-of-the-auditor', name: 'auditor', groups: [] };
/** Linux's boot time and the Date header have whole seconds, so a server can seem to have started this much earlier. */
const START_TIME_ERROR_MS = 2_000;

let s: Scenario;
let child: Api;
let folder: string;
let right: ControlPlane;
let old: ControlPlane;
let silent: ControlPlane;
const cleanups: (() => unknown)[] = [];

const policyFile = (hash: string): string => join(folder, `policy-${hash}.yaml`);

/** Starts another API server that shares the first server's data and credentials. */
async function startAnother(name: string, hash: string, ...flags: string[]): Promise<ControlPlane> {
  const dataDir = join(folder, name);
  await mkdir(dataDir);
  for (const part of ['tokens.csv', 'service-account.key', 'certs'])
    await cp(join(right.dir, part), join(dataDir, part), { recursive: true });
  const started = await startControlPlane({
    dataDir,
    etcdUrl: right.etcdUrl,
    auditPolicyFile: policyFile(hash),
    extraArgs: flags,
  });
  cleanups.push(() => started.stop());
  return started;
}

async function restart(apiServer: ControlPlane, options: ApiserverOptions): Promise<void> {
  // A graceful shutdown would wait for open connections.
  await apiServer.stopApiserver('SIGKILL');
  await apiServer.restartApiserver(options);
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'audit-policy-verify-'));
  s = await Scenario.start('verify');
  await s.fleet.createPolicy('baseline', METADATA_RULES);
  await s.deliver('edge-1', 'baseline');
  const { data } = await s.api.get(configMaps(s.namespace, 'edge-1-audit-policy'));
  for (const hash of [METADATA, REQUEST]) await writeFile(policyFile(hash), String(data?.policy));
  await sleep(START_TIME_ERROR_MS);
  right = await startControlPlane({ auditPolicyFile: policyFile(METADATA), users: [AUDITOR] });
  child = await apiFromKubeconfig(right.kubeconfig);
  [old, silent] = await Promise.all([
    startAnother('old', REQUEST),
    startAnother('silent', METADATA, '--audit-log-path='),
  ]);
});

afterAll(async () => {
  child.close();
  for (const cleanup of cleanups) await cleanup();
  await right.stop();
  await s.stop();
  await rm(folder, { recursive: true });
});

/** Writes the kubeconfig Secret that Cluster API maintains for a cluster. */
async function storeKubeconfig(cluster: string, kubeconfig: string): Promise<void> {
  const name = `${cluster}-kubeconfig`;
  await s.api.delete(secrets(s.namespace, name));
  await s.api.create(secrets(s.namespace), {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    stringData: { value: kubeconfig },
  });
}

async function pointKubeconfig(cluster: string, server: string, token = right.token): Promise<void> {
  await storeKubeconfig(cluster, renderKubeconfig({ server, ca: child.ca, token }));
}

const verify = (...args: string[]): Promise<RunResult> =>
  runOn(sharedKubeconfig(), ['verify', '-n', s.namespace, ...args]);

async function readResult(...args: string[]): Promise<Record<string, unknown>> {
  const [cluster] = asArray(parseOutput(await verify(...args, '-o', 'json')).clusters, 'clusters');
  return asRecord(cluster, 'cluster');
}

describe('a cluster with one API server', () => {
  test('verify reports the desired policy as enforced', async () => {
    await pointKubeconfig('edge-1', right.url);
    expect(await readResult('edge-1')).toMatchObject({ result: 'enforced', live: 1 });
  });

  test('verify reports "not enforced" for an old policy, or "unknown" if the API server started before the policy was delivered', async () => {
    await pointKubeconfig('edge-1', old.url);
    expect(await readResult('edge-1')).toMatchObject({
      result: 'not enforced',
      reason: `kube-apiserver: the policy file is "policy-${REQUEST}.yaml", not "policy-${METADATA}.yaml". Run "status" to see the rollout.`,
    });
    await s.fleet.createPolicy('requests', REQUEST_RULES);
    await s.deliver('late', 'requests');
    await pointKubeconfig('late', old.url);
    expect(await readResult('late')).toMatchObject({
      result: 'unknown',
      reason: expect.stringContaining('started before the revision was written') as string,
    });
  });

  test('a warning about recorded credentials does not change the exit code of verify', async () => {
    await sleep(START_TIME_ERROR_MS);
    await restart(old, {});
    const { code, err, out } = await verify('late');
    expect(out).toMatch(/^late .* 1 of 1 +enforced$/m);
    expect(err).toMatch(/^warning: ClusterAuditPolicy \S+\/requests:/);
    expect(code).toBe(0);
  });

  test('verify reports a policy without an audit backend as not enforced', async () => {
    await pointKubeconfig('edge-1', silent.url);
    expect(await readResult('edge-1')).toMatchObject({
      result: 'not enforced',
      reason: expect.stringContaining('it records nothing') as string,
    });
  });

  test('verify reports "not enforced" for an API server that has no policy', async () => {
    await storeKubeconfig('edge-1', await readFile(sharedKubeconfig(), 'utf8'));
    expect(await readResult('edge-1')).toMatchObject({
      result: 'not enforced',
      reason: expect.stringContaining('--audit-policy-file is not set') as string,
    });
  });
});

describe('a cluster with three API servers', () => {
  let reachable: ControlPlane[];

  beforeAll(async () => {
    let connections = 0;
    const balancer = createServer((client) => {
      const { url } = reachable[connections++ % reachable.length]!;
      const server = connect(Number(new URL(url).port), '127.0.0.1');
      for (const [from, to] of [
        [client, server],
        [server, client],
      ] as const)
        from.pipe(to).on('error', () => from.destroy());
    });
    await new Promise<void>((resolve) => balancer.listen(0, '127.0.0.1', resolve));
    cleanups.push(() => balancer.close());
    await pointKubeconfig('edge-1', `https://127.0.0.1:${(balancer.address() as AddressInfo).port}`);
    // An API server names its Lease after its host, and all three share one host, so the test writes Leases for two other hosts. Nothing
    // renews them, so their time is set an hour ahead.
    for (const host of ['node-2', 'node-3']) {
      await child.create(leases('kube-system'), {
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: {
          name: `apiserver-${host}`,
          labels: { 'apiserver.kubernetes.io/identity': 'kube-apiserver' },
        },
        spec: {
          holderIdentity: host,
          leaseDurationSeconds: 3600,
          renewTime: new Date(Date.now() + 3_600_000).toISOString().replace('Z', '000Z'),
        },
      });
    }
  });

  test('verify reports an unknown result if only one of three API servers responds', async () => {
    reachable = [right];
    expect(await readResult('edge-1')).toMatchObject({
      result: 'unknown',
      reason:
        'answers came from 1 of 3 API servers. Try again, or use --child-kubeconfig with another address.',
    });
  });

  test('verify exits with code 1 if one API server has an old policy, and its output matches docs/rollouts.md', async () => {
    reachable = [right, old, silent];
    await restart(silent, { extraArgs: [] });
    const { code, out } = await eventually(async () => {
      const ended = await verify('edge-1');
      expect(ended.out).toContain('3 of 3');
      return ended;
    });
    expect(code).toBe(1);
    const maskStartTime = (text: string) => text.replace(/started .*\//, 'started ');
    const shown = readShownOutput('docs/rollouts.md', 'kubectl audit-policy verify -n fleet edge-1');
    expect(maskStartTime(out)).toBe(maskStartTime(shown));
  });

  test('the JSON output of verify includes every field when all API servers enforce the policy', async () => {
    await restart(old, { auditPolicyFile: policyFile(METADATA) });
    const record = await eventually(async () => {
      const found = await readResult('edge-1');
      expect(found).toMatchObject({ result: 'enforced', live: 3 });
      return found;
    });
    const time = expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/) as string;
    const { data } = await s.api.get(configMaps(s.namespace, 'edge-1-audit-policy'));
    const apiServer = (auditLogPath: string) => ({
      startTime: time,
      auditPolicyFile: policyFile(METADATA),
      auditLogPath,
      auditWebhookConfigFile: '',
      result: 'enforced',
      reason: '',
    });
    expect(record).toEqual({
      namespace: s.namespace,
      name: 'edge-1',
      result: 'enforced',
      reason: '',
      policy: 'baseline',
      hash: METADATA,
      text: data?.policy,
      writtenAt: time,
      checkedAt: time,
      kubeconfig: `Secret "${s.namespace}/edge-1-kubeconfig"`,
      server: expect.stringMatching(/^https:\/\/127\.0\.0\.1:\d+\/$/) as string,
      method: 'flagz',
      live: 3,
      apiServers: expect.arrayContaining(
        [right, old, silent].map(({ logs }) => apiServer(logs.audit)),
      ) as unknown,
    });
    expect((await verify('edge-1')).code).toBe(0);
  });

  test('without /flagz, verify reads the flags from the kubeadm static pods', async () => {
    await restart(silent, { extraArgs: ['--feature-gates=ComponentFlagz=false'] });
    await pointKubeconfig('late', silent.url);
    await s.fleet.setReference('late', 'baseline');
    await s.waitForHash('late', METADATA);
    expect(await readResult('late')).toMatchObject({
      result: 'unknown',
      reason: expect.stringContaining('This needs Kubernetes 1.36') as string,
    });
    const flags = [`--audit-policy-file=${policyFile(METADATA)}`, '--audit-log-path=-'];
    const startedAt = new Date(Date.now() + 60_000).toISOString();
    for (const node of ['node-1', 'node-2', 'node-3']) {
      const name = `kube-apiserver-${node}`;
      const container = { name: 'kube-apiserver', image: 'x', command: ['kube-apiserver', ...flags] };
      await child.create(pods('kube-system'), {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, labels: { component: 'kube-apiserver' } },
        spec: { containers: [container] },
      });
      const state = { running: { startedAt } };
      const status = {
        name: 'kube-apiserver',
        image: 'x',
        imageID: 'x',
        ready: true,
        restartCount: 0,
        state,
      };
      await child.patchStatus(pods('kube-system', name), { containerStatuses: [status] });
    }
    expect(await readResult('late')).toMatchObject({ result: 'enforced', method: 'pods', live: 3 });
  });
});

/** Reads the roles of config/verify: first the one for the management cluster, then those for the child cluster. */
async function readShippedRoles(): Promise<Record<string, unknown>[]> {
  const files = ['management-cluster', 'cluster'].map((name) =>
    readFile(`config/verify/${name}.yaml`, 'utf8'),
  );
  return (await Promise.all(files)).flatMap(parseManifests);
}

const buildBinding = (kind: string, subject: object) => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: `${kind}Binding`,
  metadata: { name: 'audit-policy-verify' },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name: 'audit-policy-verify' },
  subjects: [subject],
});

test('the roles in config/verify are sufficient, and without them verify reports the missing permission', async () => {
  const [management, clusterWide, inKubeSystem] = await readShippedRoles();
  await createServiceAccount(s.api, s.namespace, 'auditor');
  const account = { kind: 'ServiceAccount', name: 'auditor', namespace: s.namespace };
  await s.api.create(roles(s.namespace), { ...management, metadata: { name: 'audit-policy-verify' } });
  await s.api.create(roleBindings(s.namespace), buildBinding('Role', account));
  const auditor = await createKubeconfig(s.api, s.namespace, 'auditor');
  const file = await writeKubeconfig(join(folder, 'child'), {
    server: right.url,
    ca: child.ca,
    token: AUDITOR.token,
  });
  const verifyAsAuditor = async (...args: string[]): Promise<unknown> =>
    parseOutput(await runOn(auditor, ['verify', '-n', s.namespace, 'edge-1', '-o', 'json', ...args]))
      .clusters;
  const user = { apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'auditor' };
  await eventually(async () =>
    expect(await verifyAsAuditor('--child-kubeconfig', file)).toMatchObject([
      {
        result: 'unknown',
        reason: expect.stringMatching(/^leases.* is forbidden: User "auditor"/) as string,
      },
    ]),
  );
  await child.create(clusterRoles(), { ...clusterWide });
  await child.create(clusterRoleBindings(), buildBinding('ClusterRole', user));
  await child.create(roles('kube-system'), { ...inKubeSystem });
  await child.create(roleBindings('kube-system'), buildBinding('Role', user));
  // Only one of the three API servers listens at this address.
  await eventually(async () =>
    expect(await verifyAsAuditor('--child-kubeconfig', file)).toMatchObject([{ live: 3, kubeconfig: file }]),
  );
  expect(await verifyAsAuditor()).toMatchObject([{ result: 'enforced' }]);
});

test('verify gives a reason for each unreachable cluster, and still checks the other clusters', async () => {
  const authority = createAuthority('fake');
  const hanging = await startServer(() => undefined, authority.issue('server', ['127.0.0.1']));
  cleanups.push(() => hanging.close());
  const token = 'secret-token';
  const kubeconfigs: Record<string, string | undefined> = {
    'a-none': undefined,
    'b-exec': JSON.stringify({
      'current-context': 'x',
      contexts: [{ name: 'x', context: { cluster: 'x', user: 'x' } }],
      clusters: [{ name: 'x', cluster: { server: right.url } }],
      users: [{ name: 'x', user: { exec: { command: 'touch', args: [join(folder, 'ran')] } } }],
    }),
    'c-closed': renderKubeconfig({ server: 'https://127.0.0.1:1', ca: child.ca, token }),
    'd-hanging': renderKubeconfig({ server: hanging.url.href, ca: authority.ca, token }),
    'e-other-ca': renderKubeconfig({ server: right.url, ca: authority.ca, token }),
    'f-no-login': renderKubeconfig({ server: right.url, ca: child.ca, token }),
  };
  for (const [name, kubeconfig] of Object.entries(kubeconfigs)) {
    await s.fleet.createDeployment(name, { auditPolicy: 'baseline' });
    if (kubeconfig !== undefined) await storeKubeconfig(name, kubeconfig);
  }
  await s.fleet.createDeployment('unnamed');
  const { code, out, err } = await verify('--all', '-o', 'json');
  expect({ code, err }).toEqual({ code: 1, err: '' });
  expect(out).not.toContain(token);
  const found = asArray(parseOutput({ code, out, err }).clusters, 'clusters').map((each) =>
    asRecord(each, 'cluster'),
  );
  const reasons = Object.fromEntries(found.map(({ name, reason }) => [String(name), reason]));
  expect(reasons).toEqual({
    'a-none': `Secret "${s.namespace}/a-none-kubeconfig": not found, or without key "value". Use --child-kubeconfig.`,
    'b-exec': `Secret "${s.namespace}/b-exec-kubeconfig": "exec" is not allowed, since it would run a program on this machine. Use --child-kubeconfig.`,
    'c-closed': expect.stringContaining('not reachable (connect ECONNREFUSED') as string,
    'd-hanging': expect.stringContaining('no answer within 10000 ms') as string,
    'e-other-ca': expect.stringContaining('not reachable (self-signed certificate') as string,
    'f-no-login': 'the API server rejects the credentials in the kubeconfig. Renew them.',
    'edge-1': '',
    late: '',
  });
});

test('verify reports a usage error if no cluster is given, the options conflict, or a cluster is unknown', async () => {
  expect(await verify()).toMatchObject({
    code: 2,
    err: 'error: no clusters given. Specify the clusters, or use --all.\n',
  });
  expect(await verify('--all', '--child-kubeconfig', 'x')).toMatchObject({ code: 2 });
  expect(await verify('nowhere')).toEqual({
    code: 1,
    out: '',
    err: `cluster "nowhere" not found in namespace "${s.namespace}"\n`,
  });
});

test('verify fails and names etcd if etcd stops responding, even for a user without roles', async () => {
  const cluster = await startControlPlane({ auditPolicyFile: policyFile(METADATA), users: [AUDITOR] });
  cleanups.push(() => cluster.stop());
  const kubeconfig = await readFile(cluster.kubeconfig, 'utf8');
  await storeKubeconfig('edge-1', kubeconfig);
  await eventually(async () => expect((await verify('edge-1')).code).toBe(0));
  await storeKubeconfig('edge-1', kubeconfig.replace(cluster.token, AUDITOR.token));
  // Like a member without a quorum, a stopped etcd keeps its connections and answers no read.
  process.kill(cluster.pids().etcd, 'SIGSTOP');
  await eventually(async () => {
    const { code, out } = await verify('edge-1');
    expect(out).toContain('edge-1: kube-apiserver cannot read from etcd');
    expect(code).toBe(1);
  });
});

test('after a revert, verify accepts an API server that never had the reverted edit', async () => {
  await s.fleet.createPolicy('reverted', METADATA_RULES);
  await s.deliver('survivor', 'reverted');
  await s.waitUntilSettled('survivor');
  const survivor = await startControlPlane({ auditPolicyFile: policyFile(METADATA) });
  cleanups.push(() => survivor.stop());
  await storeKubeconfig('survivor', await readFile(survivor.kubeconfig, 'utf8'));
  // Start times and write times are whole seconds.
  await new Promise((resolve) => setTimeout(resolve, 3_000));
  await s.fleet.editPolicy('reverted', [{ level: 'RequestResponse' }]);
  await eventually(async () => expect(await s.hash('survivor')).not.toBe(METADATA));
  await s.fleet.editPolicy('reverted', METADATA_RULES);
  await s.waitForHash('survivor', METADATA);
  await eventually(async () => expect(await readResult('survivor')).toMatchObject({ result: 'enforced' }));
});
