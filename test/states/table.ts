import type { StateRow } from './row.ts';
import { concurrency } from './rows/concurrency.ts';
import { clearedRows } from './rows/cleared.ts';
import { controlPlanes } from './rows/control-planes.ts';
import { definitions } from './rows/definitions.ts';
import { delivery } from './rows/delivery.ts';
import { kcm } from './rows/kcm.ts';
import { recreated } from './rows/recreated.ts';
import { missing } from './rows/missing.ts';
import { nodes } from './rows/nodes.ts';
import { ownership } from './rows/ownership.ts';
import { refused } from './rows/refused.ts';
import { remote } from './rows/remote.ts';
import { helmReleaseRows } from './rows/helm-release.ts';
import { otherWriters } from './rows/other-writers.ts';
import { serverRefuses } from './rows/server-refuses.ts';
import { stopped } from './rows/stopped.ts';
import { tampered } from './rows/tampered.ts';
import { waves } from './rows/waves.ts';

/** Every state that a cluster can be in. The tests play these rows. */
export const STATES: readonly StateRow[] = [
  ...delivery,
  ...missing,
  ...refused,
  ...stopped,
  ...helmReleaseRows,
  ...concurrency,
  ...waves,
  ...controlPlanes,
  ...nodes,
  ...tampered,
  ...ownership,
  ...otherWriters,
  ...clearedRows,
  ...recreated,
  ...remote,
  ...serverRefuses,
  ...definitions,
  ...kcm,
];
