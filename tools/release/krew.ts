import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { stringify } from 'yaml';

/** An archive of the program for one platform. */
export interface Archive {
  /** `audit-policy-operator-VERSION-OS-ARCH.tar.gz`, with Go's names for systems. */
  file: string;
  /** The checksum as 64 hex digits. */
  sha256: string;
}

/**
 * Returns the manifest with which krew installs `kubectl audit-policy`.
 * @param releases address of the repository's releases
 */
export function renderKrewManifest(version: string, releases: string, archives: readonly Archive[]): string {
  return stringify({
    apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
    kind: 'Plugin',
    metadata: { name: 'audit-policy' },
    spec: {
      version: `v${version}`,
      homepage: releases.replace(/\/releases$/, ''),
      shortDescription: 'Audit policies of a fleet of clusters',
      description:
        'Validates audit policies as kube-apiserver reads them, shows what a fleet of clusters audits, and\n' +
        'what audit-policy-operator would change before it does.\n',
      platforms: archives.map(({ file, sha256 }) => {
        const [, os, arch] = /-(linux|darwin)-(amd64|arm64)\.tar\.gz$/.exec(file) ?? [];
        if (os === undefined) throw new Error(`not an archive for a platform: ${file}`);
        return {
          selector: { matchLabels: { os, arch } },
          uri: `${releases}/download/v${version}/${file}`,
          sha256,
          bin: 'audit-policy-operator',
        };
      }),
    },
  });
}

if (import.meta.main) {
  const [version = '', releases = '', ...files] = process.argv.slice(2);
  const archives = files.map((file) => ({
    file: basename(file),
    sha256: createHash('sha256').update(readFileSync(file)).digest('hex'),
  }));
  process.stdout.write(renderKrewManifest(version, releases, archives));
}
