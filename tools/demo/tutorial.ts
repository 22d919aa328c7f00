import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PROGRAM } from './bundle.ts';
import type { Play } from './play.ts';
import { GENERATE } from './policy.ts';
import { waitForWebhook } from './story.ts';

/** An API server crashes if its policy mentions this path. */
const CRASH_PATH = '/crash';
/** Gives readers the time to type the command that watches an update. */
const UPDATE_DELAY_MS = 10_000;

/**
 * Prepares the started fleet for docs/first-rollout.md.
 * @returns the quoted path of a script that gives a shell the management cluster and the plugin
 */
export async function prepareTutorial(play: Play): Promise<string> {
  const { fleet, controlPlane } = play.stage;
  const { dir, kubeconfig } = controlPlane;
  fleet.shouldCrash = ({ text }) => text.includes(CRASH_PATH);
  fleet.delayUpdate = () => sleep(UPDATE_DELAY_MS);
  await waitForWebhook(play, await play.runPlugin(GENERATE));

  const bin = join(dir, 'bin');
  await mkdir(bin);
  await symlink(PROGRAM, join(bin, 'kubectl-audit_policy'));
  const script = join(dir, 'tutorial.sh');
  await writeFile(
    script,
    `export KUBECONFIG=${quote(kubeconfig)} PATH=${quote(bin)}:"$PATH"\ncd ${quote(dir)}\n`,
  );
  return quote(script);
}

function quote(path: string): string {
  return `'${path.replaceAll("'", String.raw`'\''`)}'`;
}
