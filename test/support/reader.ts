import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { ensureTools } from '../tools/build.ts';
import { parseShownCommands } from './shown-commands.ts';
import { eventually } from './eventually.ts';
import { GO_SETTINGS } from './go-settings.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';

export interface Answer {
  readonly code: number | null;
  /** Standard output and standard error, interleaved. */
  readonly out: string;
}

/** Returns the commands in the console blocks of a page, or of one of its sections, without their output. */
export function readSectionCommands(page: string, heading?: string): string[] {
  const text = readFileSync(join(REPO_ROOT, page), 'utf8');
  const sections = text.split(/^(?=## )/m);
  const section = heading === undefined ? text : sections.find((each) => each.startsWith(`## ${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no section "${heading}"`);
  return parseShownCommands(section).map(({ command }) => command);
}

/**
 * Runs the documented commands as a reader would: in a shell, in a clone, with the real kubectl, helm and plugin. docker and kind are
 * simulated because there are no containers here, and npm because the clone is already installed.
 */
export class Reader {
  /** All commands that were run, as the pages show them. */
  readonly commands = new Set<string>();
  readonly #home: string;
  readonly #kubeconfig: string;
  readonly #substitutes: Readonly<Record<string, string>>;

  private constructor(home: string, kubeconfig: string, substitutes: Readonly<Record<string, string>>) {
    this.#home = home;
    this.#kubeconfig = kubeconfig;
    this.#substitutes = substitutes;
  }

  /** @param substitutes replacements for parts of commands that need the internet or a terminal */
  static async start(
    kubeconfig: string,
    substitutes: Readonly<Record<string, string>> = {},
  ): Promise<Reader> {
    const home = await mkdtemp(join(tmpdir(), 'audit-policy-reader-'));
    const bin = join(home, 'bin');
    await mkdir(bin);
    const { helm, kubectl } = await ensureTools();
    const plugin = join(REPO_ROOT, 'bin/audit-policy-operator.mjs');
    const programs = { helm, kubectl, node: process.execPath, 'kubectl-audit_policy': plugin };
    for (const [name, path] of Object.entries(programs)) await symlink(path, join(bin, name));
    for (const name of ['docker', 'kind', 'npm'])
      await writeFile(join(bin, name), '#!/bin/sh\n', { mode: 0o755 });
    return new Reader(home, kubeconfig, substitutes);
  }

  /** Runs a command once, regardless of its exit code. */
  async run(command: string): Promise<Answer> {
    this.commands.add(command);
    const text = Object.entries(this.#substitutes).reduce(
      (all, [from, to]) => all.replace(from, to),
      command,
    );
    const PATH = `${join(this.#home, 'bin')}:/usr/bin:/bin`;
    const child = spawn('bash', ['-euo', 'pipefail', '-c', text], {
      cwd: REPO_ROOT,
      detached: true,
      env: {
        HOME: this.#home,
        KUBECONFIG: this.#kubeconfig,
        NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
        PATH,
        ...GO_SETTINGS,
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    endWithThisProcess(child);
    let out = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (chunk: string) => (out += chunk));
    await once(child, 'close');
    return { code: child.exitCode, out };
  }

  /**
   * Runs the commands of a page or section in turn, and returns their output. Repeats a command that fails, because
   * some report by their exit code that something is not ready yet. Rejects if a command does not succeed in time.
   */
  async follow(page: string, heading?: string): Promise<string> {
    let all = '';
    for (const command of readSectionCommands(page, heading)) {
      const tryIt = async (): Promise<string> => {
        const { code, out } = await this.run(command);
        if (code !== 0) throw new Error(`exit code ${String(code)}: ${command}\n${out}`);
        return out;
      };
      all += await eventually(tryIt, { intervalMs: 2_000 });
    }
    return all;
  }

  async stop(): Promise<void> {
    await rm(this.#home, { recursive: true, force: true });
  }
}
