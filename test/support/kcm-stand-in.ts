import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { type Api, ApiError, type KubeObject } from './api.ts';
import { watchForChanges, type ChangeFlag } from './change-flag.ts';
import { asRecord, dig, isRecord } from './json.ts';
import { foldReady, setCondition, summarizeCluster, type KcmCondition } from './kcm-conditions.ts';
import { distributePolicies } from './kcm-distribution.ts';
import { auditPolicies, capiClusters, clusterDeployments, configMaps, helmReleases } from './kinds.ts';

/**
 * Simulates KCM's ClusterDeployment controller as a second writer alongside the operator. It reacts to every change to its
 * ClusterDeployments, their HelmReleases and policies. It reads an object, changes its own fields, and replaces the whole object if
 * anything differs. It shares no code with src/, and omits Credentials, charts, regions, services and webhooks. It notices a Cluster's health
 * immediately, whereas KCM polls once a minute. kcm-stand-in-fidelity.test.ts compares it with recordings of the real KCM.
 * KCM also reconciles an unready cluster every ten seconds, and ignores the deletion of a policy until its next reconcile.
 */
export interface KcmOptions {
  namespace: string;
  /**
   * Whether this KCM writes the policy, like 1.10 and newer. Older ones only know `spec.config`, and replace all values
   * with it. Default true.
   */
  knowsAudit?: boolean;
  /** Whether HelmReleases get the label and the owner that identify them as KCM's. Default true. */
  labels?: boolean;
  /** The value of `status.k8sVersion`. By default it is absent, because none of KCM's own templates has a version. */
  k8sVersion?: string;
  /**
   * Changes the rendered policy, to simulate a KCM that renders differently from the operator. By default, it changes
   * nothing.
   */
  render?: (yaml: string) => string;
  /** Returns the policies that AccessManagement lists for the namespace. */
  distributed?: () => readonly string[];
  /** Interval of the polls in milliseconds. Default 25. */
  intervalMs?: number;
}

export interface RunningKcm {
  /** The number of reconciles of all clusters so far, with or without writes. */
  readonly turns: number;
  /** Returns how often a HelmRelease was replaced. */
  releasePuts(name: string): number;
  /** Returns how often a ClusterDeployment's status was replaced. */
  statusPuts(name: string): number;
  /** Resolves when the current reconcile is over. Rejects if one has failed. */
  stop(): Promise<void>;
}

/** The name of KCM's binary, and so its field manager. */
const KCM_MANAGER = 'manager';
const WATCHED = [clusterDeployments, helmReleases, auditPolicies, capiClusters];
const AUDIT_CONDITION = 'ClusterAuditPolicyReady';
const MANAGED = { 'k0rdent.mirantis.com/managed': 'true' };
const COMPONENT = { 'k0rdent.mirantis.com/component': 'kcm' };
const FINALIZER = 'k0rdent.mirantis.com/cluster-deployment';

export function startKcm(api: Api, options: KcmOptions): RunningKcm {
  const kcm = new Kcm(api, options);
  const abort = new AbortController();
  const done = kcm.run(abort.signal).finally(() => abort.abort());
  // A test that fails before it calls stop() must report its own error, not this one.
  done.catch(() => undefined);
  return {
    get turns() {
      return kcm.turns;
    },
    releasePuts: (name) => kcm.puts.get(`HelmRelease/${name}`) ?? 0,
    statusPuts: (name) => kcm.puts.get(`ClusterDeployment/${name}`) ?? 0,
    async stop() {
      abort.abort();
      await done;
    },
  };
}

class Kcm {
  readonly puts = new Map<string, number>();
  turns = 0;
  readonly #api: Api;
  readonly #options: KcmOptions & Required<Omit<KcmOptions, 'distributed' | 'k8sVersion'>>;
  readonly #seen = new Map<string, string>();

  constructor(api: Api, options: KcmOptions) {
    this.#api = api;
    this.#options = {
      knowsAudit: true,
      labels: true,
      render: (yaml) => yaml,
      intervalMs: 25,
      ...options,
    };
  }

  async run(signal: AbortSignal): Promise<void> {
    const { distributed, intervalMs, namespace } = this.#options;
    const changes = watchForChanges(
      this.#api,
      WATCHED.map((kind) => kind(namespace)),
      signal,
    );
    while (!signal.aborted) {
      if (distributed) await distributePolicies(this.#api, namespace, distributed());
      if (changes.isSet) await this.#look(changes);
      await sleep(intervalMs);
    }
  }

  async #look(changes: ChangeFlag): Promise<void> {
    const { namespace } = this.#options;
    changes.isSet = false;
    const [deployments = [], releases = [], policies = [], clusters = []] = await Promise.all(
      WATCHED.map((kind) => this.#api.list(kind(namespace))),
    );
    for (const deployment of deployments) {
      const { name } = deployment.metadata;
      const cluster = clusters.find(
        ({ metadata }) => metadata.labels?.['helm.toolkit.fluxcd.io/name'] === name,
      );
      const versions = [
        deployment,
        releases.find(({ metadata }) => metadata.name === name),
        policies.find(({ metadata }) => metadata.name === deployment.spec?.auditPolicy),
      ].map((object) => `${object?.metadata.uid ?? ''}/${object?.metadata.resourceVersion ?? ''}`);
      const state = JSON.stringify([versions, cluster?.metadata.uid, cluster && summarizeCluster(cluster)]);
      if (this.#seen.get(name) === state) continue;
      if (await isDone(this.#turn(name, cluster))) this.#seen.set(name, state);
      else changes.isSet = true;
    }
  }

  async #turn(name: string, cluster: KubeObject | undefined): Promise<void> {
    const { namespace, knowsAudit, k8sVersion } = this.#options;
    this.turns += 1;
    let deployment = await this.#api.get(clusterDeployments(namespace, name));
    const conditions = (deployment.status?.conditions ?? []) as KcmCondition[];
    const now: KcmCondition[] = structuredClone(conditions);
    const set = (type: string, status: string, reason: string, message = '') =>
      setCondition(now, {
        type,
        status,
        reason,
        message,
        observedGeneration: deployment.metadata.generation,
      });
    const finish = () => this.#putStatus(deployment, { k8sVersion, conditions: foldReady(now, deployment) });

    const reference = deployment.spec?.auditPolicy;
    const isAudited = knowsAudit && typeof reference === 'string' && reference !== '';
    const policy = isAudited ? await this.#api.find(auditPolicies(namespace, reference)) : undefined;
    if (isAudited && policy === undefined) {
      set(AUDIT_CONDITION, 'False', 'Failed', `failed to get ClusterAuditPolicy ${namespace}/${reference}`);
      return finish();
    }
    // KCM handles deletion only at this point, so a missing policy also blocks deletion.
    if (deployment.metadata.deletionTimestamp !== undefined) return this.#finalize(deployment);
    deployment = await this.#claim(deployment);
    if (policy !== undefined) set(AUDIT_CONDITION, 'True', 'Succeeded');
    set('TemplateReady', 'True', 'Succeeded');
    set('CredentialReady', 'True', 'Succeeded');
    if (deployment.spec?.dryRun === true) return finish();

    if (policy !== undefined) await this.#putConfigMap(name, policy, cluster);
    else if (knowsAudit && now.some(({ type }) => type === AUDIT_CONDITION)) {
      await this.#api.delete(configMaps(namespace, configMapName(name)));
      now.splice(0, now.length, ...now.filter(({ type }) => type !== AUDIT_CONDITION));
    }
    const release = await this.#putRelease(deployment, policy);
    const ready = (release.status?.conditions ?? []) as KcmCondition[];
    const found = ready.find(({ type }) => type === 'Ready');
    if (found) set('HelmReleaseReady', found.status, found.reason, found.message);
    const summary = cluster && summarizeCluster(cluster);
    if (summary) set('CAPIClusterSummary', summary.status, summary.reason, summary.message);
    return finish();
  }

  /** Adds KCM's finalizer and label to a ClusterDeployment. */
  async #claim(deployment: KubeObject): Promise<KubeObject> {
    const { finalizers = [], labels } = deployment.metadata;
    return await this.#putMetadata(deployment, {
      finalizers: [...new Set([...finalizers, FINALIZER])],
      labels: { ...labels, ...COMPONENT },
    });
  }

  /** Deletes the HelmRelease, and removes the finalizer when the HelmRelease is gone. */
  async #finalize(deployment: KubeObject): Promise<void> {
    const { name, finalizers = [] } = deployment.metadata;
    const release = helmReleases(this.#options.namespace, name);
    await this.#api.delete(release);
    if ((await this.#api.find(release)) !== undefined) return;
    await this.#putMetadata(deployment, { finalizers: finalizers.filter((other) => other !== FINALIZER) });
  }

  async #putMetadata(deployment: KubeObject, parts: object): Promise<KubeObject> {
    const metadata = { ...deployment.metadata, ...parts };
    if (isDeepStrictEqual(metadata, deployment.metadata)) return deployment;
    const path = clusterDeployments(this.#options.namespace, metadata.name);
    return await this.#api.replace(path, { ...deployment, metadata }, { fieldManager: KCM_MANAGER });
  }

  async #putConfigMap(name: string, policy: KubeObject, cluster: KubeObject | undefined): Promise<void> {
    const { namespace } = this.#options;
    const path = configMaps(namespace, configMapName(name));
    const data = { policy: this.#options.render(renderAsKcm(policy)) };
    const found = await this.#api.find(path);
    const fieldManager = KCM_MANAGER;
    const owned = cluster && { ownerReferences: setOwner(found, cluster) };
    if (found === undefined) {
      const body = {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: configMapName(name), ...owned },
        data,
      };
      await this.#api.create(configMaps(namespace), body, { fieldManager });
      return;
    }
    const mutated = { ...found, metadata: { ...found.metadata, ...owned }, data };
    if (!isDeepStrictEqual(mutated, found)) await this.#api.replace(path, mutated, { fieldManager });
  }

  async #putRelease(deployment: KubeObject, policy: KubeObject | undefined): Promise<KubeObject> {
    const { namespace, labels } = this.#options;
    const { name } = deployment.metadata;
    const found = await this.#api.find(helmReleases(namespace, name));
    const mutated = {
      ...(found ?? { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease' }),
      metadata: {
        ...(found?.metadata ?? { name }),
        ...(labels
          ? {
              labels: { ...found?.metadata.labels, ...MANAGED },
              ownerReferences: [buildOwnerReference(deployment)],
            }
          : {}),
      },
      spec: {
        ...found?.spec,
        chartRef: { kind: 'HelmChart', name: deployment.spec?.template, namespace },
        interval: '10m0s',
        releaseName: name,
        values: this.#buildValues(deployment, policy),
      },
    };
    const fieldManager = KCM_MANAGER;
    if (found === undefined)
      return await this.#api.create(helmReleases(namespace), mutated, { fieldManager });
    if (isDeepStrictEqual(mutated, found)) return found;
    const written = await this.#api.replace(helmReleases(namespace, name), mutated, { fieldManager });
    this.#count(`HelmRelease/${name}`);
    return written;
  }

  /** Returns `spec.config` with KCM's own additions. Values of other writers are lost. */
  #buildValues({ spec, metadata }: KubeObject, policy: KubeObject | undefined): Record<string, unknown> {
    const { namespace, knowsAudit, render } = this.#options;
    const config = isRecord(spec?.config) ? spec.config : {};
    const added = {
      clusterIdentity: { apiVersion: 'v1', kind: 'Secret', name: spec?.credential, namespace },
      clusterLabels: config.clusterLabels ?? metadata.labels,
    };
    if (!knowsAudit) return { ...config, ...added };
    if (policy !== undefined) {
      const audit = isRecord(config.audit) ? config.audit : {};
      const yaml = render(renderAsKcm(policy));
      const hash = createHash('sha256').update(yaml).digest('hex').slice(0, 8);
      const policyRef = { name: configMapName(metadata.name), key: 'policy', hash };
      return { ...config, ...added, audit: { ...audit, policyRef } };
    }
    if (!isRecord(config.audit)) return { ...config, ...added };
    const audit = Object.entries(config.audit).filter(([key]) => key !== 'policyRef');
    return { ...config, ...added, audit: Object.fromEntries(audit) };
  }

  async #putStatus(deployment: KubeObject, parts: Record<string, unknown>): Promise<void> {
    const { namespace } = this.#options;
    const { name, generation } = deployment.metadata;
    const fields = Object.entries<unknown>({
      ...deployment.status,
      observedGeneration: generation,
      ...parts,
    });
    const status = Object.fromEntries(fields.filter(([, value]) => value !== undefined));
    if (isDeepStrictEqual(status, deployment.status)) return;
    const path = `${clusterDeployments(namespace, name)}/status`;
    await this.#api.replace(path, { ...deployment, status }, { fieldManager: KCM_MANAGER });
    this.#count(`ClusterDeployment/${name}`);
  }

  #count(key: string): void {
    this.puts.set(key, (this.puts.get(key) ?? 0) + 1);
  }
}

/** Returns false if another writer won the race or an object is gone, in which case the reconcile is retried. */
async function isDone(turn: Promise<void>): Promise<boolean> {
  try {
    await turn;
    return true;
  } catch (error) {
    if (error instanceof ApiError && (error.status === 409 || error.status === 404)) return false;
    throw error;
  }
}

function buildOwnerReference({ apiVersion, kind, metadata: { name, uid } }: KubeObject): object {
  return { apiVersion, kind, name, uid };
}

/** Returns an object's owners as controller-runtime's SetOwnerReference leaves them: other owners stay. */
function setOwner(object: KubeObject | undefined, owner: KubeObject): object[] {
  const owners: object[] = object?.metadata.ownerReferences ?? [];
  const index = owners.findIndex(
    (each) => dig(each, 'kind') === owner.kind && dig(each, 'name') === owner.metadata.name,
  );
  return owners.toSpliced(index < 0 ? owners.length : index, 1, buildOwnerReference(owner));
}

function configMapName(name: string): string {
  return `${name}-audit-policy`;
}

/** Renders a policy like Go's sigs.k8s.io/yaml, with sorted keys and flat sequences. Supports the policies of the tests. */
export function renderAsKcm(policy: KubeObject): string {
  const content = asRecord(dig(policy, 'spec', 'policy'), 'spec.policy');
  const whole = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', metadata: {}, ...content };
  // In Go, the field `group` has the tag omitempty.
  const omitCoreGroup = (key: unknown, value: unknown) =>
    key === 'group' && value === '' ? undefined : value;
  const style = { indentSeq: false, sortMapEntries: true, singleQuote: true, lineWidth: 0 };
  return stringify(whole, omitCoreGroup, style);
}
