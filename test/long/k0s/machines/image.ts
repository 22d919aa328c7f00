import { cp, link } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Workspace } from '../../node/workspace.ts';

/** Prepares a node for k0s. etcd and kube-apiserver run as their own users, who can reach the workspace only through a mount. */
export const IMAGE = `mkdir -p /opt/k0s /run/systemd/system
mount --bind bin /opt/k0s
ln -sf /opt/k0s/k0s /usr/local/bin
ip link delete cni0
rm -f /etc/machine-id
tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id`;

/** Returns a workspace with the programs of a k0s node. It has no container images, because these nodes run no pods. */
export async function createMachineWorkspace(workspace: Workspace): Promise<Workspace> {
  const dir = join(workspace.dir, 'machines');
  await cp(join(import.meta.dirname, 'bin'), join(dir, 'bin'), { recursive: true });
  for (const path of ['k0s/k0s', 'k0s/etcd', 'k0s/kube-apiserver', 'bin/kube-controller-manager'])
    await link(join(workspace.dir, path), join(dir, 'bin', basename(path)));
  await link(join(workspace.dir, 'bin/kubelet'), join(dir, 'bin/kubelet.real'));
  return { ...workspace, dir };
}
