import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildReference, type Kind, type Reference, resourcePath } from '../../cluster-api/kinds.ts';
import type { Api } from '../../support/api.ts';
import { DISPOSABLE_LOG, deploymentManifest, policyManifest, releaseManifest } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import * as kinds from '../../support/kinds.ts';
import { type Operator, startOperator } from '../cluster-api/operator.ts';
import { until } from '../cluster-api/until.ts';
import { findCondition } from '../history.ts';
import { Hosts } from './hosts.ts';
import type { Management } from './management.ts';

export const POLICY = 'baseline';
export const VERSION = 'v1.34.3+rke2r1';
export const HOST_TEMPLATE = buildReference('NodeMachineTemplate', 'hosts');
/** Makes the provider skip its etcd steps. */
export const WITHOUT_ETCD = { annotations: { 'controlplane.cluster.x-k8s.io/legacy': '' } };

const readCondition = (deployment: unknown) =>
  ['reason', 'message']
    .map((key) => dig(findCondition(deployment, 'ClusterAuditPolicyReady'), key))
    .join(': ');

/** The namespace of one scenario, with its own operator and one policy. */
export class Fleet {
  readonly api: Api;
  readonly namespace: string;
  readonly hosts: Hosts;
  readonly #management: Management;
  readonly #conditions = new Map<string, string>();
  #operator: Operator | undefined;

  constructor(management: Management, namespace: string, cleanup: AsyncDisposableStack) {
    this.api = management.api;
    this.namespace = namespace;
    this.hosts = new Hosts(management, namespace, cleanup);
    this.#management = management;
    cleanup.defer(() => this.#operator?.stop());
  }

  async run(scenario: (fleet: Fleet) => Promise<void>): Promise<void> {
    await this.api.create(kinds.namespaces(), { metadata: { name: this.namespace } });
    await this.create(HOST_TEMPLATE.kind, HOST_TEMPLATE.name, { template: { spec: { size: 'small' } } });
    await this.#management.chart.publish(this.api, this.namespace, 'rke2');
    await this.restartOperator();
    const stop = new AbortController();
    const background = async () => {
      const mismatches: string[] = [];
      while (!stop.signal.aborted) {
        await sleep(1000);
        await this.hosts.reconcile();
        mismatches.push(...(await this.#findFalseSuccesses()));
      }
      assert.deepEqual(mismatches, []);
    };
    await Promise.all([background(), scenario(this).finally(() => stop.abort())]);
  }

  async #findFalseSuccesses(): Promise<string[]> {
    const found = [];
    for (const deployment of await this.api.list(kinds.clusterDeployments(this.namespace))) {
      const [{ name }, condition] = [deployment.metadata, readCondition(deployment)];
      const isNewSuccess = condition.startsWith('Succeeded') && this.#conditions.get(name) !== condition;
      this.#conditions.set(name, condition);
      for (const state of isNewSuccess ? await this.hosts.listStates(name) : [])
        if (state !== 'waiting' && !condition.includes(state))
          found.push(`${name} has ${state}, but reports ${condition}`);
    }
    return found;
  }

  log(text: string): void {
    console.log(`${process.uptime().toFixed(0).padStart(4)} s  ${this.namespace}: ${text}`);
  }

  async restartOperator(...args: string[]): Promise<void> {
    await this.#operator?.stop();
    this.#operator = await startOperator(this.#management, this.namespace, { args });
  }

  async create(kind: Kind, name: string, spec: object, labels = {}): Promise<Reference> {
    const reference = buildReference(kind, name);
    await this.api.create(resourcePath(kind, this.namespace), {
      apiVersion: reference.apiVersion,
      kind,
      metadata: { name, labels },
      spec,
    });
    return reference;
  }

  /** Returns the new hash. No Machine starts with a revision whose name contains FATAL. */
  async writePolicy(revision: string): Promise<string> {
    const rules = [
      { level: 'None', users: [revision, 'zoë "$x": #1'], nonResourceURLs: ['/healthz'] },
      { level: 'Metadata' },
    ];
    const path = kinds.auditPolicies(this.namespace, POLICY);
    const { metadata } = await this.api.apply(path, policyManifest(POLICY, rules, DISPOSABLE_LOG), {
      fieldManager: 'test',
      force: true,
    });
    return await until(async () => {
      const { status } = await this.api.get(path);
      assert.equal(status?.observedGeneration, metadata.generation);
      return String(status?.hash);
    });
  }

  /** Installs the chart `rke2`. With a policy, Flux gets the chart only once the values reference that policy. */
  async install(name: string, auditPolicy?: string): Promise<void> {
    const { api, namespace } = this;
    const infrastructureRef = await this.create('NodeCluster', name, {});
    const values = {
      version: VERSION,
      controlPlane: { metadata: WITHOUT_ETCD },
      infrastructureRef,
      machineTemplateRef: HOST_TEMPLATE,
    };
    await api.create(kinds.helmReleases(namespace), releaseManifest(name, values));
    await this.reference(name, auditPolicy);
    const path = kinds.helmReleases(namespace, name);
    if (auditPolicy) await until(async () => assert.ok(dig(await api.get(path), 'spec', 'values', 'audit')));
    await api.mergePatch(path, { spec: { chartRef: { name: 'rke2' } } });
  }

  async reference(name: string, auditPolicy?: string): Promise<void> {
    await this.api.apply(
      kinds.clusterDeployments(this.namespace, name),
      deploymentManifest(name, { auditPolicy }),
      { fieldManager: 'test' },
    );
  }

  /** Runs a shell command, checks its exit code, and returns its output. */
  async shell(command: string, expected = 0): Promise<string> {
    const { code, out } = await this.#management.reader.run(command);
    assert.equal(code, expected, `${command}\n${out}`);
    return out;
  }

  readFailingStatus(): Promise<string> {
    return this.shell(`kubectl audit-policy status -n ${this.namespace}`, 1);
  }

  /** Runs the command that `status` prints and that contains `part`. */
  async follow(part: string): Promise<string> {
    const status = await this.readFailingStatus();
    const command = status.match(/(?<=^ +)kubectl .+/gm)?.find((each) => each.includes(part));
    assert.ok(command, `no command with "${part}" in: ${status}`);
    this.log(`$ ${command}`);
    return await this.shell(command);
  }

  async waitForCondition(cluster: string, pattern: RegExp): Promise<void> {
    await until(async () =>
      assert.match(
        readCondition(await this.api.get(kinds.clusterDeployments(this.namespace, cluster))),
        pattern,
      ),
    );
  }

  /** Checks that a cluster has three Machines in one state, and these others. */
  async assertMachines(cluster: string, state: string, ...others: string[]): Promise<void> {
    assert.deepEqual(await this.hosts.listStates(cluster), [state, state, state, ...others].sort());
  }

  /** Waits for the reports, and checks that the Machines agree by then. */
  async waitForSuccess(hash: string, clusters = ['a']): Promise<void> {
    for (const cluster of clusters) {
      await this.waitForCondition(cluster, new RegExp(`^Succeeded.*${hash}`));
      await this.assertMachines(cluster, hash);
    }
    await this.shell(`kubectl audit-policy status -n ${this.namespace} --watch --timeout 2m`);
    this.log(`all Machines have ${hash}`);
  }
}
