import type { Shape } from './shape.ts';
import { CLOUDS } from './shapes/clouds.ts';
import { COLLECTORS } from './shapes/collectors.ts';
import { CONTAINERS } from './shapes/containers.ts';
import { FILES } from './shapes/files.ts';
import { FLEETS } from './shapes/fleets.ts';
import { LOG_STORES } from './shapes/log-stores.ts';
import { NODES } from './shapes/nodes.ts';

/** Every log format in which `simulate`, `filter` and `explain --event` must find audit events. */
export const SHAPES: readonly Shape[] = [
  ...NODES,
  ...CONTAINERS,
  ...COLLECTORS,
  ...LOG_STORES,
  ...CLOUDS,
  ...FLEETS,
  ...FILES,
];
