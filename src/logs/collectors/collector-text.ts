import type { AuditPolicy } from '../../policy/types.ts';
import { fluentBitText } from './fluent-bit.ts';
import { otelText } from './otel.ts';
import { vectorText } from './vector.ts';

export const COLLECTORS = ['otel', 'vector', 'fluent-bit'] as const;
export type Collector = (typeof COLLECTORS)[number];

/** Returns the configuration that applies `policy` in a log collector. */
export function collectorText(policy: AuditPolicy, collector: Collector): string {
  return { otel: otelText, vector: vectorText, 'fluent-bit': fluentBitText }[collector](policy);
}
