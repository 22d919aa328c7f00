import { Counter, Gauge, Registry } from '@prometheus-io/client';
import type { Counts } from './state.ts';

export interface Measurements extends Counts {
  backlogBytes: number;
  backlogAgeSeconds: number;
  setAsideBytes: number;
  hasGap: number;
  ready: number;
  unshippedNodes: number;
}

const METRICS = {
  backlogBytes: [Gauge, 'backlog_bytes', 'The size of the events that the store has not accepted yet.'],
  backlogAgeSeconds: [
    Gauge,
    'backlog_age_seconds',
    'How long the oldest of those events has waited for the store.',
  ],
  setAside: [
    Counter,
    'set_aside_events_total',
    'Events that the store has rejected, and that were set aside on the node.',
  ],
  setAsideBytes: [Gauge, 'set_aside_bytes', 'The size of the set-aside events that are still on the node.'],
  givenUp: [
    Counter,
    'given_up_events_total',
    'Unsent or set-aside events that were deleted to prevent disk pressure.',
  ],
  gaps: [
    Counter,
    'gaps_total',
    'Times that a part of a log was deleted, truncated or damaged before it could be read.',
  ],
  hasGap: [Gauge, 'gap', '1 until a user has acknowledged those gaps, and otherwise 0.'],
  shortened: [Counter, 'shortened_events_total', 'Events that the store has accepted in a shortened form.'],
  unshippedNodes: [
    Gauge,
    'unshipped_nodes',
    "This cluster's nodes that were deleted while their guard was waiting for the store, or while they had no shipper.",
  ],
  ready: [Gauge, 'ready', '1 if the shipper has found an audit log and can copy it, and otherwise 0.'],
} as const satisfies Record<keyof Measurements, unknown>;

export const SHIPPER_METRICS = Object.entries(METRICS).map(([key, [type, name, help]]) => ({
  key: key as keyof Measurements,
  type,
  name: `audit_policy_ship_${name}`,
  help,
}));

export async function renderMetrics(
  measurements: Measurements,
): Promise<{ body: string; contentType: string }> {
  const registry = new Registry();
  for (const { help, key, name, type } of SHIPPER_METRICS)
    new type({ name, help, registers: [registry] }).inc(measurements[key]);
  return { body: await registry.metrics(), contentType: registry.contentType };
}
