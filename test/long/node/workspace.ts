import assert from 'node:assert/strict';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { execute, UNSHARE } from './processes.ts';
import { findProgram, KUBERNETES_PROGRAMS } from './requirements.ts';

export const OPERATOR_REPOSITORY = 'registry.example.com/audit-policy-operator';

/** A temporary folder with everything that the nodes need. A node cannot see all folders of the host, so the files are copies. */
export interface Workspace {
  dir: string;
  kubernetesVersion: string;
  pauseImage: string;
}

/** Copies the programs, charts and examples into `dir`, and builds the images. */
export async function prepareWorkspace(dir: string, helm: string, etcd: string): Promise<Workspace> {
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

  const { version } = JSON.parse(await readFile(join(REPO_ROOT, 'package.json'), 'utf8')) as {
    version: string;
  };
  const script = join(import.meta.dirname, 'build-images.sh');
  await execute([...UNSHARE, script, dir, `${OPERATOR_REPOSITORY}:${version}`, ...images]);
  return { dir, kubernetesVersion, pauseImage };
}
