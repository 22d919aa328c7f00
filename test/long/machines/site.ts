import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { CLUSTER_CONDITION } from '../../../src/api/reasons.ts';
import { resourcePath } from '../../cluster-api/kinds.ts';
import { KubeadmStandIn } from '../../cluster-api/kubeadm.ts';
import type { KubeObject } from '../../support/api.ts';
import { asString, dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments } from '../../support/kinds.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { findCondition, type Management } from '../gitops/management.ts';
import { interruption, until } from '../node/processes.ts';
import type { Workspace } from '../node/workspace.ts';
import { Provider, type ProviderOptions } from './provider.ts';

/** The limit for replacing three nodes. It only ends a test that is stuck. */
export const MAX_ROLLOUT_SECONDS = 900;

type Access = Pick<Management, 'api' | 'run'>;

/** A site whose management cluster may have no Git repository. */
export type AnySite = Site<Access>;

/** The namespace of one scenario. It has the policy `baseline`, and one cluster on real nodes. */
export class Site<M extends Access = Management> {
  readonly management: M;
  readonly workspace: Workspace;
  readonly namespace: string;
  /** The folder in which the user's commands run. */
  readonly dir: string;
  readonly provider: Provider;
  readonly simulated: KubeadmStandIn;

  constructor(management: M, workspace: Workspace, namespace: string, options?: ProviderOptions) {
    this.management = management;
    this.workspace = workspace;
    this.namespace = namespace;
    this.dir = join(workspace.dir, namespace);
    mkdirSync(this.dir);
    this.provider = new Provider(management.api, namespace, workspace, (text) => this.record(text), options);
    this.simulated = new KubeadmStandIn(management.api, namespace);
  }

  /** Runs a scenario, stops the nodes, and returns whether the scenario passed. */
  async runScenario(test: (site: this) => Promise<void>): Promise<boolean> {
    try {
      await test(this);
      this.record('passed');
      return true;
    } catch (error) {
      if (interruption.signal.aborted) return false;
      this.record(`FAILED: ${inspect(error)}`);
      await this.#recordLogs().catch(console.error);
      return false;
    } finally {
      await Promise.all([this.provider.stop(), this.simulated.stop()]);
    }
  }

  record(text: string): void {
    const prefix = `${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${this.namespace.padEnd(15)}`;
    console.log(text.trimEnd().replaceAll(/^/gm, prefix));
  }

  /** Runs commands that must succeed, with this namespace in place of the guides' `fleet`. */
  run(script: string): Promise<string> {
    return this.management.run(`cd ${this.dir}\n${script.replaceAll('-n fleet', `-n ${this.namespace}`)}`);
  }

  /** Runs the command of a page that contains `part`. */
  follow(page: string, part: string): Promise<string> {
    const command = readSectionCommands(page).find((each) => each.includes(part));
    assert.ok(command, `${page} has no command with ${part}`);
    return this.run(command);
  }

  /** Returns the output of `status`, whose exit status is 1 until all clusters run the policy. */
  readStatus(): Promise<string> {
    return this.run('kubectl audit-policy status -n fleet || [ $? = 1 ]');
  }

  async readCondition(): Promise<unknown> {
    return findCondition(
      await this.management.api.get(clusterDeployments(this.namespace, 'edge-1')),
      CLUSTER_CONDITION,
    );
  }

  async verify(): Promise<void> {
    // The guide says to retry for a minute.
    this.record(await until(() => this.follow('docs/rollouts.md', 'audit-policy verify'), 60));
  }

  listMachines(): Promise<KubeObject[]> {
    const labelSelector = 'cluster.x-k8s.io/cluster-name=edge-1';
    return this.management.api.list(resourcePath('Machine', this.namespace), { labelSelector });
  }

  /** Waits until `RolledOut` has this reason for a revision other than `previous`, and returns the hash. */
  waitForPolicy(reason: string, previous?: string): Promise<string> {
    return until(async () => {
      const policy = await this.management.api.get(auditPolicies(this.namespace, 'baseline'));
      const condition = findCondition(policy, 'RolledOut');
      assert.notEqual(policy.status?.hash, previous);
      assert.equal(dig(condition, 'reason'), reason, JSON.stringify(condition));
      this.record(`  RolledOut is ${reason}: ${String(dig(condition, 'message'))}`);
      return asString(policy.status?.hash, 'status.hash');
    }, MAX_ROLLOUT_SECONDS);
  }

  /** Checks the running kube-apiserver processes. It does not wait, because the operator must not report success early. */
  async assertNodesRun(hash: string | undefined, replicas: number): Promise<void> {
    const hashes = [...this.provider.hosts.values()].map(async ({ node }) => {
      const flags = await node.run('cat /proc/$(pgrep -x kube-apiserver)/cmdline');
      assert.match(flags, /^[^\0]*kube-apiserver\0/);
      return /--audit-policy-file=[^\0]*policy-(\w+)\.yaml/.exec(flags)?.[1];
    });
    assert.deepEqual(await Promise.all(hashes), Array(replicas).fill(hash));
  }

  /** Follows the last section of a quick start, which also writes audit.log. */
  findRequest(page: string): Promise<void> {
    return this.expectRequest(readSectionCommands(page, 'Find your request'));
  }

  /** Runs commands that create a Secret, and print its event. */
  async expectRequest(commands: readonly string[]): Promise<void> {
    const output = await this.run(commands.join('\n'));
    const event = /^.* 201 +create +secrets default\/audit-test-\d+$/m.exec(output);
    assert.ok(event, output);
    this.record(`  ${event[0]}`);
  }

  async #recordLogs(): Promise<void> {
    this.record(await this.run('kubectl get kubeadmcontrolplanes,machines -n fleet'));
    for (const [name, { node }] of this.provider.hosts) this.record(`${name}:\n${await node.readLogs()}`);
  }
}
