import { existsSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { ensureBinaries } from '../../control-plane/build.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { SKIPPED_EXIT_STATUS } from '../checks.ts';
import type { Workspace } from '../node/workspace.ts';

const VARIABLE = 'AUDIT_POLICY_TEST_K0S';
const FILES = ['k0s', 'etcd', 'k0smotron', 'install.yaml'] as const;

/** Turns off the update checks, and the components that only workers need. */
export const K0S_FLAG = `--disable-components=${[
  ...['autopilot', 'update-prober'],
  ...[
    'control-api',
    'coredns',
    'csr-approver',
    'helm',
    'konnectivity-server',
    'kube-controller-manager',
    'kube-proxy',
  ],
  ...['kube-scheduler', 'metrics-server', 'network-provider', 'node-role', 'windows-node'],
].join()}`;

export function findReleaseFile(name: (typeof FILES)[number]): string {
  return resolve(process.env[VARIABLE] ?? '', name);
}

export function skipWithoutReleases(): void {
  const missing = FILES.filter((name) => !process.env[VARIABLE] || !existsSync(findReleaseFile(name)));
  if (missing.length === 0) return;
  console.log(
    `Skipped: set ${VARIABLE} to a folder that has ${missing.join(', ')}. See test/long/k0s/README.md.`,
  );
  process.exit(SKIPPED_EXIT_STATUS);
}

/** Adds the plugin and k0s to the workspace. A k0s binary that embeds no kube-apiserver or etcd uses those beside it. */
export async function installPrograms({ dir }: Workspace): Promise<void> {
  const { kubeApiserver } = await ensureBinaries();
  for (const [name, path] of Object.entries({
    k0s: findReleaseFile('k0s'),
    etcd: findReleaseFile('etcd'),
    'kube-apiserver': kubeApiserver,
  }))
    await cp(path, join(dir, 'k0s', name), { dereference: true });
  await cp(join(REPO_ROOT, 'dist/audit-policy-operator.mjs'), join(dir, 'plugin.mjs'));
  await writeFile(join(dir, 'bin/kubectl-audit_policy'), `#!/bin/sh\nexec node ${dir}/plugin.mjs "$@"\n`, {
    mode: 0o755,
  });
}
