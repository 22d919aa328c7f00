import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Api } from '../../../support/api.ts';
import { releaseManifest } from '../../../support/fleet.ts';
import { type ChartServer, serveChart } from '../../../support/flux-charts.ts';
import { dig } from '../../../support/json.ts';
import { helmReleases } from '../../../support/kinds.ts';
import { MACHINE_TEMPLATE } from '../fleet.ts';
import { until } from '../until.ts';
import { readCommands, readEdit, type Team } from './guide.ts';
import { buildObject, CLUSTERS, countNodes, OLD_POLICY, type Templates, VERSION } from './starting-point.ts';

const FILE = 'chart/templates/cluster.yaml';

/** The template up to the lines that the guide shows. */
const HEAD = `apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: {{ .Release.Name }}
spec:
  controlPlaneRef: { apiGroup: controlplane.cluster.x-k8s.io, kind: KubeadmControlPlane, name: {{ .Release.Name }} }
  infrastructureRef: { apiGroup: infrastructure.cluster.x-k8s.io, kind: DevCluster, name: {{ .Release.Name }} }
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  version: {{ .Values.version }}
  machineTemplate:
    spec:
      infrastructureRef: { apiGroup: infrastructure.cluster.x-k8s.io, kind: DevMachineTemplate, name: ${MACHINE_TEMPLATE.name} }
`;

/** @param servers receives the chart servers, which the caller must close */
export function createChart(team: Team, api: Api, servers: ChartServer[]): Templates {
  const { files, namespace } = team;
  const [before, after] = readEdit('3a');
  const buildValues = (name: string) => ({ version: VERSION, replicas: countNodes(name) });
  const publish = async (version: string): Promise<void> => {
    files.write('chart/Chart.yaml', `apiVersion: v2\nname: own\nversion: ${version}\n`);
    const server = await serveChart(join(files.dir, 'chart'));
    servers.push(server);
    const chartRef = { kind: 'HelmChart', name: `own-${version}` };
    await server.publish(api, namespace, chartRef.name);
    await team.apply(...CLUSTERS.map((name) => releaseManifest(name, buildValues(name), { chartRef })));
    await until(async () => {
      for (const { status } of await api.list(helmReleases(namespace))) {
        const latest = ['chartVersion', 'status'].map((key) => dig(status, 'history', 0, key));
        assert.deepEqual(latest, [version, 'deployed'], JSON.stringify(status));
      }
    });
  };
  return {
    async createClusters() {
      files.write(FILE, HEAD + before);
      files.write('chart/files/rules.yaml', OLD_POLICY);
      files.write('values.yaml', JSON.stringify(buildValues(CLUSTERS[0])));
      await team.apply(
        ...CLUSTERS.map((name) => buildObject('DevCluster', name, { backend: { inMemory: {} } })),
      );
      await publish('1.0.0');
    },
    async prepare() {
      await team.follow(readCommands('3a'));
      files.write(FILE, HEAD + after);
      files.write('chart/Chart.yaml', 'apiVersion: v2\nname: own\nversion: 1.1.0\n');
      await team.follow([...readCommands('3a', 1), ...readCommands('3a', 2)]);
      await publish('1.1.0');
    },
    async revert() {
      files.write(FILE, HEAD + before);
      await publish('1.2.0');
    },
  };
}
