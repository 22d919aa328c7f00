import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { logPath } from '../../control-plane/daemon.ts';
import type { Api } from '../../support/api.ts';
import { dig } from '../../support/json.ts';
import { findCondition, until } from './management.ts';

/** Does what `flux reconcile helmrelease` does, and waits for Ready. Flux looks for drift if it has nothing to upgrade. */
export async function reconcileRelease(api: Api, path: string): Promise<void> {
  const request = randomUUID();
  await api.mergePatch(path, { metadata: { annotations: { 'reconcile.fluxcd.io/requestedAt': request } } });
  await until(async () => {
    const release = await api.get(path);
    const ready = findCondition(release, 'Ready');
    assert.deepEqual(
      [release.status?.lastHandledReconcileAt, dig(ready, 'status'), dig(ready, 'observedGeneration')],
      [request, 'True', release.metadata.generation],
      JSON.stringify(ready),
    );
  });
}

/** Returns every drift that helm-controller has ever logged. A HelmRelease's status does not keep a corrected drift. */
export function listHelmDrifts(dir: string): string[] {
  return readLog(dir, 'helm-controller').filter((line) => line.includes('detected changes'));
}

/** Returns what kustomize-controller did with `Kind/namespace/name` each time: `created`, `configured` or `unchanged`. */
export function listKustomizeActions(dir: string, object: string): unknown[] {
  return readLog(dir, 'kustomize-controller')
    .filter((line) => line.includes(`"${object}":`))
    .map((line) => dig(JSON.parse(line), 'output', object));
}

function readLog(dir: string, program: string): string[] {
  return readFileSync(logPath(dir, program), 'utf8').split('\n').slice(0, -1);
}
