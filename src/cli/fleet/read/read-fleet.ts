import { getList, getString } from '../../../api/json.ts';
import * as kinds from '../../../api/kinds.ts';
import { parseConfigMapName, isObjectName } from '../../../api/names.ts';
import { BatchingClient } from '../../../framework/kube/batching-client.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import type { ListScope } from '../../../framework/kube/list-page.ts';
import { getApiVersion } from '../../../framework/kube/resources.ts';
import type { Store, StoreItem } from '../../../framework/runtime/store.ts';
import { ClusterStore, readCrd, type Crd } from '../../../operator/controllers/cluster-store.ts';
import { ControlPlaneReader } from '../../../operator/controllers/cluster/control-plane-reader.ts';
import { lookUpConfigMap, observe } from '../../../operator/controllers/cluster/observe.ts';
import { getSourceKey } from '../../../operator/controllers/policy/copies.ts';
import {
  mapObservedKinds,
  WATCHED_CRDS,
  type KindVersions,
} from '../../../operator/controllers/watched-kinds.ts';
import { readCapiCluster } from '../../../operator/plan/objects/capi-cluster.ts';
import type { PolicyConfigMap } from '../../../operator/plan/objects/config-map.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { findDeployedRef } from '../../../operator/plan/facts/deployed-state.ts';
import { deriveFacts } from '../../../operator/plan/facts/facts.ts';
import { wouldDeleteLog } from '../../../operator/plan/facts/shipping.ts';
import { estimateElapsed } from '../../../operator/plan/progress/elapsed.ts';
import type { Observed, OptionalInput } from '../../../operator/plan/types.ts';
import { UsageError } from '../../io.ts';
import { withRecordedInjection } from './hidden-injection.ts';
import { findServingOperator } from './operator-settings.ts';
import { findReadableDeployments } from './operator.ts';
import type { Session } from './session.ts';
import { readPolicySources } from './policy-sources.ts';

/** A list replaces the reads of single clusters if it saves this many requests, and if this share of its objects is needed. */
const MIN_READS_PER_LIST = 10;
const MIN_SHARE_PER_LIST = 0.1;
const NEVER_ABORTED = new AbortController().signal;

export interface FleetOptions {
  /** Undefined means all namespaces. */
  namespace: string | undefined;
  /** If true, do not fail when the user cannot list Cluster API Clusters or ControllerRevisions (see `Observed.unread`). */
  isReadOnly?: boolean;
  /** If true, no kind is required. The caller must then check `canObserve`. */
  isPartial?: boolean | undefined;
  /** Receives each listed object, including the fields that the cache drops. */
  onObject?: (raw: unknown, kind: string) => void;
}

/** A cluster as observed by a CLI command. Some of its objects may be missing because the user is not allowed to read them. */
export interface ObservedCluster extends Observed {
  unread: readonly OptionalInput[];
}

const OPTIONAL_KINDS: readonly (readonly [OptionalInput, kinds.Resource])[] = [
  ['cluster', kinds.CAPI_CLUSTER_VERSIONS[0]],
  ['report', kinds.CLUSTER_AUDIT_REPORTS],
  ['revisions', kinds.CONTROLLER_REVISIONS],
];

/** Caches a fleet's objects in the same stores that the controllers use. Only `readFleet` creates a Fleet, and it lists every kind. */
class Fleet {
  readonly cache = new ClusterStore();
  readonly session: Session;
  readonly namespace: string | undefined;
  /** The plural names of the kinds that the API server does not serve. */
  readonly notServed: string[] = [];
  /** The plural names of the optional kinds that the user is not allowed to read. */
  readonly unreadable: string[] = [];
  /** True if KubeadmControlPlanes cannot be listed, which matters only for injected clusters. */
  areControlPlanesHidden = false;
  /** The ConfigMaps that were fetched by name, keyed by ClusterDeployment. The cache only holds ConfigMaps with the operator's label. */
  readonly #lookups = new Map<string, Promise<PolicyConfigMap | undefined>>();
  readonly #client: KubeClient;
  readonly #controlPlanes: ControlPlaneReader;

  constructor(session: Session, namespace: string | undefined) {
    this.session = session;
    this.namespace = namespace;
    const { cache } = this;
    this.#client = new BatchingClient(
      session.client,
      (reads) => reads >= Math.max(MIN_READS_PER_LIST, cache.deployments.size * MIN_SHARE_PER_LIST),
    );
    this.#controlPlanes = new ControlPlaneReader({ client: this.#client, cache });
    // KCM's ConfigMap is not watched, so it is fetched again whenever another object of the same cluster changes.
    for (const store of [cache.deployments, cache.targets, cache.reports])
      store.subscribe(({ key }) => this.#lookups.delete(key));
    cache.configMaps.subscribe(({ key }) => this.#lookups.delete(parseConfigMapName(key) ?? key));
  }

  get areClustersHidden(): boolean {
    return this.unreadable.includes(kinds.CAPI_CLUSTER_VERSIONS[0].plural);
  }

  /** False if the user cannot list a kind without which the clusters would be misjudged. */
  get canObserve(): boolean {
    return this.unreadable.every((name) => OPTIONAL_KINDS.some(([, { plural }]) => plural === name));
  }

  /**
   * Reads everything needed to evaluate the given clusters, preserving their order. Keys without a ClusterDeployment are skipped.
   * Simultaneous calls share their requests.
   * @param withNodes also reads the nodes of clusters whose rollout is already verified, and the receipt of shipping
   * @throws KubeError
   */
  async observe(keys: readonly string[], { withNodes = false } = {}): Promise<ObservedCluster[]> {
    const observations = await Promise.all(keys.map((key) => this.#observeCluster(key, withNodes)));
    const found = observations.filter((observation) => observation !== undefined);
    if (!this.cache.areLogsWaived && !found.some((each) => wouldDeleteLog(deriveFacts(each)))) return found;
    const areLogsWaived = (this.cache.areLogsWaived ??= await this.#readLogWaiver());
    return found.map((each) => ({ ...each, areLogsWaived: areLogsWaived(each.deployment.namespace) }));
  }

  async #readLogWaiver(): Promise<(namespace: string) => boolean> {
    const operators = await findReadableDeployments(this.session);
    return (namespace) => findServingOperator(operators, namespace)?.areLogsWaived === true;
  }

  /** Refreshes the Cluster API Cluster and the ConfigMap of one cluster, for commands that poll. */
  async refresh(key: string): Promise<void> {
    this.#lookups.delete(key);
    const { apiVersion, name = '', namespace } = this.observeCache(key)?.capiCluster ?? {};
    const kind = kinds.CAPI_CLUSTER_VERSIONS.find((candidate) => getApiVersion(candidate) === apiVersion);
    if (kind === undefined) return;
    // Use a list request with a field selector, because the operator's role does not allow `get`.
    const scope = { namespace, fieldSelector: `metadata.name=${name}` };
    const [found] = await listAll(this.session.client, kind, scope, readCapiCluster);
    if (found) this.cache.clusters.upsert(found);
    else this.cache.clusters.remove(`${namespace}/${name}`);
  }

  /** Observes a cluster without any request. */
  observeCache(key: string): Observed | undefined {
    const observed = observe(this.cache, key, this.session.clock.now());
    const isHidden = this.areControlPlanesHidden || this.areClustersHidden;
    return observed && isHidden ? withRecordedInjection(observed) : observed;
  }

  observeAllCached(): Observed[] {
    return this.cache.deployments.keys().flatMap((key) => this.observeCache(key) ?? []);
  }

  async #observeCluster(key: string, withNodes: boolean): Promise<ObservedCluster | undefined> {
    const cached = this.observeCache(key);
    if (cached === undefined) return undefined;
    const read = await this.#controlPlanes.withCurrentStatus(
      await this.#addConfigMap(cached),
      withNodes,
      NEVER_ABORTED,
    );
    // The user may have fewer permissions than the operator, so treat a missing permission as an unknown node status, not a problem.
    const { missingPermission, ...status } = read.controlPlaneStatus ?? {};
    const isForbidden = missingPermission !== undefined;
    const observed = isForbidden
      ? { ...read, controlPlaneStatus: { nodes: 'unknown' as const, ...status } }
      : read;
    const unread = OPTIONAL_KINDS.flatMap(([part, { plural }]) =>
      this.unreadable.includes(plural) || cached.unread?.includes(part) ? [part] : [],
    );
    // The control plane cannot be found without the Cluster that references it.
    if (isForbidden || status.isUnanswered || unread.includes('cluster')) unread.push('controlPlane');
    return { ...observed, elapsed: estimateElapsed(observed), unread };
  }

  /** Fetches a ConfigMap that has the expected name but lacks the operator's label, such as one created by KCM. */
  async #addConfigMap(observed: Observed): Promise<Observed> {
    if (observed.configMap !== undefined || !needsConfigMap(observed)) return observed;
    const { key } = observed.deployment;
    const lookup = this.#lookups.getOrInsertComputed(key, () =>
      lookUpConfigMap(this.#client, observed, NEVER_ABORTED),
    );
    try {
      const configMap = await lookup;
      return configMap === undefined ? observed : { ...observed, configMap };
    } catch (error) {
      this.#lookups.delete(key);
      throw error;
    }
  }
}

export type { Fleet };

/** Reads a fleet with one list request per kind. @throws KubeError, or UsageError if the user cannot list a required kind */
export async function readFleet(session: Session, options: FleetOptions): Promise<Fleet> {
  const { namespace, isReadOnly = false, isPartial = false } = options;
  const fleet = new Fleet(session, namespace);
  const { cache } = fleet;
  const optional: object[] = [cache.reports, ...(isReadOnly ? [cache.revisions, cache.clusters] : [])];
  const definitions = WATCHED_CRDS.filter((kind) => kind !== kinds.CLUSTER_AUDIT_REPORTS);
  await Promise.all([
    ...mapObservedKinds(cache, (versions, store, project, labelSelector, isMetadataOnly) =>
      readKind(
        fleet,
        versions,
        store,
        (raw) => {
          options.onObject?.(raw, versions[0].kind);
          return project(raw);
        },
        { namespace, labelSelector, isMetadataOnly },
        isPartial || optional.includes(store),
      ),
    ),
    ...definitions.map(async (kind) => {
      const crd = await readDefinition(session.client, kind);
      if (crd) cache.crds.upsert(crd);
    }),
  ]);
  if (namespace !== undefined && cache.policies.list().some((policy) => getSourceKey(cache, policy)))
    cache.policySources = await readPolicySources(session.client, cache.kcmNamespace);
  return fleet;
}

/** Lists a kind using the newest API version that is served, as the operator does. */
async function readKind<T extends StoreItem>(
  fleet: Fleet,
  versions: KindVersions,
  ...into: [store: Store<T>, project: (raw: unknown) => T, scope: ListScope, isOptional: boolean]
): Promise<void> {
  for (const kind of versions) if (await readInto(fleet, kind, ...into)) return;
  fleet.notServed.push(versions[0].plural);
}

/** @returns false if the API server does not serve the kind */
async function readInto<T extends StoreItem>(
  fleet: Fleet,
  kind: kinds.Resource,
  store: Store<T>,
  project: (raw: unknown) => T,
  scope: ListScope,
  isOptional: boolean,
): Promise<boolean> {
  const { client } = fleet.session;
  try {
    for (const item of await listAll(client, kind, scope, project)) store.upsert(item);
    return true;
  } catch (error) {
    if (isKubeError(error, 'NotFound')) return false;
    // A provider whose conversion webhook is down must not take the commands down too.
    if (kind === kinds.KUBEADM_CONTROL_PLANES && isKubeError(error)) {
      fleet.areControlPlanesHidden = true;
      return true;
    }
    if (!isKubeError(error, 'Forbidden')) throw error;
    // Authorization comes first, and without Flux no role covers HelmReleases.
    if (kind === kinds.HELM_RELEASES && !(await isServed(client, kind))) return false;
    if (!isOptional) throw new UsageError(`cannot read ${kind.plural}: ${error.message}.`);
    fleet.unreadable.push(kind.plural);
    return true;
  }
}

function needsConfigMap(observed: Observed): boolean {
  const { auditPolicy } = observed.deployment;
  return (auditPolicy !== undefined && isObjectName(auditPolicy)) || findDeployedRef(observed) !== undefined;
}

/** @param kind a kind, or its versions in order of preference */
export async function listSelectedKeys(
  { client }: Session,
  kind: kinds.Resource | readonly kinds.Resource[],
  namespace: string | undefined,
  labelSelector: string | undefined,
): Promise<ReadonlySet<string> | undefined> {
  if (labelSelector === undefined) return undefined;
  const scope = { namespace, labelSelector };
  for (const version of [kind].flat())
    try {
      return new Set(await listAll(client, version, scope, (raw) => readObjectMeta(raw).key));
    } catch (error) {
      if (!isKubeError(error, 'NotFound')) throw error;
    }
  return new Set();
}

/**
 * Returns the raw CustomResourceDefinition of a kind, or undefined if it does not exist. Uses a list with a field selector, because the
 * operator's role does not allow `get`.
 * @throws KubeError, including Forbidden
 */
export async function findRawCrd(client: KubeClient, kind: kinds.Resource): Promise<unknown> {
  const scope = { fieldSelector: `metadata.name=${kinds.crdName(kind)}` };
  const [found] = await listAll(client, kinds.CUSTOM_RESOURCE_DEFINITIONS, scope, (raw) => raw);
  return found;
}

/**
 * Reads the CRD properties that the planner needs. If the user cannot read CRDs, API discovery is used to check whether the CRD exists. In
 * that case, assume that the CRD preserves `spec.auditPolicy`, and that the policy CRD belongs to KCM if KCM is installed.
 */
async function readDefinition(client: KubeClient, kind: kinds.Resource): Promise<Crd | undefined> {
  try {
    const raw = await findRawCrd(client, kind);
    return raw === undefined ? undefined : readCrd(raw, kind);
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    if (!(await isServed(client, kind))) return undefined;
    return {
      key: kinds.crdName(kind),
      resourceVersion: '1',
      served: true,
      hasStatus: true,
      conditionsAreMap: false,
      keepsAuditPolicy: true,
      isSpecImmutable: kind === kinds.CLUSTER_AUDIT_POLICIES && (await isServed(client, kinds.MANAGEMENTS)),
    };
  }
}

/** Checks whether the API server serves this version of a kind. Uses discovery, which every authenticated user can read. */
export async function isServed(client: KubeClient, kind: kinds.Resource): Promise<boolean> {
  try {
    const { body } = await client.transport.request({ method: 'GET', path: `/apis/${getApiVersion(kind)}` });
    return getList(body, 'resources').some((entry) => getString(entry, 'name') === kind.plural);
  } catch (error) {
    if (isKubeError(error, 'NotFound')) return false;
    throw error;
  }
}

/**
 * Throws if the API server does not serve a kind. An empty list does not prove that the kind is served.
 * @param hint advice for the user, without the final period
 * @throws UsageError with the server address and the CRD name
 */
export function requireKind({ notServed, session }: Fleet, kind: kinds.Resource, hint: string): void {
  if (!notServed.includes(kind.plural)) return;
  throw new UsageError(
    `the API server at ${session.address} does not serve ${kind.kind} of ${getApiVersion(kind)} (CRD ${kinds.crdName(kind)}). ${hint}.`,
  );
}

export const CLUSTERS_HINT =
  'Choose the context of a management cluster, or install KCM 1.10 or newer. Without KCM, install the chart with crds.standaloneClusterDeployment=true';
export const POLICIES_HINT = 'Install the operator, as "kubectl audit-policy docs install" shows';

/** Runs `work` on the items in order, at most `concurrency` at a time. Rejects with the first failure. */
export async function forEachLimit<T>(
  items: Iterable<T>,
  concurrency: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const rest = items[Symbol.iterator]();
  const worker = async (): Promise<void> => {
    for (let next = rest.next(); next.done !== true; next = rest.next()) await work(next.value);
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
}
