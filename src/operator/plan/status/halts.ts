import { OTHER_NAMESPACE, type StoredRevision } from '../objects/revision.ts';
import { getDesiredHash } from '../rollout/fleet.ts';
import { readRolloutRecord } from '../state/record.ts';
import { findHalt } from '../rollout/summary.ts';
import type { Observed, RevisionState } from '../types.ts';

/** @param annotated the ControllerRevisions that have a halt or a canary */
export function findRevisionState(hash: string, annotated: readonly StoredRevision[] = []): RevisionState {
  const copies = annotated.filter(({ sha256 }) => sha256.startsWith(hash));
  return { isPromoted: false, ...findHalt(copies, { rolloutScope: 'fleet' }) };
}

/**
 * Adds the halts to a cluster, so that a command gives the advice that the operator would give. Only its own namespace counts: the
 * operator copies a halt there if its `--rollout-scope`, which a command does not know, says so.
 */
export function withHalts(observed: Observed): Observed {
  const { annotatedRevisions } = observed;
  const desired = getDesiredHash(observed);
  const recorded = readRolloutRecord(observed)?.hash;
  const fleet = {
    clusters: 1,
    changing: 0,
    ...(desired === undefined ? {} : { desired: findRevisionState(desired, annotatedRevisions) }),
    ...(recorded === undefined ? {} : { recorded: findRevisionState(recorded, annotatedRevisions) }),
  };
  return { ...observed, fleet };
}

/**
 * Names the cluster of another namespace that a revision has broken. The operator's condition hides that cluster from tenants, and so
 * does this function unless the user has read its namespace.
 * @param annotated the ControllerRevisions that the user has read
 */
export function describeForeignHalt(
  namespace: string,
  hash: string,
  annotated: readonly StoredRevision[],
): string | undefined {
  const { halt } = findRevisionState(hash, annotated);
  const own = findRevisionState(
    hash,
    annotated.filter((revision) => revision.namespace === namespace),
  ).halt;
  if (halt === undefined || halt.cluster === OTHER_NAMESPACE || (own && own.cluster !== OTHER_NAMESPACE))
    return undefined;
  // Another tenant may have written this text, which must not look like a command of ours.
  const [name, error] = [halt.cluster, halt.error].map((text) => text.replaceAll('"', "'"));
  return `The broken cluster is "${halt.namespace}/${name}" (${error}).`;
}
