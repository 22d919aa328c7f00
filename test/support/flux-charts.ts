import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { REPO_ROOT } from '../control-plane/paths.ts';
import type { Api } from './api.ts';
import { startServer } from './http-server.ts';
import { helmCharts } from './kinds.ts';
import { runHelm } from './run-helm.ts';

/** Simulates source-controller: serves one packaged chart on loopback. */
export interface ChartServer {
  /** Creates a HelmChart that has this chart as its artifact. */
  publish(api: Api, namespace: string, name: string): Promise<void>;
  /** Adds this chart as the artifact of a HelmChart that helm-controller has created. */
  fill(api: Api, namespace: string, name: string): Promise<void>;
  close(): Promise<void>;
}

/** Packages the chart in a folder and serves it. A relative path starts at the repository's root. */
export async function serveChart(folder: string): Promise<ChartServer> {
  const packages = await mkdtemp(join(tmpdir(), 'audit-policy-charts-'));
  const printed = await runHelm(['package', resolve(REPO_ROOT, folder), '--destination', packages]);
  const file = basename(printed.trim());
  const content = await readFile(join(packages, file));
  await rm(packages, { recursive: true });
  const server = await startServer(({ url }, response) => {
    if (url !== `/${file}`) response.writeHead(404).end();
    else response.writeHead(200, { 'content-type': 'application/gzip' }).end(content);
  });
  const artifact = {
    path: file,
    url: new URL(file, server.url).href,
    revision: '1.0.0',
    digest: `sha256:${createHash('sha256').update(content).digest('hex')}`,
    size: content.length,
    lastUpdateTime: '2026-01-01T00:00:00Z',
  };
  const fill: ChartServer['fill'] = async (api, namespace, name) => {
    const { metadata } = await api.get(helmCharts(namespace, name));
    await api.patchStatus(helmCharts(namespace, name), {
      artifact,
      url: artifact.url,
      observedGeneration: metadata.generation,
    });
  };
  return {
    fill,
    async publish(api, namespace, name) {
      await api.create(helmCharts(namespace), {
        apiVersion: 'source.toolkit.fluxcd.io/v1',
        kind: 'HelmChart',
        metadata: { name },
        spec: {
          chart: basename(folder),
          interval: '10m',
          sourceRef: { kind: 'HelmRepository', name: 'templates' },
        },
      });
      await fill(api, namespace, name);
    },
    close: () => server.close(),
  };
}
