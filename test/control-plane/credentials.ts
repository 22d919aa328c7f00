import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createAuthority } from '../support/certificates.ts';

/** Name of the administrator in RBAC and in audit events. */
export const ADMIN_USER = 'control-plane-admin';

export interface Credentials {
  token: string;
  tokenFile: string;
  /** Path of the private key that signs ServiceAccount tokens, PEM. */
  serviceAccountKeyFile: string;
  certDir: string;
  /** Path of the API server's certificate, followed by its certificate authority. */
  caFile: string;
}

/** An additional user who logs in with a bearer token. */
export interface TokenUser {
  token: string;
  name: string;
  groups: readonly string[];
}

/**
 * Writes the tokens of an administrator (group system:masters) and of further users, a key that signs
 * ServiceAccount tokens, and a serving certificate. Existing files are kept.
 *
 * The keys are ECDSA. With the RSA key that kube-apiserver would generate, TLS handshakes take an eighth of its CPU time in the tests.
 */
export async function writeCredentials(
  dir: string,
  users: readonly TokenUser[] = [],
  authority = createAuthority('control-plane-ca'),
): Promise<Credentials> {
  const tokenFile = join(dir, 'tokens.csv');
  const serviceAccountKeyFile = join(dir, 'service-account.key');
  const certDir = join(dir, 'certs');
  const caFile = join(certDir, 'apiserver.crt');
  const paths = { tokenFile, serviceAccountKeyFile, certDir, caFile };
  const old = await readFile(tokenFile, 'utf8').catch(() => '');
  const oldToken = old.split(',')[0];
  if (oldToken !== undefined && oldToken !== '') return { token: oldToken, ...paths };
  const token = randomBytes(16).toString('hex');
  const { privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'sec1', format: 'pem' },
  });
  await writeFile(serviceAccountKeyFile, privateKey, { mode: 0o600 });
  const { cert, key } = authority.issue('kube-apiserver', ['localhost', '127.0.0.1']);
  await mkdir(certDir, { recursive: true });
  await writeFile(caFile, cert + authority.ca);
  await writeFile(join(certDir, 'apiserver.key'), key, { mode: 0o600 });
  const lines = [{ token, name: ADMIN_USER, groups: ['system:masters'] }, ...users].map(
    ({ token, name, groups }) => `${token},${name},${name},"${groups.join(',')}"\n`,
  );
  await writeFile(tokenFile, lines.join(''), { mode: 0o600 });
  return { token, ...paths };
}

export interface KubeconfigParts {
  /** `https://127.0.0.1:PORT`. */
  server: string;
  /** Certificate authority, PEM. */
  ca: string;
  token: string;
  namespace?: string;
}

/** Renders a self-contained kubeconfig as JSON, which is also valid YAML. */
export function renderKubeconfig({ server, ca, token, namespace }: KubeconfigParts): string {
  const name = 'control-plane';
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      { name, cluster: { server, 'certificate-authority-data': Buffer.from(ca).toString('base64') } },
    ],
    users: [{ name, user: { token } }],
    contexts: [
      { name, context: { cluster: name, user: name, ...(namespace === undefined ? {} : { namespace }) } },
    ],
    'current-context': name,
  };
  return `${JSON.stringify(config, null, 2)}\n`;
}
