import type { Selection } from '../state/selection.ts';

/** Describes which clusters and which minimum policy a report covers. */
export interface Scope {
  /** The address of the management cluster. */
  server: string;
  /** The file or ConfigMap that contains the minimum policy. */
  source: string;
  selection: Pick<Selection, 'namespace' | 'selector' | 'names'>;
  /** False if the user is not allowed to list Cluster API Clusters, in which case clusters without a ClusterDeployment are omitted. */
  canListClusters: boolean;
  /** The program's name and version. */
  program: string;
}

/** Describes which clusters were read, so that a partial result is not mistaken for the whole fleet. Empty if all were read. */
export function describeScope({ selection: { namespace, selector, names }, canListClusters }: Scope): string {
  const limits = [
    namespace !== undefined && `namespace ${namespace}`,
    selector !== undefined && `labels ${selector}`,
    names.length > 0 && `names ${names.join(' ')}`,
    !canListClusters && 'clusters with a ClusterDeployment',
  ].filter((limit) => limit !== false);
  return limits.length === 0 ? '' : `Limited to ${limits.join(', ')}.`;
}
