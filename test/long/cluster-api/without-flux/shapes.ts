import assert from 'node:assert/strict';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { readControlPlane } from '../../../../src/operator/plan/objects/control-plane.ts';
import { ensureClusterApiTools } from '../../../cluster-api/build.ts';
import { resourcePath } from '../../../cluster-api/kinds.ts';
import { writeCertificate } from '../../../cluster-api/manager.ts';
import { type Daemon, startDaemon } from '../../../control-plane/daemon.ts';
import { findFreePorts } from '../../../control-plane/ports.ts';
import { dig } from '../../../support/json.ts';
import { until } from '../until.ts';
import type { Platform } from './platform.ts';

const NAMESPACE = 'shapes';
const CONFIG = '/spec/template/spec/kubeadmConfigSpec';

interface Shape {
  version?: string;
  config: object;
  patches?: { name: string; enabledIf?: string; external?: object; operation?: object }[];
  /** What the class's own settings must leave in the control plane. */
  keeps: string[];
  verdict?: RegExp;
}

const withFlags = (extraArgs: object) => ({ clusterConfiguration: { apiServer: { extraArgs } } });
const PERMANENT = /fits\. However, .*certificateValidityPeriodDays: 365/;
/** The patch replaces the whole configuration, but only in the Cluster "parent-on". */
const PARENT = {
  config: {
    ...withFlags([{ name: 'profiling', value: 'false' }]),
    files: [{ path: '/etc/motd', content: 'a' }],
  },
  patches: [
    {
      name: 'replace',
      enabledIf: '{{ eq .builtin.cluster.name "parent-on" }}',
      operation: {
        path: CONFIG,
        valueFrom: { template: 'preKubeadmCommands:\n- |\n  {{ if true }}echo replaced{{ end }}\n' },
      },
    },
  ],
  verdict: PERMANENT,
};

const SHAPES: Record<string, Shape> = {
  v1beta1: { version: 'v1beta1', config: withFlags({ 'event-ttl': '2h' }), keeps: ['event-ttl'] },
  'v1beta1-bare': {
    version: 'v1beta1',
    config: { clusterConfiguration: { certificateValidityPeriodDays: 365 } },
    patches: [
      {
        name: 'names',
        enabledIf: '{{ true }}',
        operation: { path: `${CONFIG}/clusterConfiguration/apiServer/certSANs`, value: ['api.example.com'] },
      },
    ],
    keeps: ['api.example.com', '365'],
  },
  'parent-on': { ...PARENT, keeps: ['echo replaced'] },
  'parent-off': { ...PARENT, keeps: ['profiling', '/etc/motd'] },
  backend: {
    config: withFlags([
      { name: 'audit-log-path', value: '/var/log/own.log' },
      { name: 'audit-webhook-config-file', value: '/etc/own.yaml' },
    ]),
    keeps: ['/var/log/own.log', '/etc/own.yaml'],
  },
  extension: {
    config: { preKubeadmCommands: ['echo own'] },
    patches: [
      { name: 'format', operation: { path: `${CONFIG}/format`, value: 'cloud-config' } },
      { name: 'extension', external: { generatePatchesExtension: 'generate-patches.test' } },
    ],
    keeps: ['echo own', '{"name":"v","value":"2"}'],
    verdict: /it is unknown whether/,
  },
};

/** Follows the generated patch of each kind of class as far as the KubeadmControlPlane. No Machine is created. */
export async function testShapes(p: Platform): Promise<void> {
  p.copyExample();
  await p.managers['control-plane'].idle();
  await p.managers.core.start('--feature-gates=RuntimeSDK=true');
  await p.installOperator();
  await p.run(
    `kubectl create namespace ${NAMESPACE}; kubectl apply -n ${NAMESPACE} -f class.yaml -f policy.yaml`,
  );
  const extension = await startExtension(p);
  try {
    for (const [name, shape] of Object.entries(SHAPES)) await createCluster(p, name, shape);
    const report = await p.show('kubectl audit-policy check');
    for (const [name, { keeps, verdict = /its audit patch fits$/ }] of Object.entries(SHAPES)) {
      const cluster = await p.waitForReason(
        resourcePath('Cluster', NAMESPACE, name),
        'TopologyReconciled',
        'ReconcileSucceeded',
      );
      const controlPlane = await p.api.get(
        resourcePath(
          'KubeadmControlPlane',
          NAMESPACE,
          String(dig(cluster, 'spec', 'controlPlaneRef', 'name')),
        ),
      );
      const { hasBackend, hasOtherContent, hasPolicyFile } = readControlPlane(controlPlane);
      const spec = JSON.stringify(controlPlane.spec);
      assert.ok(
        hasBackend && hasPolicyFile && !hasOtherContent && keeps.every((text) => spec.includes(text)),
        spec,
      );
      assert.match(
        report
          .replaceAll(/\n +/g, ' ')
          .split('\n')
          .find((line) => line.includes(`/${name}:`)) ?? '',
        verdict,
      );
    }
  } finally {
    await extension.stop();
  }
}

async function createCluster(
  p: Platform,
  name: string,
  { config, patches, version = 'v1beta2' }: Shape,
): Promise<void> {
  const type = {
    apiVersion: `controlplane.cluster.x-k8s.io/${version}`,
    kind: 'KubeadmControlPlaneTemplate',
  };
  const example = parseAllDocuments(p.files.read('class.yaml')).at(-1)?.toJS() as {
    spec: { controlPlane: object };
  };
  const selector = { ...type, matchResources: { controlPlane: true } };
  const spec = {
    ...example.spec,
    controlPlane: { ...example.spec.controlPlane, templateRef: { ...type, name } },
    patches: patches?.map(({ operation, ...patch }) => ({
      ...patch,
      definitions: operation && [{ selector, jsonPatches: [{ op: 'add', ...operation }] }],
    })),
  };
  const items = [
    { ...type, metadata: { name }, spec: { template: { spec: { kubeadmConfigSpec: config } } } },
    { ...example, metadata: { name }, spec },
  ];
  p.files.write(`${name}/class.json`, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  p.files.write(`${name}/cluster.yaml`, p.files.read('edge-1.yaml').replaceAll(/standard|edge-1/g, name));
  await p.show(`kubectl apply -n ${NAMESPACE} -f ${name}/class.json
kubectl audit-policy class-patch -f ${name}/class.json --patch | kubectl patch clusterclass -n ${NAMESPACE} ${name} --type=json --patch-file=/dev/stdin
kubectl apply -n ${NAMESPACE} -f ${name}/cluster.yaml`);
}

async function startExtension({ api, controlPlane: { dir, kubeconfig } }: Platform): Promise<Daemon> {
  const [port = 0] = await findFreePorts(1);
  const certDir = join(dir, 'extension');
  const caBundle = await writeCertificate(certDir);
  const args = [
    `--webhook-port=${port}`,
    `--webhook-cert-dir=${certDir}`,
    '--health-addr=0',
    '--diagnostics-address=0',
  ];
  const daemon = await startDaemon('extension', (await ensureClusterApiTools()).extension, args, dir, {
    KUBECONFIG: kubeconfig,
  });
  const apiVersion = 'runtime.cluster.x-k8s.io/v1beta2';
  const path = `/apis/${apiVersion}/extensionconfigs`;
  const spec = {
    clientConfig: { url: `https://127.0.0.1:${port}`, caBundle },
    settings: { extensionConfigName: 'test' },
  };
  await api.create(path, { apiVersion, kind: 'ExtensionConfig', metadata: { name: 'test' }, spec });
  await until(async () => assert.ok((await api.get(`${path}/test`)).status?.handlers));
  return daemon;
}
