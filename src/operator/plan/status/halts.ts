import { ELSEWHERE, type KeptRevision } from '../objects/revision.ts';
import { desiredHash } from '../rollout/fleet.ts';
import { recordOf } from '../rollout/record.ts';
import { findHalt } from '../rollout/summary.ts';
import type { Observed, RevisionState } from '../types.ts';

/** @param marked the ControllerRevisions that have a halt or a canary */
export function findRevisionState(hash: string, marked: readonly KeptRevision[] = []): RevisionState {
  const copies = marked.filter(({ sha256 }) => sha256.startsWith(hash));
  return { isPromoted: false, ...findHalt(copies, { rolloutScope: 'fleet' }) };
}

/**
 * Adds the halts to a cluster, so that a command gives the advice that the operator would give. Only its own namespace counts: the
 * operator copies a halt there if its `--rollout-scope`, which a command does not know, says so.
 */
export function withHalts(observed: Observed): Observed {
  const { markedRevisions } = observed;
  const desired = desiredHash(observed);
  const recorded = recordOf(observed)?.hash;
  const fleet = {
    clusters: 1,
    changing: 0,
    ...(desired === undefined ? {} : { desired: findRevisionState(desired, markedRevisions) }),
    ...(recorded === undefined ? {} : { recorded: findRevisionState(recorded, markedRevisions) }),
  };
  return { ...observed, fleet };
}

/**
 * Names the cluster of another namespace that a revision has broken. The operator's condition hides that cluster from tenants, and so
 * does this function unless the user has read its namespace.
 * @param marked the ControllerRevisions that the user has read
 */
export function describeForeignHalt(
  namespace: string,
  hash: string,
  marked: readonly KeptRevision[],
): string | undefined {
  const { halt } = findRevisionState(hash, marked);
  const own = findRevisionState(
    hash,
    marked.filter((revision) => revision.namespace === namespace),
  ).halt;
  if (halt === undefined || halt.cluster === ELSEWHERE || (own && own.cluster !== ELSEWHERE))
    return undefined;
  // Another tenant may have written this text, which must not look like a command of ours.
  const [name, error] = [halt.cluster, halt.error].map((text) => text.replaceAll('"', "'"));
  return `The broken cluster is "${halt.namespace}/${name}" (${error}).`;
}
