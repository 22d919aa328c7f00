import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fillCache } from '../control-plane/cache.ts';
import { go, goBuild, QUICK_BUILD_FLAGS } from '../control-plane/go.ts';

/** Each program has its own module in the folder `oldest`, because the two need different versions of Helm's library. */
const PACKAGES = { helm: 'helm.sh/helm/v3/cmd/helm', 'helm-controller': 'github.com/fluxcd/helm-controller' };

const findModule = (name: keyof typeof PACKAGES): string => join(import.meta.dirname, 'oldest', name);

/** The long test `versions` sets this variable, so that the tests run the oldest Helm 3 and Flux that docs/install.md allows. */
export const usesOldestTools = (): boolean => process.env.AUDIT_POLICY_TEST_OLDEST === '1';

/** Returns the path of a program's oldest supported version, which Go compiles once. */
export async function ensureOldest(
  name: keyof typeof PACKAGES,
  log: (line: string) => void,
): Promise<string> {
  const module = findModule(name);
  const hash = createHash('sha256').update(await readFile(join(module, 'go.sum')));
  const folder = await fillCache(
    join('bin', `oldest-${name}-${process.platform}-${process.arch}-${hash.digest('hex').slice(0, 12)}`),
    (target) => goBuild({ packages: [PACKAGES[name]], module, target, flags: QUICK_BUILD_FLAGS, log }),
  );
  return join(folder, name);
}

/** Returns the path of the HelmRelease CRD that belongs to the oldest helm-controller. */
export async function findOldestCrd(): Promise<string> {
  const args = ['list', '-f', '{{.Dir}}', PACKAGES['helm-controller']];
  const folder = await go(args, { cwd: findModule('helm-controller') });
  return join(folder.trim(), 'config/crd/bases/helm.toolkit.fluxcd.io_helmreleases.yaml');
}
