import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseAllDocuments, stringify } from 'yaml';
import { objectPath } from '../../../src/framework/kube/resources.ts';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { ADMIN_USER } from '../../control-plane/credentials.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { buildNodeLayout } from '../../support/cluster-node.ts';
import {
  ControlPlanes,
  type ControlPlaneKind,
  installControlPlaneCrds,
} from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, fleet, NONE_FOR_BOB } from '../../support/fleet.ts';
import { type ChartServer, serveChart } from '../../support/flux-charts.ts';
import { startHelmController } from '../../support/flux-controller.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { followQuickStart, type NotRun } from '../../support/follow-quick-start.ts';
import { type CrdSet, installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { installKcmRollouts } from '../../support/install-rollouts-through-kcm.ts';
import { asRecord, asString, dig } from '../../support/json.ts';
import { startKcm } from '../../support/kcm-stand-in.ts';
import * as kinds from '../../support/kinds.ts';
import { type Node, startNode } from '../../support/node-layout.ts';
import { startOperator } from '../../support/operator.ts';
import { Reader } from '../../support/reader.ts';
import { WITHOUT_BOB } from '../../support/rollout-steps.ts';
import { readShellBlock } from '../../support/shown-commands.ts';

/**
 * Follows the quick starts for k0rdent and Cluster API. The management cluster's API server and the operator are real,
 * and so is the new cluster's API server, which starts with the delivered policy. The providers are simulated.
 */

const CLUSTER = ['fleet', 'edge-1'] as const;

let management: ControlPlane;
let api: Api;
let node: Node;
const cleanups: (() => unknown)[] = [];

async function stopAll(): Promise<void> {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
}

/** Starts a management cluster with the operator. */
async function startManagement(set: CrdSet, moreCrds: string[]): Promise<void> {
  management = await startControlPlane();
  api = await apiFromKubeconfig(management.kubeconfig);
  cleanups.push(
    () => management.stop(),
    () => api.close(),
  );
  await Promise.all([
    installCrds(api, set),
    installControlPlaneCrds(api),
    installRbac(api),
    installCrdFiles(api, [join(REPO_ROOT, 'test/crds/quick-start.yaml'), ...moreCrds]),
  ]);
  const kubeconfig = await writeOperatorKubeconfig(api, join(management.dir, 'operator'));
  const operator = startOperator({
    namespace: 'fleet',
    kubeconfig,
    countIntervalMs: 200,
    settings: { pollIntervalMs: 200 },
  });
  cleanups.push(() => operator.stop());
}

const planePath = (kind: ControlPlaneKind, name: string) =>
  objectPath(getControlPlaneVersions(kind)[0], { namespace: 'fleet', name });

/** Starts kube-apiserver with the files and flags of the control plane, and publishes its kubeconfig like Cluster API. */
async function bootCluster(kind: ControlPlaneKind): Promise<void> {
  node = await startNode(await buildNodeLayout(api, await api.get(planePath(kind, 'edge-1'))));
  cleanups.push(() => node.stop());
  await api.create(kinds.secrets('fleet'), {
    metadata: { name: 'edge-1-kubeconfig' },
    stringData: { value: await readFile(node.controlPlane.kubeconfig, 'utf8') },
  });
}

const expectRollout = (path: string, reason: string) =>
  eventually(async () =>
    expect(dig(await api.get(path), 'status', 'conditions')).toContainEqual(
      expect.objectContaining({ type: 'RolledOut', reason }),
    ),
  );

/** Returns the file that a page tells the reader to save. */
async function readManifests(page: string): Promise<string> {
  const [, manifests] = /```yaml\n(# edge-1\.yaml\n.*?)```/s.exec(await readFile(page, 'utf8')) ?? [];
  return asString(manifests, `${page}: edge-1.yaml`);
}

const simulateLogs = (command: string): NotRun => ({
  command,
  reason: 'no kubelet serves the standard output of kube-apiserver',
  async standIn() {
    // kube-apiserver may respond before it writes the event.
    await eventually(async () => expect(JSON.stringify(await node.loggedEvents())).toContain('"audit-test-'));
    const prefix = command.includes('--prefix') ? '[pod/kmc-edge-1-0/controller] ' : '';
    return `sed 's|^|${prefix}|' '${node.controlPlane.logs.apiserver}' > audit.log`;
  },
});

/** Follows a guide. Each reaction simulates other controllers, and runs after the command that contains its key. */
async function follow(
  page: string,
  notRun: NotRun[],
  reactions: Record<string, () => Promise<unknown>>,
): Promise<string> {
  return await followQuickStart({
    page,
    kubeconfig: management.kubeconfig,
    prepare: `ln -s '${REPO_ROOT}/examples'; cat > edge-1.yaml <<'EOF'\n${await readManifests(page)}EOF`,
    notRun,
    async afterCommand(command) {
      for (const [part, react] of Object.entries(reactions)) if (command.includes(part)) await react();
    },
  });
}

describe('k0rdent', () => {
  const KIND = 'K0smotronControlPlane';
  beforeAll(() =>
    startManagement('kcm', [join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml')]),
  );
  afterAll(stopAll);

  test("after the k0rdent quick start, the user's request appears in the audit log", async () => {
    await installKcmRollouts(api);
    const kcm = startKcm(api, { namespace: 'fleet' });
    cleanups.push(() => kcm.stop());
    const planes = new ControlPlanes(api, 'fleet');
    async function acceptTemplateAndCredential(): Promise<void> {
      const path = '/apis/k0rdent.mirantis.com/v1beta1/namespaces/fleet';
      await api.patchStatus(`${path}/clustertemplates/docker`, { valid: true });
      await api.patchStatus(`${path}/credentials/docker`, { ready: true });
    }
    async function installTemplate(): Promise<void> {
      const release = await eventually(() => api.get(kinds.helmReleases(...CLUSTER)));
      await planes.create('edge-1', KIND, 1);
      await planes.followValues('edge-1', KIND, release);
      await createFluxStandIn(api).settle(...CLUSTER);
      await expectRollout(kinds.auditReports(...CLUSTER), 'RollingOut');
      await bootCluster(KIND);
      await planes.setRolledOut('edge-1', KIND, true);
      await expectRollout(kinds.auditReports(...CLUSTER), 'Succeeded');
    }

    const row = await follow(
      'docs/quick-start/k0rdent.md',
      [
        simulateLogs(
          'kubectl logs -n fleet -l app=k0smotron,cluster=edge-1,app.kubernetes.io/component=control-plane -c controller --tail=-1 --prefix',
        ),
      ],
      {
        'k0rdent-docker.yaml': acceptTemplateAndCredential,
        '--for=create': installTemplate,
      },
    );
    expect(row).toContain(ADMIN_USER);
  });

  test('its last step changes the policy, and deletes the old policy after the rollout', async () => {
    const planes = new ControlPlanes(api, 'fleet');
    const reader = await Reader.start(management.kubeconfig);
    cleanups.push(() => reader.stop());
    await fleet(api, 'fleet').createPolicy('baseline-v2', NONE_FOR_BOB);
    const script = reader.run(readShellBlock('docs/quick-start/k0rdent.md', 'Change the policy'));
    const readRelease = () => api.get(kinds.helmReleases(...CLUSTER));
    await eventually(async () =>
      expect(await readRelease()).toHaveProperty('spec.values.audit.policyRef.hash', WITHOUT_BOB),
    );
    await planes.followValues('edge-1', KIND, await readRelease());
    await createFluxStandIn(api).settle(...CLUSTER);
    expect(await api.find(kinds.auditPolicies('fleet', 'baseline'))).toBeDefined();
    await planes.setRolledOut('edge-1', KIND, true);
    expect(await script).toMatchObject({ code: 0 });
    expect(await api.find(kinds.auditPolicies('fleet', 'baseline'))).toBeUndefined();
  });
});

describe('Cluster API, with the real helm-controller', () => {
  const PAGE = 'docs/quick-start/cluster-api.md';
  const CHART = 'charts/cluster-templates/kubeadm';
  const KIND = 'KubeadmControlPlane';
  let charts: ChartServer;

  beforeAll(async () => {
    await startManagement('standalone', await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-flux.lock')));
    const controller = await startHelmController(management);
    charts = await serveChart(CHART);
    cleanups.push(
      () => controller.stop(),
      () => charts.close(),
    );
  });
  afterAll(stopAll);

  /** Simulates source-controller, and waits until Flux has installed the release. */
  async function serveRelease(name: string): Promise<void> {
    await eventually(() => charts.fill(api, 'fleet', `fleet-${name}`));
    await eventually(async () =>
      expect(dig(await api.get(kinds.helmReleases('fleet', name)), 'status', 'conditions')).toContainEqual(
        expect.objectContaining({ type: 'Ready', status: 'True' }),
      ),
    );
  }

  const expectPolicyInSpec = (name: string) =>
    eventually(async () => {
      expect(JSON.stringify((await api.get(planePath(KIND, name))).spec)).toContain('audit-policy-file');
    });

  test("after the Cluster API quick start, the user's request appears in the audit log", async () => {
    const planes = new ControlPlanes(api, 'fleet');
    async function startFirstNode(): Promise<void> {
      await expectPolicyInSpec('edge-1');
      await bootCluster(KIND);
      await expectRollout(kinds.auditPolicies('fleet', 'baseline'), 'RollingOut');
      await planes.setRolledOut('edge-1', KIND, true);
      await expectRollout(kinds.auditPolicies('fleet', 'baseline'), 'Succeeded');
    }

    const kubectl = 'kubectl --kubeconfig edge-1.kubeconfig';
    const calico = { command: `${kubectl} apply -f https:`, reason: 'Calico needs the internet and a node' };
    const row = await follow(PAGE, [calico, simulateLogs(`${kubectl} logs `)], {
      '-f edge-1.yaml': () => serveRelease('edge-1'),
      'helmrelease/edge-1': startFirstNode,
    });
    expect(row).toContain(ADMIN_USER);
  });

  test('Flux takes over an existing Cluster without changing it, delivers the policy, and keeps the Cluster when the HelmRelease is deleted', async () => {
    const [, shown] = parseAllDocuments(await readManifests(PAGE));
    const release = asRecord(shown?.toJS(), 'the HelmRelease');
    const spec = asRecord(release.spec, 'spec');
    const before = {
      ...asRecord(spec.values, 'values'),
      controlPlane: { spec: { kubeadmConfigSpec: { files: [{ path: '/etc/motd', content: 'hello' }] } } },
    };
    const metadata = { annotations: { 'helm.sh/resource-policy': 'keep' } };
    const values = {
      ...before,
      cluster: { ...asRecord(dig(before, 'cluster'), 'cluster'), metadata },
      controlPlane: { ...before.controlPlane, metadata },
    };
    const file = join(management.dir, 'values.yaml');
    const reader = await Reader.start(management.kubeconfig, {
      'staging chart -f values.yaml': `old ${CHART} -f ${file}`,
    });
    cleanups.push(() => reader.stop());
    const paths = [kinds.capiClusters('fleet', 'old'), planePath(KIND, 'old')];
    const read = (...field: string[]) =>
      Promise.all(paths.map(async (path) => dig(await api.get(path), ...field)));

    await writeFile(file, stringify(before));
    const apply = 'helm template staging chart -f values.yaml | kubectl apply -n fleet -f -';
    expect(await reader.run(apply)).toMatchObject({ code: 0 });
    const uids = await read('metadata', 'uid');

    await writeFile(file, stringify(values));
    const [, diff = ''] =
      /\$ (helm template .*)/.exec(await readFile('docs/reference/adoption.md', 'utf8')) ?? [];
    // The chart differs from the cluster until the guide's first step has added the annotation.
    expect((await reader.run(diff)).out).toContain('+    helm.sh/resource-policy: keep');
    expect(await reader.run(apply)).toMatchObject({ code: 0 });
    expect(await reader.run(diff)).toEqual({ code: 0, out: '' });

    await api.create(kinds.helmReleases('fleet'), {
      ...release,
      metadata: { name: 'old' },
      spec: { ...spec, dependsOn: undefined, values },
    });
    await serveRelease('old');
    expect(await read('metadata', 'labels', 'helm.toolkit.fluxcd.io/name')).toEqual(['old', 'old']);
    expect(await read('metadata', 'generation')).toEqual([1, 1]);

    await new ControlPlanes(api, 'fleet').setRolledOut('old', KIND, true);
    await api.create(
      kinds.clusterDeployments('fleet'),
      deploymentManifest('old', { auditPolicy: 'baseline' }),
    );
    const dependsOn = [{ ...asRecord(dig(spec, 'dependsOn', 0), 'the entry'), name: 'old' }];
    await api.mergePatch(kinds.helmReleases('fleet', 'old'), { spec: { dependsOn } });
    await expectPolicyInSpec('old');
    // Helm waits for the provider.
    await new ControlPlanes(api, 'fleet').setRolledOut('old', KIND, true);

    await api.delete(kinds.helmReleases('fleet', 'old'));
    await eventually(async () => expect(await api.find(kinds.helmReleases('fleet', 'old'))).toBeUndefined());
    expect(await read('metadata', 'uid')).toEqual(uids);
  });
});
