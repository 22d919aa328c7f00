import { parse } from 'yaml';
import { at, getList, getString } from '../../api/json.ts';
import type { Connection, Credentials } from './connection.ts';
import { KubeError } from './errors.ts';
import { findProxy } from './proxy.ts';

/** The kubeconfig fields that an attacker could use to access this machine or to spoof the server. */
const FORBIDDEN_FIELDS: Readonly<Record<string, string>> = {
  exec: 'would run a program on this machine',
  'auth-provider': 'could run a program on this machine',
  tokenFile: 'would read a file on this machine',
  'client-certificate': 'would read a file on this machine',
  'client-key': 'would read a file on this machine',
  'certificate-authority': 'would read a file on this machine',
  'insecure-skip-tls-verify': 'would accept any server',
  'proxy-url': 'would send all requests through a proxy',
};

/**
 * Parses an untrusted kubeconfig, such as the one in a cluster's Secret. The kubeconfig must be self-contained.
 * @param source identifies the kubeconfig in error messages. Errors never quote the kubeconfig, because it contains a private key.
 * @param advice follows each error message
 * @throws KubeError InvalidResponse
 */
export function loadSecretConnection(
  text: string,
  source: string,
  env: Readonly<Record<string, string | undefined>> = {},
  advice = '',
): Connection {
  const invalid = (why: string): KubeError =>
    new KubeError({ code: 'InvalidResponse', message: `${source}: ${why}${advice}` });
  const config = parseYaml(text);
  const findEntry = (kind: string, name: string | undefined): unknown => {
    const entry = getList(config, `${kind}s`).find(
      (candidate) => name && getString(candidate, 'name') === name,
    );
    if (entry === undefined) throw invalid(`its current context has no ${kind}`);
    return at(entry, kind);
  };
  const context = findEntry('context', getString(config, 'current-context'));
  const cluster = findEntry('cluster', getString(context, 'cluster'));
  const user = findEntry('user', getString(context, 'user'));
  for (const [field, effect] of Object.entries(FORBIDDEN_FIELDS)) {
    // Empty values are allowed, because client-go serializes some empty fields.
    if (at(cluster, field) || at(user, field)) throw invalid(`"${field}" is not allowed, since it ${effect}`);
  }
  const server = URL.parse(getString(cluster, 'server') ?? '');
  if (server?.protocol !== 'https:') throw invalid('the server is not an https URL');
  const servername = getString(cluster, 'tls-server-name');
  const credentials: Credentials = {
    headers: buildAuthHeaders(user),
    tls: {
      ...readPem('ca', cluster, 'certificate-authority-data'),
      ...readPem('cert', user, 'client-certificate-data'),
      ...readPem('key', user, 'client-key-data'),
      ...(servername ? { servername } : {}),
      rejectUnauthorized: true,
    },
    proxyUrl: findProxy(server, env),
  };
  return { server, namespace: undefined, credentials: () => Promise.resolve(credentials) };
}

function parseYaml(text: string): unknown {
  try {
    return parse(text, { logLevel: 'error' });
  } catch {
    return undefined;
  }
}

function buildAuthHeaders(user: unknown): Credentials['headers'] {
  const token = getString(user, 'token');
  if (token) return { authorization: `Bearer ${token}` };
  const name = getString(user, 'username');
  if (!name) return {};
  const pair = Buffer.from(`${name}:${getString(user, 'password') ?? ''}`);
  return { authorization: `Basic ${pair.toString('base64')}` };
}

function readPem<Name extends string>(
  name: Name,
  entry: unknown,
  field: string,
): Partial<Record<Name, Buffer>> {
  const data = getString(entry, field);
  return data ? ({ [name]: Buffer.from(data, 'base64') } as Record<Name, Buffer>) : {};
}
