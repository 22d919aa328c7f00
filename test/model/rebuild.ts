import assert from 'node:assert/strict';
import type { SimulatedCluster } from './cluster.ts';
import type { Report } from './invariants.ts';
import type { RolloutModel } from './model.ts';
import { collectGarbage, MINUTES, Teardown } from './teardown.ts';

/** What a user deletes and creates again. The ClusterDeployment stays. Without a HelmRelease that has created the Cluster, both are the same. */
export const REBUILDS = ['Cluster and HelmRelease', 'Cluster'] as const;
export type RebuildKind = (typeof REBUILDS)[number];

/** How long the operator may keep Flux or Cluster API from creating the cluster. */
const PATIENCE_MINUTES = 10;

/** Deletes a cluster slowly, creates it again after a gap, and checks that the operator lets it come up. */
export class Rebuild {
  readonly #model: RolloutModel;
  readonly #old: SimulatedCluster;
  readonly #report: Report;
  readonly #teardown: Teardown;
  readonly #goneAt: number;
  readonly #gapMinutes: number;
  #new: SimulatedCluster | undefined;
  #blockedMinutes = 0;

  constructor(
    model: RolloutModel,
    cluster: SimulatedCluster,
    kind: RebuildKind,
    report: Report,
    gapMinutes = 1,
  ) {
    this.#model = model;
    this.#old = cluster;
    this.#report = report;
    this.#goneAt = model.now + MINUTES.configMap;
    this.#gapMinutes = gapMinutes;
    this.#teardown = new Teardown(model, cluster, kind === 'Cluster' ? 'Cluster' : 'HelmRelease', report);
  }

  /** Call this once per minute. Returns false when nothing is left to check here. The end of a history checks that every cluster runs. */
  step(): boolean {
    const model = this.#model;
    if (model.now <= this.#goneAt) this.#teardown.step();
    else collectGarbage(model, this.#old);
    if (model.now < this.#goneAt + this.#gapMinutes) return true;
    const cluster = (this.#new ??= model.recreate(this.#old));
    if (!model.awaitsConfigMap(cluster) || model.clusters.get(cluster.name) !== cluster) return false;
    if (model.isOutOfReach(cluster) || model.deployments.get(cluster.name)?.isPaused) return false;
    this.#blockedMinutes = model.isUp ? this.#blockedMinutes + 1 : 0;
    if (this.#blockedMinutes <= PATIENCE_MINUTES) return true;
    this.#report(
      'a rebuilt cluster does not come up',
      `${cluster.name}: ${model.condition(cluster).message}`,
    );
    return false;
  }
}

interface Options {
  /** For how long the cluster does not exist. */
  gapMinutes?: number;
  /** Runs once, when the Cluster has gone and the garbage collector has run. */
  whileGone?: () => unknown;
}

/** Rebuilds a cluster of any fleet that can pass time. Returns when the new Cluster is installed, before its nodes have started. */
export async function rebuild(
  fleet: { model: RolloutModel; pass: (minutes: number) => Promise<void> },
  name: string,
  kind: RebuildKind,
  { gapMinutes, whileGone }: Options = {},
): Promise<void> {
  const { model } = fleet;
  const cluster = model.clusters.get(name) ?? assert.fail(`there is no cluster ${name}`);
  const process = new Rebuild(
    model,
    cluster,
    kind,
    (what, detail) => assert.fail(`${what}: ${detail}`),
    gapMinutes,
  );
  const goneAt = model.now + MINUTES.configMap;
  const deadline = goneAt + (gapMinutes ?? 0) + 120;
  for (let isRunning = true; isRunning || !model.clusters.get(name)?.isInstalled;) {
    assert.ok(model.now < deadline, `${name} is not installed: ${model.condition(cluster).message}`);
    await fleet.pass(1);
    isRunning &&= process.step();
    if (model.now === goneAt) await whileGone?.();
  }
}
