import { INJECTED_KIND } from '../../operator/plan/facts/kind.ts';
import type { NamespacedName } from './follow.ts';

/** This module says why the clusters of an earlier wave do not test a revision, in the same words for `status` and `diff`. */

export interface Candidate extends NamespacedName {
  /** Undefined while the cluster has no target, and so may turn out to be of any kind. */
  kind: string | undefined;
  /** The desired revision. Undefined if the cluster has no valid policy. */
  hash: string | undefined;
}

/**
 * Returns the candidates that are closest to testing a revision, each with its obstacle. The obstacle is undefined if the candidate has the
 * right kind and rules, so that only its own state can tell.
 */
export function findClosestCandidates<T extends Candidate>(
  candidates: readonly T[],
  { hash, kind }: Pick<Candidate, 'hash' | 'kind'>,
): { candidate: T; obstacle: string | undefined }[] {
  const ofKind = candidates.filter((each) => (each.kind ?? kind) === kind);
  const withRules = ofKind.filter((each) => each.hash === hash);
  if (withRules.length > 0) return withRules.map((candidate) => ({ candidate, obstacle: undefined }));
  if (ofKind.length > 0)
    return ofKind.map((candidate) => ({
      candidate,
      obstacle: candidate.hash === undefined ? 'no valid policy' : `other rules, revision ${candidate.hash}`,
    }));
  return candidates.map((candidate) => ({
    candidate,
    obstacle: `another kind, ${formatKind(candidate.kind)}`,
  }));
}

export function formatKind(kind = ''): string {
  return kind === INJECTED_KIND ? 'injection' : kind || 'without Cluster API';
}
