import { CHART, NAMESPACE, RELEASE, set } from './chart.ts';
import { runHelm } from './run-helm.ts';

type Values = Record<string, string | number | boolean>;

/** One release of the chart on one API server, managed by the real Helm. Each method rejects with Helm's message. */
export interface HelmRelease {
  install(values?: Values): Promise<string>;
  upgrade(values?: Values): Promise<string>;
  rollback(revision: number): Promise<string>;
  uninstall(): Promise<string>;
}

/**
 * Returns a release of the chart on a bare API server. Without a kubelet, no Job runs and no Pod becomes ready. So Helm
 * skips the check after an install, and does not wait for Pods.
 */
export function createHelmRelease(
  kubeconfig: string,
  chart = CHART,
  name = RELEASE,
  namespace = NAMESPACE,
): HelmRelease {
  const run = (command: string, args: readonly string[]): Promise<string> =>
    runHelm([command, name, ...args, '--no-hooks', '--namespace', namespace], kubeconfig);
  return {
    install: (values = {}) => run('install', [chart, '--create-namespace', ...set(values)]),
    // Without this flag, Helm would keep the values of the previous release.
    upgrade: (values = {}) => run('upgrade', [chart, '--reset-values', ...set(values)]),
    rollback: (revision) => run('rollback', [String(revision)]),
    uninstall: () => run('uninstall', []),
  };
}
