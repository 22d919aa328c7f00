import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';
import { eventually } from '../support/eventually.ts';
import { asArray, dig } from '../support/json.ts';

/** The image's entry point. */
export const PROGRAM = `${REPO_ROOT}/dist/start.mjs`;

export const readManifests = (name: string): unknown[] =>
  parseAllDocuments(readFileSync(`examples/shipper/${name}.yaml`, 'utf8')).map(
    (each) => each.toJS() as unknown,
  );

export const POD = dig(readManifests('daemonset')[0], 'spec', 'template', 'spec');

/** Returns the arguments of a Pod's container, with their paths below `root`. */
export function moveArgs(pod: unknown, root: string): string[] {
  return asArray(dig(pod, 'containers', 0, 'args'), 'args').map((arg) =>
    String(arg).replace('=/', `=${root}/`).replace('$(NODE)', 'node-1').replace(':8080', '127.0.0.1:0'),
  );
}

/** The built `ship` with the arguments of a Pod, by default the example's. Later arguments override them. */
export class ShipProcess {
  output = '';
  readonly #args: string[];
  readonly #env: NodeJS.ProcessEnv;
  #child: ChildProcess | undefined;
  #url = '';

  constructor(root: string, args: string[], env: NodeJS.ProcessEnv = {}, pod = POD) {
    this.#args = [...moveArgs(pod, root), ...args];
    this.#env = env;
  }

  async start(...args: string[]): Promise<this> {
    const before = this.output.length;
    this.#child = spawn(process.execPath, [PROGRAM, ...this.#args, ...args], { env: this.#env });
    endWithThisProcess(this.#child);
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream!.on('data', (chunk) => (this.output += String(chunk)));
    this.#url = await eventually(() => {
      const [, port] = /"port":(\d+)/.exec(this.output.slice(before)) ?? [];
      assert.ok(port, this.output);
      return `http://127.0.0.1:${port}`;
    });
    return this;
  }

  /** Resolves with the exit status. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<unknown> {
    return this.#child?.kill(signal) ? (await once(this.#child, 'close'))[0] : undefined;
  }

  async isReady(): Promise<boolean> {
    return (await fetch(`${this.#url}/readyz`)).ok;
  }

  async readMetric(name: string): Promise<number> {
    const lines = (await (await fetch(`${this.#url}/metrics`)).text()).split('\n');
    return Number(lines.find((line) => line.startsWith(`audit_policy_ship_${name} `))?.split(' ')[1]);
  }
}
