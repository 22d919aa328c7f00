import assert from 'node:assert/strict';
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureBinaries } from '../../control-plane/build.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { ensureTools } from '../../tools/build.ts';
import { execute, interruption, UNSHARE } from './processes.ts';
import { findProgram, KUBERNETES_PROGRAMS } from './requirements.ts';

export const OPERATOR_REPOSITORY = 'registry.example.com/audit-policy-operator';

/** A temporary folder with everything that the nodes need. A node cannot see all folders of the host, so the files are copies. */
export interface Workspace {
  dir: string;
  kubernetesVersion: string;
  pauseImage: string;
}

/** Runs a test in a new workspace, and sets the exit status. Removes the workspace even after a failure or Ctrl+C. */
export async function runInWorkspace(test: (workspace: Workspace) => Promise<void>): Promise<void> {
  const { etcd } = await ensureBinaries();
  const { helm } = await ensureTools();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
  // TMPDIR is ignored, because a node replaces /var and /run with its own folders.
  const dir = await mkdtemp('/tmp/audit-policy-node-');
  try {
    console.log('build the images');
    await test(await prepareWorkspace(dir, helm, etcd));
  } catch (error) {
    console.error(interruption.signal.aborted ? 'Interrupted.' : error);
    process.exitCode = 1;
  } finally {
    await rm(dir, { recursive: true, maxRetries: 10 });
  }
}

/** Copies the programs, charts and examples into `dir`, and builds the images of Kubernetes. */
async function prepareWorkspace(dir: string, helm: string, etcd: string): Promise<Workspace> {
  const kubernetes = KUBERNETES_PROGRAMS.map((name) => [name, findProgram(name)!] as const);
  for (const [name, path] of [...kubernetes, ...Object.entries({ etcd, helm, node: process.execPath })])
    await cp(path, join(dir, 'bin', name), { dereference: true });
  for (const folder of ['charts', 'examples'])
    await cp(join(REPO_ROOT, folder), join(dir, folder), { recursive: true, dereference: true });

  const kubernetesVersion = (await execute(['kubeadm', 'version', '--output=short'])).trim();
  const list = ['kubeadm', 'config', 'images', 'list', `--kubernetes-version=${kubernetesVersion}`];
  const images = (await execute(list)).split('\n').filter((image) => /\/(?:kube-|etcd|pause)/.test(image));
  const pauseImage = images.find((image) => image.includes('/pause:'));
  assert.ok(pauseImage, 'kubeadm lists no pause image');

  await buildImages('kubernetes', dir, ...images);
  return { dir, kubernetesVersion, pauseImage };
}

export async function buildOperatorImage({ dir }: Workspace): Promise<void> {
  const { version } = JSON.parse(await readFile(join(REPO_ROOT, 'package.json'), 'utf8')) as {
    version: string;
  };
  await buildImages('operator', dir, `${OPERATOR_REPOSITORY}:${version}`);
}

export async function buildImages(script: string, dir: string, ...args: string[]): Promise<void> {
  await execute([...UNSHARE, join(import.meta.dirname, 'images', `${script}.sh`), dir, ...args]);
}
