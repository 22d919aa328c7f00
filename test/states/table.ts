import type { StateRow } from './row.ts';
import { bounded } from './rows/bounded.ts';
import { clearedRows } from './rows/cleared.ts';
import { controlPlanes } from './rows/control-planes.ts';
import { definitions } from './rows/definitions.ts';
import { delivery } from './rows/delivery.ts';
import { kcm } from './rows/kcm.ts';
import { lives } from './rows/lives.ts';
import { missing } from './rows/missing.ts';
import { nodes } from './rows/nodes.ts';
import { ownership } from './rows/ownership.ts';
import { refused } from './rows/refused.ts';
import { remote } from './rows/remote.ts';
import { restless } from './rows/restless.ts';
import { rivals } from './rows/rivals.ts';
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
  ...restless,
  ...bounded,
  ...waves,
  ...controlPlanes,
  ...nodes,
  ...tampered,
  ...ownership,
  ...rivals,
  ...clearedRows,
  ...lives,
  ...remote,
  ...serverRefuses,
  ...definitions,
  ...kcm,
];
