import type { Api, KubeObject } from './api.ts';
import { ControlPlanes, type ControlPlaneKind } from './control-planes.ts';
import { isSettled } from './flux-status.ts';
import { createFluxStandIn, type FluxStandIn } from './flux-stand-in.ts';
import { dig } from './json.ts';
import { helmReleases } from './kinds.ts';
import { isUpToDate } from './provider/model.ts';

/** Enough for the provider to see the spec, and for the Cluster to report outdated nodes. */
const STEPS_BEFORE_FLUX = 2;

/** A cluster's state at one resource version. Resource versions are ordered across all kinds. */
interface Step {
  name: string;
  hash: unknown;
  version: number;
}

export interface Shape {
  kind: ControlPlaneKind;
  nodes: number;
}

/** Simulates Flux and the providers of a fleet. Each change of the values rolls out a control plane, or breaks it. */
export class Providers {
  readonly #api: Api;
  readonly #namespace: string;
  readonly #flux: FluxStandIn;
  readonly #planes: ControlPlanes;
  readonly #getShape: (name: string) => Shape;
  readonly #isDeadly: (name: string, hash: unknown) => boolean;
  readonly #hashes = new Map<string, unknown>();
  readonly #dirty = new Set<string>();
  readonly #busy = new Set<string>();
  /** The hash changes in the values of installed clusters. `#ended` records when each change finished or failed. */
  readonly #begun: (Step & { isMended: boolean })[] = [];
  readonly #ended: Step[] = [];
  /** The clusters that have a dead node. */
  readonly broken = new Set<string>();

  constructor(
    api: Api,
    namespace: string,
    getShape: (name: string) => Shape,
    isDeadly: (name: string, hash: unknown) => boolean = () => false,
  ) {
    this.#api = api;
    this.#namespace = namespace;
    this.#flux = createFluxStandIn(api);
    this.#planes = new ControlPlanes(api, namespace);
    this.#getShape = getShape;
    this.#isDeadly = isDeadly;
  }

  async create(name: string): Promise<void> {
    const { kind, nodes } = this.#getShape(name);
    await this.#planes.create(name, kind, nodes);
  }

  /** Processes a new state of a HelmRelease. Must be called for every state, in their order. */
  record(release: KubeObject): void {
    const { name, resourceVersion } = release.metadata;
    const hash = getPolicyHash(release);
    const before = this.#hashes.get(name);
    this.#hashes.set(name, hash);
    if (before !== undefined && before !== hash)
      this.#begun.push({ name, hash, version: Number(resourceVersion), isMended: this.broken.has(name) });
    this.#dirty.add(name);
    if (!this.#busy.has(name)) void this.#work(name);
  }

  async #work(name: string): Promise<void> {
    this.#busy.add(name);
    while (this.#dirty.delete(name)) {
      const release = await this.#api.get(helmReleases(this.#namespace, name));
      const hash = getPolicyHash(release);
      const isInstalled = dig(release, 'status', 'history', 0) !== undefined;
      // The first policy arrives before the installation, which is faster than a change.
      if (hash === undefined && !isInstalled) continue;
      if (isSettled(release)) continue;
      this.#ended.push({ name, hash, version: await this.#roll(name, release) });
    }
    this.#busy.delete(name);
  }

  /**
   * Rolls out a control plane. Flux is Ready while the first node is replaced, also if that node never starts.
   * @returns the resource version at which the nodes are all new, or one is dead
   */
  async #roll(name: string, release: KubeObject): Promise<number> {
    const isBad = (hash: unknown) => this.#isDeadly(name, hash);
    await this.#planes.followValues(name, this.#getShape(name).kind, release);
    const { plane } = await this.#planes.step(name, { steps: STEPS_BEFORE_FLUX, isBad });
    await this.#flux.settle(this.#namespace, name);
    // A fix is blocked by a dead node. Delete the node, as a user would, now that the provider has the new spec.
    for (const node of plane.nodes)
      if (node.state === 'dead' && !isUpToDate(plane, node)) await this.#planes.deleteNode(name, node.name);
    const end = await this.#planes.step(name, { isBad });
    if (end.plane.nodes.some(({ state }) => state === 'dead')) this.broken.add(name);
    else this.broken.delete(name);
    return end.version;
  }

  /** Returns the clusters whose values reference this hash. */
  with(hash: string): string[] {
    return [...this.#hashes].filter(([, each]) => each === hash).map(([name]) => name);
  }

  /** Returns all changes since the first delivery, except repairs of broken clusters, which start immediately. */
  listChanges(): { name: string; hash: unknown; begin: number; end: number }[] {
    return this.#begun
      .filter(({ isMended }) => !isMended)
      .map(({ name, hash, version: begin }) => {
        const ends = this.#ended.filter(
          (end) => end.name === name && end.hash === hash && end.version > begin,
        );
        return { name, hash, begin, end: Math.min(...ends.map(({ version }) => version)) };
      });
  }
}

function getPolicyHash(release: KubeObject): unknown {
  return dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash');
}
