import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  buildControlPlane,
  INJECTION_LABELS,
  kubeadmControlPlanes,
  startInjectionServer,
} from '../test/support/injection-server.ts';
import { capiClusters, namespaces } from '../test/support/kinds.ts';
import { PROGRAM } from './simulate/jq.ts';

const CLUSTERS = 3000;
const NAMESPACES = 10;

/** Times `enrol` for labelled control planes, and counts its requests. */
export async function benchEnrol(): Promise<string> {
  const site = await startInjectionServer();
  const { admin, server } = site;
  const countReads = async () => {
    const lines =
      String((await admin.raw('GET', '/metrics')).body).match(
        /^apiserver_request_total\{.*cluster\.x-k8s\.io.*verb="(?:GET|LIST)".*/gm,
      ) ?? [];
    return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  };
  const seed = async (namespace: string) => {
    await admin.create(namespaces(), { metadata: { name: namespace } });
    for (let index = 0; index < CLUSTERS / NAMESPACES; index += 1) {
      const name = `edge-${index}`;
      const controlPlaneRef = {
        apiGroup: 'controlplane.cluster.x-k8s.io',
        kind: 'KubeadmControlPlane',
        name,
      };
      await admin.create(
        kubeadmControlPlanes(namespace),
        buildControlPlane(name, undefined, { labels: INJECTION_LABELS }),
      );
      await admin.create(capiClusters(namespace), {
        apiVersion: 'cluster.x-k8s.io/v1beta2',
        kind: 'Cluster',
        metadata: { name },
        spec: { controlPlaneRef },
      });
    }
  };
  try {
    await Promise.all(Array.from({ length: NAMESPACES }, (_, index) => seed(`team-${index}`)));
    const args = [
      PROGRAM,
      'enrol',
      join(server.dir, 'audit'),
      '-A',
      '--first',
      'team-0/edge-0',
      '--log=disposable',
      '--kubeconfig',
      server.kubeconfig,
    ];
    const [reads, startMs] = [await countReads(), performance.now()];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    return `${stdout}enrol: ${seconds} s, and ${(await countReads()) - reads} requests for Cluster API objects\n`;
  } finally {
    await site.stop();
  }
}
