import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import { count } from '../../../text/format.ts';
import { readManifests, type Manifests } from '../../input/manifests.ts';
import type { Io } from '../../io.ts';
import { printableLine } from '../../output/terminal.ts';
import type { OperatorDeployment } from '../read/operator-deployment.ts';
import { findRolloutScope } from '../read/operator-settings.ts';
import { findReadableOperators } from '../read/operator.ts';
import { addNewTargets } from './added-targets.ts';
import { AdmissionForecast } from './admission.ts';
import { listAssumptions, warnAboutControlPlanes } from './blind-spots.ts';
import { forecastClusters, type SettingsByNamespace } from './clusters.ts';
import { forecastFlux, type FluxForecast } from './flux.ts';
import type { EditImpact } from './forecast.ts';
import { findMissingClusters, warnAboutMissingClusters, type MissingCluster } from './missing-clusters.ts';
import { warnAboutNextEdit } from './next-edit.ts';
import { applyOverlay, readDesiredPolicies, type ChangedReference, type DesiredPolicy } from './overlay.ts';
import { findPruner, warnAboutPrunedPolicies } from './pruning.ts';
import { isSelected, type Commit } from './read-commit.ts';
import { comparePolicySettings, compareWaves, type SettingChange } from './setting-changes.ts';

export interface CommitForecast {
  /** Why the API server would reject the update of a policy, by key. */
  rejected: ReadonlyMap<string, string>;
  moved: readonly ChangedReference[];
  /** The clusters that reference one of the policies, and those whose policy reference or settings would change. */
  clusters: readonly EditImpact[];
  /** The keys of the clusters whose settings would change, or those of their policy. */
  reconfigured?: ReadonlySet<string>;
  settings?: SettingsByNamespace;
  settingChanges?: readonly SettingChange[];
  missingClusters?: readonly MissingCluster[];
  /** What `clusters` would be if nothing were pruned. The exit code does not depend on that assumption. */
  unprunedClusters?: readonly EditImpact[];
  /** Says where the order of the waves would not hold, or would stop the rollout. */
  warnings?: readonly string[];
  /** Says why the API server would reject an object, apart from the policies in `rejected`. */
  denials?: readonly string[];
  /** Says why the commit can do something other than the forecast shows. */
  blindSpots?: readonly string[];
  /** Names what the forecast could not read, and has replaced with an assumption. */
  assumptions?: readonly string[];
  /** The tool that deletes what leaves the folder, as `isPrunedBy` takes it. */
  pruner?: string | undefined;
  /** The kinds without which `clusters` had to stay empty. */
  unreadable?: readonly string[];
}

/** Predicts what the operator would do after the commit. The fleet's cache then has the commit's objects instead of the deployed ones. */
export async function forecastCommit(commit: Commit, io: Pick<Io, 'err'>): Promise<CommitForecast> {
  const { desired, fleet, live, manifests, options } = commit;
  if (!fleet.canObserve)
    return {
      rejected: new Map(),
      moved: [],
      clusters: [],
      unreadable: fleet.unreadable,
      assumptions: fleet.unreadable,
    };
  const operators = await findReadableOperators(fleet.session);
  const before = fleet.observeAllCached();
  const { affected, changed, mayLackPolicy, ...applied } = await applyCommit(commit, operators, io);
  const { moved, settingChanges } = applied;
  const flux = await forecastFlux(commit);
  const { isUncertain, missingClusters, pruned, pruner } = await forecastPruning(commit, flux);
  const unpruned = await forecastClusters(fleet, operators, affected, { changed }, options);
  const forecast =
    pruned.size === 0
      ? unpruned
      : await forecastClusters(fleet, operators, affected, { changed, pruned }, options);
  const getScope = (namespace: string) => findRolloutScope(operators, namespace);
  const isReordered = moved.length + settingChanges.length + pruned.size > 0;
  const warnings = new Set([
    ...warnAboutMissingClusters(missingClusters),
    ...desired.flatMap(({ key }) => live.policyWarnings.get(key) ?? []),
    ...(isReordered
      ? await warnAboutNextEdit(fleet, { before, pruned, impacts: forecast.clusters, getScope })
      : []),
    ...forecast.warnings,
  ]);
  return {
    ...applied,
    ...forecast,
    warnings: [...warnings],
    denials: [...applied.denials, ...warnAboutPrunedPolicies(live, manifests, pruner)],
    blindSpots: [...(flux?.blindSpots ?? []), ...forecast.blindSpots, ...warnAboutControlPlanes(manifests)],
    assumptions: [
      ...listAssumptions(commit, operators, forecast.clusters),
      ...(mayLackPolicy ? ['the admission policies that can deny a ClusterDeployment without a policy'] : []),
      ...(flux?.isHidden ? ["Flux's Kustomizations"] : []),
      ...(isUncertain ? ['the other folders that are applied with this folder'] : []),
    ],
    pruner,
    missingClusters,
    unprunedClusters: unpruned.clusters,
  };
}

/** Puts the commit's objects into the fleet's cache, and returns what that has changed. */
async function applyCommit(
  { desired, fleet, inputs, live, options }: Commit,
  operators: readonly OperatorDeployment[],
  io: Pick<Io, 'err'>,
) {
  const { deployments, policies } = fleet.cache;
  const own = options.namespace ?? fleet.session.namespace;
  const merged = readManifests(inputs, own, live.merge);
  const applied = readDesiredPolicies(inputs, merged, own, options.names, options.namespaces);
  const admission = new AdmissionForecast(fleet, operators);
  const files = selectDeployments(merged, fleet.namespace, io).map((each) => admission.fillInDefault(each));
  const waveChanges = files
    .filter(({ auditPolicy }) => isSelected(options, auditPolicy))
    .flatMap((file) => compareWaves(deployments.get(file.key), file));
  const denials = files.flatMap((file) => admission.findWindowDenial(file) ?? []);
  const mayLackPolicy = files.some(
    ({ auditPolicy, isOptedOut, key }) =>
      !auditPolicy && !isOptedOut && (deployments.get(key)?.auditPolicy ?? !deployments.get(key)),
  );
  const deployed = desired.map(({ key }) => policies.get(key));
  // Apply even the policies that were not selected, because a cluster can switch from a selected policy to one of them.
  const { changed, rejected, references, ...overlay } = applyOverlay(
    fleet,
    applied,
    files,
    await forecastDenials(admission, applied, io),
  );
  const reconfigured = new Set([...overlay.reconfigured, ...addNewTargets(fleet, merged, io)]);
  const moved = references.filter(
    ({ from, to }) => isSelected(options, from?.name) || isSelected(options, to?.name),
  );
  const affected = [
    ...desired.flatMap(({ key }) => deployments.byIndex('policy', key)),
    ...deployments
      .list()
      .filter(({ auditPolicy, key }) => reconfigured.has(key) && isSelected(options, auditPolicy)),
    ...moved,
  ];
  const settingChanges = [
    ...desired.flatMap(({ key, name, namespace }, index) =>
      comparePolicySettings(
        { kind: 'ClusterAuditPolicy', name, namespace },
        deployed[index],
        policies.get(key),
      ),
    ),
    ...moved.flatMap(({ from, name, namespace, to }) =>
      comparePolicySettings({ kind: 'ClusterDeployment', name, namespace }, from?.policy, to?.policy),
    ),
    ...waveChanges,
  ];
  return { affected, changed, denials, mayLackPolicy, moved, reconfigured, rejected, settingChanges };
}

async function forecastPruning({ fleet, live, manifests, options }: Commit, flux: FluxForecast | undefined) {
  // The folder's last other namespace may be what is missing.
  if (options.folder && options.namespace === undefined && fleet.namespace !== undefined)
    await live.addAllNamespaces(fleet.session.client);
  const owner = options.folder && flux?.pruning !== 'off' ? findPruner(live, manifests) : undefined;
  const pruner = options.folder === 'whole' && flux?.pruning !== 'unknown' ? owner : undefined;
  // A cluster that is missing from one part may be in another part.
  const isUncertain =
    owner !== pruner &&
    findMissingClusters(live, manifests, owner).some(({ outcome }) => outcome === 'pruned');
  const missingClusters = options.folder ? findMissingClusters(live, manifests, pruner) : [];
  const pruned = new Set(
    missingClusters.flatMap(({ name, namespace, outcome }) =>
      outcome === 'pruned' ? `${namespace}/${name}` : [],
    ),
  );
  return { isUncertain, missingClusters, pruned, pruner };
}

/** Returns the certain denials by key, and prints a note for each uncertain denial. */
async function forecastDenials(
  admission: AdmissionForecast,
  policies: readonly DesiredPolicy[],
  io: Pick<Io, 'err'>,
): Promise<Map<string, string>> {
  const denials = new Map<string, string>();
  for (const policy of policies) {
    const { doubt, message } = (await admission.findDenial(policy)) ?? {};
    if (message === undefined) continue;
    const subject = `ClusterAuditPolicy ${policy.key}: the webhook will deny this change`;
    if (doubt) io.err(`note: ${subject} ${doubt}: ${printableLine(message)}\n`);
    else denials.set(policy.key, `${subject}: ${message}`);
  }
  return denials;
}

/** Returns the ClusterDeployments in the given namespace, and prints a note if any others are skipped. */
function selectDeployments(
  { deployments }: Manifests,
  namespace: string | undefined,
  io: Pick<Io, 'err'>,
): ClusterDeployment[] {
  const inScope = [...deployments.values()].filter(
    (cluster) => namespace === undefined || cluster.namespace === namespace,
  );
  const skipped = deployments.size - inScope.length;
  if (skipped > 0)
    io.err(`note: ${count(skipped, 'ClusterDeployment')} of other namespaces not compared. Use --all.\n`);
  return inScope;
}
