import { readFile, writeFile } from 'node:fs/promises';
import { parse } from 'yaml';
import { type KubeconfigParts, renderKubeconfig } from '../control-plane/credentials.ts';
import { asArray, asRecord, asString } from './json.ts';

/** Reads the server, certificate authority and token of a kubeconfig's current context. Throws for other ways to log in. */
export async function readKubeconfig(path: string): Promise<KubeconfigParts> {
  const config = asRecord(parse(await readFile(path, 'utf8')), path);
  const findEntry = (list: string, name: string, kind: string): Record<string, unknown> => {
    const entries = asArray(config[list], `${path}: ${list}`).map((entry) =>
      asRecord(entry, `${path}: ${list}`),
    );
    return asRecord(entries.find((entry) => entry.name === name)?.[kind], `${path}: ${kind} ${name}`);
  };
  const context = findEntry(
    'contexts',
    asString(config['current-context'], `${path}: current-context`),
    'context',
  );
  const cluster = findEntry('clusters', asString(context.cluster, `${path}: cluster`), 'cluster');
  const user = findEntry('users', asString(context.user, `${path}: user`), 'user');
  const data = cluster['certificate-authority-data'];
  return {
    server: asString(cluster.server, `${path}: server`),
    ca:
      typeof data === 'string'
        ? Buffer.from(data, 'base64').toString('utf8')
        : await readFile(
            asString(cluster['certificate-authority'], `${path}: certificate-authority`),
            'utf8',
          ),
    token: asString(user.token, `${path}: token (tests log in by a token)`),
  };
}

/** Writes a kubeconfig that logs in with a token. Only this user can read the file. Returns its path. */
export async function writeKubeconfig(path: string, parts: KubeconfigParts): Promise<string> {
  await writeFile(path, renderKubeconfig(parts), { mode: 0o600 });
  return path;
}
