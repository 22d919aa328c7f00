import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { forEachLimit } from '../src/cli/fleet/read/read-fleet.ts';
import {
  buildControlPlane,
  INJECTION_LABELS,
  kubeadmControlPlanes,
  startInjectionServer,
} from '../test/support/injection-server.ts';
import { capiClusters, namespaces } from '../test/support/kinds.ts';
import { buildCluster } from '../test/support/kubeadm-fleet.ts';
import { ensureTools } from '../test/tools/build.ts';
import { measureCommand } from './measure/command.ts';
import { PROGRAM } from './simulate/jq.ts';

const CLUSTERS = 1000;
const RUNS = 3;

/** Compares the CPU time of `diff -k` for an edit in a namespace for each cluster with that in one namespace, without kustomize's share. */
export async function benchDiff(programs: readonly string[] = [PROGRAM]): Promise<string> {
  const one = await measureLayout(1, programs);
  const many = await measureLayout(CLUSTERS, programs);
  return programs
    .map((_, index) => {
      const [base = NaN, seconds = NaN] = [one[index], many[index]];
      return `diff -k, ${CLUSTERS} clusters: ${base.toFixed(1)} s of CPU in one namespace, ${seconds.toFixed(1)} s in ${CLUSTERS}, ratio ${(seconds / base).toFixed(2)}\n`;
    })
    .join('');
}

/** Returns each program's CPU time in seconds. */
async function measureLayout(namespaceCount: number, programs: readonly string[]): Promise<number[]> {
  const { kubectl } = await ensureTools();
  const site = await startInjectionServer();
  const { admin, server } = site;
  const folder = join(server.dir, 'audit');
  const connection = ['--kubeconfig', server.kubeconfig];
  const run = (file: string, ...args: string[]) => execFileSync(file, args, { maxBuffer: Infinity });
  try {
    await forEachLimit(Array(namespaceCount).keys(), 8, async (index) => {
      await admin.create(namespaces(), { metadata: { name: `team-${index}` } });
    });
    await forEachLimit(Array(CLUSTERS).keys(), 8, async (index) => {
      const [namespace, name] = [`team-${index % namespaceCount}`, `edge-${index}`];
      const plane = buildControlPlane(`${name}-cp`, undefined, { labels: INJECTION_LABELS });
      await admin.create(kubeadmControlPlanes(namespace), plane);
      await admin.create(capiClusters(namespace), buildCluster(name));
    });
    run(
      process.execPath,
      PROGRAM,
      'enrol',
      folder,
      '-A',
      '--first=edge-0',
      '--log=disposable',
      ...connection,
    );
    run(kubectl, 'create', '-k', folder, ...connection);
    const policy = join(folder, 'base/policy.yaml');
    const rule = '$&- {level: None, nonResourceURLs: [/edit]}\n$1';
    writeFileSync(policy, readFileSync(policy, 'utf8').replace(/^ +rules:\n(?: *#.*\n|\n)*( +)/m, rule));
    const path = writeReplay(join(server.dir, 'replay'), run(kubectl, 'kustomize', folder));
    return programs.map((program) => {
      const command = [process.execPath, program, 'diff', '-k', folder, '--fail-on=leak', ...connection];
      const result = measureCommand(['env', `PATH=${path}`, ...command], RUNS);
      if (result === undefined) throw new Error(`${command.join(' ')} has failed`);
      return result.cpuSeconds;
    });
  } finally {
    await site.stop();
  }
}

/** Writes a folder with a `kubectl` that only prints this output. */
function writeReplay(folder: string, output: Buffer): string {
  mkdirSync(folder);
  writeFileSync(join(folder, 'kubectl.out'), output);
  writeFileSync(join(folder, 'kubectl'), '#!/bin/sh\nexec /bin/cat "$0.out"\n');
  chmodSync(join(folder, 'kubectl'), 0o755);
  return folder;
}
