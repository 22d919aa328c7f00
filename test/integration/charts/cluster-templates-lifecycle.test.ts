import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { type KubeObject, sharedKubeconfig } from '../../support/api.ts';
import { hasSpinningBatchTimer } from '../../support/batch-timer.ts';
import { type Manifest, findOnly } from '../../support/chart.ts';
import { type ChartBench, readDocumentedSettings, startChartBench } from '../../support/cluster-chart.ts';
import { buildNodeLayout, createWebhookSecret } from '../../support/cluster-node.ts';
import { type EventReceiver, startEventReceiver } from '../../support/event-receiver.ts';
import { expectAsExplained } from '../../support/expect-explained.ts';
import { dig } from '../../support/json.ts';
import { type NodeLayout, startNode } from '../../support/node-layout.ts';
import { readDocuments } from '../../support/read-documents.ts';

/** The values of a cluster, and the objects that a released chart rendered from them. */
interface Recording {
  chart: string;
  name: string;
  policy?: string;
  values: object;
  objects: Manifest[];
}

const readRecordings = async (release: string) =>
  (await readDocuments(
    join(REPO_ROOT, `test/fixtures/cluster-templates/${release}.yaml`),
  )) as unknown as Recording[];

const RECORDINGS = (await Promise.all(['0.2.0', '0.3.0', '0.4.0', '0.5.0'].map(readRecordings))).flat();
const SPINNING = 'k0s-spinning-0-3-0';
const DOCUMENTED = readDocumentedSettings();
const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - level: Metadata\n';
const INFRASTRUCTURE = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta2', kind: 'Infra', name: 'i' };
const REQUIRED = { infrastructureRef: INFRASTRUCTURE, machineTemplateRef: INFRASTRUCTURE };

let bench: ChartBench;
let receiver: EventReceiver;
beforeAll(async () => {
  bench = await startChartBench(sharedKubeconfig());
  receiver = await startEventReceiver();
  await createWebhookSecret(bench.api, bench.namespace, DOCUMENTED.webhook, receiver.url);
});
afterAll(async () => {
  bench.stop();
  await receiver.close();
});

const render = (chart: string, name: string, values: object = {}): Promise<Manifest[]> => {
  const version = chart === 'rke2' ? 'v1.36.3+rke2r1' : 'v1.36.3';
  return bench.render(join(REPO_ROOT, 'charts/cluster-templates', chart), name, {
    ...REQUIRED,
    version,
    ...values,
  });
};

/** Installs or upgrades a cluster, and returns its control plane. */
async function deploy(chart: string, name: string, values: object = {}): Promise<KubeObject> {
  const objects = await bench.apply(await render(chart, name, values));
  const controlPlane = objects.find(({ kind }) => kind.endsWith('ControlPlane'));
  if (controlPlane === undefined) throw new Error(`${chart} has rendered no control plane`);
  return controlPlane;
}

const withPolicy = async (name: string, policy = POLICY, settings: object = {}) => ({
  audit: { ...settings, policyRef: await bench.deliver(name, policy) },
});
const own = (spec: object) => ({ controlPlane: { spec } });

/** Installs a cluster with audit settings, and returns the files and flags of its API servers. */
async function deployNode(chart: string, name: string, settings: object): Promise<NodeLayout> {
  return buildNodeLayout(bench.api, await deploy(chart, name, await withPolicy(name, POLICY, settings)));
}

describe('an upgrade from a released chart', () => {
  // The API server increments the generation on every spec change.
  test.each(RECORDINGS.filter(({ name }) => name !== 'k0s-none' && name !== SPINNING))(
    'a chart upgrade leaves every spec of $name unchanged',
    async ({ chart, name, policy, values, objects }) => {
      if (policy !== undefined) await bench.deliver(name, policy);
      const before = await bench.apply(objects);
      const after = await bench.apply(await render(chart, name, values));
      const state = ({ kind, spec, metadata }: KubeObject) => ({
        kind,
        spec,
        generation: metadata.generation,
      });
      expect(after.map(state)).toEqual(before.map(state));
    },
  );

  test.each([
    ['rke2-settings-0-3-0', 'audit-policy-file=/etc/rancher/rke2/audit/'],
    ['rke2-settings-0-4-0', 'audit-webhook-config-file=/etc/rancher/rke2/audit/'],
    ['rke2-cis-0-4-0', '"audit-log-maxage=30","audit-log-maxbackup=10","audit-log-maxsize=100"'],
    ['kubeadm-unlimited-0-4-0', '{"name":"audit-log-maxage","value":"0"}'],
    ['k0smotron-settings-0-4-0', '"audit-webhook-batch-max-wait":"1s"'],
  ])('%s gets %s with its next policy, and a revert restores its spec', async (name, text) => {
    const { chart, objects, values } = RECORDINGS.find((recording) => recording.name === name)!;
    const upgrade = async (policy: string) => {
      const audit = await withPolicy(name, policy, dig(values, 'audit') as object);
      return (await deploy(chart, name, { ...values, ...audit })).spec;
    };
    const [, before] = await bench.apply(objects);
    const edited = await upgrade(`${POLICY}  - level: None\n`);
    expect(JSON.stringify(edited)).toContain(text);
    expect(await upgrade(`${POLICY}  - level: None\n`)).toEqual(edited);
    expect(await upgrade(POLICY)).toEqual(before?.spec);
    expect(await upgrade(POLICY)).toEqual(before?.spec);
  });

  test('a chart upgrade repairs a k0s cluster that could not create Machines because it had no policy', async () => {
    const { objects = [], values } = RECORDINGS.find(({ name }) => name === 'k0s-none') ?? {};
    const api = ['spec', 'k0sConfigSpec', 'k0s', 'spec', 'api'];
    expect(dig((await bench.apply(objects))[1], ...api)).toBeNull();
    expect(dig(await deploy('k0s', 'k0s-none', values), ...api)).toEqual({ port: 6443 });
  });

  test('a chart upgrade fixes a busy-looping audit batch timer, and renames the policy file because k0smotron does not detect flag changes', async () => {
    const { objects = [], values } = RECORDINGS.find(({ name }) => name === SPINNING) ?? {};
    await bench.deliver(SPINNING, POLICY);
    const [, released] = await bench.apply(objects);
    if (released === undefined) throw new Error(`the recording ${SPINNING} has no control plane`);
    const before = await buildNodeLayout(bench.api, released);
    const upgraded = await deploy('k0s', SPINNING, values);
    const after = await buildNodeLayout(bench.api, upgraded);
    expect([before, after].map(({ flags }) => hasSpinningBatchTimer(flags))).toEqual([true, false]);
    expect(Object.keys(after.files)).not.toEqual(Object.keys(before.files));

    const explicit = await withPolicy(SPINNING, POLICY, {
      logMode: 'batch',
      logBatch: { maxSize: 5, maxWait: '1s' },
    });
    expect((await deploy('k0s', SPINNING, { ...values, ...explicit })).spec).toEqual(upgraded.spec);
  });
});

test.each<[string, string, string, object]>([
  ['kubeadm', 'log', 'no wait', { logMode: 'batch', logBatch: { maxSize: 2 } }],
  ['rke2', 'log', 'a wait of 0', { logMode: 'batch', logBatch: { maxSize: 5, maxWait: '0m0s' } }],
  ['k0smotron', 'webhook', 'a wait of 0', { webhook: { ...DOCUMENTED.webhook, batch: { maxWait: '0s' } } }],
])('the %s chart sets a batch wait time for a %s with %s', async (chart, backend, _, settings) => {
  const { flags } = await deployNode(chart, `${chart}-wait`, settings);
  expect(flags).toContain(`--audit-${backend}-batch-max-wait=1s`);
  expect(hasSpinningBatchTimer(flags)).toBe(false);
});

test.each([
  [{}, ['--audit-webhook-batch-max-wait=1s']],
  [{ batch: { maxWait: '5s' } }, ['--audit-webhook-batch-max-wait=5s']],
  [{ mode: 'blocking-strict' }, []],
])('a new hosted control plane with the webhook settings %j gets %j', async (settings, expected) => {
  const webhook = { ...DOCUMENTED.webhook, ...settings };
  const { flags } = await deployNode('k0smotron', 'hosted-wait', { webhook });
  expect(flags.filter((flag) => flag.includes('max-wait'))).toEqual(expected);
});

test('the retention in the values takes precedence over that of the CIS profile', async () => {
  const audit = await withPolicy('cis', POLICY, {
    logPath: '/logs/audit.log',
    logMaxAge: 365,
    logMaxBackup: 0,
  });
  const { spec } = await deploy('rke2', 'cis', { ...audit, ...own({ agentConfig: { cisProfile: 'cis' } }) });
  expect(JSON.stringify(spec)).toContain(
    '"audit-log-maxage=365","audit-log-maxbackup=0","audit-log-maxsize=100"',
  );
});

test('kube-apiserver starts with the documented settings, and writes events to the file and the webhook', async () => {
  const layout = await deployNode('kubeadm', 'kubeadm-documented', DOCUMENTED);
  // The other Machine-based charts render the same flags and files, so one API server covers all three.
  for (const chart of ['k0s', 'rke2']) {
    const { flags, files } = await deployNode(chart, `${chart}-documented`, DOCUMENTED);
    const folder = chart === 'rke2' ? '/etc/rancher/rke2/' : '/etc/kubernetes/';
    const expected = JSON.stringify([layout.flags.toSorted(), layout.files]);
    expect([flags.toSorted(), files]).toEqual(JSON.parse(expected.replaceAll('/etc/kubernetes/', folder)));
  }
  expect(hasSpinningBatchTimer(layout.flags)).toBe(false);
  const node = await startNode(layout);
  try {
    await expectAsExplained(node, POLICY);
    expect(receiver.events()).not.toEqual([]);
  } finally {
    await node.stop();
  }
});

describe.each([
  { chart: 'k0s', opener: '{%', spec: (file: object) => ({ k0sConfigSpec: { files: [file] } }) },
  { chart: 'kubeadm', opener: '{{', spec: (file: object) => ({ kubeadmConfigSpec: { files: [file] } }) },
  { chart: 'rke2', opener: '{#', spec: (file: object) => ({ files: [file] }) },
])('Jinja in the $chart chart', ({ chart, opener, spec }) => {
  const name = `${chart}-jinja`;

  test('Jinja syntax in the policy is rejected', async () => {
    const values = await withPolicy(name, `${POLICY}    users: ['team${opener}1']\n`);
    await expect(render(chart, name, values)).rejects.toThrow(
      `contains "${opener}", which cloud-init would evaluate`,
    );
  });

  test.each([
    ['\\u2028', '\u2028'],
    ['\\r', '\r'],
  ])('the line break %s in the policy is rejected', async (escaped, character) => {
    const values = await withPolicy(name, `${POLICY}    users: ['a${character}b']\n`);
    await expect(render(chart, name, values)).rejects.toThrow(`contains the character "${escaped}"`);
  });

  test('Jinja syntax in controlPlane.spec is passed through, alongside a JSON policy', async () => {
    const content = '{{ ds.meta_data.local_hostname }}';
    const policy =
      '{"apiVersion":"audit.k8s.io/v1","kind":"Policy","rules":[{"level":"None"}],"metadata":{}}';
    const values = { ...own(spec({ path: '/etc/name', content })), ...(await withPolicy(name, policy)) };
    const { files } = await buildNodeLayout(bench.api, await deploy(chart, name, values));
    expect(Object.values(files)).toEqual([policy, content]);
  });
});

describe.each(['k0s', 'rke2'])('the policy file of the %s chart', (chart) => {
  const EDITED = POLICY.replace('Metadata', 'Request');

  /** Deploys a policy, then edits only the ConfigMap. Returns the policy that a new Machine would get. */
  async function readAfterUnappliedEdit(
    name: string,
    values: object = {},
    policy = POLICY,
  ): Promise<unknown> {
    const controlPlane = await deploy(chart, name, { ...values, ...(await withPolicy(name, policy)) });
    await bench.deliver(name, EDITED);
    return Object.values((await buildNodeLayout(bench.api, controlPlane)).files)[0];
  }

  test('the policy file does not change until Helm applies the edited ConfigMap', async () => {
    expect(await readAfterUnappliedEdit(`${chart}-inline`)).toBe(POLICY);
  });

  test('an existing cluster keeps referencing the ConfigMap until the policy changes', async () => {
    const name = `${chart}-next`;
    const next = `${POLICY}  - level: None\n`;
    await readAfterUnappliedEdit(name, { inlinePolicy: false });
    expect(await readAfterUnappliedEdit(name)).toBe(EDITED);
    expect(await readAfterUnappliedEdit(name, {}, next)).toBe(next);
  });

  test('reverting the change restores the ConfigMap reference, so the old Machines are up to date again', async () => {
    const name = `${chart}-reverted`;
    const before = await deploy(chart, name, { inlinePolicy: false, ...(await withPolicy(name)) });
    for (const policy of [EDITED, `${EDITED}  - level: None\n`])
      await deploy(chart, name, await withPolicy(name, policy));
    expect((await deploy(chart, name, await withPolicy(name))).spec).toEqual(before.spec);
  });

  test('inlinePolicy inlines the policy immediately, and it stays inline after the value is removed', async () => {
    const name = `${chart}-now`;
    expect(await readAfterUnappliedEdit(name, { inlinePolicy: false })).toBe(EDITED);
    expect(await readAfterUnappliedEdit(name, { inlinePolicy: true })).toBe(POLICY);
    expect(await readAfterUnappliedEdit(name)).toBe(POLICY);
  });

  test('a policy of up to 128 KiB of JSON is inlined, and a larger policy is referenced', async () => {
    const largest = '#'.repeat(128 * 1024 - '""'.length);
    expect(await readAfterUnappliedEdit(`${chart}-large`, {}, largest)).toBe(largest);
    expect(await readAfterUnappliedEdit(`${chart}-large`, {}, `${largest}#`)).toBe(EDITED);
  });
});

const FILE = { path: '/etc/motd', content: 'hello' };
const K0S_FLAGS = { spec: { api: { extraArgs: { profiling: 'false' } } } };

describe.each([
  {
    chart: 'k0s',
    spec: { k0sConfigSpec: { files: [FILE], postK0sCommands: ['date'], k0s: K0S_FLAGS } },
    kept: ['/etc/motd', '"date"', 'profiling'],
  },
  {
    chart: 'k0smotron',
    spec: { mounts: [{ path: '/etc/oidc', secret: { secretName: 'oidc' } }], k0sConfig: K0S_FLAGS },
    kept: ['/etc/oidc', 'profiling'],
  },
  {
    chart: 'kubeadm',
    spec: {
      kubeadmConfigSpec: {
        files: [FILE],
        clusterConfiguration: {
          apiServer: {
            extraArgs: [{ name: 'profiling', value: 'false' }],
            extraVolumes: [{ name: 'oidc', hostPath: '/etc/oidc', mountPath: '/etc/oidc' }],
          },
        },
      },
    },
    kept: ['/etc/motd', '/etc/oidc', 'profiling'],
  },
  {
    chart: 'rke2',
    spec: {
      files: [FILE],
      serverConfig: { cni: 'cilium', kubeAPIServer: { extraArgs: ['profiling=false'] } },
    },
    kept: ['/etc/motd', 'cilium', 'profiling'],
  },
])('$chart', ({ chart, spec, kept }) => {
  test("the user's files and flags are preserved when a policy is set and cleared", async () => {
    const name = `${chart}-own`;
    const first = await deploy(chart, name, own(spec));
    const audited = JSON.stringify(
      (await deploy(chart, name, { ...own(spec), ...(await withPolicy(name)) })).spec,
    );
    for (const text of [...kept, 'audit-policy-file']) expect(audited).toContain(text);
    expect(audited.match(/policy-[0-9a-f]{8}\.yaml/g)).toHaveLength(2);
    const cleared = await deploy(chart, name, own(spec));
    expect(cleared.spec).toMatchObject(first.spec ?? {});
    expect(JSON.stringify(cleared.spec)).not.toContain('audit');
  });

  test('clearing the policy removes every trace of it, and the next upgrade is a no-op', async () => {
    const name = `${chart}-cleared`;
    await deploy(chart, name, await withPolicy(name));
    const cleared = await deploy(chart, name);
    expect(JSON.stringify(cleared.spec)).not.toContain('audit');
    expect((await deploy(chart, name)).metadata.generation).toBe(cleared.metadata.generation);
  });
});

describe('kubeadm', () => {
  test("clearing the policy keeps clusterConfiguration, because the provider's webhook denies its removal", async () => {
    await deploy('kubeadm', 'webhook', await withPolicy('webhook'));
    expect(dig(await deploy('kubeadm', 'webhook'), 'spec', 'kubeadmConfigSpec')).toEqual({
      clusterConfiguration: { certificateValidityPeriodDays: 365 },
    });
  });

  test('the MachineHealthCheck gives control-plane Machines a node startup timeout', async () => {
    const machineHealthCheck = { enabled: true, nodeStartupTimeoutSeconds: 900 };
    const objects = await render('kubeadm', 'checked', { machineHealthCheck });
    const [stored] = await bench.apply([findOnly(objects, 'MachineHealthCheck')]);
    expect(stored?.spec).toEqual({
      clusterName: 'checked',
      selector: { matchLabels: { 'cluster.x-k8s.io/control-plane': '' } },
      checks: { nodeStartupTimeoutSeconds: 900 },
    });
  });

  test('a single-replica control plane does not get a MachineHealthCheck, because deleting a Machine can break etcd quorum', async () => {
    const objects = await render('kubeadm', 'single', { replicas: 1, machineHealthCheck: { enabled: true } });
    expect(objects.map(({ kind }) => kind)).toEqual(['Cluster', 'KubeadmControlPlane']);
  });

  test("rendering fails for a policy above the CRD's size limit, and the error states its size", async () => {
    const values = await withPolicy('large', '#'.repeat(10241));
    await expect(render('kubeadm', 'large', values)).rejects.toThrow(
      'the policy has 10241 characters, and a KubeadmControlPlane accepts at most 10240',
    );
  });

  test.each([
    ['quotes and braces', `${POLICY}    users: ["{ .Values }}", 'a: "b" # é']  \n\n`],
    ['10240 characters in more bytes', `${POLICY}#`.padEnd(10240, 'é')],
    ['a document separator and CRLF', `---\r\n${POLICY.replaceAll('\n', '\r\n')}`],
    ['text that Helm deletes from its output', `${POLICY}    users: [<no value>]\n`],
  ])('a policy with %s is preserved byte for byte', async (_, policy) => {
    const controlPlane = await deploy('kubeadm', 'bytes', await withPolicy('bytes', policy));
    expect(dig(controlPlane, 'spec', 'kubeadmConfigSpec', 'files', 0, 'content')).toBe(policy);
  });
});

describe('k0s', () => {
  const args = async (name: string, values?: object) =>
    dig(await deploy('k0s', name, values), 'spec', 'k0sConfigSpec', 'args');

  test('spec.api is a map even when no policy is set, because k0smotron does not create Machines otherwise', async () => {
    const api = async () => dig(await deploy('k0s', 'map'), 'spec', 'k0sConfigSpec', 'k0s', 'spec', 'api');
    const installed = await api();
    await deploy('k0s', 'map', await withPolicy('map'));
    expect([installed, await api()]).toEqual([{ port: 6443 }, { port: 6443 }]);
  });

  test('a new cluster runs a kubelet on its controllers, so that its Machines become Ready', async () => {
    expect(await args('worker')).toEqual(['--enable-worker']);
    const more = ['--enable-worker', '--no-taints'];
    expect(await args('worker', own({ k0sConfigSpec: { args: more } }))).toEqual(more);
  });

  test('an existing cluster runs a kubelet on its controllers only if enableWorker is set', async () => {
    expect(await args('isolated', { enableWorker: false })).toBeUndefined();
    expect(await args('isolated')).toBeUndefined();
    expect(await args('isolated', { enableWorker: true })).toEqual(['--enable-worker']);
  });
});

describe('k0smotron', () => {
  const externalAddress = 'edge-1.example.com';

  test('a new cluster gets a load balancer, and keeps it when it is given a DNS name', async () => {
    const service = { type: 'LoadBalancer' };
    expect((await deploy('k0smotron', 'balanced')).spec).toMatchObject({ service });
    const named = await deploy('k0smotron', 'balanced', own({ externalAddress }));
    expect(named.spec).toMatchObject({ service, externalAddress });
  });

  test('values can select another Service type, or an address without a load balancer', async () => {
    const service = { type: 'NodePort', apiPort: 30444 };
    expect((await deploy('k0smotron', 'port', own({ service }))).spec).toMatchObject({ service });
    const named = await deploy('k0smotron', 'named', own({ externalAddress }));
    expect(named.spec).toMatchObject({ service: { type: 'ClusterIP' }, externalAddress });
  });
});

describe('the policy folder of the k0smotron chart', () => {
  const edit = (index: number) => `${POLICY}    users: [<no value>, "{{ ${index} é"]\n`;
  const deployPolicy = async (name: string, policy: string) =>
    deploy('k0smotron', name, await withPolicy(name, policy));

  /** Returns the policy that a container reads if it has the mounts of one control plane and the flags of another. */
  async function readPolicy(mounts: KubeObject, flags: KubeObject): Promise<string | undefined> {
    const path = dig(flags, 'spec', 'k0sConfig', 'spec', 'api', 'extraArgs', 'audit-policy-file');
    return (await buildNodeLayout(bench.api, mounts)).files[String(path)];
  }

  test('an old pod has the newest policy, and its own for three more edits', async () => {
    const old = await deployPolicy('folder', POLICY);
    for (const index of [1, 2, 3, 4]) {
      expect(await readPolicy(old, old)).toBe(POLICY);
      expect(await readPolicy(old, await deployPolicy('folder', edit(index)))).toBe(edit(index));
    }
    expect(await readPolicy(old, old)).toBeUndefined();
  });

  test("an upgrade between the operator's two writes changes nothing", async () => {
    const values = await withPolicy('between');
    const before = await deploy('k0smotron', 'between', values);
    await bench.deliver('between', edit(1));
    expect((await deploy('k0smotron', 'between', values)).spec).toEqual(before.spec);
    expect(await readPolicy(before, before)).toBe(POLICY);
  });

  test('reverting the edit that switched to the folder gives the broken pod the good policy', async () => {
    const values = await withPolicy('switch');
    await bench.deliver('switch', '# Without its content, the chart mounts a single file.');
    const before = await deploy('k0smotron', 'switch', values);
    expect(before.spec?.mounts).toHaveLength(1);
    const broken = await deployPolicy('switch', edit(1));
    const reverted = await deployPolicy('switch', POLICY);
    expect(reverted.spec).toEqual(before.spec);
    expect(await readPolicy(broken, reverted)).toBe(POLICY);
  });

  test("a policy above 128 KiB is mounted from the operator's ConfigMap", async () => {
    const policy = '#'.repeat(128 * 1024 + 1);
    const controlPlane = await deployPolicy('folder-large', policy);
    expect(controlPlane.spec?.mounts).toHaveLength(1);
    expect(await readPolicy(controlPlane, controlPlane)).toBe(policy);
  });
});

describe('extra fields supplied by the user', () => {
  test('extra fields from the user are passed to the Cluster, and a name that looks like a number stays a string', async () => {
    const cluster = {
      metadata: { labels: { cni: 'calico' } },
      spec: { clusterNetwork: { pods: { cidrBlocks: ['192.168.0.0/16'] } } },
    };
    const [stored] = await bench.apply(await render('rke2', '123', { cluster }));
    expect(stored).toMatchObject(cluster);
    expect(dig(stored, 'spec', 'controlPlaneRef', 'name')).toBe('123');
  });

  test('a value from the user overrides a chart default even if it is 0, but null does not remove the default', async () => {
    const rolloutStrategy = { rollingUpdate: { maxSurge: 0 } };
    const values = { ...own({ rolloutStrategy, files: null }), ...(await withPolicy('surge')) };
    const { spec } = await deploy('rke2', 'surge', values);
    expect(spec?.rolloutStrategy).toEqual({ type: 'RollingUpdate', ...rolloutStrategy });
    expect(spec?.files).toHaveLength(1);
  });

  const apiServer = (extraArgs: object) => ({
    kubeadmConfigSpec: { clusterConfiguration: { apiServer: { extraArgs } } },
  });
  const TAKEN = 'the chart sets the flag audit-log-path';

  test.each<[string, string, object, string]>([
    ['an audit flag as a name', 'kubeadm', apiServer([{ name: 'audit-log-path', value: '/a' }]), TAKEN],
    [
      'an audit flag as a key',
      'k0smotron',
      { k0sConfig: { spec: { api: { extraArgs: { 'audit-log-path': '/a' } } } } },
      TAKEN,
    ],
    [
      'an audit flag with its value',
      'rke2',
      { serverConfig: { kubeAPIServer: { extraArgs: ['--audit-log-path=/a'] } } },
      TAKEN,
    ],
    [
      'flags in the v1beta1 format',
      'kubeadm',
      apiServer({ profiling: 'false' }),
      'apiServer.extraArgs: must be a list',
    ],
    ['a second replica count', 'k0s', { replicas: 5 }, 'the value replicas sets it'],
  ])('extra fields from the user are rejected if they contain %s', async (_, chart, spec, message) => {
    const values = { ...own(spec), ...(await withPolicy('refused')) };
    await expect(render(chart, 'refused', values)).rejects.toThrow(message);
  });
});
