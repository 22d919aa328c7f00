import type { Node } from '../../../../support/provider/model.ts';

/**
 * The etcd members of a KubeadmControlPlane, as ADR 14 and docs/runbooks/etcd-member.md record them. A node joins before its API server
 * starts, and its member keeps running when that API server fails. The provider removes the member before it deletes a Machine that has a
 * Node. It deletes any other Machine first, and can remove that member only if the remaining members have a quorum.
 */
export class EtcdMembers {
  /** Whether the node of each member has started, and so has a Node. */
  readonly #members = new Map<string, boolean>();
  readonly #removed = new Set<string>();

  get names(): string[] {
    return [...this.#members.keys()];
  }

  /** Runs `etcdctl member remove`. The node does not join again. */
  remove(name: string): void {
    if (this.#members.delete(name)) this.#removed.add(name);
  }

  /**
   * Follows a change of the Machines.
   * @returns whether the change has cost etcd its quorum
   */
  update(nodes: readonly Node[]): boolean {
    for (const { name, state } of nodes)
      if (state !== 'provisioning' && !this.#removed.has(name))
        this.#members.set(name, this.#members.get(name) === true || state === 'ready');
    const deleted = this.names.filter((name) => !nodes.some((node) => node.name === name));
    const stopped = deleted.filter((name) => this.#members.get(name) === false).length;
    for (const name of deleted) this.#members.delete(name);
    // A cluster whose first node never started has no data to lose.
    return this.#members.size > 0 && stopped >= this.#members.size;
  }
}
