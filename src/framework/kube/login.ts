import { spawn, type SpawnOptions } from 'node:child_process';
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { at } from '../../api/json.ts';

/** Where a credential plugin meets the user. */
export interface Terminal {
  readonly isInteractive: boolean;
  readonly print: (text: string) => void;
}

/** Device codes usually expire after this time. */
export const LOGIN_TIMEOUT_MS = 15 * 60_000;
/** How long to read a plugin's remaining messages after the plugin has exited. */
const STDERR_GRACE_MS = 200;

/** For the operator, whose logins have no user. */
export const NO_TERMINAL: Terminal = { isInteractive: false, print: () => undefined };

/**
 * Runs a credential plugin as kubectl does, so that it can show a device code or ask for a password. client-node has no option for that,
 * so this replaces its private `execFn`.
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#input-and-output-formats
 */
export function attachTerminal(
  config: KubeConfig,
  { isInteractive, print }: Terminal,
  ownEnv: NodeJS.ProcessEnv,
): void {
  const exec = at(config.getCurrentUser(), 'exec');
  const interactive = isInteractive && at(exec, 'interactiveMode') !== 'Never';
  const { caData, server } = config.getCurrentCluster() ?? {};
  const cluster =
    at(exec, 'provideClusterInfo') === true
      ? { server, 'certificate-authority-data': caData, config: at(config.getCurrentCluster(), 'execConfig') }
      : undefined;
  const info = { apiVersion: at(exec, 'apiVersion'), kind: 'ExecCredential', spec: { interactive, cluster } };
  const { authenticators } = config as unknown as { authenticators: { execFn?: unknown }[] };
  for (const authenticator of authenticators.filter((each) => 'execFn' in each))
    authenticator.execFn = (
      command: string,
      args: string[] | null | undefined,
      { env = ownEnv }: SpawnOptions,
    ) => {
      const child = spawn(command, args ?? [], {
        env: { ...env, KUBERNETES_EXEC_INFO: JSON.stringify(info) },
        stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
      });
      child.stderr.setEncoding('utf8').on('data', print);
      // client-node waits until all pipes close, but a browser that the plugin has started keeps standard error open.
      child.once('exit', () => setTimeout(() => child.stderr.destroy(), STDERR_GRACE_MS).unref());
      return child;
    };
}
