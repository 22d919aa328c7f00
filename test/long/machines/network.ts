import assert from 'node:assert/strict';
import { isIsolated } from '../../cluster-api/network-namespace.ts';
import type { Node } from '../node/node.ts';
import { execute } from '../node/processes.ts';

/** The test's own address on the bridge. Its network namespace has no other link, so no packet can leave. */
export const GATEWAY = '10.200.0.1';

let lastHost = 1;

export function allocateAddress(): string {
  return `10.200.0.${++lastHost}`;
}

export async function createBridge(): Promise<void> {
  assert.ok(isIsolated(), 'the bridge must not be created on the host');
  // Without its own MAC address, a bridge takes that of a port, and changes it when that node stops.
  const commands = `link add machines address 02:00:00:00:00:01 up type bridge
address add ${GATEWAY}/24 dev machines`;
  await execute(['ip', '-batch', '-'], commands);
}

/** Links a node to the bridge. kubeadm advertises the address of the interface that has the default route. */
export async function connectNode(node: Node, address: string): Promise<void> {
  const link = `link add node${node.pid} up master machines type veth peer name eth0 netns ${node.pid}`;
  await execute(['ip', ...link.split(' ')]);
  await node.run(
    `ip address add ${address}/24 dev eth0; ip link set eth0 up; ip route add default via ${GATEWAY}`,
  );
}
