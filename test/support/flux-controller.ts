import { readFile } from 'node:fs/promises';
import { startDaemon, logPath } from '../control-plane/daemon.ts';
import { findFreePorts } from '../control-plane/ports.ts';
import { waitUntilReady } from '../control-plane/ready.ts';
import type { ControlPlane } from '../control-plane/start.ts';
import { ensureTools } from '../tools/build.ts';
import { GO_SETTINGS } from './go-settings.ts';

/** The real helm-controller of Flux. */
export interface HelmController {
  log(): Promise<string>;
  /** Stops helm-controller. Safe to call twice. */
  stop(): Promise<void>;
}

const NAME = 'helm-controller';

/** Starts helm-controller with admin permissions in all namespaces. It stops along with its control plane. */
export async function startHelmController({
  dir,
  kubeconfig,
}: Pick<ControlPlane, 'dir' | 'kubeconfig'>): Promise<HelmController> {
  const { helmController } = await ensureTools();
  const [port = 0] = await findFreePorts(1);
  const args = [
    `--health-addr=127.0.0.1:${String(port)}`,
    '--metrics-addr=0',
    '--min-retry-delay=200ms',
    '--graceful-shutdown-timeout=5s',
  ];
  const env = { HOME: dir, TMPDIR: dir, KUBECONFIG: kubeconfig, ...GO_SETTINGS };
  const daemon = await startDaemon(NAME, helmController, args, dir, env);
  const log = logPath(dir, NAME);
  await waitUntilReady(daemon, NAME, {
    url: `http://127.0.0.1:${String(port)}/readyz`,
    timeoutMs: 60_000,
    log,
  });
  return { log: () => readFile(log, 'utf8'), stop: () => daemon.stop() };
}
