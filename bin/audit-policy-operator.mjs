#!/usr/bin/env node
// Says what is missing in a sentence where an import error would not.
import { existsSync } from 'node:fs';

const bundle = new URL('../dist/audit-policy-operator.mjs', import.meta.url);
const isClone = existsSync(new URL('../package-lock.json', import.meta.url));

if (parseInt(process.versions.node) < 26) {
  process.stderr.write(
    `audit-policy-operator: needs Node.js 26 or newer, found ${process.versions.node}. Upgrade Node.js.\n`,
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
