import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS, MANAGEMENTS } from '../../../api/kinds.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import type { ClusterState } from '../../fleet/state/cluster-state.ts';
import { CONFUSABLE_KINDS } from '../../../operator/webhook/settings.ts';
import { findReadableOperators } from '../../fleet/read/operator.ts';
import { CLUSTERS_HINT, isServed, readFleet, requireKind, type Fleet } from '../../fleet/read/read-fleet.ts';
import { createReportSource } from '../../fleet/state/report-source.ts';
import { selectClusters, selectUnenrolled, type Selection } from '../../fleet/state/selection.ts';
import type { Session } from '../../fleet/read/session.ts';
import { listSettingOwners } from '../../fleet/warnings/setting-warnings.ts';
import type { ItemSource } from '../../fleet/read/follow.ts';
import { createFleetSource } from '../../fleet/print/show.ts';
import { readSettingOwner, type SettingOwner } from '../../input/setting-owners.ts';
import { UsageError, type Io } from '../../io.ts';

const MISSING_CLUSTERS_NOTE =
  'note: you have no permission to read Cluster API Clusters. Clusters without a ClusterDeployment are missing, and some details are unknown.\n';

const REPORTS_ONLY_NOTE =
  'note: you have no permission to list HelmReleases, ConfigMaps or policies. This status is from the ClusterAuditReports, and is current only while the operator runs.\n';

export interface SourceOptions {
  selection: Selection;
  settings: PlanSettings;
  /** Whether to include Clusters that have no ClusterDeployment. */
  hasStrays: boolean;
  /** A transformation applied to each cluster state after it is read. */
  adjust: (state: ClusterState) => ClusterState;
}

/** Provides the cluster states for `status`. If `fleet` is undefined, the states come from ClusterAuditReports. */
export interface StatusSource extends ItemSource<ClusterState> {
  fleet?: Fleet;
  /** The objects that can have settings, as they were when the source was opened. */
  owners: readonly SettingOwner[];
}

/** Reads the fleet and warns if missing permissions limit the result. Throws a UsageError if the fleet cannot be read. */
export async function openFleet(
  session: Session,
  { adjust, hasStrays, selection, settings }: SourceOptions,
  io: Io,
): Promise<Required<StatusSource>> {
  const { namespace } = selection;
  const owners: SettingOwner[] = [];
  const onObject = (raw: unknown, kind: string): void => {
    if (CONFUSABLE_KINDS.includes(kind)) owners.push(readSettingOwner(raw, kind));
  };
  const fleet = await readFleet(session, { namespace, isReadOnly: true, onObject });
  if (fleet.cache.policySources && fleet.cache.policySources !== fleet.cache.policies)
    owners.push(
      ...(await listSettingOwners(session.client, fleet.cache.kcmNamespace, [[CLUSTER_AUDIT_POLICIES]])),
    );
  requireKind(fleet, CLUSTER_DEPLOYMENTS, CLUSTERS_HINT);
  if (fleet.areClustersHidden) io.err(MISSING_CLUSTERS_NOTE);
  let operators: ReturnType<typeof findReadableOperators> | undefined;
  const readOperators = () => (operators ??= findReadableOperators(session));
  const read = async () =>
    [
      ...(await selectClusters(fleet, selection, settings)),
      ...(hasStrays ? await selectUnenrolled(fleet, selection, readOperators) : []),
    ].map(adjust);
  return { ...createFleetSource(fleet, read), fleet, owners };
}

/** Like `openFleet`, but falls back to ClusterAuditReports if KCM is installed and the user cannot read the fleet. */
export async function openFleetOrReports(
  session: Session,
  options: SourceOptions,
  io: Io,
): Promise<StatusSource> {
  try {
    return await openFleet(session, options, io);
  } catch (error) {
    if (!(error instanceof UsageError) || !(await isServed(session.client, MANAGEMENTS))) throw error;
    const source = createReportSource(session, options.selection, options.adjust);
    await source.read().catch((second: unknown) => {
      throw isKubeError(second, 'Forbidden') || isKubeError(second, 'NotFound') ? error : second;
    });
    io.err(REPORTS_ONLY_NOTE);
    return { ...source, owners: await listSettingOwners(session.client, options.selection.namespace) };
  }
}
