import assert from 'node:assert/strict';
import { join } from 'node:path';
import { quoteShellWord } from '../../src/text/escape.ts';
import { fetchUpstreamCrds } from '../control-plane/crds.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import {
  buildControlPlane,
  INJECTION_LABELS,
  kubeadmControlPlanes,
  startInjectionServer,
} from '../support/injection-server.ts';
import { installCrdFiles } from '../support/install-crds.ts';
import * as kinds from '../support/kinds.ts';
import { buildCluster } from '../support/kubeadm-fleet.ts';
import { Reader } from '../support/reader.ts';

/** A management cluster with the CRDs for shipping. No controller runs. */
export async function startFleet() {
  const { admin, server, stop } = await startInjectionServer();
  await installCrdFiles(admin, await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-shipping.lock')));
  const reader = await Reader.start(server.kubeconfig);
  return {
    admin,
    server,
    stop: () => reader.stop().then(stop),
    async create(key: string, config?: object, kind?: string) {
      const [namespace = '', name = ''] = key.split('/');
      if (!(await admin.find(kinds.namespaces(namespace))))
        await admin.create(kinds.namespaces(), { metadata: { name: namespace } });
      const files = [{ path: '/etc/motd', content: 'hello' }];
      const plane = buildControlPlane(`${name}-cp`, { files, ...config }, { labels: INJECTION_LABELS });
      if (kind === undefined) await admin.create(kubeadmControlPlanes(namespace), plane);
      await admin.create(kinds.capiClusters(namespace), buildCluster(name));
      if (kind)
        await admin.mergePatch(kinds.capiClusters(namespace, name), { spec: { controlPlaneRef: { kind } } });
    },
    async run(...args: string[]) {
      const { code, out } = await reader.run(`kubectl audit-policy ${args.map(quoteShellWord).join(' ')}`);
      return { code, out, text: out.replaceAll(/\s+/g, ' ') };
    },
    async shell(command: string) {
      const { code, out } = await reader.run(command);
      assert.equal(code, 0, out);
      return out;
    },
  };
}

export type Fleet = Awaited<ReturnType<typeof startFleet>>;
