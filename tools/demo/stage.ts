import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Daemon, logPath, startDaemon } from '../../test/control-plane/daemon.ts';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';
import { freePorts } from '../../test/control-plane/ports.ts';
import { type ControlPlane, startControlPlane } from '../../test/control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../test/support/api.ts';
import { fluxStandIn, type RunningStandIn } from '../../test/support/flux-stand-in.ts';
import { installCrdFiles } from '../../test/support/install-crds.ts';
import {
  configObjects,
  installObjects,
  installRbac,
  OPERATOR_NAMESPACE,
  operatorKubeconfig,
} from '../../test/support/install-rbac.ts';
import { asArray, asRecord, dig } from '../../test/support/json.ts';
import { namespaces, services } from '../../test/support/kinds.ts';
import { Shops } from './control-planes.ts';
import { crdFiles } from './crds.ts';
import { NAMESPACE } from './examples.ts';

const OPERATOR = 'audit-policy-operator';
const OPERATOR_GRACE_MS = 5_000;

/** All processes of the demo. They are started one after the other, and stopped together. */
export class Stage {
  readonly api: Api;
  readonly controlPlane: ControlPlane;
  readonly shops: Shops;
  /** Stands for the mounted ConfigMap with the minimum. */
  readonly minimumDir: string;
  #webhookPort = 0;
  #standIn: RunningStandIn | undefined;
  #operator: Daemon | undefined;
  readonly #pids: number[] = [];

  private constructor(controlPlane: ControlPlane, api: Api) {
    this.controlPlane = controlPlane;
    this.api = api;
    this.shops = new Shops(api);
    this.minimumDir = join(controlPlane.dir, 'minimum');
    const { etcd, apiserver } = controlPlane.pids();
    this.#pids.push(etcd, ...(apiserver === undefined ? [] : [apiserver]));
  }

  /** Starts etcd and kube-apiserver. `log` receives lines if they must be built first. */
  static async open(log: (line: string) => void): Promise<Stage> {
    const controlPlane = await startControlPlane({ allowConda: true, log });
    try {
      return new Stage(controlPlane, await apiFromKubeconfig(controlPlane.kubeconfig));
    } catch (error) {
      await controlPlane.stop();
      throw error;
    }
  }

  /** Installs the CRDs of a fleet without KCM, the operator's permissions and the fleet's namespace. Returns the names of the CRDs. */
  async install(log: (line: string) => void): Promise<string[]> {
    const names = await installCrdFiles(this.api, await crdFiles(log));
    await installRbac(this.api);
    const body = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } };
    await this.api.apply(namespaces(NAMESPACE), body, { fieldManager: 'kubectl' });
    return names;
  }

  /**
   * Starts a simulated Flux, which reports the state of HelmReleases. Without it, the operator would never send a
   * second change.
   */
  startFluxStandIn(): void {
    this.#standIn = fluxStandIn(this.api).run({
      namespace: NAMESPACE,
      upgrade: (release) => this.shops.upgrade(release),
      upgraded: ({ metadata }) => this.shops.replacePods(metadata.name),
    });
  }

  /** Starts the program with the permissions of config/rbac. It ends with this process. */
  async startOperator(): Promise<void> {
    const { dir } = this.controlPlane;
    const kubeconfig = await operatorKubeconfig(this.api, join(dir, 'operator.kubeconfig'));
    const program = await quickProgram(dir);
    await mkdir(this.minimumDir);
    [this.#webhookPort = 0] = await freePorts(1);
    const args = [
      program,
      'manager',
      `--kubeconfig=${kubeconfig}`,
      '--configmap-retention=1h',
      `--namespace=${OPERATOR_NAMESPACE}`,
      `--webhook-bind-address=localhost:${this.#webhookPort}`,
      `--webhook-minimum-dir=${this.minimumDir}`,
    ];
    // Settings in the user's shell are meant for another operator.
    for (const name of Object.keys(process.env))
      if (name.startsWith('AUDIT_POLICY_')) Reflect.deleteProperty(process.env, name);
    this.#operator = await startDaemon(OPERATOR, process.execPath, args, dir);
    this.#pids.push(this.#operator.pid);
  }

  /** Installs config/webhook, with a Service whose name leads to the operator on loopback. */
  async installWebhook(): Promise<void> {
    await this.api.create(services(OPERATOR_NAMESPACE), {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: `${OPERATOR}-webhook` },
      spec: { type: 'ExternalName', externalName: 'localhost' },
    });
    const objects = await configObjects('webhook');
    for (const webhook of asArray(objects[0]?.webhooks, 'webhooks'))
      asRecord(dig(webhook, 'clientConfig', 'service'), 'service').port = this.#webhookPort;
    await installObjects(this.api, objects);
  }

  /** @throws Error with the end of its log when the operator has ended */
  async assertOperatorRuns(): Promise<void> {
    if (this.#operator === undefined || this.#operator.isRunning()) return;
    throw new Error(`the operator has ended; its log ends:\n${await this.operatorLog()}`);
  }

  /** Returns the last lines of the operator's log. */
  async operatorLog(): Promise<string> {
    const log = await readFile(logPath(this.controlPlane.dir, OPERATOR), 'utf8').catch(() => '(no log)');
    return log.trimEnd().split('\n').slice(-10).join('\n');
  }

  /**
   * Stops and removes everything.
   * @throws Error that names the remaining processes and files, if there are any
   */
  async close(): Promise<void> {
    const errors: unknown[] = [];
    const attempt = async (stop: (() => Promise<void>) | undefined): Promise<void> => {
      await stop?.().catch((error: unknown) => errors.push(error));
    };
    await attempt(async () => await this.#operator?.stop('SIGTERM', OPERATOR_GRACE_MS));
    await attempt(async () => await this.#standIn?.stop());
    this.api.close();
    await attempt(() => this.controlPlane.stop());
    for (const pid of this.#pids.filter(isAlive)) errors.push(new Error(`process ${pid} still runs`));
    if (existsSync(this.controlPlane.dir)) errors.push(new Error(`${this.controlPlane.dir} is still there`));
    if (errors.length > 0) throw new AggregateError(errors, errors.map(String).join('\n'));
  }
}

/**
 * Writes a copy of the program whose minutes last a second, so that users need not wait for five minutes.
 * @returns its path
 */
async function quickProgram(dir: string): Promise<string> {
  const bundle = await readFile(join(REPO_ROOT, 'dist/audit-policy-operator.mjs'), 'utf8');
  const quick = bundle.replace(/(?<=MINUTE_MS=\s*)6e4(?=;\s*DEFAULT_SETTINGS=)/, '1000');
  if (quick === bundle) throw new Error('the waiting times are not found in the bundle of the operator');
  const path = join(dir, 'audit-policy-operator.mjs');
  await writeFile(path, quick);
  return path;
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
