import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Daemon, logPath, startDaemon } from '../control-plane/daemon.ts';
import { waitUntilReady } from '../control-plane/ready.ts';
import type { ControlPlane } from '../control-plane/start.ts';
import type { Api } from '../support/api.ts';
import { createAuthority } from '../support/certificates.ts';
import { installCrdFiles } from '../support/install-crds.ts';
import { asArray, asRecord, asString, dig } from '../support/json.ts';
import { crds } from '../support/kinds.ts';
import { readDocuments } from '../support/read-documents.ts';
import { ensureClusterApi, type ManagerFiles, type ManagerName } from './build.ts';
import { isIsolated } from './network-namespace.ts';

/** A Cluster API manager with its webhooks, run with admin permissions. */
export interface Manager {
  /** Starts or restarts the manager, and resolves when it is ready. */
  start(...extraArgs: string[]): Promise<void>;
  /** Restarts the manager so that its webhooks respond but its controllers do nothing, as when there is no leader. */
  idle(): Promise<void>;
  /** Kills the manager. Writes to its kinds then fail, because their webhooks are down. */
  stop(): Promise<void>;
}

/** Tells Cluster API which API version of a provider's CRD fulfils which version of its contract. */
const CONTRACT_LABELS = { 'cluster.x-k8s.io/v1beta1': 'v1beta1', 'cluster.x-k8s.io/v1beta2': 'v1beta2' };

/**
 * A manager's ports are unbound until it starts, and while it is stopped. They are therefore below the ephemeral range, from which the
 * kernel could give them to another program. No other test shares the network namespace.
 */
let nextPort = 17_000;

export async function startManagers(
  controlPlane: ControlPlane,
  api: Api,
  except?: ManagerName,
): Promise<Record<ManagerName, Manager>> {
  // The managers watch each other's kinds, so all CRDs are installed first.
  const managers = {} as Record<ManagerName, Manager>;
  for (const files of await ensureClusterApi())
    managers[files.name] = await installManager(files, controlPlane, api);
  await Promise.all(
    Object.entries(managers)
      .filter(([name]) => name !== except)
      .map(([, manager]) => manager.start()),
  );
  return managers;
}

/** Installs a manager's CRDs and webhook configurations, and returns the manager without starting it. */
export async function installManager(
  files: ManagerFiles,
  { dir, kubeconfig }: Pick<ControlPlane, 'dir' | 'kubeconfig'>,
  api: Api,
): Promise<Manager> {
  if (!isIsolated()) throw new Error('Cluster API listens on all addresses. Call rerunIsolated() first.');
  const name = `cluster-api-${files.name}`;
  const [webhookPort, healthPort] = [nextPort++, nextPort++];
  const certDir = join(dir, name);
  const caBundle = await writeCertificate(certDir);
  const clientConfig = (path: string): object => ({
    url: `https://127.0.0.1:${webhookPort}${path}`,
    caBundle,
  });
  await installCrds(api, files, clientConfig('/convert'));
  await installWebhooks(api, files, clientConfig);

  const env = {
    HOME: dir,
    KUBECONFIG: kubeconfig,
    // The address that the in-memory clusters announce.
    POD_IP: '127.0.0.1',
    // The provider queries Docker for every DevMachineTemplate, even an in-memory one. It must not find a real Docker daemon.
    DOCKER_HOST: `unix://${join(dir, 'no-docker.sock')}`,
  };
  const args = [
    `--webhook-port=${webhookPort}`,
    `--webhook-cert-dir=${certDir}`,
    `--health-addr=127.0.0.1:${healthPort}`,
    '--diagnostics-address=0',
    '--feature-gates=ClusterTopology=true',
    '--skip-crd-migration-phases=StorageVersionMigration,CleanupManagedFields',
  ];
  let daemon: Daemon | undefined;
  const stop = async (): Promise<void> => await daemon?.stop('SIGKILL');
  const start = async (...extraArgs: string[]): Promise<void> => {
    await stop();
    daemon = await startDaemon(name, files.program, [...args, ...extraArgs], dir, env);
    const url = `http://127.0.0.1:${healthPort}/readyz`;
    await waitUntilReady(daemon, name, { url, timeoutMs: 180_000, log: logPath(dir, name) });
  };
  return { start, idle: () => start('--namespace=default'), stop };
}

/** Writes a serving certificate, and returns its CA as a `caBundle`. */
export async function writeCertificate(dir: string): Promise<string> {
  const authority = createAuthority('cluster-api');
  const { cert, key } = authority.issue('webhooks', ['127.0.0.1']);
  await mkdir(dir, { recursive: true });
  await writeFile(join(dir, 'tls.crt'), cert);
  await writeFile(join(dir, 'tls.key'), key, { mode: 0o600 });
  return Buffer.from(authority.ca).toString('base64');
}

/** Installs the CRDs, and adds the labels and conversion webhooks that kustomize adds in a release. */
async function installCrds(api: Api, files: ManagerFiles, clientConfig: object): Promise<void> {
  const conversion = { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig } };
  for (const name of await installCrdFiles(api, files.crds)) {
    const versions = asArray((await api.get(crds(name))).spec?.versions, 'spec.versions');
    await api.mergePatch(crds(name), {
      // clusterctl moves only the kinds that it has labelled during their installation.
      metadata: {
        labels: { 'clusterctl.cluster.x-k8s.io': '', ...(files.name !== 'core' && CONTRACT_LABELS) },
      },
      spec: versions.length > 1 ? { conversion } : {},
    });
  }
}

async function installWebhooks(
  api: Api,
  files: ManagerFiles,
  clientConfig: (path: string) => object,
): Promise<void> {
  for (const configuration of await readDocuments(files.webhooks)) {
    const webhooks = asArray(configuration.webhooks, 'webhooks').map((webhook) => ({
      ...asRecord(webhook, 'webhook'),
      clientConfig: clientConfig(asString(dig(webhook, 'clientConfig', 'service', 'path'), 'path')),
    }));
    const plural = `${asString(configuration.kind, 'kind').toLowerCase()}s`;
    await api.create(`/apis/admissionregistration.k8s.io/v1/${plural}`, {
      ...configuration,
      metadata: { name: `cluster-api-${files.name}` },
      webhooks,
    });
  }
}
