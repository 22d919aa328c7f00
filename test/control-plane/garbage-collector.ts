import { ensureGarbageCollector } from './build.ts';
import { type Daemon, startDaemon } from './daemon.ts';
import type { ControlPlane } from './start.ts';

/**
 * Starts Kubernetes' garbage collector for all namespaces. It discovers new kinds only every 30 seconds, so install the CRDs first. It never
 * outlives this process.
 */
export async function startGarbageCollector({
  dir,
  kubeconfig,
}: Pick<ControlPlane, 'dir' | 'kubeconfig'>): Promise<Daemon> {
  const program = await ensureGarbageCollector();
  return await startDaemon('garbage-collector', program, [], dir, { KUBECONFIG: kubeconfig });
}
