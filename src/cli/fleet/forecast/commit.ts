import type { ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import { count } from '../../../text/format.ts';
import type { Input } from '../../input/files.ts';
import { readManifests, type Manifests } from '../../input/manifests.ts';
import type { AssumedVersionOption } from '../../input/options.ts';
import { UsageError, type Io } from '../../io.ts';
import { printableLine } from '../../output/terminal.ts';
import type { OperatorDeployment } from '../read/operator-deployment.ts';
import { findRolloutScope } from '../read/operator-settings.ts';
import { findReadableOperators } from '../read/operator.ts';
import { readFleet, type Fleet } from '../read/read-fleet.ts';
import type { Session } from '../read/session.ts';
import { addNewTargets } from './added-targets.ts';
import { AdmissionForecast } from './admission.ts';
import { listAssumptions, warnAboutControlPlanes } from './blind-spots.ts';
import { forecastClusters, type SettingsByNamespace } from './clusters.ts';
import { forecastFlux, type FluxForecast } from './flux.ts';
import type { EditImpact } from './forecast.ts';
import { LiveObjects } from './live-objects.ts';
import { findMissingClusters, warnAboutMissingClusters, type MissingCluster } from './missing-clusters.ts';
import { warnAboutNextEdit } from './next-edit.ts';
import { applyOverlay, readDesiredPolicies, type ChangedReference, type DesiredPolicy } from './overlay.ts';
import { findPruner, warnAboutPrunedPolicies } from './pruning.ts';
import { comparePolicySettings, compareWaves, type SettingChange } from './setting-changes.ts';

export interface CommitOptions extends AssumedVersionOption {
  namespace?: string;
  all?: boolean;
  /** The policies to compare. Empty for all. */
  names: readonly string[];
  /** Compares the policies even if the user cannot read their clusters. */
  isPartial?: boolean;
  /** Set for a built folder. A `part` is included by another kustomization, which may have more objects. */
  folder?: 'whole' | 'part' | undefined;
  /** The files and folders from which the inputs come. */
  paths?: readonly string[];
}

/** The input files, and the fleet that they would be applied to. */
export interface Commit {
  inputs: readonly Input[];
  options: CommitOptions;
  manifests: Manifests;
  /** The selected policies. */
  desired: readonly DesiredPolicy[];
  fleet: Fleet;
  live: LiveObjects;
}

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

/** Reads the fleet that the input files concern, unless one of their selected policies is invalid. */
export async function readCommit(
  session: Session,
  inputs: readonly Input[],
  options: CommitOptions,
): Promise<Commit | { invalid: DesiredPolicy[] }> {
  const own = options.namespace ?? session.namespace;
  const manifests = readManifests(inputs, own);
  const desired = readDesiredPolicies(inputs, manifests, own, options.names).filter(({ name }) =>
    isSelected(options, name),
  );
  if (options.all !== true) requireInScope(desired, options.namespace);
  const invalid = desired.filter(({ checked }) => checked.accepted === undefined);
  if (invalid.length > 0) return { invalid };
  const live = new LiveObjects();
  const fleet = await readScope(session, [...desired, ...manifests.deployments.values()], live, options);
  requireInScope(desired, fleet.namespace);
  return { inputs, options, manifests, desired, fleet, live };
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
  const { affected, changed, ...applied } = await applyCommit(commit, operators, io);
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
    blindSpots: [...(flux?.blindSpots ?? []), ...warnAboutControlPlanes(manifests)],
    assumptions: [
      ...listAssumptions(commit, operators, forecast.clusters),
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
  const applied = readDesiredPolicies(inputs, merged, own, options.names);
  const admission = new AdmissionForecast(fleet, operators);
  const files = selectDeployments(merged, fleet.namespace, io).map((each) => admission.fillInDefault(each));
  const waveChanges = files
    .filter(({ auditPolicy }) => isSelected(options, auditPolicy))
    .flatMap((file) => compareWaves(deployments.get(file.key), file));
  const denials = files.flatMap((file) => admission.findWindowDenial(file) ?? []);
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
  return { affected, changed, denials, moved, reconfigured, rejected, settingChanges };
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

function isSelected({ names }: CommitOptions, name: string | undefined): boolean {
  return names.length === 0 || names.includes(name ?? '');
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

/** Without -n and --all, the objects decide which namespaces are read, as in `kubectl diff`. */
async function readScope(
  session: Session,
  objects: readonly { namespace: string }[],
  live: LiveObjects,
  options: CommitOptions,
): Promise<Fleet> {
  const read = (namespace: string | undefined, isPartial = options.isPartial) =>
    readFleet(session, { namespace, isReadOnly: true, isPartial, onObject: live.add });
  if (options.all === true) return read(undefined);
  if (options.namespace !== undefined) return read(options.namespace);
  const namespaces = new Set(objects.map(({ namespace }) => namespace));
  if (namespaces.size === 1) return read([...namespaces][0]);
  const whole = await read(undefined, true);
  // A tenant can compare only one namespace at a time.
  return whole.canObserve ? whole : read(session.namespace);
}

function requireInScope(desired: readonly DesiredPolicy[], namespace: string | undefined): void {
  const outside = desired.find((policy) => namespace !== undefined && policy.namespace !== namespace);
  if (outside === undefined) return;
  throw new UsageError(
    `ClusterAuditPolicy ${outside.key} is not in namespace "${namespace ?? ''}". Use -n ${outside.namespace}, or --all.`,
  );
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
