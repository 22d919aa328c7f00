import { isDeepStrictEqual } from 'node:util';
import type { Condition } from '../../api/condition.ts';
import { at, isObject, getList, getString } from '../../api/json.ts';
import { CLUSTER_DEPLOYMENTS, crdName, MANAGEMENTS, type Resource } from '../../api/kinds.ts';
import { parseConfigMapName } from '../../api/names.ts';
import { readClusterAuditPolicy, type ClusterAuditPolicy } from '../plan/objects/audit-policy.ts';
import type { ClusterAuditReport } from '../plan/objects/audit-report.ts';
import type { CapiCluster } from '../plan/objects/capi-cluster.ts';
import type { ClusterDeployment } from '../plan/objects/cluster-deployment.ts';
import type { PolicyConfigMap } from '../plan/objects/config-map.ts';
import type { HelmRelease } from '../plan/objects/helm-release.ts';
import { isAnnotated, type StoredRevision } from '../plan/objects/revision.ts';
import type { AcceptedPolicy } from '../../policy/content.ts';
import { summarizeProblems } from '../../policy/problem.ts';
import { LruMap } from '../../framework/runtime/lru-map.ts';
import { readIdentity } from '../../framework/runtime/object-identity.ts';
import { isOlder, pickNewer } from '../../framework/runtime/resource-version.ts';
import { Store, type ReplaceOptions, type StoreItem } from '../../framework/runtime/store.ts';

/** Ignores ConfigMaps with other names. The watch shows them if another writer has set our label. */
class ConfigMapStore extends Store<PolicyConfigMap> {
  override upsert(item: PolicyConfigMap): boolean {
    return parseConfigMapName(item.name) !== undefined && super.upsert(item);
  }

  override replaceAll(
    items: Iterable<PolicyConfigMap>,
    resourceVersion: string,
    options?: ReplaceOptions<PolicyConfigMap>,
  ): void {
    const matching = [...items].filter(({ name }) => parseConfigMapName(name) !== undefined);
    super.replaceAll(matching, resourceVersion, options);
  }
}

/**
 * The last known state of the management cluster, projected to what the plans read. `Reflectors` keep it up to date; a command
 * fills it once.
 */
export class ClusterStore {
  readonly deployments = new Store<ClusterDeployment>({
    policy: ({ namespace, auditPolicy }) =>
      auditPolicy === undefined ? [] : [`${namespace}/${auditPolicy}`],
  });
  readonly policies = new Store<ClusterAuditPolicy>({
    namespace: byNamespace,
    hash: ({ content }) => (content.accepted ? [content.accepted.hash] : []),
  });
  readonly helmReleases = new Store<HelmRelease>({ namespace: byNamespace });
  readonly configMaps = new ConfigMapStore({
    namespace: byNamespace,
    policy: ({ namespace, policy }) => (policy === undefined ? [] : [`${namespace}/${policy}`]),
  });
  readonly revisions = new Store<StoredRevision>({
    namespace: byNamespace,
    markedInNamespace: (revision) => (isAnnotated(revision) ? [revision.namespace] : []),
    markedWithHash: (revision) => (isAnnotated(revision) ? [revision.sha256.slice(0, 8)] : []),
  });
  readonly clusters = new Store<CapiCluster>({
    deployment: ({ deploymentKey }) => (deploymentKey ? [deploymentKey] : []),
  });
  readonly reports = new Store<ClusterAuditReport>();
  readonly crds = new Store<Crd>();
  /** The clusters that were read by name since the last initial list, with the policy that they named. */
  readonly confirmed = new Map<string, string>();
  /** One for each watch of HelmReleases; see `unreachableUntil`. */
  readonly outages: { readonly until: number | undefined }[] = [];

  /** By sha256. */
  readonly #acceptedPolicies = new LruMap<string, WeakRef<AcceptedPolicy>>(1_000);
  /** By namespace; derived once for all its clusters. */
  readonly #storedRevisions = new Map<string, readonly string[]>();
  readonly #expected = new Map<string, Condition | undefined>();
  /** For each collection the resource version up to which its items count as part of the initial list. */
  readonly #initialLists = new Map<object, string>();

  constructor() {
    this.deployments.subscribe(({ key, after }) => {
      if (after !== undefined) return;
      this.#expected.delete(key);
      this.confirmed.delete(key);
    });
    this.revisions.subscribe(({ before, after }) => {
      this.#storedRevisions.delete((after ?? before)?.namespace ?? '');
    });
  }

  /** KCM 1.10 or newer is installed: it writes the audit policies itself. */
  get kcmPresent(): boolean {
    return this.crd(MANAGEMENTS)?.served === true && this.crd(CLUSTER_DEPLOYMENTS)?.keepsAuditPolicy === true;
  }

  /** Reports whether the ClusterDeployment CRD drops `spec.auditPolicy` (KCM before 1.10), so that no cluster can reference a policy. */
  get isReferencePruned(): boolean {
    return this.crd(CLUSTER_DEPLOYMENTS)?.keepsAuditPolicy === false;
  }

  crd(kind: Resource): Crd | undefined {
    return this.crds.get(crdName(kind));
  }

  /** Returns the sha256 of each revision that is kept in the namespace. */
  listStoredRevisions(namespace: string): readonly string[] {
    const known = this.#storedRevisions.get(namespace);
    const matching =
      known ?? this.revisions.byIndex('namespace', namespace).flatMap(({ sha256 }) => sha256 || []);
    if (known === undefined) this.#storedRevisions.set(namespace, matching);
    return matching;
  }

  /**
   * Stretches the interval of a pass over many clusters in proportion to a fleet of more than 1,000. A rollout also takes longer in a larger
   * fleet, so at a fixed interval such passes would cost quadratic time.
   */
  scaleDelay(delayMs: number): number {
    return delayMs * Math.max(1, this.deployments.size / 1000);
  }

  /** Reads a policy as it arrives. Its content is decoded again only when the spec has changed. */
  readPolicy(raw: unknown): ClusterAuditPolicy {
    const before = this.policies.get(readIdentity(raw).key);
    const policy = readClusterAuditPolicy(raw, before);
    if (policy.content === before?.content) return policy;
    const { accepted, problems } = policy.content;
    const content = accepted
      ? { accepted: this.#intern(accepted), problems }
      : { problems: summarizeProblems(problems) };
    return { ...policy, content };
  }

  /** Returns the same object for the same bytes: thousands of namespaces can have a copy of one policy. */
  #intern(accepted: AcceptedPolicy): AcceptedPolicy {
    const known = this.#acceptedPolicies.get(accepted.sha256)?.deref();
    if (known === undefined) this.#acceptedPolicies.set(accepted.sha256, new WeakRef(accepted));
    return known ?? accepted;
  }

  /** Records the condition that is about to be written, to recognise it when the watch brings it back. */
  expectCondition(key: string, condition: Condition | undefined): void {
    this.#expected.set(key, condition);
  }

  /** Reports whether a deployment carries exactly the condition that was last written. */
  hasExpectedCondition({ key, condition }: ClusterDeployment): boolean {
    if (!this.#expected.has(key) || !isDeepStrictEqual(this.#expected.get(key), condition)) return false;
    // Shares the copy: ten thousand clusters would keep two each.
    this.#expected.set(key, condition);
    return true;
  }

  /**
   * Returns the end of the last outage, epoch milliseconds; now while one lasts. It counts only if every watch of HelmReleases had one.
   */
  get unreachableUntil(): number | undefined {
    let first: number | undefined;
    for (const { until } of this.outages) {
      if (until === undefined) return undefined;
      first = Math.min(first ?? until, until);
    }
    return first;
  }

  /** Reports whether an item is known only from the first list of its kind, or from before this process took over. */
  isFromInitialList<T extends StoreItem>(store: Store<T>, item: T | undefined): boolean {
    if (item === undefined) return false;
    const first = this.#initialLists.get(store.getSink(item.key));
    return first !== undefined && !isOlder(first, item.resourceVersion);
  }

  /** Counts the present items of a collection as its initial list, and all others up to this resource version. */
  markInitialList(collection: Pick<Store<never>, 'resourceVersion'>, resourceVersion: string): void {
    this.confirmed.clear();
    const seen = pickNewer(collection.resourceVersion, resourceVersion);
    this.#initialLists.set(collection, pickNewer(this.#initialLists.get(collection), seen));
  }

  /**
   * Another process may have written until now, and knew more than the watches here have reported yet. Everything known so far
   * therefore counts as an initial list (ADR 9).
   * @param resourceVersion of the write that made this process the only writer
   */
  takeOver(collections: Iterable<Pick<Store<never>, 'resourceVersion'>>, resourceVersion: string): void {
    this.#expected.clear();
    for (const collection of collections) this.markInitialList(collection, resourceVersion);
  }
}

function byNamespace({ namespace }: { namespace: string }): string[] {
  return [namespace];
}

/** The facts of a CustomResourceDefinition that decide how its kind is read and written. */
export interface Crd {
  key: string;
  resourceVersion: string;
  /** The version that this program speaks is served. */
  served: boolean;
  /** Its status is a subresource; without one the operator writes none. */
  hasStatus: boolean;
  /** `status.conditions` is a map by type, so that one condition can be applied without the others. */
  conditionsAreMap: boolean;
  /** `spec.auditPolicy` is known or unknown fields are kept; otherwise the API server drops the reference. */
  keepsAuditPolicy: boolean;
  /** A validation rule forbids every change of `spec`. */
  isSpecImmutable?: boolean;
}

/** Reads a CRD as far as it concerns one version of one kind. */
export function readCrd(raw: unknown, { version }: Resource): Crd {
  const { key, resourceVersion } = readIdentity(raw);
  const found = getList(raw, 'spec', 'versions').find((entry) => getString(entry, 'name') === version);
  const schema = at(found, 'schema', 'openAPIV3Schema');
  const spec = at(schema, 'properties', 'spec');
  const conditions = at(schema, 'properties', 'status', 'properties', 'conditions');
  return {
    key,
    resourceVersion,
    served: at(found, 'served') === true,
    hasStatus: isObject(at(found, 'subresources', 'status')),
    conditionsAreMap: getString(conditions, 'x-kubernetes-list-type') === 'map',
    keepsAuditPolicy:
      isObject(at(spec, 'properties', 'auditPolicy')) ||
      at(spec, 'x-kubernetes-preserve-unknown-fields') === true,
    isSpecImmutable: getList(spec, 'x-kubernetes-validations').some(
      (validation) => getString(validation, 'rule') === 'self == oldSelf',
    ),
  };
}
