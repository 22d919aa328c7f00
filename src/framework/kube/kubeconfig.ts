import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { delimiter, dirname, join, resolve } from 'node:path';

// Import the module directly, because the package index would load all generated API models.
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import type { Cluster } from '@kubernetes/client-node/dist/config_types.js';
import { parse } from 'yaml';

import { at, getList, getString } from '../../api/json.ts';
import type { Connection, Credentials, TlsSettings } from './connection.ts';
import { findKuberc, readCredentialPolicy } from './kuberc.ts';
import { attachTerminal, LOGIN_TIMEOUT_MS, type Terminal } from './login.ts';
import { findProxy } from './proxy.ts';

/** Thrown when a kubeconfig cannot be used. The message includes the file name and can be shown to users. */
export class KubeConfigError extends Error {
  override readonly name = 'KubeConfigError';
}

/** Settings that override the kubeconfig, like the kubectl flags with the same names. */
export interface ConfigOverrides {
  /** `cluster` and `user` refer to named entries in the kubeconfig. */
  readonly cluster?: string;
  readonly user?: string;
  readonly server?: string;
  readonly token?: string;
  /** The path of a CA certificate file. */
  readonly certificateAuthority?: string;
  readonly tlsServerName?: string;
  readonly insecureSkipTlsVerify?: boolean;
  /** The path of kubectl's preferences file. */
  readonly kuberc?: string;
}

export interface KubeConfigSource {
  /** If unset, the default kubeconfig locations are searched. */
  readonly path?: string | undefined;
  /** Defaults to the current context. */
  readonly context?: string | undefined;
  /** The environment from which KUBECONFIG, KUBERC, KUBERNETES_SERVICE_HOST and HOME are read. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly overrides?: ConfigOverrides;
  /** Set for a user's command, which shows login prompts and obeys HTTPS_PROXY. The operator does neither. */
  readonly terminal?: Terminal | undefined;
}

const IN_POD = 'the ServiceAccount of this Pod';
const SERVICE_ACCOUNT_TOKEN_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/token';

/**
 * Loads the connection from the first available source: the given file, KUBECONFIG, the Pod's ServiceAccount (unless the server is
 * overridden), or `~/.kube/config`. Changes to the files are picked up the next time credentials are loaded.
 * @throws KubeConfigError if there is no kubeconfig, or if it is inconsistent
 */
export function loadConnection(source: KubeConfigSource): Connection {
  const load = selectLoader(source);
  const { env, overrides, terminal } = source;
  const read = (): KubeConfig => {
    const restricted = restrictExecPlugins(load.read(), findKuberc(overrides?.kuberc, env));
    if (terminal) attachTerminal(restricted, terminal, env);
    return restricted;
  };
  let fingerprint = load.fingerprint();
  let config = read();
  const server = parseServerUrl(config, load.description);
  // Proxy variables that are injected into a Pod are meant for the internet.
  const fromEnv = terminal && load.description !== IN_POD ? findProxy(server, env) : undefined;
  const proxyUrl = [config.getCurrentCluster()?.proxyUrl, fromEnv].find(Boolean);
  if (proxyUrl && !URL.canParse(proxyUrl))
    throw new KubeConfigError('the proxy is not a URL. Correct proxy-url in the kubeconfig, or HTTPS_PROXY');
  return {
    server,
    ...(terminal && { loginTimeoutMs: LOGIN_TIMEOUT_MS }),
    namespace: config.getContextObject(config.getCurrentContext())?.namespace,
    credentials: async (isRejected) => {
      const now = load.fingerprint();
      if (isRejected || now !== fingerprint) config = read();
      fingerprint = now;
      return { ...(await readCredentials(config)), proxyUrl };
    },
  };
}

interface Loader {
  /** Identifies the kubeconfig source in error messages. */
  readonly description: string;
  /** Reads and validates the configuration from scratch, which discards any cached token. */
  read(): KubeConfig;
  /** Returns a value that changes whenever the file contents change. */
  fingerprint(): string;
}

function selectLoader(source: KubeConfigSource): Loader {
  const { path, env, overrides: { server } = {} } = source;
  if (path !== undefined) return fileLoader([path], source);
  const files = (env.KUBECONFIG ?? '').split(delimiter).filter((file) => file !== '');
  if (files.length > 0) return fileLoader(files, source);
  const isPod = env.KUBERNETES_SERVICE_HOST !== undefined && existsSync(SERVICE_ACCOUNT_TOKEN_FILE);
  // The ServiceAccount token must not be sent to a different server.
  if (isPod && server === undefined) {
    return configLoader(IN_POD, source, (config) => config.loadFromCluster());
  }
  const home = env.HOME === undefined ? undefined : join(env.HOME, '.kube', 'config');
  if (home !== undefined && existsSync(home)) return fileLoader([home], source);
  if (server !== undefined) {
    return configLoader('--server', source, (config) =>
      config.loadFromClusterAndUser({ name: 'server', server, skipTLSVerify: false }, { name: 'user' }),
    );
  }
  throw new KubeConfigError(
    'kubeconfig: not found. Set --kubeconfig or KUBECONFIG, or run in a cluster with a ServiceAccount token',
  );
}

function configLoader(
  description: string,
  source: KubeConfigSource,
  load: (config: KubeConfig) => void,
): Loader {
  return {
    description,
    fingerprint: () => '',
    read: () => {
      const config = new KubeConfig();
      load(config);
      return selectContext(config, source, description);
    },
  };
}

function fileLoader(files: readonly string[], source: KubeConfigSource): Loader {
  const description = files.length === 1 ? `kubeconfig ${files[0]}` : `kubeconfig files ${files.join(', ')}`;
  return {
    description,
    fingerprint: () => {
      const hash = createHash('sha256');
      for (const file of files) if (existsSync(file)) hash.update(readFileSync(file)).update('\0');
      return hash.digest('hex');
    },
    read: () => selectContext(mergeFiles(files), source, description),
  };
}

/** Merges files as kubectl does: the first definition of a name wins, and missing or empty files are skipped. */
function mergeFiles(files: readonly string[]): KubeConfig {
  const present = files.length === 1 ? files : files.filter(hasContent);
  if (present.length === 0)
    throw new KubeConfigError(`kubeconfig: all of ${files.join(', ')} are missing or empty`);
  const configs = present.map(readFile);
  const merged = new KubeConfig();
  merged.loadFromOptions({
    clusters: uniqueByName(configs.flatMap((config) => config.getClusters())),
    users: uniqueByName(configs.flatMap((config) => config.getUsers())),
    contexts: uniqueByName(configs.flatMap((config) => config.getContexts())),
    currentContext: configs.map((config) => config.getCurrentContext()).find(Boolean),
  });
  return merged;
}

function hasContent(file: string): boolean {
  return (statSync(file, { throwIfNoEntry: false })?.size ?? 0) > 0;
}

function readFile(file: string): KubeConfig {
  try {
    const config = new KubeConfig();
    config.loadFromFile(file);
    return withTokenFiles(config, readFileSync(file, 'utf8'), dirname(file));
  } catch (error) {
    throw new KubeConfigError(`kubeconfig ${file}: cannot be read (${readErrorMessage(error)})`);
  }
}

function readErrorMessage(error: unknown): string {
  const message = getString(error, 'message');
  if (message !== undefined && getString(error, 'syscall') !== undefined) return message;
  // Report only the error's `reason`. The full YAML error quotes the file, which may contain a private key.
  const reason = getString(error, 'reason');
  return reason === undefined ? 'not a kubeconfig' : `invalid YAML: ${reason}`;
}

/**
 * client-node ignores `tokenFile` in a kubeconfig, so convert it to the auth provider that client-node uses in Pods.
 * https://github.com/kubernetes-client/javascript/blob/072811b3615b6d97a56448c89f6674574cebd0bb/src/config_types.ts#L167
 */
function withTokenFiles(config: KubeConfig, text: string, dir: string): KubeConfig {
  const tokenFiles = new Map<unknown, string>();
  for (const entry of getList(parse(text), 'users')) {
    const tokenFile = getString(entry, 'user', 'tokenFile');
    if (tokenFile !== undefined) tokenFiles.set(at(entry, 'name'), resolve(dir, tokenFile));
  }
  if (tokenFiles.size === 0) return config;
  const patched = new KubeConfig();
  patched.loadFromOptions({
    clusters: config.getClusters(),
    contexts: config.getContexts(),
    currentContext: config.getCurrentContext(),
    users: config.getUsers().map((user) => {
      const tokenFile = tokenFiles.get(user.name);
      if (tokenFile === undefined || user.token) return user;
      return { ...user, authProvider: { name: 'tokenFile', config: { tokenFile } } };
    }),
  });
  return patched;
}

function uniqueByName<T extends { readonly name: string }>(all: readonly T[]): T[] {
  const byName = new Map<string, T>();
  for (const entry of all) if (!byName.has(entry.name)) byName.set(entry.name, entry);
  return [...byName.values()];
}

/** Returns a config with only the selected context, after checking that the context's cluster and user exist. */
function selectContext(config: KubeConfig, source: KubeConfigSource, description: string): KubeConfig {
  const { context: requested, overrides = {} } = source;
  const name = requested ?? config.getCurrentContext();
  if (!name) throw new KubeConfigError(`${description}: current-context is missing. Select a context`);
  const found = config.getContexts().find((candidate) => candidate.name === name);
  if (found === undefined) {
    const known = config.getContexts().map((candidate) => candidate.name);
    throw new KubeConfigError(
      `${description}: context "${name}" does not exist. Available contexts: ${known.join(', ') || 'none'}`,
    );
  }
  const context = {
    ...found,
    cluster: overrides.cluster ?? found.cluster,
    user: overrides.user ?? found.user,
  };
  const known = config.getClusters().find((candidate) => candidate.name === context.cluster);
  if (known === undefined) {
    throw new KubeConfigError(
      `${description}: cluster "${context.cluster}" of context "${name}" does not exist`,
    );
  }
  const hasUser = Boolean(context.user);
  const user = hasUser
    ? config.getUsers().find((candidate) => candidate.name === context.user)
    : { name: 'anonymous' };
  if (user === undefined) {
    throw new KubeConfigError(`${description}: user "${context.user}" of context "${name}" does not exist`);
  }
  const cluster = withOverrides(known, overrides);
  const { token } = overrides;
  const selected = new KubeConfig();
  selected.loadFromOptions({
    // client-node rejects plain HTTP unless TLS verification is disabled.
    // https://github.com/kubernetes-client/javascript/blob/072811b3615b6d97a56448c89f6674574cebd0bb/src/config.ts#L635
    clusters: [cluster.server.startsWith('http:') ? { ...cluster, skipTLSVerify: true } : cluster],
    // Always set a user, because client-node ignores the CA if there is no user.
    // https://github.com/kubernetes-client/javascript/blob/072811b3615b6d97a56448c89f6674574cebd0bb/src/config.ts#L715
    users: [token === undefined ? user : { name: user.name, token }],
    contexts: [{ ...context, user: user.name }],
    currentContext: name,
  });
  return selected;
}

function withOverrides(cluster: Cluster, overrides: ConfigOverrides): Cluster {
  const { certificateAuthority, insecureSkipTlsVerify, server, tlsServerName } = overrides;
  // The kubeconfig's TLS server name no longer applies once the server is overridden.
  const { tlsServerName: expected, ...others } = cluster;
  const name = tlsServerName ?? (server === undefined ? expected : undefined);
  return {
    ...others,
    ...(name === undefined ? {} : { tlsServerName: name }),
    ...(server === undefined ? {} : { server: server.replace(/\/$/, '') }),
    ...(certificateAuthority === undefined ? {} : { caFile: certificateAuthority, skipTLSVerify: false }),
    ...(insecureSkipTlsVerify === undefined ? {} : { skipTLSVerify: insecureSkipTlsVerify }),
  };
}

/** Restricts exec credential plugins to those that the user's kuberc allows. */
function restrictExecPlugins(config: KubeConfig, kuberc: string | undefined): KubeConfig {
  const user = config.getCurrentUser();
  const hasExecPlugin = Boolean(at(user, 'exec') ?? at(user, 'authProvider', 'config', 'exec'));
  if (!hasExecPlugin || kuberc === undefined) return config;
  try {
    config.setExecCredentialPluginPolicy(readCredentialPolicy(kuberc));
  } catch (error) {
    throw new KubeConfigError(
      `kuberc ${kuberc}: cannot be used (${(error as Error).message}). Correct it, or set KUBERC=off to ignore it`,
    );
  }
  return config;
}

function parseServerUrl(config: KubeConfig, description: string): URL {
  const server = config.getCurrentCluster()?.server ?? '';
  const url = URL.parse(server);
  if (url === null || (url.protocol !== 'https:' && url.protocol !== 'http:')) {
    throw new KubeConfigError(`${description}: server "${server}" is not an http or https URL`);
  }
  return url;
}

async function readCredentials(config: KubeConfig): Promise<Omit<Credentials, 'proxyUrl'>> {
  const options: RequestOptions = {};
  await config.applyToHTTPSOptions(options);
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(options.headers ?? {})) {
    // Token files usually end with a newline, which is not valid in a header.
    if (typeof value === 'string') headers[name.toLowerCase()] = value.trim();
  }
  if (typeof options.auth === 'string') {
    headers.authorization = `Basic ${Buffer.from(options.auth).toString('base64')}`;
  }
  return { headers, tls: toTlsSettings(options) };
}

function toTlsSettings({ ca, cert, key, servername, rejectUnauthorized }: RequestOptions): TlsSettings {
  return {
    ...(isPem(ca) ? { ca } : {}),
    ...(isPem(cert) ? { cert } : {}),
    ...(isPem(key) ? { key } : {}),
    ...(servername === undefined ? {} : { servername }),
    ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
  };
}

function isPem(value: unknown): value is string | Buffer {
  return typeof value === 'string' || Buffer.isBuffer(value);
}
