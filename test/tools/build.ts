import { createHash } from 'node:crypto';
import { cp, readFile, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fillCache } from '../control-plane/cache.ts';
import { goBuild, QUICK_BUILD_FLAGS } from '../control-plane/go.ts';
import { ensureOldest, usesOldestTools } from './oldest.ts';

const MODULE = join(import.meta.dirname, 'go');
const PACKAGES = {
  'flux-health': './flux-health',
  helm: 'helm.sh/helm/v4/cmd/helm',
  helm3: 'helm.sh/helm/v3/cmd/helm',
  'helm-controller': 'github.com/fluxcd/helm-controller',
  kubectl: './kubectl',
};

/** Paths of the executables that go/go.mod pins. */
export interface Tools {
  fluxHealth: string;
  helm: string;
  helm3: string;
  helmController: string;
  kubectl: string;
}

/**
 * Returns the tools, which Go compiles once. They are cached outside the repository, under a key derived from the platform and sources.
 * Rejects with GoMissingError if Go is needed but not installed.
 */
export async function ensureTools(log: (line: string) => void = toStderr): Promise<Tools> {
  const hash = createHash('sha256');
  for (const file of ['go.mod', 'go.sum', 'flux-health/main.go', 'kubectl/main.go'])
    hash.update(await readFile(join(MODULE, file)));
  const key = `tools-${process.platform}-${process.arch}-${hash.digest('hex').slice(0, 12)}`;
  const target = await fillCache(
    join('bin', key),
    async (dir) => {
      const module = join(dir, 'module');
      await cp(MODULE, module, { recursive: true });
      log(`compiling ${Object.keys(PACKAGES).join(', ')}, once: up to 4 minutes on two idle cores`);
      // Go calls both versions of Helm "helm", so it cannot write them to one folder.
      const output = join(module, 'bin');
      for (const [name, path] of Object.entries(PACKAGES)) {
        await goBuild({ packages: [path], module, target: output, flags: QUICK_BUILD_FLAGS, log });
        await rename(join(output, basename(path)), join(dir, name));
      }
      await rm(module, { recursive: true });
    },
    () => log('waiting for another process that compiles helm, helm-controller and kubectl'),
  );
  return {
    fluxHealth: join(target, 'flux-health'),
    helm: join(target, 'helm'),
    helm3: join(target, 'helm3'),
    helmController: join(target, 'helm-controller'),
    kubectl: join(target, 'kubectl'),
    ...(usesOldestTools() && {
      helm3: await ensureOldest('helm', log),
      helmController: await ensureOldest('helm-controller', log),
    }),
  };
}

function toStderr(line: string): void {
  process.stderr.write(`${line}\n`);
}
