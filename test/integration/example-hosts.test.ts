import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';
import { readScript } from '../long/node/readme.ts';
import { ADMIN_USER } from '../control-plane/credentials.ts';
import { hasSpinningBatchTimer } from '../support/batch-timer.ts';
import { expectAsExplained } from '../support/expect-explained.ts';
import { followQuickStart, simulateSsh } from '../support/follow-quick-start.ts';
import { type Mount, type Node, type NodeLayout, startNode } from '../support/node-layout.ts';
import { ensureTools } from '../tools/build.ts';

/** A mount of a pod's host path. */
interface HostPath extends Mount {
  type: string;
}

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'host-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

describe('RKE2', () => {
  const EXAMPLE = 'examples/hosts/rke2';
  const LOG = '/var/log/rke2/audit/audit.log';

  test('kube-apiserver starts with the example files, and writes its log to the documented path', async () => {
    const files = await install(EXAMPLE);
    const config = parse(files['/etc/rancher/rke2/config.yaml.d/audit.yaml'] ?? '') as {
      'kube-apiserver-arg+': string[];
      'kube-apiserver-extra-mount+': string[];
    };
    const flags = config['kube-apiserver-arg+'].map((arg) => `--${arg}`);
    const mounts = [
      // RKE2 mounts every file that a flag references.
      ...Object.keys(files)
        .filter((path) => flags.includes(`--audit-policy-file=${path}`))
        .map((path) => ({ host: path, container: path, readOnly: true })),
      ...config['kube-apiserver-extra-mount+'].map((mount) => {
        const [host = '', container = ''] = mount.split(':');
        return { host, container };
      }),
    ];
    // Since April 2023 (1.24.13, 1.25.9, 1.26.4), RKE2 mounts this folder itself, and the API server rejects a duplicate mount.
    expect(mounts.map(({ container }) => container)).not.toContain(dirname(LOG));
    await expectAuditLog(LOG, { flags, files, mounts }, `${EXAMPLE}/policy-1.yaml`);
  });
});

describe('k3s', () => {
  const EXAMPLE = 'examples/hosts/k3s';

  test('kube-apiserver starts with the example files, and writes its log to the documented path', async () => {
    const files = await install(EXAMPLE);
    const config = parse(files['/etc/rancher/k3s/config.yaml.d/audit.yaml'] ?? '') as {
      'kube-apiserver-arg+': string[];
    };
    const flags = config['kube-apiserver-arg+'].map((arg) => `--${arg}`);
    await expectAuditLog('/var/log/k3s/audit/audit.log', { flags, files }, `${EXAMPLE}/policy-1.yaml`);
  });
});

describe('k0s', () => {
  const EXAMPLE = 'examples/hosts/k0s';

  test('kube-apiserver starts with the example k0s configuration, and writes its log to the documented path', async () => {
    const files = await install(EXAMPLE, 'kube-apiserver');
    const config = parse(await readFile(`${EXAMPLE}/k0s.yaml`, 'utf8')) as {
      spec: { api: { extraArgs: Record<string, string> } };
    };
    const { extraArgs } = config.spec.api;
    const log = extraArgs['audit-log-path'] ?? '';
    expect((await stat(join(root, dirname(log)))).isDirectory()).toBe(true);
    const flags = Object.entries(extraArgs).map(([name, value]) => `--${name}=${value}`);
    await expectAuditLog('/var/log/k0s-audit/audit.log', { flags, files }, `${EXAMPLE}/policy-1.yaml`);
  });
});

describe('kubeadm', () => {
  const EXAMPLE = 'examples/hosts/kubeadm';

  test('kube-apiserver starts with the patch for an existing cluster, and writes its log', async () => {
    const files = await install(EXAMPLE);
    const { flags, mounts } = await readPatch(`${EXAMPLE}/kube-apiserver.patch.yaml`);
    for (const { host } of mounts) expect((await stat(join(root, host))).isDirectory()).toBe(true);
    const log = '/var/log/kubernetes/audit/audit.log';
    await expectAuditLog(log, { flags, files, mounts }, `${EXAMPLE}/policy-1.yaml`);
  });

  test('the configuration for a new cluster has the same flags and mounts as the patch', async () => {
    const configuration = await readConfiguration(`${EXAMPLE}/cluster-configuration.yaml`);
    expect(configuration).toEqual(await readPatch(`${EXAMPLE}/kube-apiserver.patch.yaml`));
  });

  describe('the commands for an existing cluster', () => {
    const MANIFEST = 'etc/kubernetes/manifests/kube-apiserver.yaml';

    /** Pastes the commands into a shell, which continues after an error. Returns the manifest before and after. */
    async function patchManifest(flags: string[], name: string, path: string): Promise<string[]> {
      const container = { command: ['kube-apiserver', ...flags], volumeMounts: [{ name, mountPath: path }] };
      const spec = { containers: [container], volumes: [{ name, hostPath: { path } }] };
      const before = stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'kube-apiserver' }, spec });
      await mkdir(dirname(join(root, MANIFEST)), { recursive: true });
      await writeFile(join(root, MANIFEST), before);
      const script = readScript('Copy the manifest', 'Patch the manifest').replaceAll(
        ' /etc/',
        ` ${root}/etc/`,
      );
      const env = { HOME: root, PATH: `${dirname((await ensureTools()).kubectl)}:${process.env.PATH ?? ''}` };
      await promisify(execFile)('sh', ['-c', `${script}\ntrue`], { cwd: EXAMPLE, env });
      return [before, await readFile(join(root, MANIFEST), 'utf8')];
    }

    test.each([
      ['no audit settings', [], 'k8s-certs', '/etc/kubernetes/pki'],
      [
        'only an audit webhook',
        ['--audit-webhook-config-file=/etc/falco/config'],
        'audit-webhook',
        '/etc/falco',
      ],
    ])('the documented commands patch a manifest with %s', async (_, flags, name, path) => {
      const [, after] = await patchManifest(flags, name, path);
      expect(after).toContain('--audit-policy-file=/etc/kubernetes/audit/policy-1.yaml');
    });

    test.each([
      ['a policy', ['--audit-policy-file=/etc/policies/all.yaml'], 'policies', '/etc/policies'],
      ['a volume with the same name', [], 'audit-log', '/var/log/apiserver'],
      ['a mount of the policy folder', [], 'audit', '/etc/kubernetes/audit'],
      ['a mount of the log folder', [], 'logs', '/var/log/kubernetes/audit/'],
    ])(
      'the documented commands do not change a manifest that already has %s',
      async (_, flags, name, path) => {
        const [before, after] = await patchManifest(flags, name, path);
        expect(after).toBe(before);
      },
    );
  });
});

describe('hasSpinningBatchTimer', () => {
  const LOG = ['--audit-log-path=-', '--audit-log-mode=batch'];
  const WEBHOOK = ['--audit-webhook-config-file=/webhook.yaml'];

  test.each([
    [true, [...LOG, '--audit-log-batch-max-size=5']],
    [true, [...LOG, '--audit-log-batch-max-size=5', '--audit-log-batch-max-wait=-1s']],
    [true, [...WEBHOOK, '--audit-webhook-batch-max-wait=0s']],
    [false, [...LOG, '--audit-log-batch-max-size=5', '--audit-log-batch-max-wait=1s']],
    [false, [...LOG, '--audit-log-batch-max-size=5', '--audit-log-mode=blocking']],
    [false, LOG],
    [false, [...WEBHOOK, '--audit-webhook-batch-max-size=5']],
    [false, ['--audit-webhook-batch-max-wait=0s']],
  ])('hasSpinningBatchTimer returns %s for %j', (isSpinning, flags) => {
    expect(hasSpinningBatchTimer(flags)).toBe(isSpinning);
  });
});

/**
 * Runs the README's first `install` commands under the temporary root, and returns the files by host path.
 * @param owner the user that every command must set as owner, because kube-apiserver does not run as root
 */
async function install(example: string, owner?: string): Promise<Record<string, string>> {
  const readme = await readFile(join(example, 'README.md'), 'utf8');
  const [, firstSteps = ''] = /```console\n(.*?)```/s.exec(readme) ?? [];
  for (const [, command = ''] of firstSteps.matchAll(/^# (install .*)$/gm)) {
    expect(/ -o (\S+)/.exec(command)?.[1]).toBe(owner);
    // The user does not exist on this machine.
    const words = command.replace(/ -o \S+/, '').split(' ');
    const [program = '', ...args] = words.map((word) => word.replace(/^\//, `${root}/`));
    await promisify(execFile)(program, args, { cwd: resolve(example) });
  }
  const entries = await readdir(root, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  return Object.fromEntries(
    await Promise.all(paths.map(async (path) => [path.slice(root.length), await readFile(path, 'utf8')])),
  ) as Record<string, string>;
}

/** Starts kube-apiserver, expects events in the log at this path of the host, and follows the quick start. The flags must not keep a core busy. */
async function expectAuditLog(log: string, layout: NodeLayout, policy: string): Promise<void> {
  expect(hasSpinningBatchTimer(layout.flags)).toBe(false);
  const node = await startNode(layout);
  try {
    await followSingleCluster(node, dirname(policy), log);
    await expectAsExplained(node, await readFile(policy, 'utf8'));
    expect((await stat(node.hostFile(log))).size).toBeGreaterThan(0);
  } finally {
    await node.stop();
  }
}

/** Follows the quick start for a single cluster, on a node that has the example installed. */
async function followSingleCluster(node: Node, example: string, log: string): Promise<void> {
  const page = 'docs/quick-start/single-cluster.md';
  const row = (await readFile(page, 'utf8'))
    .split('\n')
    .find((line) => line.includes(`/${example}/README.md`));
  expect(row).toContain(`\`${log}\``);
  const request = await followQuickStart({
    page,
    kubeconfig: node.controlPlane.kubeconfig,
    placeholders: { LOG: log },
    notRun: [
      {
        command: 'scp -r ~/.local/lib/node_modules/audit-policy-operator/examples/hosts ',
        reason: 'there is no SSH server, and package.test.ts checks that the package has this folder',
      },
      simulateSsh(log, (path) => node.hostFile(path)),
    ],
  });
  expect(request).toContain(ADMIN_USER);
}

/** Reads the JSON patch of the static pod's manifest. */
async function readPatch(path: string): Promise<{ flags: string[]; mounts: HostPath[] }> {
  const patch = parse(await readFile(path, 'utf8')) as { op: string; path: string; value: unknown }[];
  expect(patch.every(({ op }) => op === 'add')).toBe(true);
  const listAdded = (list: string): unknown[] =>
    patch.filter(({ path }) => path === `${list}/-`).map(({ value }) => value);
  const volumes = listAdded('/spec/volumes') as { name: string; hostPath: { path: string; type: string } }[];
  const volumeMounts = listAdded('/spec/containers/0/volumeMounts') as {
    name: string;
    mountPath: string;
    readOnly?: boolean;
  }[];
  return {
    flags: listAdded('/spec/containers/0/command') as string[],
    mounts: volumes.map(({ name, hostPath }) => {
      const mount = volumeMounts.find((mount) => mount.name === name);
      if (mount === undefined) throw new Error(`volume ${name} is not mounted`);
      return hostPathMount(hostPath.path, mount.mountPath, hostPath.type, mount.readOnly);
    }),
  };
}

/** Reads kubeadm's ClusterConfiguration as kubeadm turns it into the manifest. */
async function readConfiguration(path: string): Promise<{ flags: string[]; mounts: HostPath[] }> {
  const { apiServer } = parse(await readFile(path, 'utf8')) as {
    apiServer: {
      extraArgs: { name: string; value: string }[];
      extraVolumes: { hostPath: string; mountPath: string; pathType: string; readOnly?: boolean }[];
    };
  };
  return {
    flags: apiServer.extraArgs.map(({ name, value }) => `--${name}=${value}`),
    mounts: apiServer.extraVolumes.map(({ hostPath, mountPath, pathType, readOnly }) =>
      hostPathMount(hostPath, mountPath, pathType, readOnly),
    ),
  };
}

function hostPathMount(host: string, container: string, type: string, readOnly = false): HostPath {
  return { host, container, type, readOnly };
}
