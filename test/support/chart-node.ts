import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findFreePorts } from '../control-plane/ports.ts';
import { type Api, ApiError, type KubeObject } from './api.ts';
import { watchForChanges, type ChangeFlag } from './change-flag.ts';
import { NAMESPACE, readEnv, RELEASE } from './chart.ts';
import { asArray, asString, dig } from './json.ts';
import {
  deployments,
  leases,
  mutatingWebhookConfigurations,
  namespaces,
  services,
  webhookConfigurations,
} from './kinds.ts';
import { writeKubeconfig } from './kubeconfig.ts';
import { createToken } from './namespace.ts';
import { type BuiltProgram, Program } from './operator-process.ts';

const FIELD_MANAGER = 'chart-node';
const JOBS = `/apis/batch/v1/namespaces/${NAMESPACE}/jobs`;
const JOB = `${JOBS}/${RELEASE}-check`;
const WATCHED = [
  deployments(NAMESPACE),
  JOBS,
  mutatingWebhookConfigurations(),
  namespaces(),
  webhookConfigurations(),
];
const REPLICA_SETS = `/apis/apps/v1/namespaces/${NAMESPACE}/replicasets`;

interface Manager {
  /** The program's version, arguments and environment variables. A difference means an upgrade. */
  readonly settings: string;
  readonly process: Program;
  readonly webhookPort: number;
  isReady?: boolean;
}

/**
 * Simulates a cluster's controllers and kubelet for the chart. It runs the program with the arguments and permissions of the chart's Pods,
 * so that `helm install --wait` finishes as it would in a real cluster. One process represents all replicas.
 */
export class ChartNode {
  /** Released programs, by image tag. Any other image runs the current program. */
  readonly releases = new Map<string, BuiltProgram>();
  readonly #api: Api;
  readonly #program: BuiltProgram;
  readonly #stop = new AbortController();
  readonly #done: Promise<void>;
  #manager: Manager | undefined;
  /** The uid of the last Job that has run. */
  #job: string | undefined;

  constructor(api: Api, program: BuiltProgram, intervalMs = 100) {
    this.#api = api;
    this.#program = program;
    this.#done = this.#run(intervalMs);
  }

  /** The operator's process, while it runs. */
  get operator(): Program | undefined {
    return this.#manager?.process;
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#done;
  }

  async #run(intervalMs: number): Promise<void> {
    const changes = watchForChanges(this.#api, WATCHED, this.#stop.signal);
    while (!this.#stop.signal.aborted) {
      try {
        if (changes.isSet) await this.#reconcile(changes);
      } catch (error) {
        // An object may be changed or deleted between two requests. The next round sees it.
        if (!(error instanceof ApiError)) throw error;
        changes.isSet = true;
      }
      await sleep(intervalMs);
    }
    await this.#manager?.process.stop();
  }

  async #reconcile(changes: ChangeFlag): Promise<void> {
    changes.isSet = false;
    await this.#runDeployment();
    await this.#runJob();
    await this.#endNamespace();
    if (this.#manager && !this.#manager.isReady) changes.isSet = true;
  }

  async #runDeployment(): Promise<void> {
    const deployment = await this.#api.find(deployments(NAMESPACE, RELEASE));
    const replicas = Number(dig(deployment, 'spec', 'replicas') ?? 0);
    const args = deployment === undefined || replicas === 0 ? undefined : getContainerArgs(deployment);
    if ((args && deployment && formatSettings(deployment)) !== this.#manager?.settings) {
      await this.#manager?.process.stop();
      this.#manager = args && deployment && (await this.#startManager(deployment, args));
    }
    if (this.#manager === undefined || deployment === undefined) return;
    for (const path of [
      webhookConfigurations(RELEASE),
      mutatingWebhookConfigurations(`${RELEASE}-keep-policy`),
    ])
      await this.#routeWebhooks(path, this.#manager.webhookPort);
    this.#manager.isReady ||= this.#manager.process.log('ready').length > 0;
    const { generation } = deployment.metadata;
    if (this.#manager.isReady && dig(deployment, 'status', 'observedGeneration') !== generation)
      await this.#reportReady(deployment, replicas);
  }

  async #startManager(deployment: KubeObject, args: readonly string[]): Promise<Manager> {
    const [probes = 0, metrics = 0, webhookPort = 0] = await findFreePorts(3);
    const process = await this.#start(deployment, [
      ...args,
      `--health-probe-bind-address=localhost:${probes}`,
      `--metrics-bind-address=localhost:${metrics}`,
      `--webhook-bind-address=localhost:${webhookPort}`,
    ]);
    return { settings: formatSettings(deployment), process, webhookPort };
  }

  /** Starts the program as a Pod of this workload would. */
  async #start(workload: KubeObject, args: readonly string[]): Promise<Program> {
    const account = asString(dig(workload, 'spec', 'template', 'spec', 'serviceAccountName'), 'account');
    const token = await createToken(this.#api, NAMESPACE, account);
    const { server, ca } = this.#api;
    const KUBECONFIG = await writeKubeconfig(join(this.#program.home, account), { server, ca, token });
    // No volume is mounted.
    return new Program(this.releases.get(getImageTag(workload)) ?? this.#program, args, {
      KUBECONFIG,
      ...readEnv(workload),
      AUDIT_POLICY_WEBHOOK_MINIMUM_DIR: '',
    });
  }

  /** Points the webhook Service at loopback. Every Helm upgrade restores the chart's port. */
  async #routeWebhooks(path: string, port: number): Promise<void> {
    const configuration = await this.#api.find(path);
    const webhooks = asArray(configuration?.webhooks ?? [], 'webhooks');
    if (configuration !== undefined) await this.#disownPorts(path, configuration);
    const getServicePort = (webhook: unknown) => dig(webhook, 'clientConfig', 'service', 'port');
    if (webhooks.every((webhook) => getServicePort(webhook) === port)) return;
    const spec = { type: 'ExternalName', externalName: 'localhost', clusterIP: null, clusterIPs: null };
    await this.#api.mergePatch(services(NAMESPACE, `${RELEASE}-webhook`), { spec });
    const patch = webhooks.map((_, index) => ({
      op: 'replace',
      path: `/webhooks/${index}/clientConfig/service/port`,
      value: port,
    }));
    await this.#disownPorts(path, await this.#api.jsonPatch(path, patch, { fieldManager: FIELD_MANAGER }));
  }

  /** Helm 4 applies server-side, and would conflict with the owner of the changed ports. */
  async #disownPorts(path: string, { metadata }: KubeObject): Promise<void> {
    const all = asArray(dig(metadata, 'managedFields'), 'managedFields');
    const managedFields = all.filter((entry) => dig(entry, 'manager') !== FIELD_MANAGER);
    if (managedFields.length === all.length) return;
    const { resourceVersion } = metadata;
    await this.#api.mergePatch(path, { metadata: { resourceVersion, managedFields } });
  }

  /** Reports the objects that Helm waits for: a ReplicaSet with the current template, and its Pods. */
  async #reportReady({ metadata, spec }: KubeObject, replicas: number): Promise<void> {
    const { name, uid, generation } = metadata;
    const counts = { replicas, readyReplicas: replicas, availableReplicas: replicas };
    const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true };
    const replicaSet = await this.#api.create(REPLICA_SETS, {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: {
        generateName: `${name}-`,
        labels: dig(spec, 'selector', 'matchLabels'),
        ownerReferences: [owner],
      },
      spec: { replicas, selector: spec?.selector, template: spec?.template },
    });
    const path = `${REPLICA_SETS}/${replicaSet.metadata.name}`;
    await this.#api.patchStatus(path, { ...counts, observedGeneration: replicaSet.metadata.generation });
    // Flux also waits for these conditions.
    const conditions = [
      { type: 'Available', status: 'True', reason: 'MinimumReplicasAvailable' },
      { type: 'Progressing', status: 'True', reason: 'NewReplicaSetAvailable' },
    ];
    await this.#api.patchStatus(deployments(NAMESPACE, name), {
      ...counts,
      updatedReplicas: replicas,
      conditions,
      observedGeneration: generation,
    });
  }

  async #runJob(): Promise<void> {
    const job = await this.#api.find(JOB);
    if (job === undefined || job.metadata.uid === this.#job) return;
    this.#job = job.metadata.uid;
    const { code } = await (await this.#start(job, getContainerArgs(job))).ended;
    const now = new Date().toISOString();
    const [counts, types] =
      code === 0
        ? [{ succeeded: 1, completionTime: now }, ['SuccessCriteriaMet', 'Complete']]
        : [{ failed: 1 }, ['FailureTarget', 'Failed']];
    const conditions = types.map((type) => ({
      type,
      status: 'True',
      reason: 'Ended',
      lastTransitionTime: now,
      lastProbeTime: now,
    }));
    await this.#api.patchStatus(JOB, { startTime: now, ...counts, conditions });
  }

  /**
   * Completes the deletion of the operator's namespace once its Pods are gone. Deletes only the Lease in it, because no
   * other object affects later tests.
   */
  async #endNamespace(): Promise<void> {
    const namespace = await this.#api.find(namespaces(NAMESPACE));
    if (namespace?.metadata.deletionTimestamp === undefined || this.#manager !== undefined) return;
    await this.#api.delete(leases(NAMESPACE, RELEASE));
    await this.#api.replace(`${namespaces(NAMESPACE)}/finalize`, { ...namespace, spec: {} });
  }
}

function formatSettings(workload: KubeObject): string {
  return JSON.stringify([getImageTag(workload), getContainerArgs(workload), readEnv(workload)]);
}

function getImageTag(workload: KubeObject): string {
  return String(dig(workload, 'spec', 'template', 'spec', 'containers', 0, 'image')).replace(/.*:/, '');
}

function getContainerArgs(workload: KubeObject): string[] {
  return asArray(dig(workload, 'spec', 'template', 'spec', 'containers', 0, 'args'), 'args').map(String);
}
