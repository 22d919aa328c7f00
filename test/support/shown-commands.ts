import { readFileSync } from 'node:fs';
import { useCheckoutInCommands } from './checkout-chart.ts';

export interface ShownCommand {
  /** The command without `$` and the comment after it. It may span lines that end in a backslash. */
  command: string;
  /** The output that the page shows; empty when it shows none. */
  output: string;
}

/** Returns the commands in the `console` blocks of a text, with the checkout's chart in place of the published chart. */
export function parseShownCommands(text: string): ShownCommand[] {
  return parseVerbatimCommands(useCheckoutInCommands(text));
}

/** Returns the commands in the `console` blocks of a text, exactly as they are written. */
export function parseVerbatimCommands(text: string): ShownCommand[] {
  return [...text.matchAll(/^```console\n(.*?)^```/gms)].flatMap(([, block = '']) =>
    [...block.matchAll(/^\$ ((?:.*\\\n)*.*?)(?: +#.*)?\n((?:(?!\$ ).*\n)*)/gm)].map(
      ([, command = '', output = '']) => ({ command, output }),
    ),
  );
}

/** Returns the commands in the `console` blocks of a page. */
export function readShownCommands(page: string): ShownCommand[] {
  return parseShownCommands(readFileSync(page, 'utf8'));
}

/** Returns the output that a page shows for a command. */
export function readShownOutput(page: string, command: string): string {
  const found = readShownCommands(page).find((shown) => shown.command === command);
  if (found === undefined) throw new Error(`${page} does not show: ${command}`);
  return found.output;
}

/** Returns a pattern for the whole output. A line with "…" alone stands for any lines, "…" elsewhere for the rest of its line. */
export function toOutputPattern(output: string): RegExp {
  const escaped = output
    .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    .replace(/^…\n/gm, '(?:.*\n)*?')
    .replaceAll('…', '.*');
  return new RegExp(`^${escaped}$`);
}

/** Returns the first `sh` block under a heading. */
export function readShellBlock(page: string, heading: string): string {
  const [, section = ''] = readFileSync(page, 'utf8').split(`# ${heading}\n`);
  const [, block] = /^```sh\n(.*?)^```/ms.exec(section) ?? [];
  if (block === undefined) throw new Error(`${page} has no script under: ${heading}`);
  return useCheckoutInCommands(block);
}

/** Returns the first `yaml` block of a page that starts with this text. */
export function readYamlBlock(page: string, start: string): string {
  const blocks = readFileSync(page, 'utf8').match(/(?<=```yaml\n).*?(?=```)/gs) ?? [];
  const block = blocks.find((each) => each.startsWith(start));
  if (block === undefined) throw new Error(`${page} has no YAML that starts with: ${start}`);
  return block;
}
