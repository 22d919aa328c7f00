import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ensureBinaries } from '../../test/control-plane/build.ts';
import { type Daemon, logPath, startDaemon } from '../../test/control-plane/daemon.ts';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';
import { findFreePorts } from '../../test/control-plane/ports.ts';
import { type ControlPlane, startControlPlane } from '../../test/control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../test/support/api.ts';
import { installCrdFiles } from '../../test/support/install-crds.ts';
import {
  readConfigObjects,
  installObjects,
  installRbac,
  OPERATOR_NAMESPACE,
  writeOperatorKubeconfig,
} from '../../test/support/install-rbac.ts';
import { asArray, asRecord, dig } from '../../test/support/json.ts';
import { namespaces, services } from '../../test/support/kinds.ts';
import { Cluster } from './cluster.ts';
import { listCrdFiles } from './crds.ts';
import { Fleet } from './fleet.ts';
import { NAMESPACE } from './policy.ts';

const OPERATOR = 'audit-policy-operator';
const OPERATOR_GRACE_MS = 5_000;

/** All processes of the demo: the management cluster, the operator and the fleet. They are stopped together. */
export class Stage {
  /** The administrator's client for the management cluster. */
  readonly api: Api;
  readonly controlPlane: ControlPlane;
  readonly fleet: Fleet;
  #webhookPort = 0;
  #operatorStart: Promise<void> | undefined;
  #isClosed = false;
  #operator: Daemon | undefined;

  private constructor(controlPlane: ControlPlane, api: Api, kubeApiserver: string) {
    this.controlPlane = controlPlane;
    this.api = api;
    const create = (name: string) => new Cluster(name, controlPlane, kubeApiserver);
    this.fleet = new Fleet(api, [create('shop-1'), create('shop-2'), create('shop-3')]);
  }

  /** Starts etcd and the API server of the management cluster. */
  static async open(): Promise<Stage> {
    const { kubeApiserver } = await ensureBinaries({ allowConda: true });
    const controlPlane = await startControlPlane({ allowConda: true });
    try {
      return new Stage(controlPlane, await apiFromKubeconfig(controlPlane.kubeconfig), kubeApiserver);
    } catch (error) {
      await controlPlane.stop();
      throw error;
    }
  }

  /** Installs the CRDs of a fleet without KCM, and starts the operator, the clusters and the webhook. */
  async start(): Promise<void> {
    await installCrdFiles(this.api, await listCrdFiles());
    await installRbac(this.api);
    await this.api.create(namespaces(), { metadata: { name: NAMESPACE } });
    if (this.#isClosed) return;
    this.#operatorStart = this.#startOperator();
    await this.#operatorStart;
    await this.fleet.start();
    await this.#installWebhook();
  }

  /** Starts the program with the permissions in config/rbac. It never outlives this process. */
  async #startOperator(): Promise<void> {
    const { dir } = this.controlPlane;
    const kubeconfig = await writeOperatorKubeconfig(this.api, join(dir, 'operator.kubeconfig'));
    const program = await writeQuickProgram(dir);
    [this.#webhookPort = 0] = await findFreePorts(1);
    const args = [
      program,
      'manager',
      `--kubeconfig=${kubeconfig}`,
      `--namespace=${OPERATOR_NAMESPACE}`,
      `--webhook-bind-address=localhost:${this.#webhookPort}`,
    ];
    // Settings in the user's shell are meant for another operator.
    for (const name of Object.keys(process.env))
      if (name.startsWith('AUDIT_POLICY_')) Reflect.deleteProperty(process.env, name);
    this.#operator = await startDaemon(OPERATOR, process.execPath, args, dir);
  }

  /** Installs config/webhook, with a Service that resolves to the operator on loopback. */
  async #installWebhook(): Promise<void> {
    await this.api.create(services(OPERATOR_NAMESPACE), {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: `${OPERATOR}-webhook` },
      spec: { type: 'ExternalName', externalName: 'localhost' },
    });
    const objects = await readConfigObjects('webhook');
    for (const webhook of asArray(objects[0]?.webhooks, 'webhooks'))
      asRecord(dig(webhook, 'clientConfig', 'service'), 'service').port = this.#webhookPort;
    await installObjects(this.api, objects);
  }

  /** @throws Error if the operator has exited, or if the fleet has failed unexpectedly */
  async assertRunning(): Promise<void> {
    if (this.fleet.failure !== undefined) throw this.fleet.failure;
    if (this.#operator === undefined || this.#operator.isRunning()) return;
    throw new Error(`the operator has ended; its log ends:\n${await this.readOperatorLog()}`);
  }

  /** Returns the last lines of the operator's log. */
  async readOperatorLog(): Promise<string> {
    const log = await readFile(logPath(this.controlPlane.dir, OPERATOR), 'utf8').catch(() => '(no log)');
    return log.trimEnd().split('\n').slice(-10).join('\n');
  }

  /**
   * Stops and removes everything.
   * @throws Error that lists any remaining processes and files
   */
  async close(): Promise<void> {
    // Ctrl-C may come during `start`, which reports its own errors.
    this.#isClosed = true;
    await this.#operatorStart?.catch(() => undefined);
    const errors: unknown[] = [];
    const pids = [...Object.values(this.controlPlane.pids()), this.#operator?.pid];
    const attempt = async (stop: (() => Promise<void>) | undefined): Promise<void> => {
      await stop?.().catch((error: unknown) => errors.push(error));
    };
    await attempt(async () => await this.#operator?.stop('SIGTERM', OPERATOR_GRACE_MS));
    await attempt(async () => await this.fleet.stop());
    this.api.close();
    await attempt(() => this.controlPlane.stop());
    for (const pid of pids)
      if (pid !== undefined && isAlive(pid)) errors.push(new Error(`process ${pid} still runs`));
    if (existsSync(this.controlPlane.dir)) errors.push(new Error(`${this.controlPlane.dir} is still there`));
    if (errors.length > 0) throw new AggregateError(errors, errors.map(String).join('\n'));
  }
}

/**
 * Builds a program whose minutes last a second, so that users need not wait 15 minutes for a halt.
 * @returns its path
 */
async function writeQuickProgram(dir: string): Promise<string> {
  await promisify(execFile)(process.execPath, [join(REPO_ROOT, 'build.mjs'), dir, '1000']);
  return join(dir, 'audit-policy-operator.mjs');
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
