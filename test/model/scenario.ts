import assert from 'node:assert/strict';
import { createRandom } from '../support/random.ts';
import { DEFAULT_TRAITS, type Fault, type SimulatedCluster, type Traits } from './cluster.ts';
import { followStatus } from './follow-status.ts';
import { LIMITATIONS } from './limitations.ts';
import { Invariants, LIMIT, type Report } from './invariants.ts';
import { RolloutModel, type DeploymentSettings } from './model.ts';
import { Rebuild, type RebuildKind } from './rebuild.ts';
import { Teardown, type Order } from './teardown.ts';

/** Scenarios hide clusters and remove their references on purpose. */
const TOLERATED = {
  ...LIMITATIONS['What the tests do not check'],
  ...LIMITATIONS['Flux can remove the policy'],
};

/** The clusters of a scenario, by name. They reference policy `p` unless they say otherwise. */
type Fleet = Record<string, Partial<DeploymentSettings> & { namespace?: string; traits?: Partial<Traits> }>;

/** A history whose events a test writes out. The clock starts at 00:00 UTC, and the invariants are checked every minute. */
export class Scenario {
  readonly model = new RolloutModel(createRandom(1), { maxConcurrentChanges: LIMIT }, ['ns', 'other']);
  readonly #invariants = new Invariants(this.model, () => undefined);
  readonly #hashes = new Map<string, string>();
  #teardowns: (Teardown | Rebuild)[] = [];

  /** Plays events on a healthy fleet that has just started to run revision A. Fails on any violation, or a limitation that is not tolerated. */
  static async play(
    fleet: Fleet,
    events: (scenario: Scenario) => Promise<void>,
    { isLogWaived = true } = {},
  ): Promise<void> {
    const scenario = new Scenario();
    if (isLogWaived) scenario.model.logWaiver = 'disposable';
    try {
      await scenario.#start(fleet);
      await events(scenario);
      scenario.#invariants.countVictims();
      assert.deepEqual(
        [...scenario.#invariants.found].filter((found) => !(found in TOLERATED)),
        [],
      );
    } finally {
      await scenario.model.kill();
    }
  }

  async #start(fleet: Fleet): Promise<void> {
    const { model } = this;
    model.hasConditionTimestamps = true;
    model.hasKcm = Object.values(fleet).some(({ traits }) => traits?.hasKcm);
    this.edit('A');
    for (const [name, cluster] of Object.entries(fleet))
      this.add(name, { changeNow: this.hash('A'), ...cluster });
    model.start();
    await this.passUntil(() => Object.keys(fleet).every((name) => this.hasArrived(name)));
    for (const name of model.clusters.keys()) model.editDeployment(name, { changeNow: '' });
  }

  add(name: string, { namespace, traits, ...settings }: Fleet[string]): void {
    const all = { policy: 'p', wave: 0, isPaused: false, changeNow: '', ...settings } as const;
    this.model.add(name, { ...DEFAULT_TRAITS, ...traits }, all, namespace);
  }

  /** Changes policy `p` to a new revision, or back to an earlier revision. */
  edit(revision: string, fault?: Fault): void {
    this.model.edit('p', { rules: revision }, fault);
    this.#hashes.set(revision, this.model.getPolicyHash('p'));
  }

  /** Starts the deletion of a cluster, and returns that cluster. */
  deleteSlowly(name: string, order: Order): SimulatedCluster {
    const cluster = this.cluster(name);
    this.#teardowns.push(
      new Teardown(this.model, cluster, order, (...args) => this.#invariants.report(...args)),
    );
    return cluster;
  }

  /** Deletes a cluster slowly, and returns when a user has asked for it again. */
  async rebuild(name: string, kind: RebuildKind, gapMinutes?: number): Promise<void> {
    const report: Report = (...args) => this.#invariants.report(...args);
    this.#teardowns.push(new Rebuild(this.model, this.cluster(name), kind, report, gapMinutes));
    await this.passUntil(() => this.model.clusters.has(name), Infinity);
  }

  /** Runs the commands that `status` prints for a halt, and returns how many there were. */
  followStatus(): Promise<number> {
    return followStatus(this.model, (...args) => this.#invariants.report(...args));
  }

  hash(revision: string): string {
    return this.#hashes.get(revision) ?? assert.fail(`there is no revision ${revision}`);
  }

  cluster(name: string): SimulatedCluster {
    return this.model.clusters.get(name) ?? assert.fail(`there is no cluster ${name}`);
  }

  condition(name: string): { reason: string; message: string } {
    return this.model.condition(this.cluster(name));
  }

  /** Returns the revision in a cluster's values, or `none`. */
  written(name: string): string {
    const { values } = this.cluster(name);
    return [...this.#hashes].find(([, hash]) => hash === values)?.[0] ?? values;
  }

  /** Whether all nodes of a cluster run the desired revision, and the operator has seen that. */
  hasArrived(name: string): boolean {
    const [cluster, desired] = [this.cluster(name), this.model.getDesiredHash(name)];
    const { hash, state } = this.model.record(cluster);
    return (
      cluster.runs(desired) && hash === desired && (state !== 'rolling' || cluster.traits.kind === 'dark')
    );
  }

  async pass(minutes: number): Promise<void> {
    for (let minute = 0; minute < minutes; minute += 1) {
      await this.model.pass();
      this.#invariants.check();
      await this.#invariants.restart.check();
      this.#teardowns = this.#teardowns.filter((teardown) => teardown.step());
    }
  }

  /** Returns the number of minutes until a statement is true. */
  async passUntil(isTrue: () => boolean, maxMinutes = 120): Promise<number> {
    for (let minutes = 0; minutes <= maxMinutes; minutes += 1) {
      if (isTrue()) return minutes;
      await this.pass(1);
    }
    const conditions = [...this.model.clusters.keys()].map(
      (name) => `${name}: ${this.condition(name).message}`,
    );
    assert.fail([`still false after ${maxMinutes} minutes: ${isTrue.toString()}`, ...conditions].join('\n'));
  }
}
