import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPO_ROOT } from '../../../control-plane/paths.ts';
import type { Reader } from '../../../support/reader.ts';
import { parseShownCommands, type ShownCommand, toOutputPattern } from '../../../support/shown-commands.ts';
import { Repository } from '../../gitops/git.ts';

export const PAGE = readFileSync(join(REPO_ROOT, 'docs/reference/migrate.md'), 'utf8');

/** Returns a code block from the section whose heading starts with `step`. */
export function readBlock(step: string, language: string, index = 0): string {
  const section = PAGE.split(/^## /m).find((each) => each.startsWith(step)) ?? '';
  const blocks = [...section.matchAll(/^```(\w+)\n(.*?)^```/gms)].filter((each) => each[1] === language);
  const block = blocks[index]?.[2];
  assert.ok(block, `step ${step} has no ${language} block ${index}`);
  return block;
}

export function readEdit(step: string, index = 0): [before: string, after: string] {
  const without = (lines: RegExp) =>
    readBlock(step, 'diff', index).replaceAll(lines, '').replaceAll(/^./gm, '');
  return [without(/^\+.*\n/gm), without(/^-.*\n/gm)];
}

export function readCommands(step: string, index = 0): ShownCommand[] {
  return parseShownCommands(`\`\`\`console\n${readBlock(step, 'console', index)}\`\`\``);
}

/** A team that follows the guide in a folder and a namespace of its own. */
export class Team {
  readonly namespace: string;
  readonly files: Repository;
  /** The commands that were run, as the page shows them. */
  readonly followed = new Set<string>();
  readonly #reader: Reader;

  constructor(reader: Reader, dir: string, namespace: string) {
    this.#reader = reader;
    this.namespace = namespace;
    this.files = new Repository(join(dir, namespace));
  }

  async run(command: string, expectedCode = 0): Promise<string> {
    const own = command.replaceAll('-n fleet', `-n ${this.namespace}`);
    const { code, out } = await this.#reader.run(`cd "${this.files.dir}"\nCLONE="${REPO_ROOT}"\n${own}`);
    console.log(`${this.namespace}$ ${own}\n${out}`);
    assert.equal(code, expectedCode, own);
    return out;
  }

  /** Runs commands of the guide, compares their output with the page, and returns the last output. */
  async follow(commands: readonly ShownCommand[], expectedCode = 0): Promise<string> {
    let out = '';
    for (const { command, output } of commands) {
      this.followed.add(command);
      out = await this.run(command.replace('--timeout 60m', '--timeout 10m'), expectedCode);
      if (output !== '') assert.match(out, toOutputPattern(output));
    }
    return out;
  }

  async apply(...objects: object[]): Promise<void> {
    this.files.write('objects.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    await this.run('kubectl apply -n fleet -f objects.json');
  }
}
