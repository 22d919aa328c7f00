import { at, getList } from '../../src/api/json.ts';
import * as kinds from '../../src/api/kinds.ts';
import { makeUnreachable, withSpec } from '../support/provider/model.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Report } from './invariants.ts';
import { mergePatch } from './memory-api.ts';
import { toConfigMapPath, toPath, type RolloutModel } from './model.ts';
import { DELETING } from './objects.ts';

const [CAPI_CLUSTERS] = kinds.CAPI_CLUSTER_VERSIONS;

/** What a user deletes first. Without a HelmRelease that has created the Cluster, the third order is the same as the first. */
export const ORDERS = ['Cluster', 'control plane', 'HelmRelease'] as const;
export type Order = (typeof ORDERS)[number];

/** The hosts take longer to go than the outage of a single node may last. The user deletes what is left some time later. */
export const MINUTES = { hosts: 20, cluster: 22, configMap: 23, rest: 40 };

/** Deletes a cluster slowly. Its API server stops answering while its objects still exist, as under the real Cluster API. */
export class Teardown {
  readonly #model: RolloutModel;
  readonly #cluster: SimulatedCluster;
  readonly #report: Report;
  readonly #startedAt: number;
  #halts: string[];

  constructor(model: RolloutModel, cluster: SimulatedCluster, order: Order, report: Report) {
    this.#model = model;
    this.#cluster = cluster;
    this.#report = report;
    this.#startedAt = model.now;
    this.#halts = this.#listHalts();
    model.clusters.delete(cluster.name);
    model.leaving.set(cluster.name, cluster);
    if (order === 'control plane') {
      cluster.isControlPlaneDeleting = true;
      // A deletion increments the generation.
      cluster.plane = withSpec(cluster.plane, cluster.plane.desired.spec);
      this.#markDeleting(kinds.KUBEADM_CONTROL_PLANES);
    } else {
      const isUninstalled =
        order === 'HelmRelease' && cluster.hasRelease && cluster.traits.injection !== 'unrelated HelmRelease';
      if (isUninstalled) this.#markDeleting(kinds.HELM_RELEASES);
      this.#markDeleting(CAPI_CLUSTERS);
    }
    cluster.plane = makeUnreachable({ ...cluster.plane, pause: undefined });
    model.publish(cluster);
    if (order === 'HelmRelease' && cluster.traits.injection !== 'unrelated HelmRelease')
      model.clock.setTimeout(() => model.api.remove(toPath(kinds.HELM_RELEASES, cluster)), 30_000);
  }

  /** Call this once per minute. Returns false when everything is gone. */
  step(): boolean {
    const [model, cluster] = [this.#model, this.#cluster];
    this.#checkHalts();
    const minutes = model.now - this.#startedAt;
    if (minutes === MINUTES.hosts) {
      this.#markDeleting(CAPI_CLUSTERS);
      model.leaving.delete(cluster.name);
      model.api.remove(toPath(kinds.KUBEADM_CONTROL_PLANES, cluster));
    }
    if (minutes === MINUTES.cluster) model.api.remove(toPath(CAPI_CLUSTERS, cluster));
    if (minutes >= MINUTES.configMap) collectGarbage(model, cluster);
    if (minutes === MINUTES.rest) model.remove(cluster);
    return minutes < MINUTES.rest;
  }

  #markDeleting(kind: kinds.Resource): void {
    const { api } = this.#model;
    const path = toPath(kind, this.#cluster);
    if (api.objects.has(path)) api.put(path, mergePatch(api.objects.get(path), { metadata: DELETING }));
  }

  #listHalts(): string[] {
    return this.#model.halts().flatMap(({ hash, name }) => (name === this.#cluster.name ? hash : []));
  }

  /** Only a change that a user has forced on another cluster, or the loss of the stored revisions, may end an earlier halt. */
  #checkHalts(): void {
    const [model, before, after] = [this.#model, this.#halts, this.#listHalts()];
    const mayEnd = (hash: string) =>
      !model.isStored(this.#cluster.namespace, hash) ||
      [...model.deployments.values()].some(({ changeNow }) => changeNow === hash);
    if (after.some((hash) => !before.includes(hash)))
      this.#report('a cluster that is being deleted halts a revision', this.#cluster.name);
    if (before.some((hash) => !after.includes(hash) && !mayEnd(hash)))
      this.#report('the deletion of a cluster ends its halt', this.#cluster.name);
    this.#halts = after;
  }
}

/** Deletes a cluster's ConfigMap if none of its owners exists, and otherwise removes the dangling owner references, as Kubernetes does. */
export function collectGarbage(model: RolloutModel, cluster: SimulatedCluster): void {
  const [{ api }, path] = [model, toConfigMapPath(cluster)];
  const configMap = api.objects.get(path);
  const owners = getList(configMap, 'metadata', 'ownerReferences');
  const uids = new Set([...api.objects.values()].map((object) => at(object, 'metadata', 'uid')));
  const ownerReferences = owners.filter((owner) => uids.has(at(owner, 'uid')));
  if (ownerReferences.length === owners.length) return;
  if (ownerReferences.length === 0) model.loseConfigMap(cluster);
  else api.put(path, mergePatch(configMap, { metadata: { ownerReferences } }));
}
