import { inject } from '../support/injection.ts';
import {
  createRunningPlane,
  step,
  makeUnreachable,
  withoutNode,
  withSpec,
  withState,
  type Node,
  type Plane,
} from '../support/provider/model.ts';
import { buildAuditSpec, buildSpec, type ControlPlaneKind, type Json } from '../support/provider/specs.ts';
import { EtcdMembers, type EtcdProvider } from './etcd.ts';
import { buildOwnerSpec } from './injection.ts';

/**
 * The kinds of simulated clusters.
 * - `kubeadm`, `single`, `k0s`, `hosted`, `rke2`: the provider shows which policy the nodes run; `single` has one node
 * - `deaf`: the chart ignores the policy
 * - `managed`: the provider configures the API servers
 * - `workerless`: k0s without a kubelet, whose Machines never become ready
 * - `other`: a kind that the operator does not read
 * - `dark`: there is no Cluster API
 */
export const KINDS = {
  kubeadm: 'KubeadmControlPlane',
  single: 'KubeadmControlPlane',
  k0s: 'K0sControlPlane',
  hosted: 'K0smotronControlPlane',
  deaf: 'KubeadmControlPlane',
  managed: 'AWSManagedControlPlane',
  workerless: 'K0sControlPlane',
  other: 'OtherControlPlane',
  dark: 'OtherControlPlane',
  rke2: 'RKE2ControlPlane',
} as const satisfies Record<string, ControlPlaneKind>;
export type Kind = keyof typeof KINDS;

/** Which API servers a revision breaks: none, all, those of susceptible clusters, or those of one control-plane kind or delivery path. */
export type Fault = 'none' | 'breaks all' | 'breaks some' | 'breaks kubeadm' | 'breaks injected';

export interface Traits {
  kind: Kind;
  /** Whether a single broken node takes down the whole API server. */
  isFragile: boolean;
  /** Whether a failed API server stays down until it is repaired manually. */
  needsManualRepair: boolean;
  isSusceptible: boolean;
  /** How long a node takes to start. */
  minutes: number;
  /** Whether Flux waits for the nodes. Flux always waits for the provider to observe the spec, and times out after five minutes. */
  waits: boolean;
  retries: boolean;
  /** How many times Flux upgrades and rolls back before it gives up. */
  rollbacks: number;
  /** Whether the control plane has two nodes. A change of such a k0s cluster needs consent. */
  hasTwoNodes?: boolean;
  /** Whether the target is a Cluster with a ClusterClass. `flux` then describes the topology controller. */
  hasClass?: boolean;
  className?: string;
  /** Whether the target is `spec.auditPolicy`. `values` is then the hash of that policy, and KCM stalls until `missingUntil`. */
  hasKcm?: boolean;
  /** Whether the HelmRelease has the `dependsOn` entry for as long as the cluster references a policy. */
  hasDependency?: boolean;
  /** Whether etcd is simulated. Its behaviour is known only for kubeadm, RKE2 and k0s on machines, so other kinds ignore this trait. */
  hasEtcd?: boolean;
  /** Set if the cluster runs without a policy, and its HelmRelease is new. With one commit, Flux starts when a policy is referenced. */
  adoption?: 'one commit' | 'two commits';
  /** Whether the Cluster's name is longer than the HelmRelease's name. */
  hasSuffix?: boolean;
  hasInstallRemediation?: boolean;
  /**
   * Set if the target is a labelled KubeadmControlPlane. `flux` is then always settled. A HelmRelease with the cluster's name has either
   * created the Cluster from a vendor's chart, or is unrelated to it.
   */
  injection?: 'no HelmRelease' | 'vendor HelmRelease' | 'unrelated HelmRelease';
  /** Whether the owner of an injected control plane configures auditing too. */
  hasOwnPolicy?: boolean;
  /** For how long the ClusterDeployment references a policy before the control plane is labelled. By default, the label comes first. */
  labelMinutes?: number;
}

export const DEFAULT_TRAITS: Traits = {
  kind: 'kubeadm',
  isFragile: false,
  needsManualRepair: false,
  isSusceptible: false,
  minutes: 2,
  waits: false,
  retries: false,
  rollbacks: 0,
  hasEtcd: true,
};

/** Who deleted a Machine, or what changed the spec so that the provider deleted the Machine. */
export type DeletionCause = 'user' | 'health check' | 'values' | 'late values' | 'rollback' | 'direct edit';

export interface Deletion {
  cause: DeletionCause;
  /** The revision that the provider was rolling out. */
  hash: string;
}

export const SUFFIX = '-k8s';
export const NONE = 'none';
const ETCD_PROVIDERS: Partial<Record<ControlPlaneKind, EtcdProvider>> = {
  KubeadmControlPlane: 'kubeadm',
  K0sControlPlane: 'k0s',
  RKE2ControlPlane: 'rke2',
};

export interface Release {
  version: number;
  /** All values, as `<hash>/<Kubernetes upgrades>/<other changes>`. */
  config: string;
  isFailed: boolean;
}

export interface Flux {
  /** The last generation that Flux has tried; 0 after a restore. */
  generation: number;
  config: string;
  state: 'settled' | 'working' | 'gave up' | 'retrying';
  since: number;
  failures: number;
  isRejected: boolean;
  isRolledBack: boolean;
  /** Newest first. */
  history: readonly Release[];
}

/** Simulates Flux and the control plane of one cluster. The control-plane model is validated against recordings of real providers. */
export class SimulatedCluster {
  /** The creation timestamp of each node, by name. */
  readonly createdAt = new Map<string, string>();
  readonly provisionedAt = new Map<string, string>();
  /** When each generation of the spec was written to the control plane, and when the provider passed it on. */
  readonly writtenAt = { desired: new Map<number, string>(), accepted: new Map<number, string>() };
  readonly namespace: string;
  readonly name: string;
  traits: Traits;
  /** The policy hash in the HelmRelease values. */
  values = NONE;
  /** Counts the changes to the other HelmRelease values. */
  otherValues = { kubernetes: 0, changes: 0 };
  generation = 1;
  /** False until Flux has created the Cluster API objects. */
  isInstalled = true;
  /** Whether a user has asked Flux to upgrade the release although nothing has changed. That creates a deleted Cluster again. */
  isUpgradeForced = false;
  /** `new` and `rebuilt` last until the cluster gets its policy. Any other target that the history has created is `recreated`. */
  origin: 'old' | 'new' | 'rebuilt' | 'recreated' = 'old';
  /** The cluster that had this ClusterDeployment before a rebuild. */
  predecessor: SimulatedCluster | undefined;
  wasRestored = false;
  isControlPlaneDeleting = false;
  /** False until Helm has applied the chart to an adopted cluster. */
  hasFluxLabel = true;
  /** Whether the HelmRelease has the `dependsOn` entry now. */
  isPolicyRequired = false;
  /** The value of the annotation on an injected control plane. */
  injected: string | undefined;
  minutesUntilLabel: number;
  /** Whether the writes of an injected control plane's owner fail. */
  isOwnerRejected = false;
  /** Whether the HelmRelease beside an injected cluster has ever had a `policyRef`. */
  hasStrayReference = false;
  /** Unlike `isSuspended`, this also describes a HelmRelease that is not the target. */
  isReleaseSuspended = false;
  /** The minute at which a user resumes the HelmRelease. */
  resumesAt = 0;
  /** The minute until which drains are stuck. The next two fields do the same for the cloud quota and for a failing node. */
  cannotDrainUntil = 0;
  noQuotaUntil = 0;
  nodeFailsUntil = 0;
  /** The minute until which Flux waits for a dependency. */
  missingUntil = 0;
  /** The minute until which a webhook denies every change to the control plane. */
  rejectsUntil = 0;
  /** Whether the patches of the cluster's class fail with this policy hash. */
  classFailsWith: (hash: string) => boolean = () => false;
  /** The minute until which the provider does nothing. */
  idleUntil = 0;
  /** The minute until which the Cluster API objects have no status, as happens after a restore. */
  silentUntil = 0;
  /** Whether the API server is down and needs a manual repair. */
  isApiServerDown = false;
  /** The API server goes down once it has run this revision for some minutes. */
  outage: { hash: string; minutesLeft: number } | undefined;
  flux: Flux;
  plane: Plane;
  /** The revisions that have been fully rolled out at some point. */
  readonly ran = new Set([NONE]);
  /** Whether the control plane was edited directly, and nothing has applied the values since. */
  hasDrifted = false;
  /** The specs that such edits have produced. A node that boots with one of them does not audit. */
  readonly editedSpecs = new WeakSet<Json>();
  readonly etcd: EtcdMembers<Deletion> | undefined;
  /** Each loss of etcd's quorum. A repair restores etcd from a snapshot. */
  readonly quorumLosses: Deletion[] = [];
  /** What last changed the policy in the control plane's spec. */
  #specCause: DeletionCause = 'values';
  /** The values that still waited for Flux when a health check replaced a Machine. */
  #overtaken: string | undefined;
  #applied = NONE;
  #starting: { node: Node; readyAt: number } | undefined;
  #atRest: Plane | undefined;

  constructor(namespace: string, name: string, traits: Traits) {
    this.namespace = namespace;
    this.name = name;
    this.traits = traits;
    this.minutesUntilLabel = traits.labelMinutes ?? 0;
    this.plane = createRunningPlane(name, KINDS[traits.kind], this.#buildSpec(NONE));
    const provider = ETCD_PROVIDERS[this.plane.kind];
    this.etcd = traits.hasEtcd && provider ? new EtcdMembers(provider) : undefined;
    this.etcd?.update(this.plane.nodes, { cause: 'values', hash: NONE });
    const history = [{ version: 1, config: this.config, isFailed: false }];
    const flags = { isRejected: false, isRolledBack: false };
    this.flux = {
      generation: 1,
      config: this.config,
      state: 'settled',
      since: 0,
      failures: 0,
      history,
      ...flags,
    };
  }

  get isSuspended(): boolean {
    return this.isReleaseSuspended && !this.traits.hasClass && !this.traits.injection;
  }
  set isSuspended(value: boolean) {
    this.isReleaseSuspended = value;
  }
  get hasRelease(): boolean {
    return !this.traits.hasClass && this.traits.injection !== 'no HelmRelease';
  }
  get isLabelled(): boolean {
    return this.minutesUntilLabel <= 0;
  }
  get upgradeSpec(): object | null {
    const { rollbacks } = this.traits;
    return rollbacks > 0 ? { remediation: { retries: rollbacks - 1, remediateLastFailure: true } } : null;
  }
  get installSpec(): object | null {
    return this.traits.hasInstallRemediation ? { remediation: { retries: 3 } } : null;
  }
  /** Whether a failure of Flux's next attempt would delete the running cluster. */
  get risksUninstall(): boolean {
    return (
      this.installSpec !== null && this.isInstalled && this.flux.history.every(({ isFailed }) => isFailed)
    );
  }
  get isAwaitingPolicy(): boolean {
    return this.isPolicyRequired && this.values === NONE;
  }
  get config(): string {
    return [this.values, this.otherValues.kubernetes, this.otherValues.changes].join('/');
  }
  /** Whether the control plane can read a policy at all. */
  get consumesPolicy(): boolean {
    return this.traits.kind !== 'managed' && this.traits.kind !== 'deaf';
  }
  /** Whether the management cluster can see which policy the nodes run. */
  get isObservable(): boolean {
    return ['kubeadm', 'single', 'k0s', 'hosted', 'rke2'].includes(this.traits.kind);
  }
  /** The policy hash in the control plane's spec. */
  get mountedHash(): string {
    return this.plane.desired.hash ?? NONE;
  }
  get deadNode(): Node | undefined {
    return this.plane.nodes.find(({ state }) => state === 'dead');
  }
  get isHealthy(): boolean {
    const { isDown, nodes, replicas } = this.plane;
    return !isDown && nodes.length === replicas && nodes.every(({ state }) => state === 'ready');
  }
  /** Whether the cluster is healthy and all of its nodes run this revision. */
  runs(hash: string): boolean {
    return this.isHealthy && this.plane.nodes.every(({ revision }) => (revision.hash ?? NONE) === hash);
  }

  onRecreated(losesValues = true): void {
    if (losesValues && this.values !== NONE) this.origin = 'rebuilt';
    else if (this.origin === 'old') this.origin = 'recreated';
  }

  isBrokenBy(fault: Fault): boolean {
    if (fault === 'breaks injected') return this.traits.injection !== undefined;
    if (fault === 'breaks kubeadm') return KINDS[this.traits.kind] === 'KubeadmControlPlane';
    return fault === 'breaks all' || (fault === 'breaks some' && this.traits.isSusceptible);
  }

  stepFlux(now: number): void {
    const { flux, plane, traits } = this;
    if (traits.hasClass) {
      this.#stepTopology(now);
      return;
    }
    if (now === this.resumesAt) this.isSuspended = false;
    if (traits.injection) {
      this.#stepOwner(now);
      return;
    }
    if (this.isSuspended) return;
    // Flux finishes the current attempt before it picks up newer values.
    if ((flux.generation !== this.generation || this.isUpgradeForced) && flux.state !== 'working') {
      if (now < this.missingUntil || this.isAwaitingPolicy) return;
      this.flux = {
        ...flux,
        generation: this.generation,
        config: this.config,
        failures: 0,
        isRolledBack: false,
      };
      const [newest] = flux.history;
      if (newest?.config === this.config && !newest.isFailed && !this.isUpgradeForced)
        this.flux.state = 'settled';
      else this.#attempt(now);
      this.isUpgradeForced = false;
    } else if (flux.state === 'working') {
      const isSeen = traits.kind === 'dark' || plane.accepted.generation === plane.desired.generation;
      if (isSeen && (!traits.waits || this.runs(this.mountedHash))) {
        this.flux = { ...flux, state: 'settled', failures: 0, isRolledBack: false };
        this.#release(flux.config, false);
      } else if (now >= flux.since + 5) this.#fail(now, false);
    } else if (flux.state === 'retrying' && now >= flux.since + 5) this.#attempt(now);
  }

  /** The topology controller does not wait for nodes, never gives up and never rolls back. The guard holds back a new cluster. */
  #stepTopology(now: number): void {
    const { config, flux, generation, plane } = this;
    if (now < this.missingUntil) return;
    const isPaused = plane.pause === 'spec' || plane.pause === 'cluster-annotation';
    const isChanged = flux.history[0]?.config !== config;
    const isRejected =
      !isPaused && ((isChanged && now < this.rejectsUntil) || this.classFailsWith(this.values));
    const state = isPaused ? 'working' : isRejected ? 'retrying' : 'settled';
    if (flux.generation === generation && flux.config === config && flux.state === state) return;
    this.flux = { ...flux, generation, config, state, isRejected, failures: Number(isRejected) };
    if (state !== 'settled' || (!this.isInstalled && this.values === NONE)) return;
    this.#apply(config);
    this.#release(config, false);
  }

  /** The owner applies its own changes, and admission keeps the policy. A new cluster starts without waiting for one. */
  #stepOwner(now: number): void {
    // A label that arrives an hour after the creation is a change to a running cluster.
    if (this.origin === 'new' && this.minutesUntilLabel > 60) this.origin = 'old';
    this.isOwnerRejected = now < this.rejectsUntil;
    if (this.flux.generation !== this.generation) this.flux = { ...this.flux, generation: this.generation };
    if (now < this.missingUntil || this.isOwnerRejected) return;
    if (!this.isInstalled || this.flux.config !== this.config) this.#applyInjected(this.config);
  }

  /** Returns the spec that admission gives a write with this annotation. */
  admit(annotation: string | undefined): Json {
    const { spec } = this.plane.desired;
    return annotation === this.injected ? spec : { ...this.#inject(annotation), version: spec.version };
  }

  /** Follows a write of the annotation, once `values` has its hash. */
  onInjected(annotation: string | undefined): void {
    this.injected = annotation;
    this.#applyInjected(this.flux.config.replace(/^\w+/, this.values));
  }

  #applyInjected(config: string): void {
    this.flux = { ...this.flux, config, generation: this.generation, history: [] };
    this.#apply(config);
  }

  #inject(annotation: string | undefined, hasLog = true): Json {
    const spec = buildSpec(
      'KubeadmControlPlane',
      this.name,
      this.traits.kind === 'single' ? 1 : 3,
      undefined,
    );
    return inject({ ...spec, ...buildOwnerSpec(this.traits, hasLog) }, annotation);
  }

  /** Lets Flux try again after it has given up. */
  reset(): void {
    if (this.flux.state === 'gave up')
      this.flux = { ...this.flux, state: 'retrying', since: -Infinity, failures: 0 };
  }

  editControlPlane(hash: string, hasLog: boolean): void {
    const { version } = this.plane.desired.spec;
    const withoutLog =
      !hasLog &&
      (this.traits.injection
        ? this.#inject(this.injected, false)
        : buildAuditSpec(this.plane.kind, this.name, hash, false));
    const spec = { ...this.#buildSpec(hash), ...withoutLog, version };
    this.editedSpecs.add(spec);
    this.plane = withSpec(this.plane, spec);
    this.hasDrifted = true;
    this.#specCause = 'direct edit';
  }

  /** Applies the last release again, as Flux's drift correction or a repaired class does. */
  repairControlPlane(): void {
    const deployed = this.flux.history.find(({ isFailed }) => !isFailed);
    if (this.hasDrifted) this.#apply(deployed?.config ?? this.flux.config, 'direct edit');
  }

  #attempt(now: number): void {
    this.flux = { ...this.flux, state: 'working', since: now };
    if (now < this.rejectsUntil) this.#fail(now, true);
    else this.#apply(this.flux.config);
  }

  #fail(now: number, isRejected: boolean): void {
    const { retries, rollbacks } = this.traits;
    const failures = this.flux.failures + 1;
    const good = this.flux.history.find(({ isFailed }) => !isFailed);
    const isRolledBack = rollbacks > 0 && good !== undefined && good.config !== this.flux.config;
    const state = (rollbacks > 0 ? failures < rollbacks : retries) ? 'retrying' : 'gave up';
    this.flux = { ...this.flux, state, since: now, failures, isRejected, isRolledBack };
    this.#release(this.flux.config, true);
    if (!isRolledBack) return;
    this.#apply(good.config, 'rollback');
    this.#release(good.config, false);
  }

  /** Flux truncates its history after the last successful release that precedes the newest one. */
  #release(config: string, isFailed: boolean): void {
    const { history } = this.flux;
    const retained = [history[0], history.find((each) => !each.isFailed)].filter(
      (each) => each !== undefined,
    );
    const version = (history[0]?.version ?? 0) + 1;
    this.flux = { ...this.flux, history: [{ version, config, isFailed }, ...new Set(retained)] };
  }

  #apply(config: string, cause: DeletionCause = 'values'): void {
    const [hash = NONE, upgrades] = config.split('/');
    // Applying the same policy again merely undoes another writer's edit.
    if (this.hasDrifted && this.#applied === hash) this.#specCause = 'direct edit';
    else if (this.mountedHash !== hash || cause === 'rollback')
      this.#specCause = cause === 'values' && this.#overtaken === hash ? 'late values' : cause;
    this.#applied = hash;
    this.#overtaken = undefined;
    const spec = this.#buildSpec(this.consumesPolicy ? hash : NONE);
    spec.version = String(spec.version).replace('v1.35.', `v1.${35 + Number(upgrades)}.`);
    if (!this.isInstalled) {
      const empty = { ...createRunningPlane(this.name, this.plane.kind, spec), nodes: [] };
      this.plane = { ...makeUnreachable(empty), isDown: false };
    } else if (
      this.consumesPolicy &&
      (this.hasDrifted || this.mountedHash !== hash || this.plane.desired.spec.version !== spec.version)
    )
      this.plane = withSpec(this.plane, spec);
    this.isInstalled = true;
    this.hasFluxLabel = true;
    this.hasDrifted = false;
  }

  #buildSpec(hash: string): Json {
    const { kind } = this.traits;
    const named = hash === NONE ? undefined : hash;
    if (this.traits.injection) return this.#inject(named && this.injected?.replace(/^\w+/, named));
    const spec = buildSpec(
      KINDS[kind],
      this.name,
      kind === 'single' ? 1 : this.traits.hasTwoNodes ? 2 : 3,
      named,
    );
    if (kind === 'workerless')
      return { ...spec, k0sConfigSpec: { ...(spec.k0sConfigSpec as Json), args: [] } };
    return KINDS[kind] === 'OtherControlPlane'
      ? { ...spec, ...buildAuditSpec('KubeadmControlPlane', this.name, named) }
      : spec;
  }

  /**
   * Lets the provider work for one minute.
   * @returns the revision that has just broken a node
   */
  stepNodes(now: number, getFault: (hash: string) => Fault): string | undefined {
    const isBad = (hash = NONE) => this.isBrokenBy(getFault(hash));
    const wasDead = this.deadNode;
    if (this.outage && this.runs(this.outage.hash) && (this.outage.minutesLeft -= 1) === 0)
      this.isApiServerDown = true;
    const isIdle = now < this.idleUntil;
    const isDown = this.isApiServerDown || (this.traits.isFragile && wasDead !== undefined);
    if (this.plane.isIdle !== isIdle || this.plane.isDown !== isDown)
      this.plane = { ...this.plane, isIdle, isDown };
    this.#updateObstructions(now);
    for (let steps = 0; steps < 6 && this.plane !== this.#atRest && !this.#isStarting(now); steps += 1) {
      const next = step(this.plane, isBad);
      const isSame = (part: 'ownReport' | 'clusterReport') =>
        JSON.stringify(next[part]) === JSON.stringify(this.plane[part]);
      const hasRested =
        next.nodes === this.plane.nodes &&
        next.accepted === this.plane.accepted &&
        next.target === this.plane.target;
      if (hasRested && isSame('ownReport') && isSame('clusterReport')) this.#atRest = this.plane;
      else this.plane = next;
      this.#updateEtcd(this.#specCause);
    }
    const hasAll = this.plane.nodes.every(
      ({ revision, state }) => state === 'ready' && (revision.hash ?? NONE) === this.mountedHash,
    );
    if (hasAll && this.plane.nodes.length === this.plane.replicas) this.ran.add(this.mountedHash);
    const dead = this.deadNode;
    if (dead === undefined || dead === wasDead) return undefined;
    this.isApiServerDown ||= this.traits.isFragile && this.traits.needsManualRepair;
    return dead.revision.hash;
  }

  #updateObstructions(now: number): void {
    const [cannotDrain, hasNoQuota] = [now < this.cannotDrainUntil, now < this.noQuotaUntil];
    if (cannotDrain !== (this.plane.cannotDrain ?? false) || hasNoQuota !== (this.plane.hasNoQuota ?? false))
      this.plane = { ...this.plane, cannotDrain, hasNoQuota };
    const failing = this.plane.nodes.filter(({ state }) => state === 'failing');
    if (failing.length > 0 && now >= this.nodeFailsUntil)
      this.plane = withState(this.plane, failing, 'ready');
  }

  /** Whether a node is still booting, so the next step has to wait. The provider can still observe a new spec meanwhile. */
  #isStarting(now: number): boolean {
    const { accepted, desired, isIdle, nodes, pause, target } = this.plane;
    const node = nodes.find(({ state }) => state === 'starting');
    if (node === undefined) return false;
    if (this.#starting?.node !== node) this.#starting = { node, readyAt: now + this.traits.minutes };
    const canSee = !isIdle && pause === undefined && !this.plane.hasMissedSpec;
    return now < this.#starting.readyAt && !(canSee && accepted !== desired) && target === accepted;
  }

  deleteNode(name: string, cause: DeletionCause = 'user'): void {
    this.plane = withoutNode(this.plane, name);
    if (cause === 'health check' && this.values !== this.mountedHash) this.#overtaken = this.values;
    this.#updateEtcd(cause);
  }

  /** Follows docs/runbooks/etcd-member.md. A node that is still booting cannot start without its member. */
  removeEtcdMember(name: string): void {
    if (this.etcd === undefined) return;
    this.etcd.remove(name);
    const booting = this.plane.nodes.filter((node) => node.name === name && node.state === 'starting');
    if (booting.length > 0) this.plane = withState(this.plane, booting, 'dead');
  }

  #updateEtcd(cause: DeletionCause): void {
    const loss = this.etcd?.update(this.plane.nodes, { cause, hash: this.plane.target.hash ?? NONE });
    if (loss === undefined) return;
    this.quorumLosses.push({ ...loss });
    this.isApiServerDown = true;
  }
}
