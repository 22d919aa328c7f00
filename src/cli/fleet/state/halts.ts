import { getDesiredHash } from '../../../operator/plan/facts/deployed-state.ts';
import { readRolloutRecord } from '../../../operator/plan/facts/record.ts';
import { omitUndefined } from '../../../operator/plan/objects/object-meta.ts';
import { OTHER_NAMESPACE, type StoredRevision } from '../../../operator/plan/objects/revision.ts';
import { findHalt } from '../../../operator/plan/order/summary.ts';
import type { Observed, RevisionState } from '../../../operator/plan/types.ts';

export function findRevisionState(hash: string, annotated: readonly StoredRevision[] = []): RevisionState {
  const copies = annotated.filter(({ sha256 }) => sha256.startsWith(hash));
  return { isPromoted: false, ...findHalt(copies, { rolloutScope: 'fleet' }) };
}

/**
 * Adds halts to a cluster's observed state, so that the CLI gives the same advice as the operator. Only the cluster's own namespace is
 * used. The CLI does not know the operator's `--rollout-scope`, but the operator copies every applicable halt into that namespace.
 */
export function withHalts(observed: Observed): Observed {
  const [desired, recorded] = [getDesiredHash(observed), readRolloutRecord(observed)?.hash].map((hash) =>
    hash === undefined ? undefined : findRevisionState(hash, observed.annotatedRevisions),
  );
  return { ...observed, fleet: { clusters: 1, changing: 0, ...omitUndefined({ desired, recorded }) } };
}

/**
 * Identifies the cluster in another namespace on which a revision has caused a failure. The operator's condition hides that cluster from
 * tenants, so its name is only shown if the user has access to its namespace.
 * @param annotated the ControllerRevisions that the user was able to read
 */
export function describeExternalHalt(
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
  // Another tenant may have written this text, so make sure that it cannot be mistaken for a suggested command.
  const [name, error] = [halt.cluster, halt.error].map((text) => text.replaceAll('"', "'"));
  return `The broken cluster is "${halt.namespace}/${name}" (${error}).`;
}
