import { rm } from 'node:fs/promises';
import { shared } from './shared.ts';

/** Stops the control plane if the global setup started one. */
export default async function globalTeardown(): Promise<void> {
  if (shared.folder !== undefined) await rm(shared.folder, { recursive: true, force: true });
  await shared.controlPlane?.stop();
}
