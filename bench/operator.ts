import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { logPath, startDaemon } from '../test/control-plane/daemon.ts';
import { REPO_ROOT } from '../test/control-plane/paths.ts';
import type { ControlPlane } from '../test/control-plane/start.ts';

/** The bundled operator as a running process. */
export interface Operator {
  readonly pid: number;
  /** @throws Error with the tail of the log if the operator has exited */
  assertRunning(): Promise<void>;
  /** Returns the operator's log, which contains only warnings and errors. */
  log(): Promise<string>;
  /** Stops the operator as Kubernetes would, and kills it if it does not exit. */
  stop(): Promise<void>;
}

/** Bundles the program, so that the bench measures the current sources. */
export async function buildOperator(): Promise<void> {
  await promisify(execFile)(process.execPath, ['build.mjs'], { cwd: REPO_ROOT });
}

/** Additions to the operator's command line and environment. */
export interface Launch {
  nodeFlags: readonly string[];
  managerFlags?: readonly string[];
  /** Defaults to the administrator's kubeconfig. */
  kubeconfig?: string;
  env?: NodeJS.ProcessEnv;
}

const NAME = 'audit-policy-operator';

/**
 * Starts the bundled operator for one namespace. It never outlives this process, because the control plane's watchdog finds its PID file.
 */
export async function startOperator(
  controlPlane: ControlPlane,
  namespace: string,
  { nodeFlags, managerFlags = [], kubeconfig = controlPlane.kubeconfig, env }: Launch,
): Promise<Operator> {
  const program = join(REPO_ROOT, 'bin', 'audit-policy-operator.mjs');
  const flags = [
    '--kubeconfig',
    kubeconfig,
    '--watch-namespace',
    namespace,
    '--log-level',
    'warn',
    ...managerFlags,
  ];
  const args = [...nodeFlags, program, 'manager', ...flags];
  const daemon = await startDaemon(NAME, process.execPath, args, controlPlane.dir, {
    ...process.env,
    ...env,
  });
  const log = (): Promise<string> => readFile(logPath(controlPlane.dir, NAME), 'utf8');
  return {
    pid: daemon.pid,
    async assertRunning() {
      if (!daemon.isRunning())
        throw new Error(`the operator has ended; its log ends:\n${(await log()).slice(-4000)}`);
    },
    log,
    stop: () => daemon.stop(),
  };
}
