import { CLUSTER_DEPLOYMENTS, type Resource } from '../../../api/kinds.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import type { ClusterState } from './cluster-state.ts';
import { buildUnenrolledState, evaluateClusterState } from './evaluate-cluster.ts';
import { describeExternalHalt } from './halts.ts';
import { formatHoldRemoval } from '../../../operator/plan/reports/cluster/commands.ts';
import { readPeriods } from './periods.ts';
import { joinSentences } from '../../../text/format.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import { listUnenrolled } from '../../../operator/controllers/unenrolled.ts';
import { describeUnenrolled, isLeftUnhealthy, readLeftRecord } from './enrolment.ts';
import type { NamespacedName } from '../read/follow.ts';
import type { OperatorDeployment } from '../read/operator-deployment.ts';
import { findServingOperator } from '../read/operator-settings.ts';
import { listSelectedKeys, type Fleet } from '../read/read-fleet.ts';
import type { Session } from '../read/session.ts';

export interface Selection {
  namespace: string | undefined;
  selector?: string;
  /** An empty list selects all names. */
  names: readonly string[];
}

export async function selectClusters(
  fleet: Fleet,
  selection: Selection,
  settings: PlanSettings,
): Promise<ClusterState[]> {
  const { cache, session } = fleet;
  const keys = await listSelectedKeys(session, CLUSTER_DEPLOYMENTS, selection.namespace, selection.selector);
  const found = cache.deployments.list().filter(isSelected(selection, keys)).sort(compareByKey);
  const observed = await fleet.observe(found.map(({ key }) => key));
  return observed
    .map((observation) => ({
      ...evaluateClusterState(observation, settings, cache.isReferencePruned),
      ...(selection.names.length > 0 && { history: readPeriods(cache, observation) }),
    }))
    .map((state) => withHeldCopies(fleet, withWrittenConfigMap(fleet, state)))
    .map((state) => {
      const hash = state.policy?.hash;
      if (state.state !== 'ChangeHalted' || !hash) return state;
      const annotated = cache.revisions.byIndex('annotatedWithHash', hash).sort(compareByKey);
      return {
        ...state,
        message: joinSentences(state.message, describeExternalHalt(state.namespace, hash, annotated)),
      };
    });
}

/** The operator's message names only the cluster's own namespace, because tenants can read that message. */
function withHeldCopies(fleet: Fleet, state: ClusterState): ClusterState {
  const { message, namespace, policy } = state;
  const own = formatHoldRemoval(policy?.name ?? '', namespace);
  if (policy === null || !message.includes(own) || !hasHeldCopies(fleet, policy.name)) return state;
  return { ...state, message: message.replace(own, formatHoldRemoval(policy.name, undefined)) };
}

/** Reports whether `resume -A` would end several holds, and all of the same rules. Other rules may be held for another reason. */
export function hasHeldCopies({ cache, namespace }: Fleet, name: string): boolean {
  const held = cache.policies.byIndex('heldName', name);
  const hashes = new Set(held.map(({ content }) => content.accepted?.hash));
  return namespace === undefined && held.length > 1 && hashes.size === 1;
}

/** The planner sees KCM's ConfigMap as it will be once KCM has acted. */
function withWrittenConfigMap({ cache }: Fleet, state: ClusterState): ClusterState {
  const { configMap, mode, namespace } = state;
  const found = mode === 'kcm' && configMap && cache.configMaps.get(`${namespace}/${configMap.name}`);
  return found
    ? { ...state, configMap: { name: found.name, hash: found.sha256?.slice(0, 8) ?? null } }
    : state;
}

/**
 * Returns the selected Clusters that have no ClusterDeployment. A Cluster that needs none is listed only if it has a target, because
 * `--require-policy` fails for that Cluster.
 * @param readOperators is called only if there is such a Cluster
 */
export async function selectUnenrolled(
  { cache }: Fleet,
  selection: Selection,
  readOperators: () => Promise<OperatorDeployment[]>,
): Promise<ClusterState[]> {
  // A label selector only applies to ClusterDeployments.
  if (selection.selector !== undefined) return [];
  const selected = listUnenrolled(cache)
    .filter(
      ({ cluster, isExempt, target }) =>
        (target ?? !isExempt) && isSelected(selection, undefined)(target ?? cluster),
    )
    .sort((a, b) => compareByKey(a.target ?? a.cluster, b.target ?? b.cluster));
  const operators = selected.length > 0 ? await readOperators() : [];
  return selected.map((each) => {
    const { settings = {} } = findServingOperator(operators, each.cluster.namespace) ?? {};
    return buildUnenrolledState(each, {
      ok: !isLeftUnhealthy(each, cache),
      message: describeUnenrolled(each, cache, settings),
      changes: readLeftRecord(each, cache),
    });
  });
}

export function isSelected({ names }: Selection, keys: ReadonlySet<string> | undefined) {
  return ({ key, name }: { key: string; name: string }): boolean =>
    (keys === undefined || keys.has(key)) && (names.length === 0 || names.includes(name));
}

export function compareByKey(a: { key: string }, b: { key: string }): number {
  return a.key < b.key ? -1 : 1;
}

/** If nothing matches in the selected namespace, suggests other namespaces that have matches, provided the user can list them. */
export async function suggestOtherNamespaces(
  { client }: Session,
  kind: Resource,
  { namespace, selector }: Omit<Selection, 'names'>,
  found: readonly NamespacedName[],
): Promise<string> {
  if (namespace === undefined || selector !== undefined || found.length > 0) return '';
  try {
    const all = await listAll(client, kind, {}, (raw) => readObjectMeta(raw).namespace);
    const counts = [...Map.groupBy(all, (name) => name)]
      .filter(([name]) => name !== namespace)
      .map(([name, { length }]) => ({ name, length }))
      .sort((a, b) => b.length - a.length || (a.name < b.name ? -1 : 1));
    if (counts.length === 0) return '';
    const shown = counts.slice(0, MAX_NAMESPACES).map(({ name, length }) => `${name} (${length})`);
    const more = counts.length - shown.length;
    return `Found in other namespaces: ${shown.join(', ')}${more > 0 ? ` and ${more} more` : ''}. Choose one with -n, or all with -A.\n`;
  } catch (error) {
    if (!isKubeError(error)) throw error;
    return '';
  }
}

const MAX_NAMESPACES = 5;

export function listMissingNames(names: readonly string[], found: readonly { name: string }[]): string[] {
  return names.filter((name) => !found.some((item) => item.name === name));
}
