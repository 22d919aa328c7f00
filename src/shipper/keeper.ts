import { setTimeout as sleep } from 'node:timers/promises';
import { at, getNumber } from '../api/json.ts';
import { DEPLOYMENTS, NAMESPACES, PODS } from '../api/kinds.ts';
import { GUARD, SHIPPER, SHIPPING } from '../api/shipping.ts';
import type { KubeClient } from '../framework/kube/client.ts';
import type { Logger } from '../framework/observability/logger.ts';
import { listApiServers, listNodes, listOwnPods } from './cluster.ts';
import { listLostNodes, NO_SHIPPER, readNotes, writeNote } from './notes.ts';
import * as objects from './objects.ts';

export interface KeeperOptions {
  readonly client: KubeClient;
  readonly node: string;
  /** The Namespace to create once every node has delivered. */
  readonly receipt: string;
  /** Says what keeps this node's shipper from delivering. */
  readonly findProblem: () => string | undefined;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const POLL_MS = 20_000;
/** A user or an edit is often waiting for the first receipt. */
const FIRST_POLLS = { count: 40, ms: 3000 };

/**
 * Does what a shipper owes its cluster: it frees the guards for a repair, keeps one guard for each control-plane node, reports its own state,
 * notes the nodes without a shipper, and creates the receipt. Every shipper does all of that, because any node can fail.
 */
export class Keeper {
  /** The number of nodes that were deleted before the store had their log. */
  unshippedNodes = 0;
  readonly #options: KeeperOptions;
  #hasReceipt = false;
  #layout = '';

  constructor(options: KeeperOptions) {
    this.#options = options;
  }

  async run(): Promise<void> {
    const { logger, signal } = this.#options;
    for (let polls = 0; !signal.aborted; polls++) {
      await this.reconcile().catch((error: unknown) =>
        logger.warn({ err: error }, 'cannot look after the guards'),
      );
      const isEager = !this.#hasReceipt && polls < FIRST_POLLS.count;
      await sleep(isEager ? FIRST_POLLS.ms : POLL_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async reconcile(): Promise<void> {
    const { client } = this.#options;
    const [nodes, pods] = [await listNodes(client), await listOwnPods(client)];
    const guards = objects.selectPods(pods, GUARD);
    await this.#releaseForRepair(nodes, guards);
    await this.#reportState(pods);
    // Each request is an audit event, so the other objects are read only after a change.
    const shippers = objects.groupByShipper(nodes, pods);
    const layout = JSON.stringify([[...nodes, ...guards].map(objects.getName), shippers]);
    if (layout !== this.#layout) await this.#scaleGuards(nodes.length);
    if (layout !== this.#layout || this.unshippedNodes > 0) {
      const notes = await readNotes(client);
      this.unshippedNodes = listLostNodes(notes, nodes).length;
      await this.#noteMissingShippers(notes, shippers);
    }
    this.#layout = layout;
    if (!this.#hasReceipt) await this.#createReceipt(nodes, pods);
  }

  /**
   * Cluster API repairs no Machine while another one drains, so a repair unblocks every drain. The kubelet of a broken node cannot end its
   * guard, and Cluster API would wait for that Pod without a limit.
   */
  async #releaseForRepair(nodes: readonly unknown[], guards: readonly unknown[]): Promise<void> {
    const { client, logger } = this.#options;
    const evicted = guards.filter(objects.isTerminating).map(objects.getName);
    if (evicted.length === 0 || !objects.needsRepair(nodes, await listApiServers(client), Date.now())) return;
    logger.warn({ guards: evicted }, 'releasing the guards, because the control plane needs a repair');
    for (const name of evicted) await client.delete(PODS, { namespace: SHIPPING, name }, { isForced: true });
  }

  /** Nothing on such a node can report that its log is deleted with it. */
  async #noteMissingShippers(
    notes: ReadonlyMap<string, string>,
    { missing, running }: Record<'running' | 'missing', string[]>,
  ): Promise<void> {
    const { client } = this.#options;
    for (const node of running) if (notes.get(node) === NO_SHIPPER) await writeNote(client, node, null);
    const unnoted = missing.filter((node) => !notes.has(node));
    const apiServers = unnoted.length > 0 ? await listApiServers(client) : [];
    for (const node of unnoted)
      if (objects.mayWriteLog(apiServers, node)) await writeNote(client, node, NO_SHIPPER);
  }

  async #reportState(pods: readonly unknown[]): Promise<void> {
    const { client, findProblem, node } = this.#options;
    const own = objects.selectPods(pods, SHIPPER).find((pod) => objects.getNodeName(pod) === node);
    const state = findProblem()?.slice(0, 500) ?? objects.DELIVERING;
    if (own === undefined || at(own, 'metadata', 'annotations', objects.ANNOTATION_STATE) === state) return;
    const metadata = { annotations: { [objects.ANNOTATION_STATE]: state } };
    await client.mergePatch(PODS, { namespace: SHIPPING, name: objects.getName(own) }, { metadata });
  }

  async #scaleGuards(replicas: number): Promise<void> {
    const { client } = this.#options;
    const name = { namespace: SHIPPING, name: GUARD };
    if (getNumber(await client.get(DEPLOYMENTS, name), 'spec', 'replicas') !== replicas)
      await client.mergePatch(DEPLOYMENTS, name, { spec: { replicas } }, { subresource: 'scale' });
  }

  async #createReceipt(nodes: readonly unknown[], pods: readonly unknown[]): Promise<void> {
    const { client, logger, receipt: name } = this.#options;
    const isSafe = (node: unknown) =>
      objects.findNodeProblem(objects.getName(node), pods, name) === undefined;
    if (nodes.length === 0 || !nodes.every(isSafe)) return;
    // Unlike a create, an apply can be permitted for one name.
    await client.apply(NAMESPACES, { name }, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    this.#hasReceipt = true;
    logger.info({ receipt: name }, 'every control-plane node has shipped');
  }
}
