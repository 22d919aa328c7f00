import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';

/**
 * Runs Node.js from the repository root with inherited output, and stops it when this process exits.
 * @returns the exit status, or the signal that terminated it
 */
export async function runNode(
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<number | string> {
  const child = spawn(process.execPath, args, {
    cwd: REPO_ROOT,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  endWithThisProcess(child);
  const end = (signal: NodeJS.Signals): void => {
    // The caller would otherwise treat the cancellation as a failure, and start its next test.
    child.once('exit', () => process.exit(128 + constants.signals[signal]));
    child.kill(signal);
  };
  process.on('SIGTERM', end).on('SIGINT', end);
  await once(child, 'exit');
  process.off('SIGTERM', end).off('SIGINT', end);
  return child.exitCode ?? child.signalCode ?? 'unknown';
}

/** Runs jest with these arguments, without a time limit for a test. @returns the exit status for this process */
export async function runJest(args: readonly string[], env: Record<string, string> = {}): Promise<number> {
  const jest = ['node_modules/jest/bin/jest.js', '--ci', '--runInBand', ...args];
  return Number((await runNode(jest, { AUDIT_POLICY_TEST_TIMEOUT_MS: '3600000', ...env })) !== 0);
}
