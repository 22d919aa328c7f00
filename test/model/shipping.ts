import { at, getList, type JsonObject } from '../../src/api/json.ts';
import * as kinds from '../../src/api/kinds.ts';
import { SHIPPING, RECEIPT } from '../../src/api/shipping.ts';
import { nameReceipt } from '../../src/operator/plan/objects/shipping.ts';
import { sha256Hex } from '../../src/policy/hash.ts';
import { NONE, type SimulatedCluster } from './cluster.ts';
import type { Event } from './events.ts';
import { mergePatch } from './memory-api.ts';
import { toPath, type RolloutModel } from './model.ts';

const [CLUSTERS] = kinds.CAPI_CLUSTER_VERSIONS;
const buildWorkloads = (store: string) =>
  `args:\n- --store=${store}\n- --folder=/var/log/audit-policy-operator\n`;
const buildProof = (store: string) => `namespace: ${nameReceipt(buildWorkloads(store))}\n`;

/** The objects of `enrol --store`, and what Cluster API records about them. As there, a binding outlives the set and the label. */
export class Shipping {
  readonly #model: RolloutModel;
  /** The address in each namespace that has the set. */
  readonly #stores = new Map<string, string>();
  readonly #shippedTo = new WeakMap<SimulatedCluster, string>();

  constructor(model: RolloutModel) {
    this.#model = model;
  }

  setStore(namespace: string, store: string | undefined): void {
    if (store === undefined) {
      this.#stores.delete(namespace);
      this.#model.api.remove(toPath(kinds.RESOURCE_SETS, { namespace, name: SHIPPING }));
      return;
    }
    this.#stores.set(namespace, store);
    this.#patch(kinds.RESOURCE_SETS, { namespace, name: SHIPPING }, {});
    this.#patch(kinds.CONFIG_MAPS, { namespace, name: SHIPPING }, { data: { a: buildWorkloads(store) } });
    this.#patch(kinds.CONFIG_MAPS, { namespace, name: RECEIPT }, { data: { a: buildProof(store) } });
  }

  label(cluster: SimulatedCluster, value: string | null = 'enabled'): void {
    if (this.#model.api.objects.has(toPath(CLUSTERS, cluster)))
      this.#patch(CLUSTERS, cluster, { metadata: { labels: { 'auditpolicy.dev/shipping': value } } });
  }

  /** Lets the shippers of a labelled cluster deliver. */
  deliver(cluster: SimulatedCluster): void {
    const store = this.#stores.get(cluster.namespace);
    if (store === undefined || !this.isLabelled(cluster)) return;
    this.#shippedTo.set(cluster, store);
    const resources = [{ name: RECEIPT, applied: true, hash: `sha256:${sha256Hex(buildProof(store))}` }];
    const name = String(at(this.#model.api.objects.get(toPath(CLUSTERS, cluster)), 'metadata', 'name'));
    this.#patch(
      kinds.RESOURCE_SET_BINDINGS,
      { namespace: cluster.namespace, name },
      { spec: { bindings: [{ clusterResourceSetName: SHIPPING, resources }] } },
    );
  }

  /** Takes every step that shipping needs. */
  setUp(cluster: SimulatedCluster): void {
    // A rebuild from Git has deleted the ConfigMaps.
    this.setStore(cluster.namespace, this.#stores.get(cluster.namespace) ?? 'first');
    this.label(cluster);
    this.deliver(cluster);
  }

  isLabelled(cluster: SimulatedCluster): boolean {
    const object = this.#model.api.objects.get(toPath(CLUSTERS, cluster));
    return at(object, 'metadata', 'labels', 'auditpolicy.dev/shipping') === 'enabled';
  }

  /** Whether replacing the cluster's nodes would delete a log that the guarantee covers. */
  isAtRisk(cluster: SimulatedCluster): boolean {
    const { mountedHash, name, namespace, traits } = cluster;
    const hasSetting = traits.hasClass === true || traits.hasKcm === true || traits.injection !== undefined;
    const isCovered = hasSetting || cluster.isPolicyRequired || this.isLabelled(cluster);
    const audits = mountedHash !== NONE || traits.hasOwnPolicy === true;
    const store = this.isLabelled(cluster) ? this.#stores.get(namespace) : undefined;
    const hasProof = store !== undefined && this.#shippedTo.get(cluster) === store;
    const isWaived = (this.#model.logWaiver ?? this.#model.deployments.get(name)?.log) !== undefined;
    return (
      isCovered && audits && cluster.consumesPolicy && !hasProof && !isWaived && !this.#model.areLogsWaived
    );
  }

  /** Makes Cluster API name a guard for each Machine of this cluster that cannot drain, as it does in the long test `shipping`. */
  showGuard({ name }: SimulatedCluster, spec: JsonObject = {}): void {
    const { api, clock } = this.#model;
    const { read } = api;
    let since: string | undefined;
    const addGuard = (machine: unknown) => {
      if (at(machine, 'metadata', 'deletionTimestamp') === undefined) return machine;
      since ??= new Date(clock.now()).toISOString();
      const message = `Drain not completed yet (started at ${since}):\n* Pod ${SHIPPING}/audit-log-guard-7d9c5b8f6-x2x4q: deletionTimestamp set, but still not removed from the Node`;
      const conditions = getList(machine, 'status', 'conditions').map((each) =>
        at(each, 'type') === 'Deleting' ? { ...(each as JsonObject), message } : each,
      );
      return mergePatch(machine, { spec, status: { conditions, deletion: { nodeDrainStartTime: since } } });
    };
    api.read = (path, selector) => {
      const found = read(path, selector);
      const isOwn = path.endsWith('/machines') && selector.includes(`=${name},`);
      return isOwn ? { ...found, items: getList(found, 'items').map(addGuard) } : found;
    };
  }

  #patch(kind: kinds.Resource, object: { namespace: string; name: string }, patch: JsonObject): void {
    const { api } = this.#model;
    const [path, { name, namespace }] = [toPath(kind, object), object];
    api.put(path, mergePatch(api.objects.get(path) ?? { metadata: { name, namespace } }, patch));
  }
}

export const SHIPPING_EVENTS: Record<string, Event> = {
  'a cluster sets up shipping': ({ model }, cluster) => model.shipping.setUp(cluster),
  'all clusters set up shipping': ({ model }) => model.clusters.forEach((each) => model.shipping.setUp(each)),
  'a cluster opts in, but cannot reach the store': ({ model }, cluster) => model.shipping.label(cluster),
  'a cluster opts out of shipping': ({ model }, cluster) => model.shipping.label(cluster, null),
  'the store gets a new address': ({ model }, { namespace }) =>
    model.shipping.setStore(namespace, `at-${model.now}`),
  'the shipping set is pruned': ({ model }, { namespace }) => model.shipping.setStore(namespace, undefined),
  'a log becomes disposable': ({ model }, { name }) => model.editDeployment(name, { log: 'disposable' }),
  'a log is needed again': ({ model }, { name }) => model.editDeployment(name, { log: undefined }),
};
