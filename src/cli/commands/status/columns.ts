import { formatState } from '../../fleet/state/state-names.ts';
import { NO_POLICY } from '../../../operator/plan/objects/changes.ts';
import { getTargetState, type ClusterState } from '../../fleet/state/cluster-state.ts';
import { describeActivity, formatActivity } from '../../fleet/print/activity.ts';
import { formatAgeCell, formatRunningCell } from '../../fleet/print/cells.ts';
import { orDash, type Column } from '../../fleet/print/printer.ts';

/** Returns the columns of `-o wide` and `--no-headers`, which print exactly one line for each cluster. */
export function listColumns(isWide: boolean, now: () => number): Column<ClusterState>[] {
  const columns: Column<ClusterState>[] = [
    { header: 'CLUSTER', cell: ({ name }) => name },
    { header: 'POLICY', isWide: true, cell: ({ policy }) => orDash(policy?.name) },
    {
      header: 'WAVE',
      isWide: true,
      cell: ({ isCanary, mode, wave }) =>
        mode === 'observer' ? '-' : `${wave}${isCanary ? '(canary)' : ''}`,
    },
    { header: 'RUNNING', cell: formatRunningCell },
    { header: 'DESIRED', cell: formatDesiredCell },
    { header: 'DELIVERED', isWide: true, cell: formatDeliveredCell },
    { header: 'ROLLED OUT', isWide: true, cell: formatRolledOutCell },
    { header: 'AGE', isAge: true, cell: (cluster) => formatAgeCell(cluster, now()) },
    { header: 'STATE', cell: ({ state }) => formatState(state) },
    {
      header: 'STATUS',
      isWide: true,
      cell: (cluster) => formatActivity({ ...describeActivity(cluster), detail: '', until: null }),
    },
  ];
  return columns.filter((column) => isWide || !column.isWide);
}

function formatDesiredCell({ policy, running, state }: ClusterState): string {
  return policy === null && running !== null && state !== 'NoClusterDeployment'
    ? NO_POLICY
    : orDash(policy?.hash);
}

function formatDeliveredCell(cluster: ClusterState): string {
  const { delivered } = cluster;
  if (delivered === true) return 'yes';
  if (getTargetState(cluster)?.hash) return 'other';
  return delivered === null ? '-' : 'no';
}

/** `rolledOut` describes the deployed revision, but the column describes the desired revision. */
function formatRolledOutCell(cluster: ClusterState): string {
  const { policy, rolledOut } = cluster;
  return rolledOut === null || getTargetState(cluster)?.hash === policy?.hash ? orDash(rolledOut) : 'no';
}
