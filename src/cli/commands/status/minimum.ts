import { readMinimumFile } from '../../../analysis/minimum/config-map.ts';
import { findIneffectiveRequirements } from '../../../analysis/minimum/ineffective.ts';
import type { Minimum } from '../../../analysis/minimum/minimum.ts';
import { CONFIG_MAPS } from '../../../api/kinds.ts';
import { MINIMUM_CONFIG_MAP } from '../../../api/names.ts';
import { listUnenrolled } from '../../../operator/controllers/unenrolled.ts';
import { formatBareProblem } from '../../../policy/problem.ts';
import { summarize } from '../../../text/format.ts';
import { evaluateRequirements, summarizeCompliance } from '../../fleet/state/compliance.ts';
import { buildCoverage } from '../../fleet/audit-coverage/coverage.ts';
import { renderCoverageReport } from '../../fleet/audit-coverage/report.ts';
import type { Scope } from '../../fleet/audit-coverage/scope.ts';
import { formatCoverage } from '../../fleet/audit-coverage/terminal.ts';
import type { ClusterState } from '../../fleet/state/cluster-state.ts';
import { DEFAULT_OPERATOR_NAMESPACE } from '../../fleet/read/operator.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';
import { listPeriods } from '../../fleet/state/periods.ts';
import { readRunningPolicies, type RunningCluster } from '../../fleet/state/running-policy.ts';
import { listMissingNames, type Selection } from '../../fleet/state/selection.ts';
import type { Session } from '../../fleet/read/session.ts';
import { type ShowOptions } from '../../fleet/print/show.ts';
import { readMinimums } from '../../input/minimum.ts';
import { type Io, UsageError, VERSION } from '../../io.ts';
import { checkReportPath, writeAtomically } from '../../output/files.ts';
import { printableLine, toJson } from '../../output/terminal.ts';
import { toYaml } from '../../output/yaml.ts';

export interface MinimumOptions extends ShowOptions {
  /** `true` if `--minimum` is given without a file. */
  minimum?: string | true;
  operatorNamespace?: string;
  report?: string;
  /** In epoch milliseconds. */
  since?: number;
}

/** Prints the compliance report and returns whether the clusters meet the minimum audit policy. */
type MinimumPrinter = (
  fleet: Fleet,
  states: readonly ClusterState[],
  selection: Selection,
) => Promise<boolean>;

/** Reads the `--minimum` file early, so that errors are reported before the fleet is read. Returns undefined if the flag is unset. */
export async function prepareMinimum(options: MinimumOptions, io: Io): Promise<MinimumPrinter | undefined> {
  const { minimum: path, output, report, since } = options;
  validateOptions(options);
  if (path === undefined) return undefined;
  if (report !== undefined) await checkReportPath(report, path === true ? [] : [path]);
  const namespace = options.operatorNamespace ?? DEFAULT_OPERATOR_NAMESPACE;
  const source = path === true ? `ConfigMap ${namespace}/${MINIMUM_CONFIG_MAP}` : path;
  const fromFile = path === true ? undefined : validateMinimums(await readMinimums(path, io), source);
  return async (fleet, states, selection) => {
    const minimums = fromFile ?? validateMinimums(await fetchMinimums(fleet.session, namespace), source);
    const running = [
      ...(await readRunningPolicies(fleet, states)),
      ...listUnmanaged(fleet, states, selection),
    ];
    const coverage = buildCoverage(minimums, running, fleet.session.clock.now(), since);
    const summary = summarizeCompliance(coverage.results, running.length);
    const scope: Scope = {
      server: fleet.session.address,
      source: path === '-' ? 'standard input' : source,
      selection,
      canListClusters: !fleet.areClustersHidden,
      program: `audit-policy-operator ${VERSION}`,
    };
    const rows = new Map(coverage.rows.map((row) => [row.name, row]));
    const clusters = running.map(({ revisions, ...cluster }) => ({
      ...cluster,
      revisions: revisions.map(({ name, hash }) => ({ policy: name, hash })),
      periods:
        since === undefined
          ? undefined
          : rows
              .get(`${cluster.namespace}/${cluster.name}`)
              ?.periods.map(({ period, result = null }) => ({ ...period, result })),
    }));
    const result = { summary, demands: coverage.results, clusters };
    io.out(
      output === 'json'
        ? toJson(result)
        : output === 'yaml'
          ? toYaml([result])
          : formatCoverage(coverage, scope),
    );
    if (report !== undefined) {
      await writeAtomically(report, renderCoverageReport(coverage, scope));
      io.err(`report: ${printableLine(report)}\n`);
    }
    // As with plain `status`, exit with 0 if Flux has applied the policy but the state of the nodes cannot be checked.
    return summary.result === 'kept' || summary.result === 'unconfirmed';
  };
}

function validateOptions({ minimum, output, report, since }: MinimumOptions): void {
  if (minimum === undefined && report !== undefined) throw new UsageError('--report needs --minimum.');
  if (minimum === undefined && since !== undefined) throw new UsageError('--since needs --minimum.');
  if (minimum !== undefined && (output === 'name' || output === 'wide'))
    throw new UsageError(`--minimum has no -o ${output}.`);
  if ((since ?? 0) > Date.now()) throw new UsageError('--since is in the future. Give an earlier time.');
}

/** @throws UsageError if the minimum policy is empty or has a requirement that every policy would meet */
function validateMinimums(minimums: Minimum[], source: string): Minimum[] {
  const subject = `--minimum ${printableLine(source)}`;
  if (minimums.flatMap((minimum) => evaluateRequirements(minimum, [])).length === 0)
    throw new UsageError(`${subject}: requires nothing. Add a rule above level None.`);
  const [idle] = minimums.flatMap(findIneffectiveRequirements);
  if (idle !== undefined) throw new UsageError(`${subject}: ${idle}.`);
  return minimums;
}

/** Reads the minimum policies from the webhook's ConfigMap. Throws a UsageError if it is missing or has an unsupported key. */
async function fetchMinimums({ client }: Session, namespace: string): Promise<Minimum[]> {
  const subject = `--minimum: ConfigMap ${namespace}/${MINIMUM_CONFIG_MAP}`;
  const configMap = await client.find(CONFIG_MAPS, { namespace, name: MINIMUM_CONFIG_MAP });
  if (configMap === undefined)
    throw new UsageError(`${subject} not found. Specify a file, or set --operator-namespace.`);
  const { minimums, problems } = readMinimumFile(toYaml([configMap as object]));
  if (minimums.length === 0 && problems.length > 0) {
    // Omit line numbers, because they refer to generated YAML that the user never sees.
    const errors = problems.filter(({ severity }) => severity === 'error').map(formatBareProblem);
    throw new UsageError(`${subject} is invalid: ${printableLine(summarize(errors))}`);
  }
  return minimums;
}

/** Returns the Cluster API Clusters that have neither a ClusterDeployment nor a target, and any requested clusters that were not found. */
function listUnmanaged(
  { cache, session }: Fleet,
  states: readonly ClusterState[],
  { namespace = '*', selector, names }: Selection,
): RunningCluster[] {
  const isUnfiltered = selector === undefined && names.length === 0;
  const others = isUnfiltered
    ? listUnenrolled(cache).flatMap(({ cluster, target }) => (target ? [] : cluster))
    : [];
  const periods = listPeriods([], session.clock.now()).map((period) => ({ period, revisions: [] }));
  return [
    ...others.map((one) => ({
      namespace: one.namespace,
      name: one.name,
      note: 'it has no ClusterDeployment',
    })),
    ...listMissingNames(names, states).map((name) => ({ namespace, name, note: 'it was not found' })),
  ].map((cluster) => ({ ...cluster, evidence: 'unknown', since: null, revisions: [], periods }));
}
