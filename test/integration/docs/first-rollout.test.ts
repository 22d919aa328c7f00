import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Play } from '../../../tools/demo/play.ts';
import { Stage } from '../../../tools/demo/stage.ts';
import { Terminal } from '../../../tools/demo/terminal.ts';
import { prepareTutorial } from '../../../tools/demo/tutorial.ts';
import { eventually } from '../../support/eventually.ts';
import { Reader } from '../../support/reader.ts';
import { parseShownCommands, type ShownCommand, toOutputPattern } from '../../support/shown-commands.ts';

/**
 * Follows the tutorial on the demo's fleet, and compares each command's output with the page. An update starts only when the reader waits
 * for it, so that a slow machine cannot miss a state. demo.test.ts covers the command that starts the fleet.
 */

const SECTIONS = readFileSync('docs/first-rollout.md', 'utf8')
  .split(/^## /m)
  .filter((text) => text.includes('```console'))
  .map((text) => ({ heading: text.slice(0, text.indexOf('\n')), text }));

let stage: Stage;
let reader: Reader;
let script: string;
let updates: PromiseWithResolvers<void> = Promise.withResolvers();

// The stage removes the program's settings from the environment, which the worker's later files need.
const savedEnv = { ...process.env };
afterAll(() => void Object.assign(process.env, savedEnv));

beforeAll(async () => {
  stage = await Stage.open();
  // Only the tutorial's script provides a kubeconfig.
  reader = await Reader.start('/dev/null');
  await stage.start();
  const { signal } = new AbortController();
  script = await prepareTutorial(new Play(stage, new Terminal({ color: false, signal }), signal));
  stage.fleet.delayUpdate = () => updates.promise;
});

afterAll(async () => {
  updates.resolve();
  await stage.close();
  await reader.stop();
});

/** Masks times, ages and the column widths that depend on them. */
function normalize(text: string): string {
  return `${text.trimEnd()}\n`
    .replace(/\d{4}-\d\d-\d\d \d\d:\d\d(:\d\d)?/g, 'TIME')
    .replace(/(?<= )(\d+[ms])+(?= )/g, 'AGE')
    .replace(/ +/g, ' ');
}

async function expectShownOutput({ command, output }: ShownCommand): Promise<void> {
  const { out } = await reader.run(`source ${script}\n${command}`);
  expect(normalize(out)).toMatch(toOutputPattern(normalize(output)));
}

test.each(SECTIONS)('the commands in "$heading" print what the tutorial shows', async ({ text }) => {
  const [, content, name = ''] = /^```yaml\n(# (\S+)\n.*?)^```/ms.exec(text) ?? [];
  if (content !== undefined) await writeFile(join(stage.controlPlane.dir, name), content);
  for (const shown of parseShownCommands(text)) {
    if (shown.command.includes(' apply ')) updates = Promise.withResolvers();
    if (shown.command.includes(' --timeout')) updates.resolve();
    // Only a report may be repeated until it has caught up.
    if (/ (apply|undo|--timeout|--kubeconfig)\b/.test(shown.command)) await expectShownOutput(shown);
    else await eventually(() => expectShownOutput(shown), { intervalMs: 1_000 });
  }
  await stage.assertRunning();
});
