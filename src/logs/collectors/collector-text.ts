import type { AuditPolicy } from '../../policy/types.ts';
import { renderFluentBitScript } from './fluent-bit.ts';
import { renderOtelProcessors } from './otel.ts';
import { renderVectorProgram } from './vector.ts';

export const COLLECTORS = ['otel', 'vector', 'fluent-bit'] as const;
export type Collector = (typeof COLLECTORS)[number];

export function renderCollectorConfig(policy: AuditPolicy, collector: Collector, keepsEnv = false): string {
  const render = {
    otel: renderOtelProcessors,
    vector: renderVectorProgram,
    'fluent-bit': renderFluentBitScript,
  };
  return render[collector](policy, keepsEnv);
}
