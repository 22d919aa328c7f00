import { parseGapIds } from '../../../../analysis/lint/enforcement/acceptance.ts';
import { RESOURCE_SETS } from '../../../../api/kinds.ts';
import { SHIPPING } from '../../../../api/shipping.ts';
import { isKubeError } from '../../../../framework/kube/errors.ts';
import { listAll } from '../../../../framework/kube/list-all.ts';
import { findShippingObstacle } from '../../../../operator/plan/facts/shipping.ts';
import type { ClusterAuditPolicy } from '../../../../operator/plan/objects/audit-policy.ts';
import type { CapiCluster } from '../../../../operator/plan/objects/capi-cluster.ts';
import { readObjectMeta } from '../../../../operator/plan/objects/object-meta.ts';
import { OLD_K0SMOTRON } from '../../../../operator/plan/reports/cluster/shipping.ts';
import { formatList } from '../../../../text/format.ts';
import { isPrunable } from '../../../fleet/forecast/pruning.ts';
import { listNames } from '../../../fleet/names.ts';
import { isServed } from '../../../fleet/read/read-fleet.ts';
import type { Session } from '../../../fleet/read/session.ts';
import { formatUnlabelCommands } from '../../../fleet/warnings/log-warnings.ts';
import { UsageError } from '../../../io.ts';
import { parseStore } from '../../ship/store.ts';
import { SHIPPERS_FOLDER, type Enrolled } from '../layout.ts';
import type { Survey, SurveyedCluster, SurveyedPlane } from '../survey.ts';
import type { ShippingSettings } from './settings.ts';

export interface ShippingOptions {
  store?: string;
  image?: string;
}

/** The sets in the management cluster. */
export interface LiveSets {
  byNamespace: ReadonlyMap<string, { isPrunable: boolean }>;
  /** Reports whether a namespace was read. */
  isInScope(namespace: string): boolean;
}

/** What a run does for shipping. */
export interface ShippingPlan extends Pick<ShippingSettings, 'logs' | 'taints'> {
  /** The namespaces that get the set in this run. */
  namespaces: string[];
  /** The namespaces whose set is in the folder's main build. */
  builtWithPolicy: string[];
  live: LiveSets;
  warnings: string[];
  /** The clusters that should get the label, and those that may record credentials. */
  unlabelled: CapiCluster[];
  exposed: CapiCluster[];
}

/** An address is written to Git, so it must not be able to carry a credential. */
export function checkStore(text: string): void {
  const { href, origin, pathname } = parseStore(text);
  if (href !== origin + pathname || /[\s$]/.test(text))
    throw new UsageError(
      '--store must have no user, password, query, space or "$", because it goes into Git. For a login, see "kubectl audit-policy docs shipping".',
    );
}

export async function readLiveSets({ client }: Session, { namespace }: Survey): Promise<LiveSets> {
  if (!(await isServed(client, RESOURCE_SETS)))
    throw new UsageError(
      'shipping needs the ClusterResourceSet of Cluster API 1.11 or newer, so nothing was written. Upgrade Cluster API, or use --log.',
    );
  const scope = { namespace, fieldSelector: `metadata.name=${SHIPPING}` };
  try {
    const read = (raw: unknown) => [readObjectMeta(raw).namespace, { isPrunable: isPrunable(raw) }] as const;
    return {
      byNamespace: new Map(await listAll(client, RESOURCE_SETS, scope, read)),
      isInScope: (name) => (namespace ?? name) === name,
    };
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    throw new UsageError(
      'you cannot list ClusterResourceSets, so nothing was written. Ask for that permission.',
    );
  }
}

interface FolderClusters {
  added: readonly SurveyedCluster[];
  enrolled: Enrolled;
}

/**
 * Returns the clusters that have or get a ClusterDeployment. Another namespace may belong to another folder, which would then share the
 * set with this folder, and could not retire the namespace alone. So only a folder without clusters takes other namespaces.
 */
function selectShippers({ planes }: Survey, { added, enrolled }: FolderClusters) {
  const own = [...added, ...enrolled.deployments.values()];
  const keys = new Set([undefined, ...own.map(({ key }) => key)]);
  const namespaces = new Set([
    ...own.map(({ namespace }) => namespace),
    ...enrolled.shippingNamespaces.keys(),
  ]);
  const { inside = [], outside = [] } = Object.groupBy(
    planes.filter(({ unenrolledKey }) => keys.has(unenrolledKey)),
    ({ cluster }) => (own.length === 0 || namespaces.has(cluster.namespace) ? 'inside' : 'outside'),
  );
  return { inside, outside };
}

function warnAboutOutside(outside: readonly SurveyedPlane[], live: LiveSets): string[] {
  const able = outside.filter((each) => findObstacle(each) === undefined);
  const names = [...new Set(able.map(({ cluster }) => cluster.namespace))].filter(
    (name) => !live.byNamespace.has(name),
  );
  if (names.length === 0) return [];
  return [
    `Namespace ${formatList(names)} gets no shipping, because it has no cluster of this folder. Run "enrol" with --store on its own folder. If it has none, apply this folder, and then name a new one.`,
  ];
}

export function planShipping(survey: Survey, folder: FolderClusters, live: LiveSets): ShippingPlan {
  const { policy, shippingNamespaces } = folder.enrolled;
  const { inside, outside } = selectShippers(survey, folder);
  const byObstacle = Map.groupBy(inside, findObstacle);
  const able = byObstacle.get(undefined) ?? [];
  const missing = [...new Set(able.map(({ cluster }) => cluster.namespace))].filter(
    (name) => !shippingNamespaces.has(name),
  );
  const { foreign = [], free = [] } = Object.groupBy(missing.sort(), (name) =>
    live.byNamespace.has(name) ? 'foreign' : 'free',
  );
  const warnings = [...byObstacle].flatMap(([obstacle, group]) =>
    obstacle
      ? `${nameAll(group)}: Skipped for shipping, because ${obstacle}. See "kubectl audit-policy docs shipping".`
      : [],
  );
  const unprotected = able.filter(({ plane }) => plane?.hasOldK0smotron);
  if (unprotected.length > 0)
    warnings.push(`${nameAll(unprotected)}: Not protected, so its edits wait. ${OLD_K0SMOTRON}`);
  warnings.push(...warnAboutOutside(outside, live));
  if (foreign.length > 0)
    warnings.push(
      `A folder already ships the logs of namespace ${formatList(foreign)}, so this folder does not. Change the address or the image there. If it was this folder, restore the namespace in "${SHIPPERS_FOLDER}", or delete its ClusterResourceSet "${SHIPPING}" and run this again.`,
    );
  const logs = able.flatMap(({ plane }) => (plane?.nodeLog?.startsWith('/') ? plane.nodeLog : []));
  const { exposed = [], safe = [] } = Object.groupBy(
    able.filter(({ cluster }) => !cluster.hasShippingLabel),
    (each) => (mayRecordCredentials(each, survey, policy) ? 'exposed' : 'safe'),
  );
  return {
    namespaces: free,
    builtWithPolicy: [...shippingNamespaces].flatMap(([name, isSeparate]) => (isSeparate ? [] : name)),
    live,
    logs: [...new Set(logs)].sort(),
    taints: [...new Set(able.flatMap(({ taints }) => taints))].sort(),
    warnings,
    unlabelled: safe.map(({ cluster }) => cluster),
    exposed: exposed.map(({ cluster }) => cluster),
  };
}

function nameAll(planes: readonly SurveyedPlane[]): string {
  return listNames(
    planes.map(({ cluster }) => cluster),
    true,
    Infinity,
  );
}

/**
 * A set selects every labelled Cluster of its namespace. Nobody has checked where a cluster that is left out writes its log, or what it records.
 * @param added includes the clusters that only this run leaves alone
 */
export function requireCheckedLabels(
  survey: Survey,
  { added, enrolled }: FolderClusters,
  live: LiveSets,
): void {
  const checked = new Set([undefined, ...added.map(({ key }) => key), ...enrolled.deployments.keys()]);
  const inside = new Set(selectShippers(survey, { added, enrolled }).inside);
  const left = survey.planes.filter(
    (each) =>
      each.cluster.hasShippingLabel &&
      (!checked.has(each.unenrolledKey) || (inside.has(each) && findObstacle(each) !== undefined)),
  );
  if (left.length === 0) return;
  const commands = formatUnlabelCommands(
    left.map(({ cluster }) => cluster),
    (namespace) => live.byNamespace.has(namespace),
  );
  throw new UsageError(
    `${nameAll(left)} has the shipping label, but is left out or cannot ship, so nothing was written. Its guards could block every drain, and its shipper could send credentials. Remove the label from Git, and run:\n${commands.map((each) => `  ${each}`).join('\n')}`,
  );
}

/** A user may have accepted that gap only because a collector removes the credentials before the store. */
function mayRecordCredentials(
  { cluster, unenrolledKey }: SurveyedPlane,
  { cache }: Survey,
  own: ClusterAuditPolicy,
): boolean {
  const live = cache.policies.byIndex('namespace', cluster.namespace);
  return (unenrolledKey === undefined ? live : [own]).some(({ gapAnnotation }) =>
    parseGapIds(gapAnnotation).some((id) => id.startsWith('records-')),
  );
}

/** A tenant chooses the path, which becomes a mount and an argument in every cluster. */
function findObstacle({ cluster, plane }: SurveyedPlane): string | undefined {
  const { nodeLog = '-' } = plane ?? {};
  const isUsable = nodeLog === '-' || /^(?:\/[\w@+-][\w@+.-]*){2,}\.log$/.test(nodeLog);
  return (
    findShippingObstacle(cluster.controlPlane?.kind ?? '', plane) ??
    (isUsable ? undefined : 'the path of its log is unusual, or does not end in ".log"')
  );
}
