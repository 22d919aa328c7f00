import assert from 'node:assert/strict';
import { join } from 'node:path';
import { sha256Hex } from '../../../../src/policy/hash.ts';
import type { ManagerName } from '../../../cluster-api/build.ts';
import { resourcePath } from '../../../cluster-api/kinds.ts';
import { KubeadmStandIn, WAITING_MACHINE } from '../../../cluster-api/kubeadm.ts';
import { type Manager, startManagers } from '../../../cluster-api/manager.ts';
import { type ControlPlane, startControlPlane } from '../../../control-plane/start.ts';
import { type Api, apiFromKubeconfig, type KubeObject } from '../../../support/api.ts';
import { ChartNode } from '../../../support/chart-node.ts';
import { CHART, NAMESPACE, RELEASE } from '../../../support/chart.ts';
import { dig } from '../../../support/json.ts';
import { buildProgram } from '../../../support/operator-process.ts';
import { Reader } from '../../../support/reader.ts';
import { Repository } from '../../gitops/git.ts';
import { findCondition } from '../cluster.ts';
import { until } from '../until.ts';

/** A management cluster with Cluster API and without Flux. The user's manifests are in `files`, and their objects in `default`. */
export class Platform {
  readonly api: Api;
  readonly controlPlane: ControlPlane;
  readonly managers: Record<ManagerName, Manager>;
  readonly files: Repository;
  readonly kubeadm: KubeadmStandIn;
  readonly node: ChartNode;
  readonly #reader: Reader;

  constructor(
    api: Api,
    reader: Reader,
    node: ChartNode,
    controlPlane: ControlPlane,
    managers: Platform['managers'],
  ) {
    this.controlPlane = controlPlane;
    this.managers = managers;
    this.api = api;
    this.#reader = reader;
    this.node = node;
    this.files = new Repository(join(controlPlane.dir, 'fleet'));
    this.kubeadm = new KubeadmStandIn(api, 'default');
  }

  /** Runs a command among the manifests, and checks its exit status. No output may mention Flux's objects. */
  async run(command: string, expectedCode = 0): Promise<string> {
    const { code, out } = await this.#reader.run(`cd ${this.files.dir}\n${command}`);
    assert.equal(code, expectedCode, `${command}\n${out}`);
    assert.doesNotMatch(out, /HelmRelease|HELMRELEASE|helmreleases|Flux/, command);
    return out;
  }

  async show(command: string, expectedCode = 0): Promise<string> {
    const out = await this.run(command, expectedCode);
    console.log(`$ ${command}\n${out}`);
    return out;
  }

  async installOperator(delivery = 'clusterClass.enabled=true', chart = CHART): Promise<void> {
    const values = `${delivery},crds.standaloneClusterDeployment=true,manager.rollDeadline=1m`;
    assert.doesNotMatch(
      await this.run(
        `helm install ${RELEASE} ${chart} -n ${NAMESPACE} --create-namespace --wait --set ${values}`,
      ),
      /not checked/,
    );
  }

  /** Copies the Argo CD example, for the in-memory backend and with one node. */
  copyExample(): void {
    const { files } = this;
    files.copyFromProject('examples/argo-cd/fleet');
    files.edit('policy.yaml', 'annotations: {', '$&auditpolicy.dev/log: disposable, ');
    files.edit('class.yaml', 'docker: {}', 'inMemory: {}');
    files.edit('class.yaml', '{backend: {docker: {}}}', JSON.stringify(WAITING_MACHINE));
    files.edit('edge-1.yaml', 'replicas: 3', 'replicas: 1');
  }

  getCluster(name: string): Promise<KubeObject> {
    return this.api.get(resourcePath('Cluster', 'default', name));
  }

  /** Returns `<cluster> <hash>` for every node that has booted, in order. All of them must have kept the flag of the class. */
  listBoots(): string[] {
    return [...this.kubeadm.nodes].map(([name, { flags, policy }]) => {
      assert.ok(flags.includes('--profiling=false'), `${name} has lost the flag of its class`);
      return `${name.split('-', 2).join('-')} ${policy === undefined ? 'none' : sha256Hex(policy).slice(0, 8)}`;
    });
  }

  /** Waits until a condition has this reason for the object's current generation, and returns the object. */
  waitForReason(path: string, type: string, reason: string): Promise<KubeObject> {
    return until(async () => {
      const object = await this.api.get(path);
      const condition = findCondition(object, type);
      assert.deepEqual(
        [dig(condition, 'reason'), dig(condition, 'observedGeneration')],
        [reason, object.metadata.generation],
        JSON.stringify(condition),
      );
      console.log(`${object.metadata.name}: ${reason}: ${String(dig(condition, 'message'))}`);
      return object;
    });
  }
}

export async function withPlatform(
  dataDir: string,
  use: (platform: Platform) => Promise<void>,
  stoppedManager?: ManagerName,
): Promise<void> {
  const controlPlane = await startControlPlane({ dataDir });
  const api = await apiFromKubeconfig(controlPlane.kubeconfig);
  const managers = await startManagers(controlPlane, api, stoppedManager);
  const program = buildProgram();
  const node = new ChartNode(api, program, 1_000);
  const reader = await Reader.start(controlPlane.kubeconfig);
  const platform = new Platform(api, reader, node, controlPlane, managers);
  try {
    await use(platform);
  } finally {
    await Promise.all(
      [platform.kubeadm, node, reader, ...Object.values(managers)].map((each) => each.stop()),
    );
    program.remove();
    api.close();
    await controlPlane.stop();
  }
}
