import { spawnSync } from 'node:child_process';
import { ensureChromium } from '../support/chromium.ts';
import { ensurePromtool } from './promtool.ts';

const MIN_GO_MINOR = 27;

/** Returns one line for each tool that the full suite needs and cannot download, with the commands that install it. */
export async function listMissingTools(): Promise<string[]> {
  const missing: string[] = [];
  const go = spawnSync('go', ['version'], { encoding: 'utf8' });
  if (go.status !== 0 || Number(/ go1\.(\d+)/.exec(go.stdout)?.[1]) < MIN_GO_MINOR)
    missing.push(
      'Go 1.27: "micromamba install -c conda-forge go" or "brew install go", or see https://go.dev/dl/',
    );
  if (spawnSync('jq', ['--version']).status !== 0)
    missing.push('jq: "apt-get install jq" or "brew install jq"');
  await ensurePromtool().catch(() =>
    missing.push('promtool: "apt-get install prometheus" or "brew install prometheus"'),
  );
  await ensureChromium().catch((error: unknown) => missing.push(`a browser: ${(error as Error).message}`));
  return missing;
}
