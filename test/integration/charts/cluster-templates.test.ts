import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import { objectPath } from '../../../src/framework/kube/resources.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { hasSpinningBatchTimer } from '../../support/batch-timer.ts';
import { parseManifests } from '../../support/chart.ts';
import { buildNodeLayout, createWebhookSecret } from '../../support/cluster-node.ts';
import { ControlPlanes, installControlPlaneCrds } from '../../support/control-planes.ts';
import { startEventReceiver, type EventReceiver } from '../../support/event-receiver.ts';
import { expectAsExplained } from '../../support/expect-explained.ts';
import { METADATA_RULES } from '../../support/fleet.ts';
import { serveChart } from '../../support/flux-charts.ts';
import { eventuallyRolled, startFluxWorld, type FluxWorld } from '../../support/flux-world.ts';
import { dig } from '../../support/json.ts';
import { capiClusters, configMaps } from '../../support/kinds.ts';
import type { KubeObject } from '../../support/kube-object.ts';
import { startNode } from '../../support/node-layout.ts';
import { readRolledOut } from '../../support/rolled-out.ts';
import { runHelm } from '../../support/run-helm.ts';
import type { Scenario } from '../../support/scenario.ts';

const FOLDER = 'charts/cluster-templates';
const POLICY = 'examples/policies/cis-benchmark-style.yaml';

const INFRASTRUCTURE = {
  infrastructureRef: {
    apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta1',
    kind: 'InfraCluster',
    name: 'i',
  },
  machineTemplateRef: {
    apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta1',
    kind: 'InfraMachineTemplate',
    name: 'i',
  },
};
const TRUNCATE = { maxEventSize: 102400, maxBatchSize: 10485760 };
const POLICY_REF = { name: 'c-audit-policy', key: 'policy', hash: '12345678' };
const WEBHOOK = { secretName: 'collector', secretKey: 'kubeconfig' };

/** Charts with different audit settings, so that together they use all of them. */
const CHARTS = [
  {
    chart: 'k0s',
    kind: 'K0sControlPlane',
    kubernetes: 'v1.36.3+k0s.0',
    audit: {
      logPath: '/var/log/k0s/audit/audit.log',
      logMaxAge: 30,
      logMode: 'blocking-strict',
      logCompress: true,
    },
  },
  {
    chart: 'k0smotron',
    kind: 'K0smotronControlPlane',
    kubernetes: 'v1.36.3-k0s.0',
    audit: {
      webhook: {
        ...WEBHOOK,
        mode: 'batch',
        initialBackoff: '1s',
        batch: { maxWait: '1s' },
        truncate: TRUNCATE,
      },
    },
  },
  {
    chart: 'kubeadm',
    kind: 'KubeadmControlPlane',
    kubernetes: 'v1.36.3',
    audit: { logPath: '', webhook: { ...WEBHOOK, mode: 'blocking' } },
  },
  {
    chart: 'rke2',
    kind: 'RKE2ControlPlane',
    kubernetes: 'v1.36.3+rke2r1',
    audit: {
      logPath: '/var/lib/rancher/rke2/server/logs/audit.log',
      logFormat: 'json',
      logMode: 'batch',
      logBatch: {
        bufferSize: 1000,
        maxSize: 5, // The chart supplies maxWait.
        throttleEnable: true,
        throttleQps: 100.5,
        throttleBurst: 100,
      },
      logTruncate: TRUNCATE,
    },
  },
] as const;

let world: FluxWorld;
let s: Scenario;
let receiver: EventReceiver;
beforeAll(async () => {
  world = await startFluxWorld();
  await installControlPlaneCrds(world.api);
  s = await world.scenario('templates', { pollIntervalMs: 300 });
  receiver = await startEventReceiver();
  await createWebhookSecret(s.api, s.namespace, WEBHOOK, receiver.url);
});
afterAll(async () => {
  await s.stop();
  await receiver.close();
  await world.stop();
});

/** Renders a chart without a server. */
function render(audit: object, chart: string, version = 'v1.36.3'): Promise<string> {
  const values = { ...INFRASTRUCTURE, version, audit: { policyRef: POLICY_REF, ...audit } };
  const flags = Object.entries(values).flatMap(([key, value]) => [
    '--set-json',
    `${key}=${JSON.stringify(value)}`,
  ]);
  return runHelm(['template', 'c', join(REPO_ROOT, FOLDER, chart), ...flags]);
}

describe.each(CHARTS)('$chart', ({ chart, kind, kubernetes, audit }) => {
  const [version] = getControlPlaneVersions(kind);
  const controlPlane = (): Promise<KubeObject> =>
    s.api.get(objectPath(version, { namespace: s.namespace, name: chart }));

  test('the chart renders a control plane without a policy', async () => {
    const [, { spec } = {}] = parseManifests(await render({ policyRef: undefined }, chart));
    expect(spec).toMatchObject({ replicas: 3 });
    expect(JSON.stringify(spec)).not.toContain('audit');
  });

  test('a policy edit causes one Helm upgrade, and the operator detects that the control plane is using the policy', async () => {
    const planes = new ControlPlanes(s.api, s.namespace);
    const charts = await serveChart(`${FOLDER}/${chart}`);
    await charts.publish(s.api, s.namespace, chart);
    if (kind === 'K0smotronControlPlane') await planes.createHosted(chart);
    const values = { ...INFRASTRUCTURE, version: kubernetes, audit };
    await s.fleet.createPolicy(chart, METADATA_RULES);
    await s.fleet.createRelease(chart, values, { chartRef: { kind: 'HelmChart', name: chart } });
    await s.fleet.createDeployment(chart, { auditPolicy: chart });

    /**
     * Waits until Helm has rendered the control plane with a new hash, simulates its provider, and returns the hash and the Helm versions.
     */
    const expectRollout = async (before?: unknown) => {
      const hash = await eventuallyRolled(async () => {
        const found = await s.hash(chart);
        expect(found).not.toBe(before);
        expect(JSON.stringify(await controlPlane())).toContain(`/policy-${String(found)}.yaml`);
        return found;
      });
      await planes.setRolledOut(chart, kind, true);
      await s.waitFor(chart, 'True', 'Succeeded', 'The control plane reads it');
      return { hash, versions: (await readRolledOut(s.api, s.namespace, chart)).versions };
    };
    const first = await expectRollout();
    const [example] = parseManifests(await readFile(join(REPO_ROOT, POLICY), 'utf8'));
    await s.fleet.editPolicy(chart, dig(example, 'spec', 'policy', 'rules'));
    const second = await expectRollout(first.hash);
    expect(second.versions).toHaveLength(first.versions.length + 1);
    await charts.close();
  });

  test('strict validation finds no unknown field in the rendered objects', async () => {
    const made = parseManifests(
      await runHelm(['get', 'manifest', chart, '--namespace', s.namespace], world.kubeconfig),
    );
    const files = chart === 'k0smotron' ? [configMaps(s.namespace, `${chart}-audit-files`)] : [];
    expect(made.map((manifest) => manifest.kind)).toEqual([...files.map(() => 'ConfigMap'), 'Cluster', kind]);
    const paths = [
      ...files,
      capiClusters(s.namespace, chart),
      objectPath(version, { namespace: s.namespace, name: chart }),
    ];
    for (const [index, manifest] of made.entries())
      await s.api.apply(paths[index] ?? '', manifest, {
        fieldManager: 'strict',
        force: true,
        fieldValidation: 'Strict',
      });
  });

  test('kube-apiserver starts with the rendered configuration, and records the events that the explain command predicts', async () => {
    const layout = await buildNodeLayout(s.api, await controlPlane());
    expect(hasSpinningBatchTimer(layout.flags)).toBe(false);
    const node = await startNode(layout);
    try {
      const policy = (await s.configMap(chart))?.data?.policy ?? '';
      await expectAsExplained(node, policy, 'webhook' in audit ? () => receiver.events() : undefined);
    } finally {
      await node.stop();
    }
  });
});

describe('invalid or conflicting values are rejected with an explanation', () => {
  test.each<[string, string, object, string]>([
    ['a size with a unit', 'k0s', { logPath: '/var/log/audit/a.log', logMaxSize: '50M' }, 'logMaxSize'],
    ['log rotation for standard output', 'k0s', { logMaxAge: 7 }, 'only a file in logPath is rotated'],
    ['batch settings outside batch mode', 'k0s', { logBatch: { maxSize: 5 } }, 'logMode is not batch'],
    [
      'batch settings for a blocking webhook',
      'k0s',
      { webhook: { ...WEBHOOK, mode: 'blocking', batch: { maxSize: 5 } } },
      'mode is not batch',
    ],
    ['a policy without a backend', 'k0s', { logPath: '' }, "missing property 'webhook'"],
    ['a path with shell metacharacters', 'k0s', { logPath: '/var/log/$(reboot)/a.log' }, 'logPath'],
    ['an unknown setting', 'k0s', { logMaxsize: 50 }, 'logMaxsize'],
    [
      'an event larger than a batch',
      'k0s',
      { logTruncate: { maxEventSize: 20000000 } },
      'Raise maxBatchSize',
    ],
    ['a log file in a pod', 'k0smotron', { logPath: '/var/log/audit/a.log' }, 'keep no files'],
    // Without a server, the chart finds no ConfigMap, and so no policy with this hash.
    ['a policy that does not exist', 'kubeadm', {}, 'has no policy with the hash 12345678'],
  ])('the chart rejects %s', async (_, chart, audit, message) => {
    await expect(render(audit, chart)).rejects.toThrow(message);
  });
});

test.each(['k0s', 'rke2'])(
  'when rendered without an API server, the %s chart references the ConfigMap',
  async (chart) => {
    expect(await render({}, chart)).toContain(`name: ${POLICY_REF.name}`);
  },
);

describe("Jinja syntax cannot end up in a node's user data", () => {
  test.each<[string, object]>([
    ['logPath', { logPath: '/var/log/{{6}}/a.log' }],
    ['logFormat', { logFormat: '{{6}}' }],
    ['logMode', { logMode: '{%' }],
    ['maxWait', { logMode: 'batch', logBatch: { maxWait: '1s{#' } }],
    ['initialBackoff', { webhook: { ...WEBHOOK, initialBackoff: '1s\n{{6}}' } }],
    ['secretName', { webhook: { ...WEBHOOK, secretName: 'a{{6}}' } }],
    ['secretKey', { webhook: { ...WEBHOOK, secretKey: 'a{{6}}' } }],
    ['hash', { policyRef: { ...POLICY_REF, hash: '12345678{#' } }],
  ])('the chart rejects Jinja syntax in %s', async (name, audit) => {
    await expect(render(audit, 'rke2')).rejects.toThrow(`/${name}': `);
  });

  test('the chart rejects Jinja syntax in the version value', async () => {
    await expect(render({}, 'rke2', 'v1.36.3+rke2r1{{6}}')).rejects.toThrow("/version': ");
  });
});
