import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';
import { ensureBundle } from './bundle.ts';
import { run } from './program.ts';
import type { Terminal } from './terminal.ts';

/** If the binaries take longer than this, the demo shows the examples meanwhile. */
const PATIENCE_MS = 2_000;
const OTHER_WAY =
  'Without Go, install micromamba, or set KUBEBUILDER_ASSETS to a folder that holds kube-apiserver and etcd.';
const PAGE = 'reports/simulation.html';

/** A message from binaries.ts. */
export type Report = { line: string } | { error: string };

/** A command that needs no cluster. */
interface Example {
  readonly title: string;
  readonly why: string;
  /** The program's arguments, broken into lines that fit into 80 columns. */
  readonly command: readonly string[];
  readonly exitCode: number;
  /** Selects the lines of the output that are shown. By default, all are. */
  readonly shows?: (line: string, index: number) => boolean;
}

const OBJECTS: readonly Example[] = [
  {
    title: 'A preview of the objects',
    why: 'The operator would write a ConfigMap for each cluster, and name it in the values of the HelmRelease.',
    command: ['render -f examples/policies', '-f examples/clusters.yaml'],
    exitCode: 1,
    shows: (line, index) => index < 30 || line.startsWith('fleet/'),
  },
  {
    title: 'A typo is refused, with its line',
    why: 'kube-apiserver ignores the unknown field. The rule then matches every user, and nothing is logged.',
    command: ['validate', 'examples/refused/user-for-users.yaml'],
    exitCode: 1,
  },
];

/** Commands for the author of a policy, which are not part of any scene with the fleet. */
const AUTHORING: readonly Example[] = [
  {
    title: 'One rule decides about a request',
    why: 'This policy comes from an article. Its first rule matches every request.',
    command: ['explain', '-f examples/policies/rke2-wrong-order.yaml -- kubectl get secrets -n prod'],
    exitCode: 0,
  },
  {
    title: 'The cost of a policy, and its gaps',
    why: 'Two policies are applied to a recorded audit log. The second is compared with the first.',
    command: [
      'simulate',
      '-f examples/policies/k0rdent-minimal.yaml',
      '-f examples/policies/k0rdent-full-example.yaml',
      '--recorded-with examples/recording/metadata.yaml',
      `--report ${PAGE} examples/audit.jsonl`,
    ],
    exitCode: 0,
    shows: (line) =>
      / covers only |: writes | saves | (?:less|more) than |^ {2}an investigation |^report: /.test(line),
  },
];

/**
 * Resolves when kube-apiserver and etcd are in the cache. While they are built or downloaded, shows commands that need
 * no cluster.
 * @returns whether the examples have been shown
 * @throws Error when the binaries are not available; the examples have been shown then, too
 */
export async function prepareBinaries(terminal: Terminal, signal: AbortSignal): Promise<boolean> {
  const child = fork(join(import.meta.dirname, 'binaries.ts'), { detached: true });
  let progress = 'preparing kube-apiserver and etcd';
  let failure = 'kube-apiserver and etcd could not be prepared';
  child.on('message', (message: Report) => {
    if ('line' in message) progress = message.line;
    else failure = `${message.error}\n${OTHER_WAY}`;
  });
  const end = once(child, 'exit', { signal });
  const isSlow = Promise.all([once(child, 'message', { signal }), sleep(PATIENCE_MS, undefined, { signal })]);
  try {
    await Promise.race([end, isSlow]);
    if (child.exitCode === 0) return false;
    await terminal.step(
      () => progress,
      async () => {
        terminal.note(
          'The demo needs a real kube-apiserver and etcd. They are prepared now, once. These examples need no cluster.',
        );
        await ensureBundle();
        await showExamples([...OBJECTS, ...AUTHORING], terminal, signal);
        terminal.note('The demo goes on as soon as kube-apiserver and etcd are ready.');
        await end;
        if (child.exitCode !== 0) throw new Error(failure);
      },
      () => 'kube-apiserver and etcd are ready',
    );
    return true;
  } finally {
    // The child ends with the connection, and removes incomplete files.
    if (child.connected) child.disconnect();
    if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  }
}

/** Shows `explain` and `simulate`. */
export async function showAuthoring(terminal: Terminal, signal: AbortSignal): Promise<void> {
  await showExamples(AUTHORING, terminal, signal);
}

async function showExamples(
  examples: readonly Example[],
  terminal: Terminal,
  signal: AbortSignal,
): Promise<void> {
  await mkdir(join(REPO_ROOT, dirname(PAGE)), { recursive: true });
  for (const { title, why, command, exitCode, shows } of examples) {
    await terminal.scene(title, why);
    terminal.act(`npx --no-install audit-policy-operator ${command.join(' \\\n      ')}`);
    const { code, lines } = await run(command.join(' ').split(' '), signal);
    if (code !== exitCode) throw new Error(`"${command.join(' ')}" ended with ${code}:\n${lines.join('\n')}`);
    terminal.output(lines, shows);
  }
  terminal.blank();
  terminal.good(`the simulation as a page: ${pathToFileURL(join(REPO_ROOT, PAGE)).href}`);
}
