import { formatState } from '../fleet/state/state-names.ts';
import type { Command } from 'commander';
import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS } from '../../api/kinds.ts';
import { getTargetState, type ClusterState } from '../fleet/state/cluster-state.ts';
import { formatRunningCell } from '../fleet/print/cells.ts';
import { readFleet, requireKind, CLUSTERS_HINT, POLICIES_HINT } from '../fleet/read/read-fleet.ts';
import { buildForecastSettings, resolveNamespace, withSession } from '../fleet/read/session.ts';
import { selectPolicies, type PolicyState } from '../fleet/state/policy-state.ts';
import { orDash, type View } from '../fleet/print/printer.ts';
import { suggestOtherNamespaces, listMissingNames, selectClusters } from '../fleet/state/selection.ts';
import { addShowOptions, createFleetSource, show, type ShowOptions } from '../fleet/print/show.ts';
import type { NamespacedName } from '../fleet/read/follow.ts';
import { EXIT, UsageError, type Finish, type Io } from '../io.ts';
import { COLUMN_GAP } from '../output/table.ts';

const help = (name: string) => `
Examples:
  $ ${name} get policies -A
  $ ${name} get clusters -n fleet -l stage=prod -o wide

A cluster is READY if its policy is delivered and it has no known problems.
IN PLACE counts the ready clusters. RUNNING is the revision on the nodes, and
STATE is RollingOut until the update ends. Run "status" for the reasons.
ROLLOUT is the message of the policy's RolledOut condition, based on the
operator's last records. The operator may be stopped. An invalid policy shows
its errors there. Long messages wrap, except with --no-headers.
For the fields of -o json and -o yaml, run "${name} docs cli".
Exit code: 0 success, 1 a name was not found, 2 usage error, or the management
cluster cannot be read.`;

const POLICY_VIEW: View<PolicyState> = {
  list: 'policies',
  isWrapped: true,
  resource: 'clusterauditpolicy.k0rdent.mirantis.com',
  gap: COLUMN_GAP,
  columns: [
    { header: 'NAME', cell: ({ name }) => name },
    { header: 'READY', cell: ({ ready }) => (ready ? 'True' : 'False') },
    { header: 'REVISION', cell: ({ hash }) => orDash(hash) },
    { header: 'RULES', cell: ({ rules }) => orDash(rules) },
    { header: 'CLUSTERS', cell: ({ clusters }) => String(clusters) },
    { header: 'IN PLACE', cell: ({ clustersInPlace }) => String(clustersInPlace) },
    { header: 'PROPAGATION', isWide: true, cell: ({ propagation }) => propagation },
    { header: 'PAUSED', isWide: true, cell: ({ paused }) => String(paused) },
    {
      header: 'ROLLOUT',
      cell: ({ message, ready, rolledOut }) => (ready ? rolledOut.message : `Invalid: ${message}`),
    },
  ],
};

const CLUSTER_VIEW: View<ClusterState> = {
  list: 'clusters',
  resource: 'clusterdeployment.k0rdent.mirantis.com',
  gap: COLUMN_GAP,
  columns: [
    { header: 'NAME', cell: ({ name }) => name },
    { header: 'READY', cell: ({ ready }) => orDash(ready) },
    { header: 'POLICY', cell: ({ policy }) => orDash(policy?.name) },
    { header: 'RUNNING', cell: formatRunningCell },
    { header: 'DESIRED', cell: ({ policy }) => orDash(policy?.hash) },
    { header: 'IN VALUES', isWide: true, cell: (state) => orDash(getTargetState(state)?.hash) },
    { header: 'MODE', isWide: true, cell: ({ mode }) => mode },
    { header: 'KUBERNETES', isWide: true, cell: ({ kubernetesVersion }) => kubernetesVersion },
    { header: 'STATE', cell: ({ state }) => formatState(state) },
  ],
};

/** The accepted names and aliases of each kind. */
export const KINDS: Readonly<Record<string, 'policies' | 'clusters'>> = {
  policies: 'policies',
  policy: 'policies',
  clusterauditpolicies: 'policies',
  clusterauditpolicy: 'policies',
  cap: 'policies',
  clusters: 'clusters',
  cluster: 'clusters',
  clusterdeployments: 'clusters',
  clusterdeployment: 'clusters',
  cld: 'clusters',
};

export function addGet(program: Command, io: Io, finish: Finish): void {
  addShowOptions(
    program
      .command('get')
      .description('Show the policies, or the clusters with their policies.')
      .argument('[kind]', 'show policies or clusters', 'policies')
      .argument('[names...]', 'show only these'),
  )
    .addHelpText('after', help(io.programName))
    .action(async (kindName: string, names: string[], options: ShowOptions) => {
      const kind = KINDS[kindName];
      if (kind === undefined) throw new UsageError(`unknown kind "${kindName}". Use policies or clusters.`);
      const found = await withSession(options, io, async (session) => {
        const namespace = resolveNamespace(options, session);
        const fleet = await readFleet(session, { namespace, isReadOnly: true });
        const resource = kind === 'policies' ? CLUSTER_AUDIT_POLICIES : CLUSTER_DEPLOYMENTS;
        requireKind(fleet, resource, kind === 'policies' ? POLICIES_HINT : CLUSTERS_HINT);
        const selection = { ...options, namespace, names };
        const readPolicies = () => selectPolicies(fleet, selection);
        const readClusters = () => selectClusters(fleet, selection, buildForecastSettings(options));
        const items: readonly NamespacedName[] =
          kind === 'policies'
            ? await show(POLICY_VIEW, createFleetSource(fleet, readPolicies), options, io)
            : await show(CLUSTER_VIEW, createFleetSource(fleet, readClusters), options, io);
        return {
          items,
          where: namespace === undefined ? 'any namespace' : `namespace "${namespace}"`,
          hint: await suggestOtherNamespaces(session, resource, selection, items),
        };
      });
      const missing = listMissingNames(names, found.items);
      for (const name of missing) io.err(`${kind} "${name}" not found in ${found.where}\n`);
      if (found.items.length === 0 && names.length === 0) io.err(`no ${kind} in ${found.where}\n`);
      io.err(found.hint);
      finish(missing.length > 0 ? EXIT.problems : EXIT.ok);
    });
}
