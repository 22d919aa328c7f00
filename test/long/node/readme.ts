import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { parseShownCommands, type ShownCommand } from '../../support/shown-commands.ts';

export const EXAMPLE = 'examples/hosts/kubeadm';

/** Returns the commands below a heading of the example's README, up to the next heading. */
export function readCommands(heading: string, example = EXAMPLE): ShownCommand[] {
  const sections = readFileSync(join(REPO_ROOT, example, 'README.md'), 'utf8').split(/^##+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  // The README shows a root prompt.
  const commands = parseShownCommands(section.replaceAll(/^# /gm, '$ '));
  assert.ok(commands.length > 0, `${example}/README.md has no commands below "${heading}"`);
  return commands;
}

/** Returns the commands below these headings as one shell script. */
export function readScript(...headings: string[]): string {
  return headings.flatMap((heading) => readCommands(heading).map(({ command }) => command)).join('\n');
}
