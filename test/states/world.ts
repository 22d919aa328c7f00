import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Api, KubeObject } from '../support/api.ts';
import { ControlPlanes, type ControlPlaneKind } from '../support/control-planes.ts';
import { eventually } from '../support/eventually.ts';
import { deploymentManifest, policyManifest, releaseManifest } from '../support/fleet.ts';
import { computeNextStatus } from '../support/flux-status.ts';
import { asArray, asRecord, dig } from '../support/json.ts';
import {
  auditPolicies,
  clusterDeployments,
  configMaps,
  controllerRevisions,
  coreEvents,
  helmReleases,
  capiClusters,
} from '../support/kinds.ts';
import type { Scenario } from '../support/scenario.ts';
import { Journal } from './journal.ts';
import type { StateRow } from './row.ts';
import type { Stage } from './stage.ts';

/** The real time that the operator gets to close its silent watches. If it needs longer, the row is only a little slower. */
const SILENT_WATCH_MS = 20;
const WATCH_BACKOFF_MS = 2_000;

type Json = Record<string, unknown>;

/** The policy that a cluster runs, as the management cluster shows it: the hash in the values and the ConfigMap's content. */
export interface Deployed {
  hash: unknown;
  content: string | undefined;
}

/** The objects of one row: its cluster and its policy, with methods that change them. */
export class World {
  readonly s: Scenario;
  readonly namespace: string;
  readonly id: string;
  readonly name: string;
  readonly policy: string;
  readonly otherPolicy: string;
  /** Two policy revisions that are unique to this row. */
  readonly first: Json[];
  readonly second: Json[];
  readonly #undo: (() => unknown)[] = [];
  readonly #stage: Stage;

  constructor(stage: Stage, { id, cluster = id }: Pick<StateRow, 'id' | 'cluster'>, namespace: string) {
    this.s = stage.s;
    this.#stage = stage;
    this.namespace = namespace;
    this.id = id;
    this.name = cluster;
    this.policy = `${id}-policy`;
    this.otherPolicy = `${id}-other`;
    this.first = [{ level: 'Metadata', users: [id] }];
    this.second = [{ level: 'Request', users: [id] }];
  }

  get api(): Api {
    return this.s.api;
  }

  get paths() {
    const { namespace, name, policy } = this;
    return {
      policy: auditPolicies(namespace, policy),
      deployment: clusterDeployments(namespace, name),
      release: helmReleases(namespace, name),
      cluster: capiClusters(namespace, name),
      configMap: configMaps(namespace, `${name}-audit-policy`),
    };
  }

  /** Registers a cleanup that runs when the row finishes, even after a failure. Cleanups run in reverse order. */
  addCleanup(undo: () => unknown): void {
    this.#undo.unshift(undo);
  }

  async cleanUp(): Promise<void> {
    for (const undo of this.#undo.splice(0)) await undo();
  }

  /** Returns another cluster with its own policy, in the same namespace or in another one. */
  async createNeighbour(where: 'here' | 'elsewhere'): Promise<World> {
    const id = `${this.id}-neighbour`;
    const namespace = where === 'here' ? this.namespace : await this.#stage.createNamespace(id);
    const world = new World(this.#stage, { id }, namespace);
    this.addCleanup(() => world.cleanUp());
    return world;
  }

  /** Returns another cluster that references the same policy. */
  createPartner(name = 'partner'): World {
    const { id, namespace } = this;
    const world = new World(this.#stage, { id, cluster: `${id}-${name}` }, namespace);
    this.addCleanup(() => world.cleanUp());
    return world;
  }

  /** Creates the cluster and its release for an existing policy. */
  async join(): Promise<World> {
    await this.createRelease();
    await this.createDeployment();
    await this.waitForCondition('True', 'Succeeded');
    await this.waitUntilSettled();
    return this;
  }

  /** Simulates Cluster API and the control-plane providers. */
  get planes(): ControlPlanes {
    return new ControlPlanes(this.api, this.namespace);
  }

  /** Makes Cluster API report that all nodes run the deployed policy. */
  async makeObservable(): Promise<void> {
    const hash = String((await this.readDeployed()).hash);
    await this.planes.create(this.name, 'K0sControlPlane', 3, hash);
    await eventually(async () => {
      const annotations = (await this.configMap())?.metadata.annotations;
      expect(annotations?.['auditpolicy.dev/verified']).toBe(hash);
    });
  }

  /**
   * Simulates the start of a rollout: Helm gives the control plane the hash in the values, the provider creates the first
   * new node, and Flux is Ready without waiting for it.
   */
  async beginRollout(kind: ControlPlaneKind = 'K0sControlPlane'): Promise<void> {
    await this.planes.followValues(this.name, kind, await this.release());
    await this.planes.step(this.name, { steps: 2 });
    await this.s.flux.settle(this.namespace, this.name);
  }

  /** Runs the provider until all nodes are replaced, or until a node with the hash `bad` fails to start. */
  async replaceNodes(bad?: string): Promise<void> {
    await this.planes.step(this.name, { isBad: (hash) => bad !== undefined && hash === bad });
  }

  /** Makes Cluster API report for the given minutes that it cannot reach the API server. */
  async loseApiServer(minutes: number): Promise<void> {
    await this.planes.takeDown(this.name);
    await this.advanceMinutes(minutes);
  }

  /**
   * Advances the operator's clock so that its timers fire. Only for rows on the shared server. The operator measures durations from when it
   * observed a state, so it first gets to observe this cluster's current state.
   */
  async advanceMinutes(minutes: number): Promise<void> {
    const journal = new Journal(this);
    await this.touch();
    await eventually(() => expect(journal.outcomes()).not.toEqual([]));
    await this.waitUntilIdle();
    this.#stage.clock.shift(minutes * 60_000);
    // The watches appear to have been silent for all that time, so the operator reopens them after a back-off.
    await sleep(SILENT_WATCH_MS);
    this.#stage.clock.shift(WATCH_BACKOFF_MS);
  }

  createPolicy(rules: unknown = this.first, annotations: Json = {}): Promise<KubeObject> {
    return this.api.create(auditPolicies(this.namespace), policyManifest(this.policy, rules, annotations));
  }

  /** Creates another policy, by default with the second revision. */
  createOtherPolicy(rules: unknown = this.second): Promise<KubeObject> {
    return this.api.create(auditPolicies(this.namespace), policyManifest(this.otherPolicy, rules));
  }

  editPolicy(rules: unknown = this.second): Promise<KubeObject> {
    return this.api.mergePatch(this.paths.policy, { spec: { policy: { rules } } });
  }

  createRelease(
    values: unknown = {},
    spec: Json = {},
    labels: Json = {},
    name = this.name,
  ): Promise<KubeObject> {
    const manifest = releaseManifest(name, {}, { ...spec, values }, labels);
    return this.api.create(helmReleases(this.namespace), manifest);
  }

  /** Creates a ClusterDeployment that references the row's policy. */
  createDeployment(spec: Json = {}, annotations: Json = {}): Promise<KubeObject> {
    const manifest = deploymentManifest(this.name, { auditPolicy: this.policy, ...spec }, annotations);
    return this.api.create(clusterDeployments(this.namespace), manifest);
  }

  /** Creates the policy, the cluster and its release. Resolves when the first revision is deployed and Flux has settled. */
  async deliver(values: Json = {}, spec: Json = {}): Promise<void> {
    await this.createPolicy();
    await this.createRelease(values);
    await this.createDeployment(spec);
    await this.waitForCondition('True', 'Succeeded');
    await this.waitUntilSettled();
  }

  /** Creates a policy, a settled release, and a cluster that does not reference a policy yet. */
  async prepare(values: Json = {}, spec: Json = {}): Promise<void> {
    await this.createPolicy();
    await this.createRelease(values, spec);
    await this.createDeployment({ auditPolicy: null });
  }

  deleteDeployment(): Promise<void> {
    return this.api.delete(this.paths.deployment);
  }

  setReference(auditPolicy: string | null = this.policy): Promise<KubeObject> {
    return this.patchDeployment({
      metadata: { annotations: { 'auditpolicy.dev/default': auditPolicy ? null : 'false' } },
      spec: { auditPolicy },
    });
  }

  patchDeployment(patch: Json): Promise<KubeObject> {
    return this.api.mergePatch(this.paths.deployment, patch);
  }

  annotateDeployment(annotations: Json): Promise<KubeObject> {
    return this.patchDeployment({ metadata: { annotations } });
  }

  annotatePolicy(annotations: Json): Promise<KubeObject> {
    return this.api.mergePatch(this.paths.policy, { metadata: { annotations } });
  }

  patchRelease(patch: Json): Promise<KubeObject> {
    return this.api.mergePatch(this.paths.release, patch);
  }

  patchConfigMap(patch: Json): Promise<KubeObject> {
    return this.api.mergePatch(this.paths.configMap, patch);
  }

  /** Creates a ConfigMap with the cluster's name that does not belong to the operator. */
  createForeignConfigMap(data: Json, metadata: Json = {}): Promise<KubeObject> {
    return this.api.create(configMaps(this.namespace), {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: `${this.name}-audit-policy`, ...metadata },
      data,
    });
  }

  /** Replaces the whole release with these values, as KCM does. */
  async putValues(values: Json, fieldManager = 'other-writer'): Promise<void> {
    await eventually(async () => {
      const release = await this.release();
      await this.api.replace(
        this.paths.release,
        { ...release, spec: { ...release.spec, values } },
        { fieldManager },
      );
    });
  }

  /** Stops the simulated Flux for this cluster until the row finishes, so that the row can drive Flux itself. */
  pauseFlux(): void {
    const { skippedByFlux } = this.#stage;
    skippedByFlux.add(this.name);
    this.addCleanup(() => skippedByFlux.delete(this.name));
  }

  /** Makes Flux fail with a Helm error message. */
  async failUpgrade(outcome: 'failed' | 'stalled', words: string): Promise<void> {
    const status = computeNextStatus(await this.release(), outcome, new Date());
    const conditions = asArray(status.conditions, 'conditions').map((each) => ({
      ...asRecord(each, 'condition'),
      message: `Helm upgrade failed for release ${this.name} ${words}`,
    }));
    await this.api.patchStatus(this.paths.release, { ...status, conditions });
  }

  release(): Promise<KubeObject> {
    return this.api.get(this.paths.release);
  }

  configMap(): Promise<KubeObject | undefined> {
    return this.api.find(this.paths.configMap);
  }

  /** Returns the path of the ControllerRevision that stores the ConfigMap's current content. */
  async revisionPath(): Promise<string> {
    const sha256 = sha256Hex((await this.readDeployed()).content ?? '');
    return controllerRevisions(this.namespace, `audit-policy-${sha256}`);
  }

  async readDeployed(): Promise<Deployed> {
    const release = await this.api.find(this.paths.release);
    const annotated = (await this.api.find(this.paths.cluster))?.metadata.annotations?.[
      'auditpolicy.dev/content'
    ];
    return {
      hash: annotated
        ? sha256Hex(annotated).slice(0, 8)
        : dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash'),
      content: (await this.configMap())?.data?.policy,
    };
  }

  /**
   * Returns the hash in a policy's status, by default for the policy that the cluster references. Returns undefined if policies have no
   * status.
   */
  async policyHash(policy?: string): Promise<string | undefined> {
    const name = policy ?? String(dig(await this.api.get(this.paths.deployment), 'spec', 'auditPolicy'));
    if (this.#stage.isWithoutPolicyStatus) return undefined;
    return eventually(async () => {
      const found = await this.api.get(auditPolicies(this.namespace, name));
      expect(dig(found, 'status', 'observedGeneration')).toBe(found.metadata.generation);
      return String(dig(found, 'status', 'hash'));
    });
  }

  /** Returns `firstRevision`, and checks its hash against the one that the operator reports. */
  async readRendered(): Promise<{ hash: string; content: string }> {
    const said = await this.policyHash(this.policy);
    if (said !== undefined) expect(this.firstRevision.hash).toBe(said);
    return this.firstRevision;
  }

  /** The rendered text of the row's first revision, and its hash. */
  get firstRevision(): { hash: string; content: string } {
    const content = `apiVersion: audit.k8s.io/v1\nkind: Policy\nmetadata: {}\nrules:\n- level: Metadata\n  users:\n  - ${this.id}\n`;
    return { hash: sha256Hex(content).slice(0, 8), content };
  }

  async condition(): Promise<Json | undefined> {
    const conditions = dig(await this.api.find(this.paths.deployment), 'status', 'conditions');
    const found: unknown = Array.isArray(conditions)
      ? conditions.find((entry) => dig(entry, 'type') === 'ClusterAuditPolicyReady')
      : undefined;
    return found === undefined
      ? undefined
      : { status: dig(found, 'status'), reason: dig(found, 'reason'), message: dig(found, 'message') };
  }

  waitForCondition(status: 'True' | 'False' | 'Unknown', reason: string): Promise<void> {
    return eventually(async () => expect(await this.condition()).toMatchObject({ status, reason }));
  }

  waitForNoCondition(): Promise<void> {
    return eventually(async () => expect(await this.condition()).toBeUndefined());
  }

  /** Waits until the values reference the policy's current revision. */
  waitForDesiredHash(): Promise<void> {
    return eventually(async () => expect((await this.readDeployed()).hash).toBe(await this.policyHash()));
  }

  /** Waits until Flux has processed the current generation of the release. */
  waitUntilSettled(): Promise<void> {
    return eventually(async () => {
      const release = await this.release();
      expect(dig(release, 'status', 'observedGeneration')).toBe(release.metadata.generation);
    });
  }

  /** Returns the Events about the cluster and their counts, oldest first. */
  async events(): Promise<{ name: string; text: string; message: string; count: number }[]> {
    const all = await this.api.list(coreEvents(this.namespace), {
      fieldSelector: `involvedObject.name=${this.name},involvedObject.kind=ClusterDeployment`,
    });
    return all
      .toSorted((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion))
      .map((event) => ({
        name: event.metadata.name,
        text: `${String(event.type)} ${String(event.reason)}`,
        message: String(event.message),
        count: Number(event.count ?? 1),
      }));
  }

  /** Makes a no-op change so that the operator reconciles the cluster again. Returns false if the cluster is gone. */
  async touch(): Promise<boolean> {
    if ((await this.api.find(this.paths.deployment)) === undefined) return false;
    const now = new Date().toISOString();
    if ((await this.api.find(this.paths.release)) === undefined)
      await this.annotateDeployment({ 'reconcile.fluxcd.io/requestedAt': now });
    else {
      const patch = { metadata: { annotations: { touched: now } } };
      // Use a separate field manager, because the operator reports the last writer of the values.
      await this.api.mergePatch(this.paths.release, patch, { fieldManager: 'touch' });
    }
    return true;
  }

  /** Resolves when the operator has no more work for the cluster. */
  async waitUntilIdle(): Promise<void> {
    const journal = new Journal(this);
    await this.s.settledWrites(() => journal.writes().length + journal.outcomes().length);
  }
}

export function sha256Hex(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
