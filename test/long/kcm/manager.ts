import assert from 'node:assert/strict';
import { cpSync, globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeCertificate } from '../../cluster-api/manager.ts';
import { type Daemon, logPath, startDaemon } from '../../control-plane/daemon.ts';
import type { ControlPlane } from '../../control-plane/start.ts';
import { waitUntilReady } from '../../control-plane/ready.ts';
import type { Api } from '../../support/api.ts';
import { parseManifests } from '../../support/chart.ts';
import { eventually } from '../../support/eventually.ts';
import { serveChart } from '../../support/flux-charts.ts';
import { GO_SETTINGS } from '../../support/go-settings.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { asArray, asRecord, dig } from '../../support/json.ts';
import { leases, managements, namespaces, secrets } from '../../support/kinds.ts';
import { runHelm } from '../../support/run-helm.ts';
import { findReleaseFile } from './release.ts';

export const API_VERSION = 'k0rdent.mirantis.com/v1beta1';
export const SYSTEM = 'kcm-system';
const PROBES = '127.0.0.1:8081';

/** KCM's manager with its webhooks, run with admin permissions. */
export class Kcm {
  readonly #api: Api;
  readonly #controlPlane: ControlPlane;
  readonly #cleanup: AsyncDisposableStack;
  #daemon: Daemon | undefined;

  constructor(api: Api, controlPlane: ControlPlane, cleanup: AsyncDisposableStack) {
    this.#api = api;
    this.#controlPlane = controlPlane;
    this.#cleanup = cleanup;
    cleanup.defer(() => this.kill());
  }

  /** Installs and starts KCM. The namespace `fleet` gets a ClusterTemplate and a Credential, both named `docker`. */
  async install(): Promise<void> {
    const api = this.#api;
    const crds = findReleaseFile('templates', 'provider/{kcm,kcm-regional}/templates/crds/*.yaml');
    await installCrdFiles(api, globSync(crds));
    for (const name of [SYSTEM, 'fleet']) await api.create(namespaces(), { metadata: { name } });
    const caBundle = await writeCertificate(join(this.#controlPlane.dir, 'kcm'));
    await this.start();
    await this.#installComponents();
    await this.#installWebhooks(caBundle);
    await this.#installTemplate();
  }

  async start(): Promise<void> {
    const { dir, kubeconfig } = this.#controlPlane;
    // Do not wait for the lease of a killed manager to expire.
    await this.#api.delete(leases(SYSTEM));
    const args = [
      ...['management', 'access-management', 'release', 'templates'].map((what) => `--create-${what}=false`),
      '--telemetry-mode=disabled',
      '--templates-repo-url=oci://127.0.0.1/unused',
      '--enable-sveltos-ctrl=false',
      '--capi-cluster-poll-interval=2s',
      '--metrics-bind-address=0',
      `--health-probe-bind-address=${PROBES}`,
      `--leader-election-namespace=${SYSTEM}`,
      `--webhook-cert-dir=${join(dir, 'kcm')}`,
    ];
    const env = {
      HOME: dir,
      TMPDIR: dir,
      KUBECONFIG: kubeconfig,
      POD_NAMESPACE: SYSTEM,
      KCM_NAME: 'kcm',
      ...GO_SETTINGS,
    };
    this.#daemon = await startDaemon('kcm', findReleaseFile('manager'), args, dir, env);
    await waitUntilReady(this.#daemon, 'kcm', {
      url: `http://${PROBES}/readyz`,
      timeoutMs: 180_000,
      log: logPath(dir, 'kcm'),
    });
  }

  async kill(): Promise<void> {
    await this.#daemon?.stop('SIGKILL');
  }

  /** KCM starts its ClusterDeployment controller only after it has installed itself, Cluster API and Sveltos. */
  async #installComponents(): Promise<void> {
    const template = 'components';
    const helm = await this.#publishChart('test/charts/kcm-components', SYSTEM, template);
    await this.#create('ProviderTemplate', { name: template }, { helm });
    const providers = [{ name: 'projectsveltos', template }];
    await this.#create(
      'Release',
      { name: 'kcm' },
      { version: '1.0.0', kcm: { template }, regional: { template }, capi: { template }, providers },
    );
    await this.#create('Management', { name: 'kcm' }, { release: 'kcm', providers });
    await eventually(
      async () => {
        // Without a change, KCM waits ten seconds after each component.
        const annotations = { 'requested-at': new Date().toISOString() };
        const { status } = await this.#api.mergePatch(managements('kcm'), { metadata: { annotations } });
        assert.ok(dig(status, 'components', 'projectsveltos', 'success'), JSON.stringify(status));
      },
      { intervalMs: 1000, timeoutMs: 120_000 },
    );
  }

  /** Renders the webhooks of KCM's chart without its subcharts, and points them at the process. */
  async #installWebhooks(caBundle: string): Promise<void> {
    const chart = join(this.#controlPlane.dir, 'kcm-webhooks');
    for (const file of ['values.yaml', 'templates/_helpers.tpl', 'templates/webhooks.yaml'])
      cpSync(findReleaseFile('templates', `provider/kcm/${file}`), join(chart, file));
    writeFileSync(join(chart, 'Chart.yaml'), '{apiVersion: v2, name: kcm, version: 1.0.0}');
    const rendered = await runHelm(['template', 'kcm', chart, '--set=admissionWebhook.enabled=true']);
    for (const configuration of parseManifests(rendered)) {
      const webhooks = asArray(configuration.webhooks, 'webhooks').map((webhook) => {
        const url = `https://127.0.0.1:9443${String(dig(webhook, 'clientConfig', 'service', 'path'))}`;
        return { ...asRecord(webhook, 'webhook'), clientConfig: { url, caBundle } };
      });
      const plural = `${String(configuration.kind).toLowerCase()}s`;
      await this.#api.create(`/apis/admissionregistration.k8s.io/v1/${plural}`, {
        ...configuration,
        webhooks,
      });
    }
  }

  async #installTemplate(): Promise<void> {
    const api = this.#api;
    const metadata = { name: 'docker', namespace: 'fleet' };
    await this.#create(
      'ProviderInterface',
      { name: 'docker', labels: { 'cluster.x-k8s.io/provider': 'infrastructure-docker' } },
      { clusterIdentities: [{ group: '', version: 'v1', kind: 'Secret' }] },
    );
    await api.create(secrets('fleet'), { metadata });
    const identityRef = { apiVersion: 'v1', kind: 'Secret', ...metadata };
    const credential = await this.#create('Credential', metadata, { identityRef });
    const helm = await this.#publishChart(
      findReleaseFile('templates', 'cluster/docker-hosted-cp'),
      'fleet',
      'docker',
    );
    const template = await this.#create('ClusterTemplate', metadata, { helm });
    await eventually(async () => {
      assert.partialDeepStrictEqual((await api.get(credential)).status, { ready: true });
      assert.partialDeepStrictEqual((await api.get(template)).status, { valid: true });
    });
  }

  /** Returns `spec.helm` of a template with this chart. */
  async #publishChart(folder: string, namespace: string, name: string): Promise<object> {
    const server = this.#cleanup.adopt(await serveChart(folder), (each) => each.close());
    await server.publish(this.#api, namespace, name);
    return { chartRef: { kind: 'HelmChart', namespace, name } };
  }

  /** Returns the path of the new object. */
  async #create(
    kind: string,
    metadata: { name: string; namespace?: string; labels?: object },
    spec: object,
  ): Promise<string> {
    const scope = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`;
    const collection = `/apis/${API_VERSION}${scope}/${kind.toLowerCase()}s`;
    await this.#api.create(collection, { apiVersion: API_VERSION, kind, metadata, spec });
    return `${collection}/${metadata.name}`;
  }
}
