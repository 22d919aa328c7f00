import { INJECTED_KIND } from '../../operator/plan/facts/kind.ts';
import type { TestRole, Mismatch } from '../../operator/plan/order/testers.ts';

/** This module says why the clusters of an earlier wave do not test a revision, in the same words for `status` and `diff`. */

export function describeMismatch(cause: Mismatch, { hash, kind }: TestRole): string {
  if (cause === 'wave' || cause === 'scope') return `in another rollout ${cause}`;
  if (cause === 'kind') return `another kind, ${formatKind(kind)}`;
  return hash === undefined ? 'no valid policy' : `other rules, revision ${hash}`;
}

export function formatKind(kind = ''): string {
  return kind === INJECTED_KIND ? 'injection' : kind || 'without Cluster API';
}
