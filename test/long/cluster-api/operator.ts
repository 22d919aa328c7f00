import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ManagementCluster } from '../../cluster-api/management-cluster.ts';
import { startDaemon } from '../../control-plane/daemon.ts';
import { writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { buildProgram, type BuiltProgram, Program } from '../../support/operator-process.ts';

export interface OperatorOptions {
  /** The length of a minute in the operator's deadlines and intervals. Default 60. */
  minuteSeconds?: number;
  /** Extra flags for `manager`. */
  args?: readonly string[];
}

/** The bundled program. The operator runs with the RBAC from config/, and the commands run with admin permissions. */
export interface Operator {
  /** Runs a command in the operator's namespace. `output` has stdout and stderr. */
  command(...args: string[]): Promise<{ code: number | null; output: string }>;
  stop(): Promise<void>;
}

/** Cluster API takes up to 14 seconds to notice a new spec, so the operator must not give up waiting for it sooner. */
const MIN_LOOK_AGAIN_MS = 20_000;

export async function startOperator(
  { api, controlPlane }: Pick<ManagementCluster, 'api' | 'controlPlane'>,
  namespace: string,
  { minuteSeconds = 60, args = [] }: OperatorOptions = {},
): Promise<Operator> {
  const program = buildProgram();
  if (minuteSeconds !== 60) shortenMinute(program, minuteSeconds * 1000);
  const name = `operator-${namespace}`;
  const kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, `${name}.kubeconfig`));
  const manager = ['manager', '--kubeconfig', kubeconfig, '--watch-namespace', namespace, ...args];
  const daemon = await startDaemon(name, process.execPath, [program.path, ...manager], controlPlane.dir, {});
  return {
    async command(...command) {
      const child = new Program(program, [
        ...command,
        '--kubeconfig',
        controlPlane.kubeconfig,
        '-n',
        namespace,
      ]);
      // If the test is killed, the watchdog of the control plane kills each process that has a pid file.
      const pidFile = join(controlPlane.dir, `command-${child.pid}.pid`);
      writeFileSync(pidFile, String(child.pid));
      const { code } = await child.ended;
      rmSync(pidFile);
      return { code, output: (child.out + child.err).trimEnd() };
    },
    async stop() {
      await daemon.stop();
      program.remove();
    },
  };
}

/** Changes the constants of src/operator/plan/defaults.ts in a copy of the bundle. */
function shortenMinute({ home }: BuiltProgram, minuteMs: number): void {
  const file = join(home, 'dist/audit-policy-operator.mjs');
  let bundle = readFileSync(file, 'utf8');
  // The bundler numbers constants that have the same name.
  const [, minute = 'MINUTE_MS'] = /(MINUTE_MS\d*)=6e4;DEFAULT_SETTINGS=/.exec(bundle) ?? [];
  for (const [from, to] of Object.entries({
    [`${minute}=6e4;DEFAULT_SETTINGS=`]: `${minute}=${minuteMs};DEFAULT_SETTINGS=`,
    [`pollIntervalMs:${minute}`]: `pollIntervalMs:${Math.max(minuteMs, MIN_LOOK_AGAIN_MS)}`,
  })) {
    const parts = bundle.split(from);
    assert.equal(parts.length, 2, `the bundle must contain ${from} once`);
    bundle = parts.join(to);
  }
  writeFileSync(file, bundle);
}
