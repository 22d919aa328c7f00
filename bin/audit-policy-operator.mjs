#!/usr/bin/env node
// Says what is missing in a sentence where an import error would not.
import { existsSync } from 'node:fs';

const [major, minor] = process.versions.node.split('.').map(Number);
const bundle = new URL('../dist/audit-policy-operator.mjs', import.meta.url);
const isClone = existsSync(new URL('../package-lock.json', import.meta.url));
// The package `node` fetches this one by an install script, which npm 12 blocks.
const system = `${process.platform.replace('win32', 'win')}-${process.arch}`;
const nodePackage = system === 'darwin-arm64' ? `node-bin-${system}` : `node-${system}`;

if (major < 22 || (major === 22 && minor < 19)) {
  process.stderr.write(
    `audit-policy-operator: needs Node.js 22.19 or newer, found ${process.versions.node}. ` +
      (isClone
        ? '"npm ci" brings Node.js 24 along: start the program with "npx --no-install audit-policy-operator".\n'
        : `Run "npm install -g --prefix ~/.local ${nodePackage}@24", and put ~/.local/bin first in the PATH.\n`),
  );
  process.exitCode = 2;
} else if (!existsSync(bundle)) {
  process.stderr.write(
    isClone
      ? 'audit-policy-operator: not built yet: run "npm ci".\n'
      : 'audit-policy-operator: installed without its program. In a clone, run "npm ci && npm pack", and install that file.\n',
  );
  process.exitCode = 2;
} else {
  // Node.js runs without the cache if the folder is not writable. Its default folder would be shared with other users.
  const { HOME, LOCALAPPDATA, XDG_CACHE_HOME } = process.env;
  const cache = XDG_CACHE_HOME || LOCALAPPDATA || (HOME && `${HOME}/.cache`);
  if (cache)
    process.getBuiltinModule('node:module').enableCompileCache(`${cache}/audit-policy-operator/node`);
  await import(bundle.href);
}
