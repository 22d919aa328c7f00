import type { ControlPlaneKind } from '../support/control-planes.ts';
import { UPDATED } from './define-rows.ts';
import type { World } from './world.ts';

/** The writes of a first delivery to a canary. The revision is annotated with the canary's name before the values are written. */
export const CANARY = [
  'create ControllerRevision',
  'patch ControllerRevision',
  'create ConfigMap',
  'apply HelmRelease',
  'status',
] as const;

/** An update that starts on a canary. */
export const CANARY_UPDATED = {
  ...UPDATED,
  writes: [
    'create ControllerRevision',
    'patch ControllerRevision',
    'patch ConfigMap',
    'apply HelmRelease',
    'status',
  ],
  condition: { status: 'Unknown', reason: 'RollingOut' },
  requeue: 'within 1m',
} as const;

/** Creates a running cluster that does not reference a policy yet. From then on, the row simulates Flux itself. */
export async function setUpRunning(
  w: World,
  kind: ControlPlaneKind = 'K0sControlPlane',
  nodes = 3,
): Promise<void> {
  await w.createPolicy();
  await w.createRelease();
  await w.waitUntilSettled();
  w.pauseFlux();
  await w.planes.create(w.name, kind, nodes);
  await w.createDeployment({ auditPolicy: null });
}

/** Makes a running cluster reference its first policy. Flux has not attempted the values yet. */
export async function setUpDelivering(w: World, kind?: ControlPlaneKind, nodes?: number): Promise<void> {
  await setUpRunning(w, kind, nodes);
  await w.setReference();
  await w.waitForCondition('Unknown', 'RollingOut');
}

/** Starts the rollout of a first policy. Flux is Ready, and the provider has begun to replace the nodes. */
export async function setUpRollingOut(w: World, kind?: ControlPlaneKind, nodes?: number): Promise<void> {
  await setUpDelivering(w, kind, nodes);
  await w.beginRollout(kind);
}

/** Creates a cluster whose nodes all run the first revision. */
export async function setUpRolledOut(w: World, kind?: ControlPlaneKind): Promise<void> {
  await setUpRollingOut(w, kind);
  await w.replaceNodes();
  await w.waitForCondition('True', 'Succeeded');
}
