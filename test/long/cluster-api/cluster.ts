import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { parse } from 'yaml';
import { CLUSTER_CONDITION, type Reason } from '../../../src/api/reasons.ts';
import { resourcePath, buildReference } from '../../cluster-api/kinds.ts';
import type { Node } from '../../cluster-api/kubeadm.ts';
import type { KubeObject } from '../../support/api.ts';
import { deploymentManifest, releaseManifest } from '../../support/fleet.ts';
import { asArray, asString, dig } from '../../support/json.ts';
import { clusterDeployments, configMaps, helmReleases } from '../../support/kinds.ts';
import { CLASS } from './cluster-class.ts';
import { type Chart, CHARTS, type Fleet, MACHINE_TEMPLATE, POLICY, type Revision } from './fleet.ts';
import { until } from './until.ts';

export interface ClusterOptions {
  /** Default `kubeadm`. The chart `clusterclass` needs `applyClass` first. */
  chart?: Chart;
  /** The number of control-plane Machines. Default 1. */
  replicas?: number;
  /** Whether the cluster references the fleet's policy from the start. */
  hasPolicy?: boolean;
  /** Extra chart values. */
  values?: Record<string, unknown>;
  /** Extra fields for the HelmRelease spec. */
  release?: Record<string, unknown>;
  /** The flags and files that every Machine must have in addition to the audit settings. */
  own?: Pick<Node, 'flags' | 'files'>;
}

/** A Machine, and the configuration with which it has booted. */
export interface Machine {
  name: string;
  object: KubeObject;
  node: Node | undefined;
}

const AUDIT_DIR = '/etc/kubernetes/audit/';
export const NODE_CONDITIONS = ['Available', 'MachinesReady', 'MachinesUpToDate'];

/** A cluster as its user manages it: a ClusterDeployment and a HelmRelease. */
export class Cluster {
  readonly name: string;
  readonly #fleet: Fleet;
  readonly #options: Required<ClusterOptions>;
  #version = 'v1.34.0';

  private constructor(fleet: Fleet, name: string, options: ClusterOptions) {
    this.name = name;
    this.#fleet = fleet;
    const own = { flags: [], files: {} };
    this.#options = {
      chart: 'kubeadm',
      replicas: 1,
      hasPolicy: false,
      values: {},
      release: {},
      own,
      ...options,
    };
  }

  /** Creates a cluster, and does not wait for its Machines. */
  static async install(fleet: Fleet, name: string, options: ClusterOptions = {}): Promise<Cluster> {
    const cluster = new Cluster(fleet, name, options);
    const reference = cluster.#options.hasPolicy ? { auditPolicy: POLICY } : {};
    await cluster.#install(() =>
      fleet.api.create(clusterDeployments(fleet.namespace), deploymentManifest(name, reference)),
    );
    return cluster;
  }

  /** Creates a cluster that has neither a HelmRelease nor a ClusterDeployment. */
  static async installWithoutFlux(
    fleet: Fleet,
    name: string,
    tool: 'helm' | 'kubectl',
    options: ClusterOptions,
  ): Promise<Cluster> {
    const cluster = new Cluster(fleet, name, options);
    await fleet.apply('DevCluster', name, { backend: { inMemory: {} } });
    const args = [
      name,
      CHARTS[cluster.#options.chart],
      '-f',
      fleet.writeFile(`${name}.json`, cluster.#values()),
    ];
    const output = await fleet.runTool('helm', tool === 'helm' ? 'install' : 'template', ...args);
    if (tool === 'kubectl') await fleet.runTool(tool, 'apply', '-f', fleet.writeFile(`${name}.yaml`, output));
    return cluster;
  }

  /** Creates a deleted cluster again, for the ClusterDeployment that has remained. */
  reinstall(): Promise<void> {
    return this.#install();
  }

  buildRelease(spec: object): object {
    return releaseManifest(this.name, this.#values(), {
      chartRef: { kind: 'HelmChart', name: this.#options.chart },
      ...spec,
    });
  }

  async setPolicy(): Promise<void> {
    this.#record('set spec.auditPolicy');
    await this.#patchDeployment({ spec: { auditPolicy: POLICY } });
  }

  async clearPolicy(): Promise<void> {
    this.#record('clear spec.auditPolicy');
    await this.#patchDeployment({
      metadata: { annotations: { 'auditpolicy.dev/default': 'false' } },
      spec: { auditPolicy: null },
    });
  }

  /** Annotates the ClusterDeployment; null removes the annotation. */
  async annotate(key: string, value: string | null): Promise<void> {
    this.#record(value === null ? `remove the annotation ${key}` : `annotate with ${key}=${value}`);
    await this.#patchDeployment({ metadata: { annotations: { [key]: value } } });
  }

  async upgrade(version: string): Promise<void> {
    this.#record(`upgrade Kubernetes to ${version}`);
    this.#version = version;
    await this.#patchRelease({ values: this.#values() });
  }

  async setValues(values: object): Promise<void> {
    this.#record(`set the values ${JSON.stringify(values)}`);
    await this.#patchRelease({ values });
  }

  /** Changes the chart, and resolves when Flux has upgraded the release. */
  async moveTo(chart: Chart): Promise<void> {
    const readChartVersion = async (): Promise<unknown> =>
      dig(await this.#release(), 'status', 'history', 0, 'chartVersion');
    const before = await readChartVersion();
    this.#record(`move to the chart ${chart}`);
    await this.#patchRelease({ chartRef: { name: chart } });
    await until(async () => {
      assert.notEqual(await readChartVersion(), before, 'Flux has not applied the chart');
      assertTrue(await this.#release(), 'Ready');
    });
  }

  /** Merge-patches a Cluster API object, for example to pause it. */
  async patch(kind: 'Cluster' | 'KubeadmControlPlane', patch: object): Promise<void> {
    const { api, namespace } = this.#fleet;
    const name = kind === 'Cluster' ? this.name : (await this.#controlPlane()).metadata.name;
    this.#record(`patch the ${kind} with ${JSON.stringify(patch)}`);
    await api.mergePatch(resourcePath(kind, namespace, name), patch);
  }

  /** Returns the hash that the operator has written into the values of the HelmRelease. */
  async readValuesHash(): Promise<unknown> {
    return dig(await this.#release(), 'spec', 'values', 'audit', 'policyRef', 'hash');
  }

  /** Returns the HelmRelease's generation, which every write to the values increments. */
  async readGeneration(): Promise<number | undefined> {
    return (await this.#release()).metadata.generation;
  }

  async waitForValues({ hash }: Revision): Promise<void> {
    await until(async () => assert.equal(await this.readValuesHash(), hash, `the values of ${this.name}`));
    this.#record(`the values name hash ${hash}`);
  }

  async waitForFlux(): Promise<void> {
    await until(async () => assertTrue(await this.#release(), 'Ready'));
  }

  /** Checks that the Cluster's control-plane conditions are True, even if they are stale. */
  async assertLooksHealthy(): Promise<void> {
    const cluster = await this.#fleet.api.get(resourcePath('Cluster', this.#fleet.namespace, this.name));
    for (const type of NODE_CONDITIONS.map((each) => `ControlPlane${each}`))
      assert.equal(dig(findCondition(cluster, type), 'status'), 'True', `${type} of Cluster ${this.name}`);
  }

  /** Waits until the operator's condition has this reason and message. Records and returns both. */
  async waitForCondition(reason: Reason, message = /^/): Promise<string> {
    const path = clusterDeployments(this.#fleet.namespace, this.name);
    const found = await until(async () => {
      const condition = findCondition(await this.#fleet.api.get(path), CLUSTER_CONDITION);
      const text = `${String(dig(condition, 'reason'))}: ${String(dig(condition, 'message'))}`;
      assert.ok(text.startsWith(`${reason}:`), `${this.name} is not ${reason}, but ${text}`);
      assert.match(text, message);
      return text;
    });
    this.#record(found);
    return found;
  }

  async listMachines(): Promise<Machine[]> {
    const { api, kubeadm, namespace } = this.#fleet;
    const labelSelector = `cluster.x-k8s.io/cluster-name=${this.name}`;
    return (await api.list(resourcePath('Machine', namespace), { labelSelector })).map((object) => {
      const { name } = object.metadata;
      return { name, object, node: kubeadm.nodes.get(name) };
    });
  }

  /** @param what describes the Machine in the error after a timeout */
  waitForMachine(what: string, matches: (machine: Machine) => boolean): Promise<Machine> {
    return until(async () => {
      const found = (await this.listMachines()).find(matches);
      assert.ok(found, `no Machine of ${this.name} ${what}`);
      return found;
    });
  }

  /** Records the fields that the operator reads to determine the rollout state. */
  async recordProviderStatus(): Promise<void> {
    const { status: { version, replicas, readyReplicas, upToDateReplicas } = {} } =
      await this.#controlPlane();
    const cluster = await this.#fleet.api.get(resourcePath('Cluster', this.#fleet.namespace, this.name));
    const lines = [
      `KubeadmControlPlane ${JSON.stringify({ version, replicas, readyReplicas, upToDateReplicas })}`,
      '  Cluster',
      ...describeConditions(cluster, ['ControlPlaneAvailable', 'RemoteConnectionProbe']),
      ...(await this.listMachines()).flatMap(({ name, object }) => [
        `  Machine ${name} ${JSON.stringify(object.status?.initialization)}`,
        ...describeConditions(object, ['Ready', 'InfrastructureReady', 'Deleting']),
      ]),
    ];
    this.#record(lines.join('\n'));
  }

  /** Waits for a Machine whose kube-apiserver does not start. */
  async waitUntilBroken(): Promise<Machine> {
    const broken = await this.waitForMachine('is broken', ({ node }) => node?.fault !== undefined);
    this.#record(`Machine ${broken.name} does not start, because ${broken.node?.fault}`);
    return broken;
  }

  /** Checks that all Machines have booted with this revision, or without a policy, and with the cluster's version. */
  async assertMachinesHave(revision: Revision | undefined): Promise<Machine[]> {
    const { api, kubeadm, namespace } = this.#fleet;
    const machines = await this.listMachines();
    const delivered =
      revision && (await api.get(configMaps(namespace, `${this.name}-audit-policy`))).data?.policy;
    for (const { name, node, object } of machines) {
      assert.ok(node, `${name} has not booted. Last error: ${String(kubeadm.lastError)}`);
      assert.equal(node.fault, undefined);
      assert.equal(object.spec?.version, this.#version);
      assert.equal(node.policy, delivered);
      assertConfiguration(node, revision, this.#options.own);
    }
    assert.equal(machines.length, this.#options.replicas, 'number of Machines');
    return machines;
  }

  /** Waits until Flux and Cluster API have finished and all Machines have this revision. Records the Machines. */
  async waitUntilRunning(revision: Revision | undefined): Promise<Machine[]> {
    const machines = await until(async () => {
      assertTrue(await this.#release(), 'Ready');
      const controlPlane = await this.#controlPlane();
      for (const type of NODE_CONDITIONS) assertTrue(controlPlane, type);
      assert.equal(controlPlane.status?.readyReplicas, this.#options.replicas, 'ready Machines');
      return await this.assertMachinesHave(revision);
    });
    this.#fleet.record(machines.map(describe).join('\n'));
    return machines;
  }

  /** Waits until `status` reports this state with this exit code, and records it. */
  async waitForStatus(state: string, exitCode = 0): Promise<void> {
    // One watching process costs less CPU than a new process every second.
    if (exitCode === 0) await this.#fleet.waitForSuccess(this.name);
    await until(async () => {
      const { code, output } = await this.#fleet.command('status', this.name, '-o', 'json');
      assert.deepEqual([dig(JSON.parse(output), 'clusters', 0, 'state'), code], [state, exitCode], output);
    });
    this.#fleet.record(`  status ${this.name}: ${state}, exit code ${exitCode}`);
  }

  async #install(createDeployment?: () => Promise<unknown>): Promise<void> {
    const { api, namespace } = this.#fleet;
    const { chart, hasPolicy, release } = this.#options;
    this.#record(`install the chart ${chart} ${hasPolicy ? 'with the' : 'without a'} policy`);
    if (chart !== 'clusterclass')
      await this.#fleet.apply('DevCluster', this.name, { backend: { inMemory: {} } });
    // Set the chart only after the operator has written its values, or the first Machine could start without them.
    const spec = { chartRef: { kind: 'HelmChart', name: 'missing' }, ...release };
    await api.create(helmReleases(namespace), releaseManifest(this.name, this.#values(), spec));
    await createDeployment?.();
    if (hasPolicy) await until(async () => assert.ok(await this.readValuesHash(), 'no policy in the values'));
    await this.#patchRelease({ chartRef: { name: chart } });
  }

  #values(): Record<string, unknown> {
    const { chart, replicas, values } = this.#options;
    const version = this.#version;
    if (chart === 'clusterclass')
      return { topology: { classRef: { name: CLASS }, version, controlPlane: { replicas } }, ...values };
    const infrastructureRef = buildReference('DevCluster', this.name);
    return { version, replicas, infrastructureRef, machineTemplateRef: MACHINE_TEMPLATE, ...values };
  }

  async #controlPlane(): Promise<KubeObject> {
    const { api, namespace } = this.#fleet;
    const cluster = await api.get(resourcePath('Cluster', namespace, this.name));
    const name = asString(dig(cluster, 'spec', 'controlPlaneRef', 'name'), 'controlPlaneRef.name');
    return await api.get(resourcePath('KubeadmControlPlane', namespace, name));
  }

  #release(): Promise<KubeObject> {
    return this.#fleet.api.get(helmReleases(this.#fleet.namespace, this.name));
  }

  async #patchRelease(spec: object): Promise<void> {
    await this.#fleet.api.mergePatch(helmReleases(this.#fleet.namespace, this.name), { spec });
  }

  async #patchDeployment(patch: object): Promise<void> {
    await this.#fleet.api.mergePatch(clusterDeployments(this.#fleet.namespace, this.name), patch);
  }

  #record(text: string): void {
    this.#fleet.record(`${this.name}: ${text}`);
  }
}

export function findCondition({ status }: KubeObject, type: string): unknown {
  return asArray(status?.conditions ?? [], 'conditions').find((each) => dig(each, 'type') === type);
}

/** Checks that a condition is True for the current generation of its object. */
export function assertTrue(object: KubeObject, type: string): void {
  const { kind, metadata } = object;
  const condition = findCondition(object, type);
  const actual = [dig(condition, 'status'), dig(condition, 'observedGeneration')];
  const message = `${kind} at generation ${metadata.generation}: ${type} is ${JSON.stringify(condition)}`;
  assert.deepEqual(actual, ['True', metadata.generation], message);
}

/** Checks all extra flags of kube-apiserver, and the files that they depend on. */
function assertConfiguration(
  node: Node,
  revision: Revision | undefined,
  own: Pick<Node, 'flags' | 'files'>,
): void {
  for (const [path, content] of Object.entries(own.files)) assert.equal(node.files[path], content);
  const auditFiles = Object.keys(node.files).filter((path) => path.startsWith(AUDIT_DIR));
  if (revision === undefined) {
    assert.deepEqual({ flags: node.flags, auditFiles }, { flags: own.flags, auditFiles: [] });
    return;
  }
  const names = auditFiles.map((path) => basename(path));
  assert.deepEqual(names, [`policy-${revision.hash}.yaml`]);
  const flags = [...own.flags, '--audit-log-path=-', `--audit-policy-file=${auditFiles[0]}`];
  assert.deepEqual(node.flags.toSorted(), flags.toSorted());
  const policy = asString(node.policy, 'policy');
  assert.equal(shortHash(policy), revision.hash);
  assert.deepEqual(dig(parse(policy), 'rules'), revision.rules);
}

function describe({ name, node, object }: Machine): string {
  const { flags = [], policy } = node ?? {};
  const file =
    policy === undefined ? 'no policy' : `${Buffer.byteLength(policy)} bytes, sha256 ${shortHash(policy)}`;
  return `  ${[name, String(object.spec?.version), file, flags.join(' ') || 'no flags'].join('  ')}`;
}

function describeConditions(object: KubeObject, types: readonly string[]): string[] {
  return types.map((type) => {
    const fields = ['status', 'reason', 'message'].map((field) => dig(findCondition(object, type), field));
    return `    ${type} ${JSON.stringify(fields)}`;
  });
}

function shortHash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
