import type { StateRow } from './row.ts';
import { clusterTargetRows } from './rows/cluster-target.ts';
import { concurrencyRows } from './rows/concurrency.ts';
import { clearedRows } from './rows/cleared.ts';
import { controlPlaneRows } from './rows/control-planes.ts';
import { crdRows } from './rows/crds.ts';
import { deliveryRows } from './rows/delivery.ts';
import { kcmRows } from './rows/kcm.ts';
import { recreatedRows } from './rows/recreated.ts';
import { missingRows } from './rows/missing.ts';
import { nodeRows } from './rows/nodes.ts';
import { ownershipRows } from './rows/ownership.ts';
import { invalidPolicyRows } from './rows/invalid-policies.ts';
import { remoteRows } from './rows/remote.ts';
import { helmReleaseRows } from './rows/helm-release.ts';
import { otherWriterRows } from './rows/other-writers.ts';
import { rejectedWriteRows } from './rows/rejected-writes.ts';
import { shippingRows } from './rows/shipping.ts';
import { stoppedRows } from './rows/stopped.ts';
import { tamperedRows } from './rows/tampered.ts';
import { waveRows } from './rows/waves.ts';

/** Every state that a cluster can be in. Each row becomes a test. */
export const STATES: readonly StateRow[] = [
  ...deliveryRows,
  ...missingRows,
  ...invalidPolicyRows,
  ...stoppedRows,
  ...helmReleaseRows,
  ...concurrencyRows,
  ...waveRows,
  ...controlPlaneRows,
  ...nodeRows,
  ...shippingRows,
  ...tamperedRows,
  ...ownershipRows,
  ...otherWriterRows,
  ...clearedRows,
  ...recreatedRows,
  ...remoteRows,
  ...rejectedWriteRows,
  ...crdRows,
  ...kcmRows,
  ...clusterTargetRows,
];
