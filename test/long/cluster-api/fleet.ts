import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { ANNOTATION_CHANGE_NOW } from '../../../src/api/names.ts';
import { type Kind, resourcePath, buildReference } from '../../cluster-api/kinds.ts';
import { KubeadmStandIn, WAITING_MACHINE } from '../../cluster-api/kubeadm.ts';
import type { ManagementCluster } from '../../cluster-api/management-cluster.ts';
import type { Api } from '../../support/api.ts';
import { DISPOSABLE_LOG, policyManifest } from '../../support/fleet.ts';
import { type ChartServer, serveChart } from '../../support/flux-charts.ts';
import { asString } from '../../support/json.ts';
import { auditPolicies, namespaces, helmReleases } from '../../support/kinds.ts';
import { ensureTools } from '../../tools/build.ts';
import { type Operator, type OperatorOptions, startOperator } from './operator.ts';
import { STEP_TIMEOUT_SECONDS, until } from './until.ts';

export const POLICY = 'baseline';
export const MACHINE_TEMPLATE = buildReference('DevMachineTemplate', 'machines');

export const CHARTS = {
  kubeadm: 'charts/cluster-templates/kubeadm',
  'kubeadm-0.2.0': 'test/long/cluster-api/kubeadm-0.2.0',
  clusterclass: 'charts/cluster-templates/clusterclass',
};

export type Chart = keyof typeof CHARTS;

export interface Revision {
  name: string;
  hash: string;
  rules: object[];
}

/** The namespace of one scenario, with its own operator and one policy. */
export class Fleet {
  readonly management: ManagementCluster;
  readonly api: Api;
  readonly namespace: string;
  /** Appends a line to the log that the scenario prints. */
  readonly record: (text: string) => void;
  readonly kubeadm: KubeadmStandIn;
  readonly #chartServers: ChartServer[] = [];
  #operator: Operator | undefined;

  constructor(management: ManagementCluster, namespace: string, record: (text: string) => void) {
    this.management = management;
    this.api = management.api;
    this.namespace = namespace;
    this.record = record;
    this.kubeadm = new KubeadmStandIn(this.api, namespace);
  }

  async start(options?: OperatorOptions): Promise<void> {
    const { api, namespace } = this;
    await api.create(namespaces(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    await this.apply(MACHINE_TEMPLATE.kind, MACHINE_TEMPLATE.name, { template: { spec: WAITING_MACHINE } });
    for (const [name, folder] of Object.entries(CHARTS)) {
      const server = await serveChart(folder);
      this.#chartServers.push(server);
      await server.publish(api, namespace, name);
    }
    this.#operator = await startOperator(this.management, namespace, options);
  }

  /** Stops the fleet's processes, and pauses its Clusters so that they take no CPU from other scenarios. */
  async stop(): Promise<void> {
    // Without their chart server, these releases would occupy all of helm-controller's workers with retries.
    for (const { metadata } of await this.api.list(helmReleases(this.namespace)))
      await this.api.mergePatch(helmReleases(this.namespace, metadata.name), { spec: { suspend: true } });
    const closing = this.#chartServers.map((server) => server.close());
    await Promise.all([this.kubeadm.stop(), this.#operator?.stop(), ...closing]);
    for (const { metadata } of await this.api.list(resourcePath('Cluster', this.namespace))) {
      const path = resourcePath('Cluster', this.namespace, metadata.name);
      // This fails if the scenario has stopped the manager with the webhook.
      await this.api.mergePatch(path, { spec: { paused: true } }).catch(() => undefined);
    }
  }

  /** Creates or updates a Cluster API object. */
  async apply(kind: Kind, name: string, spec: object): Promise<void> {
    const { apiVersion } = buildReference(kind, name);
    // The in-memory provider panics on a DevCluster without annotations.
    const metadata = { name, annotations: { scenario: this.namespace } };
    const options = { fieldManager: 'test', fieldValidation: 'Strict' } as const;
    await this.api.apply(
      resourcePath(kind, this.namespace, name),
      { apiVersion, kind, metadata, spec },
      options,
    );
  }

  /** Creates or edits the policy. No Machine starts with a revision whose name contains FATAL. */
  async writePolicy(name: string): Promise<Revision> {
    // The second user has characters that YAML, Helm or a shell could change on the way.
    const rules = [
      { level: 'None', users: [name, 'zoë "$x": #1'], nonResourceURLs: ['/healthz'] },
      { level: 'Metadata' },
    ];
    const path = auditPolicies(this.namespace, POLICY);
    const { metadata } = await this.api.apply(path, policyManifest(POLICY, rules, DISPOSABLE_LOG), {
      fieldManager: 'test',
    });
    const hash = await until(async () => {
      const { status } = await this.api.get(path);
      assert.equal(status?.observedGeneration, metadata.generation, 'the operator has not seen the policy');
      return asString(status?.hash, 'status.hash');
    });
    this.record(`write revision "${name}" of the policy (hash ${hash})`);
    return { name, hash, rules };
  }

  /** Saves YAML documents or objects, and returns the file's path. */
  writeFile(name: string, ...documents: (string | object)[]): string {
    const path = join(this.management.controlPlane.dir, `${this.namespace}-${name}`);
    writeFileSync(
      path,
      documents.map((each) => (typeof each === 'string' ? each : JSON.stringify(each))).join('\n---\n'),
    );
    return path;
  }

  async runTool(tool: 'helm' | 'kubectl', ...args: string[]): Promise<string> {
    const { dir, kubeconfig } = this.management.controlPlane;
    const env = { HOME: dir, KUBECONFIG: kubeconfig };
    return (await promisify(execFile)((await ensureTools())[tool], [...args, '-n', this.namespace], { env }))
      .stdout;
  }

  /** Runs a command of the kubectl plugin in this namespace. */
  command(...args: string[]): ReturnType<Operator['command']> {
    assert.ok(this.#operator, 'the fleet has not been started');
    return this.#operator.command(...args);
  }

  /**
   * Records the output of `status`, and returns the repair commands that it suggests. The plugin's own commands are omitted, because the
   * scenarios write a new revision instead of running `undo`. `change-now` would bypass the rules under test.
   */
  async readAdvice(): Promise<string[]> {
    const { output } = await this.command('status');
    this.record(`$ kubectl audit-policy status\n${output}`);
    const commands = output.match(/(?<=^ +)kubectl (?!audit-policy ).+/gm) ?? [];
    return commands.filter((command) => !command.includes(ANNOTATION_CHANGE_NOW));
  }

  /** Runs each command from `readAdvice` in a shell. */
  async followAdvice(): Promise<void> {
    const { dir, kubeconfig } = this.management.controlPlane;
    const env = { HOME: dir, KUBECONFIG: kubeconfig, PATH: dirname((await ensureTools()).kubectl) };
    const commands = await this.readAdvice();
    assert.notDeepEqual(commands, [], 'status prints no command');
    for (const command of commands) {
      const timeout = STEP_TIMEOUT_SECONDS * 1000;
      const { stdout } = await promisify(execFile)('/bin/sh', ['-c', command], { env, timeout });
      this.record(`$ ${command}\n${stdout.trimEnd()}`);
    }
  }

  /** Waits, as a user's pipeline would, until `status --watch` exits with code 0. */
  async waitForSuccess(...clusters: string[]): Promise<void> {
    const watch = ['--watch', '--timeout', `${STEP_TIMEOUT_SECONDS}s`];
    const { code, output } = await this.command('status', ...clusters, ...watch);
    assert.equal(code, 0, output);
  }
}
