import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ensureTools } from '../tools/build.ts';
import { GO_SETTINGS } from './go-settings.ts';

const run = promisify(execFile);

/**
 * Runs the real Helm and returns its output, or rejects with its error message. Ignores the user's own Helm settings.
 * @param kubeconfig a path; omit it for commands that need no cluster
 */
export async function runHelm(
  args: readonly string[],
  kubeconfig = '/dev/null',
  program: 'helm' | 'helm3' = 'helm',
): Promise<string> {
  const helm = (await ensureTools())[program];
  // Helm 4 would download and parse OpenAPI documents for a second, only to learn that the API server validates the fields.
  const isValidatedByServer =
    program === 'helm' && ['install', 'template', 'upgrade'].includes(args[0] ?? '');
  const flags = isValidatedByServer ? ['--disable-openapi-validation'] : [];
  const home = await mkdtemp(join(tmpdir(), 'audit-policy-helm-'));
  try {
    const { stdout } = await run(helm, [...args, ...flags], {
      env: { HOME: home, KUBECONFIG: kubeconfig, ...GO_SETTINGS },
    });
    return stdout;
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}
