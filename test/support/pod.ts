import type { KubeconfigParts } from '../control-plane/credentials.ts';
import type { TestFolder } from '../unit/cli/run.ts';

/** Returns an environment in which a Node.js program finds this ServiceAccount. Reads are redirected, because a mount needs privileges. */
export function simulatePod(
  folder: TestFolder,
  { server, ca, token, namespace = 'default' }: KubeconfigParts,
): Record<string, string> {
  for (const [name, text] of Object.entries({ 'ca.crt': ca, token, namespace }))
    folder.write(`pod/${name}`, text);
  const preload = folder.write(
    'pod/mount.cjs',
    `const fs = require('node:fs');
const redirect = (path) => typeof path === 'string' ? path.replace('/var/run/secrets/kubernetes.io/serviceaccount', __dirname) : path;
for (const name of ['accessSync', 'existsSync', 'readFileSync']) {
  const original = fs[name];
  fs[name] = (path, ...rest) => original(redirect(path), ...rest);
}
require('node:module').syncBuiltinESMExports();`,
  );
  const { hostname, port } = new URL(server);
  return {
    KUBERNETES_SERVICE_HOST: hostname,
    KUBERNETES_SERVICE_PORT: port,
    NODE_OPTIONS: `--require "${preload}"`,
  };
}
