import { InvalidArgumentError, Option, type Command } from 'commander';
import { getString } from '../../../api/json.ts';
import { FIELD_MANAGER } from '../../../api/names.ts';
import { KubeClient } from '../../../framework/kube/client.ts';
import { type Connection, withImpersonation } from '../../../framework/kube/connection.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { findProxy } from '../../../framework/kube/proxy.ts';
import type { ConfigOverrides } from '../../../framework/kube/kubeconfig.ts';
import { type Clock, ServerClock, systemClock } from '../../../framework/runtime/clock.ts';
import { DEFAULT_SETTINGS } from '../../../operator/plan/defaults.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import {
  addKubeconfigOptions,
  collect,
  parseBoolean,
  parseDuration,
  parseNamespace,
  type AssumedVersionOption,
  type KubeconfigOptions,
} from '../../input/options.ts';
import { UsageError, VERSION, type Io } from '../../io.ts';
import { Outage } from './outage.ts';

export interface ConnectionOptions extends KubeconfigOptions, ConfigOverrides {
  as?: string;
  asGroup?: string[];
  /** The request timeout in milliseconds, or 0 to use the default timeouts. */
  requestTimeout?: number;
}

export interface ScopeOptions extends ConnectionOptions {
  namespace?: string;
  allNamespaces?: boolean;
  selector?: string;
}

export type OutputFormat = 'table' | 'wide' | 'json' | 'yaml' | 'name';

const CONNECTION_HEADING = 'Connection, as in kubectl:';

/** The help gives these options one line, and the CLI reference describes them once. */
export function addConnectionOptions(command: Command): Command {
  const plain = command.createHelp();
  command.configureHelp({
    ...command.configureHelp(),
    formatItemList: (heading, items, helper) =>
      heading === CONNECTION_HEADING
        ? [`${heading} --kubeconfig, --context and more (see "docs cli").`, '']
        : plain.formatItemList(heading, items, helper),
  });
  return addKubeconfigOptions(
    command.optionsGroup(CONNECTION_HEADING),
    '~/.kube/config, then the Pod’s ServiceAccount',
  )
    .option('--cluster <name>', 'use this cluster of the kubeconfig')
    .option('--user <name>', 'use this user of the kubeconfig')
    .option('-s, --server <url>', 'use the API server at this address')
    .option('--token <token>', 'log in with this bearer token')
    .option('--certificate-authority <file>', 'trust the certificates of this authority')
    .option('--tls-server-name <name>', 'expect this name in the certificate of the server')
    .option('--insecure-skip-tls-verify [boolean]', 'accept any certificate', parseBoolean)
    .option(
      '--kuberc <file>',
      'use this preferences file to decide which credential plugins may run (default: KUBERC, then ~/.kube/kuberc)',
    )
    .option('--as <user>', 'impersonate this user')
    .option('--as-group <group>', 'impersonate this group, too; can be repeated', collect)
    .addOption(
      new Option('--request-timeout <duration>', 'give up on a request after this time').argParser((text) =>
        // As in kubectl, a number without a unit is interpreted as seconds.
        parseDuration(/^\d+$/.test(text) ? `${text}s` : text),
      ),
    )
    .optionsGroup('Options:');
}

export function addScopeOptions(command: Command): Command {
  return addConnectionOptions(
    command
      .addOption(
        new Option(
          '-n, --namespace <name>',
          'read this namespace (default: the namespace of the context)',
        ).argParser(parseNamespace),
      )
      .option('-A, --all-namespaces', 'read all namespaces; overrides -n')
      .addOption(
        new Option('-l, --selector <query>', 'select objects by their labels, as in kubectl').argParser(
          parseSelector,
        ),
      ),
  );
}

export function addOutputOption(command: Command, formats: readonly OutputFormat[]): Command {
  return command.addOption(
    new Option('-o, --output <format>', 'print in this format (default: a table)').choices(formats),
  );
}

/** An empty selector would match everything, which is unlikely to be intended. */
function parseSelector(text: string): string {
  if (text.trim() === '') throw new InvalidArgumentError('Write it like team=a,stage!=test.');
  return text;
}

/** Returns the operator's default settings without the concurrency limit, because a forecast covers every cluster. */
export function buildForecastSettings({ assumeKubernetesVersion }: AssumedVersionOption): PlanSettings {
  return {
    ...DEFAULT_SETTINGS,
    assumedVersion: assumeKubernetesVersion,
    maxConcurrentChanges: 0,
  };
}

/** A connection to a management cluster that lasts for one command. */
export interface Session {
  client: KubeClient;
  /** Synchronized with the API server's clock. */
  clock: Clock;
  /** The server URL to show in messages. */
  address: string;
  /** The namespace of the kubeconfig context or the Pod, falling back to `default`. */
  namespace: string;
  outage?: Outage | undefined;
}

const MAX_IN_FLIGHT = 32;

/** Opens a session for the duration of `work`. @throws UsageError if there is no usable kubeconfig or an API request fails */
export async function withSession<T>(
  options: ConnectionOptions,
  io: Io,
  work: (session: Session) => Promise<T>,
): Promise<T> {
  const { HttpTransport } = await import('../../../framework/kube/http-transport.ts');
  const connection = applyImpersonation(options, await connect(options, io));
  const clock = new ServerClock(systemClock);
  const outage = new Outage(clock, io);
  const transport = new HttpTransport({
    connection,
    clock,
    onDate: (date, tookMs) => clock.synchronize(date, tookMs),
    onStatus: outage.onStatus,
    onExchange: outage.onExchange,
    random: Math.random,
    userAgent: `${FIELD_MANAGER}/${VERSION}`,
    maxInFlight: MAX_IN_FLIGHT,
    timeoutMs: options.requestTimeout === 0 ? undefined : options.requestTimeout,
  });
  const client = new KubeClient({ transport, fieldManager: FIELD_MANAGER });
  const address = formatAddress(connection);
  try {
    return await work({ client, clock, address, outage, namespace: connection.namespace ?? 'default' });
  } catch (error) {
    if (!isKubeError(error)) throw error;
    if (error.code === 'Unauthorized')
      throw new UsageError(
        `the API server at ${address} rejects the credentials. Renew them, or check --kubeconfig and --context.`,
      );
    const proxy = findProxy(connection.server, io.env) ? ', and HTTPS_PROXY and NO_PROXY' : '';
    const advice = error.status === undefined ? ` Check --kubeconfig and --context${proxy}.` : '';
    throw new UsageError(`${error.message.replace(/\.$/, '')}.${advice}`);
  } finally {
    transport.close();
  }
}

/** Finds the API server in the same way as kubectl. @throws UsageError if the kubeconfig or a file that it references is unreadable */
export async function connect(
  { kubeconfig, context, ...overrides }: KubeconfigOptions & ConfigOverrides,
  io: Io,
  { isOperator = false } = {},
): Promise<Connection> {
  // Import lazily, because the kubeconfig modules are the slowest to load and `--help` does not need them.
  const { KubeConfigError, loadConnection } = await import('../../../framework/kube/kubeconfig.ts');
  try {
    const terminal = isOperator
      ? undefined
      : { isInteractive: io.isInteractive === true, print: (text: string) => io.err(text) };
    const connection = loadConnection({ path: kubeconfig, context, env: io.env, overrides, terminal });
    await requireCredentials(connection, isOperator);
    return connection;
  } catch (error) {
    if (error instanceof KubeConfigError) throw new UsageError(`${error.message}.`);
    throw error;
  }
}

/** The operator retries errors that may be transient. A command stops, so that its user is not asked to log in again and again. */
async function requireCredentials(connection: Connection, isOperator: boolean): Promise<void> {
  try {
    await connection.credentials(false);
  } catch (error) {
    if (getString(error, 'name') === 'ExecCredentialPluginDeniedError')
      throw new UsageError(
        `kuberc: ${getString(error, 'message') ?? ''}. Allow the program there, or use another context.`,
      );
    const message = getString(error, 'message')?.trim() ?? '';
    if (['ENOENT', 'EACCES', 'EISDIR'].includes(getString(error, 'code') ?? ''))
      throw new UsageError(`the kubeconfig's credentials cannot be read: ${message}.`);
    if (!isOperator)
      throw new UsageError(
        `the login has failed${message.replace(/^(?:.*\n)*(.+)$/, ' ($1)')}. Run the command again.`,
      );
  }
}

function applyImpersonation({ as, asGroup = [] }: ConnectionOptions, connection: Connection): Connection {
  if (as === undefined && asGroup.length > 0) throw new UsageError('--as-group needs --as.');
  return as === undefined ? connection : withImpersonation(connection, { user: as, groups: asGroup });
}

/** Returns the server URL without any embedded user name and password. */
export function formatAddress({ server }: Connection): string {
  return server.origin + server.pathname;
}

/** Returns the selected namespace, or undefined for all namespaces. */
export function resolveNamespace(
  { namespace, allNamespaces }: ScopeOptions,
  session: Pick<Session, 'namespace'>,
): string | undefined {
  return allNamespaces === true ? undefined : (namespace ?? session.namespace);
}
