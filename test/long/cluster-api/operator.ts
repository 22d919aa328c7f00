import { join } from 'node:path';
import type { ManagementCluster } from '../../cluster-api/management-cluster.ts';
import { startDaemon } from '../../control-plane/daemon.ts';
import { writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { buildQuickProgram, Program } from '../../support/operator-process.ts';

export interface OperatorOptions {
  /** The length of a minute in the operator's intervals. Default 60. Cluster API takes up to 14 seconds to notice a new spec, so use at least 20. */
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

export async function startOperator(
  { api, controlPlane }: Pick<ManagementCluster, 'api' | 'controlPlane'>,
  namespace: string,
  { minuteSeconds = 60, args = [] }: OperatorOptions = {},
): Promise<Operator> {
  const program = buildQuickProgram(minuteSeconds * 1000);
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
      const { code } = await child.ended;
      return { code, output: (child.out + child.err).trimEnd() };
    },
    async stop() {
      await daemon.stop();
      program.remove();
    },
  };
}
