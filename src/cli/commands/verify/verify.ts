import type { Command } from 'commander';
import { CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';
import { DEFAULT_SETTINGS } from '../../../operator/plan/defaults.ts';
import { count, formatTime } from '../../../text/format.ts';
import { COLUMN_GAP } from '../../output/table.ts';
import { wrap } from '../../output/wrap.ts';
import { qualifyName } from '../../fleet/names.ts';
import { formatGapWarnings } from '../../fleet/warnings/gap-warnings.ts';
import { CLUSTERS_HINT, forEachLimit, readFleet, requireKind } from '../../fleet/read/read-fleet.ts';
import {
  addOutputOption,
  addScopeOptions,
  connect,
  resolveNamespace,
  withSession,
  type OutputFormat,
  type ScopeOptions,
  type Session,
} from '../../fleet/read/session.ts';
import { orDash, Printer, type View } from '../../fleet/print/printer.ts';
import { suggestOtherNamespaces, listMissingNames, selectClusters } from '../../fleet/state/selection.ts';
import { EXIT, UsageError, type Finish, type Io } from '../../io.ts';
import { printableLine } from '../../output/terminal.ts';
import type { ClusterAccess } from '../../fleet/read/workload-cluster.ts';
import { verifyEnforcement, type Verification } from './enforcement.ts';
import { countLabels, formatCounts } from '../../output/counts.ts';

interface Options extends ScopeOptions {
  all?: boolean;
  childKubeconfig?: string;
  output?: OutputFormat;
}

const help = (name: string) => `
Examples:
  $ ${name} verify -n fleet edge-1
  $ ${name} verify --all -A -o json > verified.json
  $ ${name} verify -n fleet edge-1 --child-kubeconfig edge-1.yaml

Checks which audit policy each API server of a cluster is running. A policy is
enforced if every API server uses the file policy-<hash>.yaml, has a log path or
an audit webhook, and was started after the delivery. The result is unknown if
/readyz fails, as it does when etcd has lost its quorum.
If a cluster ships its log, each node's shipper and guard must work too.
A warning on standard error reports a policy that records nothing or records
credentials. It does not change the exit code.

Requires:
  - API servers that run as static pods, as with kubeadm; otherwise
    Kubernetes 1.36, or 1.35 with the feature gates ComponentFlagz and
    ComponentStatusz
  - a ClusterDeployment for each cluster, even with --child-kubeconfig
  - permission to read Secret <cluster>-kubeconfig, or --child-kubeconfig.
    config/verify in the repository has the roles.

Exit code: 0 every policy is enforced, 1 a policy is not enforced or unknown,
shipping fails, a name was not found, or no cluster has a policy, 2 usage error,
or the management cluster cannot be read.`;

const VIEW: View<Verification> = {
  list: 'clusters',
  resource: 'clusterdeployment.k0rdent.mirantis.com',
  gap: COLUMN_GAP,
  columns: [
    { header: 'CLUSTER', cell: ({ name }) => name },
    { header: 'POLICY', cell: ({ policy }) => orDash(policy) },
    { header: 'REVISION', cell: ({ hash }) => orDash(hash) },
    {
      header: 'API SERVERS',
      cell: ({ apiServers, live }) => (live === null ? '-' : `${apiServers.length} of ${live}`),
    },
    { header: 'RESULT', cell: ({ result }) => result },
  ],
};

const SHIPPING_VIEW: View<Verification> = {
  ...VIEW,
  columns: [...VIEW.columns, { header: 'LOG', cell: ({ shipping }) => orDash(shipping?.result ?? null) }],
};

const MAX_PARALLEL_CLUSTERS = 4;

export function addVerify(program: Command, io: Io, finish: Finish): void {
  addOutputOption(
    addScopeOptions(
      program
        .command('verify')
        .description('Check that each cluster’s API servers enforce its policy.')
        .argument('[clusters...]', 'verify these clusters')
        .option(
          '--all',
          'verify all clusters that reference a policy in the namespace, or in all namespaces with -A',
        )
        .option(
          '--child-kubeconfig <file>',
          'use this kubeconfig for the cluster (default: the one in its Secret)',
        ),
    ),
    ['json', 'yaml'],
  )
    .addHelpText('after', help(io.programName))
    .action(async (names: string[], options: Options) => {
      const { all = false, allNamespaces, childKubeconfig: file, kuberc, output } = options;
      if (all === names.length > 0)
        throw new UsageError(
          `${names.length === 0 ? 'no clusters given' : 'both names and --all given'}. Specify the clusters, or use --all.`,
        );
      if (file !== undefined && names.length !== 1)
        throw new UsageError('--child-kubeconfig needs exactly one cluster. Specify its name.');
      const access =
        file === undefined
          ? undefined
          : {
              connection: await connect(
                { kubeconfig: file, ...(kuberc === undefined ? {} : { kuberc }) },
                io,
              ),
              kubeconfig: file,
            };
      const verifications = await withSession(options, io, (session) =>
        verifyClusters(session, names, options, access, io),
      );
      const view = verifications.some(({ shipping }) => shipping) ? SHIPPING_VIEW : VIEW;
      if (verifications.length > 0 || output !== undefined)
        new Printer(view, options, io).printAll(verifications);
      if (verifications.length > 0 && output === undefined) {
        const notes = verifications
          .map(
            (verification) =>
              formatNote(verification, allNamespaces) + formatShipping(verification, allNamespaces),
          )
          .join('');
        io.out(`${notes === '' ? '' : `\n${notes}`}\n${formatSummary(verifications)}`);
      }
      const isVerified = verifications.every(
        ({ result, shipping }) => result === 'enforced' && !shipping?.problems.length,
      );
      const isComplete = verifications.length > 0 && listMissingNames(names, verifications).length === 0;
      finish(isVerified && isComplete ? EXIT.ok : EXIT.problems);
    });
}

async function verifyClusters(
  session: Session,
  names: readonly string[],
  options: Options,
  access: ClusterAccess | undefined,
  io: Io,
): Promise<Verification[]> {
  const namespace = resolveNamespace(options, session);
  const fleet = await readFleet(session, { namespace, isReadOnly: true });
  requireKind(fleet, CLUSTER_DEPLOYMENTS, CLUSTERS_HINT);
  const found = await selectClusters(fleet, { ...options, namespace, names }, DEFAULT_SETTINGS);
  const clusters = found.filter(({ policy }) => options.all !== true || policy !== null);
  const where = namespace === undefined ? 'any namespace' : `namespace "${namespace}"`;
  for (const name of listMissingNames(names, found)) io.err(`cluster "${name}" not found in ${where}\n`);
  if (options.all === true && clusters.length === 0) io.err(`no cluster with a policy in ${where}\n`);
  const all = fleet.cache.deployments.list();
  io.err(await suggestOtherNamespaces(session, CLUSTER_DEPLOYMENTS, { ...options, namespace }, all));
  if (access !== undefined && clusters.length > 1)
    throw new UsageError(
      '--child-kubeconfig needs exactly one cluster, but several namespaces have this one. Choose one with -n.',
    );
  const verifications: Verification[] = [];
  await forEachLimit(clusters.entries(), MAX_PARALLEL_CLUSTERS, async ([index, cluster]) => {
    verifications[index] = await verifyEnforcement(fleet, cluster, io.env, access);
  });
  io.err(await formatGapWarnings(session.client, clusters, namespace, fleet.cache));
  return verifications;
}

/** Explains why a policy could not be verified, and lists the API servers that may not be enforcing the policy. */
function formatNote(
  { namespace, name, result, reason, apiServers }: Verification,
  isAcrossNamespaces = false,
): string {
  if (result === 'enforced') return '';
  const cluster = isAcrossNamespaces ? `${namespace}/${name}` : name;
  const others = apiServers.length === 1 ? [] : apiServers.filter((server) => server.result !== 'enforced');
  const lines = others.map(
    ({ startTime, auditPolicyFile }) =>
      `  started ${formatTime(Date.parse(startTime), 'seconds')}: ${orDash(auditPolicyFile)}`,
  );
  return wrap(`${cluster}: ${reason}`, '  ') + lines.map((line) => `${printableLine(line)}\n`).join('');
}

function formatShipping(verification: Verification, isAcrossNamespaces = false): string {
  const { problems = [] } = verification.shipping ?? {};
  return problems
    .map((text) => wrap(`${qualifyName(verification, isAcrossNamespaces)}: ${printableLine(text)}`, '  '))
    .join('');
}

function formatSummary(verifications: readonly Verification[]): string {
  const counts = countLabels(verifications.map(({ result }) => result).sort());
  const failing = verifications.filter(({ shipping }) => shipping?.problems.length).length;
  return `${count(verifications.length, 'cluster')}: ${formatCounts(counts)}${failing > 0 ? `; ${failing} with a shipping problem` : ''}\n`;
}
