import { createHash } from 'node:crypto';
import { globSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fillCache } from '../../control-plane/cache.ts';
import { startDaemon } from '../../control-plane/daemon.ts';
import { go, goBuild, QUICK_BUILD_FLAGS } from '../../control-plane/go.ts';
import { findFreePorts } from '../../control-plane/ports.ts';
import type { ControlPlane } from '../../control-plane/start.ts';
import type { Api } from '../../support/api.ts';
import { startHelmController } from '../../support/flux-controller.ts';
import { installCrdFiles } from '../../support/install-crds.ts';

const MODULE = join(import.meta.dirname, 'go');
const PACKAGES = ['github.com/fluxcd/source-controller', 'github.com/fluxcd/kustomize-controller'];

/** Returns the folder with the two controllers that go/go.mod pins. They are compiled once, and cached outside the repository. */
async function ensureControllers(): Promise<string> {
  const hash = createHash('sha256')
    .update(await readFile(join(MODULE, 'go.sum')))
    .digest('hex');
  return await fillCache(
    join('bin', `flux-${process.platform}-${process.arch}-${hash.slice(0, 12)}`),
    (target) =>
      goBuild({ packages: PACKAGES, module: MODULE, target, flags: QUICK_BUILD_FLAGS, log: console.error }),
  );
}

/** Compiles and downloads what `startFlux` needs, so that it can run without a network. */
export async function prepareFlux(): Promise<{ bin: string; crds: string[] }> {
  const bin = await ensureControllers();
  const crds = await go(['list', '-f', '{{.Dir}}/config/crd/bases/*.yaml', ...PACKAGES], { cwd: MODULE });
  return { bin, crds: globSync(crds.trim().split('\n')) };
}

/** Starts source-controller, kustomize-controller and helm-controller on loopback. Returns a function that stops them. */
export async function startFlux(controlPlane: ControlPlane, api: Api): Promise<() => Promise<unknown>> {
  const { dir, kubeconfig } = controlPlane;
  const { bin, crds } = await prepareFlux();
  await installCrdFiles(api, crds);
  const [port = 0] = await findFreePorts(1);
  const storage = join(dir, 'artifacts');
  await mkdir(storage);
  const env = { HOME: dir, TMPDIR: dir, KUBECONFIG: kubeconfig };
  const common = ['--metrics-addr=0', '--health-addr=0', '--requeue-dependency=1s'];
  const start = (name: string, ...args: string[]) =>
    startDaemon(name, join(bin, name), [...common, ...args], dir, env);
  const controllers = await Promise.all([
    start(
      'source-controller',
      `--storage-path=${storage}`,
      `--storage-addr=127.0.0.1:${port}`,
      `--storage-adv-addr=127.0.0.1:${port}`,
    ),
    start('kustomize-controller'),
    startHelmController(controlPlane),
  ]);
  return () => Promise.all(controllers.map((controller) => controller.stop()));
}
