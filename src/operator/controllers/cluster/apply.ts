import { isDeepStrictEqual } from 'node:util';
import { ANNOTATION_REFUSED_BY, configMapName, revisionName } from '../../../api/names.ts';
import { getString } from '../../../api/json.ts';
import type { KubeClient, WriteResult } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { holdsExactly } from '../../plan/state/deployed-state.ts';
import {
  buildAnnotationPatch,
  buildCanaryPatch,
  buildRecordPatch,
  buildConfigMap,
  buildConfigMapPatch,
  buildConfigMapReset,
  buildHaltPatch,
  buildLabelPatch,
  buildPolicyRefApply,
  buildEmptyApply,
  buildPolicyRefRemoval,
  buildReleasedPatch,
  buildRevision,
  buildFinalizerRemoval,
  type DesiredConfigMap,
} from '../../plan/manifests.ts';
import type { ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import {
  MAX_EXTRA_KEYS,
  readPolicyConfigMap,
  type PolicyConfigMap,
  type Reverts,
} from '../../plan/objects/config-map.ts';
import { readHelmRelease } from '../../plan/objects/helm-release.ts';
import { readStoredRevision, type StoredRevision } from '../../plan/objects/revision.ts';
import type { Action, ConfigMapContent, ConfigMapWrite } from '../../plan/types.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import type { ClusterStore } from '../cluster-store.ts';
import { CONFIG_MAPS, CONTROLLER_REVISIONS, HELM_RELEASES } from '../../../api/kinds.ts';

type SetPolicyRef = Extract<Action, { type: 'SetPolicyRef' }>;

/** A write of the values that was sent but not confirmed. */
interface UnconfirmedWrite {
  /** The hash that it should set. */
  hash: string;
  /** The last write of the ConfigMap since then. */
  configMap?: { sha256: string; reverts: Reverts | undefined };
}

/** The kept copy of a policy is deleted, or its content does not have the digest in its name. */
export class CorruptRevisionError extends Error {
  override readonly name = 'DamagedRevision';
}

/** The API server accepted a write of the values but changed them. */
export class ValuesMutatedError extends Error {
  override readonly name = 'ValuesNotKept';
}

/** Sends the writes of a plan. Each answer goes into the cache at once, so that the next plan knows it. */
export class Applier {
  readonly #client: KubeClient;
  readonly #cache: ClusterStore;
  /** Revisions that are being created: many clusters need the same one at the same moment. */
  readonly #pendingRevisions = new Map<string, Promise<void>>();
  /** Revisions with the right content that no watch shows, because someone removed our label. */
  readonly #unlabelledRevisions = new Set<string>();
  /** By cluster. */
  readonly #unfinished = new Map<string, UnconfirmedWrite>();

  constructor(client: KubeClient, cache: ClusterStore, until?: AbortSignal) {
    this.#client = client;
    this.#cache = cache;
    cache.helmReleases.follow(({ key, after }) => {
      if (after === undefined || after.policyRef?.hash === this.#unfinished.get(key)?.hash)
        this.#unfinished.delete(key);
    }, until);
    cache.deployments.follow(({ key, after }) => {
      if (after === undefined) this.#unfinished.delete(key);
    }, until);
    // A revision that the watch shows has our label, so the watch had only lagged behind.
    cache.revisions.follow(({ key }) => this.#unlabelledRevisions.delete(key), until);
  }

  /** Reports whether this process has sent values of a cluster without a confirmation that they were written. */
  isValuesWriteUnfinished(key: string): boolean {
    return this.#unfinished.has(key);
  }

  /**
   * Reports whether a ConfigMap is as this process has left it while the values cannot be written. Each try changes the ConfigMap and
   * restores it. These changes must not start the next try, which waits for its back-off. A change by others must, even if the policy in it
   * is the same.
   */
  isOwnRetryWrite(key: string, configMap: PolicyConfigMap | undefined): boolean {
    const own = this.#unfinished.get(key)?.configMap;
    return (
      own !== undefined &&
      configMap !== undefined &&
      holdsExactly(configMap, own.sha256) &&
      isDeepStrictEqual(configMap.reverts, own.reverts)
    );
  }

  /**
   * Sends the values as a dry run, after a write of them has failed. Otherwise each retry would change the ConfigMap and restore it (ADR
   * 6).
   * @throws KubeError as the write itself
   */
  async dryRun(action: SetPolicyRef, { key }: ClusterDeployment, signal: AbortSignal): Promise<void> {
    if (this.#unfinished.has(key)) await this.#setPolicyRef(action, signal, true);
  }

  /**
   * Sends one write.
   * @throws KubeError as the API server answered; DamagedRevision
   */
  async apply(action: Action, deployment: ClusterDeployment, signal: AbortSignal): Promise<void> {
    const { namespace } = deployment;
    const helmRelease = { namespace, name: deployment.name };
    const configMap = { namespace, name: configMapName(deployment.name) };
    switch (action.type) {
      case 'KeepRevision':
        return this.#storeRevision(namespace, action.sha256, action.yaml);
      case 'CreateConfigMap': {
        const yaml = await this.#resolveYaml(action.content, namespace, signal);
        const body = buildConfigMap(deployment, toDesiredConfigMap(action, yaml));
        this.#cacheConfigMap(await this.#client.create(CONFIG_MAPS, configMap, body, { signal }));
        return;
      }
      case 'PatchConfigMap': {
        const yaml = await this.#resolveYaml(action.content, namespace, signal);
        const desired = toDesiredConfigMap(action, yaml);
        const unfinished = this.#unfinished.get(deployment.key);
        if (unfinished !== undefined)
          unfinished.configMap = { sha256: desired.sha256, reverts: desired.reverts };
        this.#cacheConfigMap(await this.#patchConfigMap(action, deployment, desired, signal));
        return;
      }
      case 'MarkReleased':
        return this.#annotateConfigMap(
          action.configMap,
          buildReleasedPatch(action.configMap, deployment, action),
          signal,
        );
      case 'MarkChange':
        return this.#annotateConfigMap(action.configMap, buildRecordPatch(action.configMap, action), signal);
      case 'MarkRefused': {
        const patch = buildAnnotationPatch(action.configMap, { [ANNOTATION_REFUSED_BY]: action.chart });
        return this.#annotateConfigMap(action.configMap, patch, signal);
      }
      case 'MarkBroken':
        if (action.yaml !== undefined) await this.#storeRevision(namespace, action.sha256, action.yaml);
        return this.#annotateRevision(
          namespace,
          action,
          (revision) => buildHaltPatch(revision, action.halt, action.endedMs),
          signal,
        );
      case 'MarkCanary':
        return this.#annotateRevision(
          namespace,
          action,
          (revision) => buildCanaryPatch(revision, action.canary),
          signal,
        );
      case 'DeleteConfigMap':
        return this.#deleteConfigMap(action, signal);
      case 'SetPolicyRef':
        this.#unfinished.set(deployment.key, { ...this.#unfinished.get(deployment.key), hash: action.hash });
        this.#cacheHelmRelease(await this.#setPolicyRef(action, signal));
        this.#unfinished.delete(deployment.key);
        return;
      case 'ReleasePolicyRef': {
        const body = buildEmptyApply(action.helmRelease);
        this.#cacheHelmRelease(await this.#client.apply(HELM_RELEASES, helmRelease, body, { signal }));
        return;
      }
      case 'RemovePolicyRef': {
        const patch = buildPolicyRefRemoval(action.helmRelease);
        this.#cacheHelmRelease(await this.#client.jsonPatch(HELM_RELEASES, helmRelease, patch, { signal }));
      }
    }
  }

  async #annotateConfigMap(configMap: PolicyConfigMap, patch: object, signal: AbortSignal) {
    this.#cacheConfigMap(await this.#client.mergePatch(CONFIG_MAPS, configMap, patch, { signal }));
  }

  /** Skips a revision that is deleted. */
  async #annotateRevision(
    namespace: string,
    { sha256 }: { sha256: string },
    buildPatch: (revision: StoredRevision) => object,
    signal: AbortSignal,
  ): Promise<void> {
    const revision = this.#cache.revisions.get(`${namespace}/${revisionName(sha256)}`);
    if (revision === undefined) return;
    const patch = buildPatch(revision);
    const { sent, object } = await this.#client.mergePatch(CONTROLLER_REVISIONS, revision, patch, { signal });
    if (sent) this.#cache.revisions.upsert(readStoredRevision(object));
  }

  /** Keeps the labels and annotations of others, unless they have filled the ConfigMap. */
  async #patchConfigMap(
    { configMap }: Extract<Action, { type: 'PatchConfigMap' }>,
    deployment: ClusterDeployment,
    desired: DesiredConfigMap,
    signal: AbortSignal,
  ): Promise<WriteResult> {
    const reset = () => {
      const patch = buildConfigMapReset(configMap, deployment, desired);
      return this.#client.jsonPatch(CONFIG_MAPS, configMap, patch, { signal });
    };
    try {
      // A merge patch can remove only the keys that are known.
      if (configMap.extraKeys.length === MAX_EXTRA_KEYS) return await reset();
      const patch = buildConfigMapPatch(configMap, deployment, desired);
      return await this.#client.mergePatch(CONFIG_MAPS, configMap, patch, { signal });
    } catch (error) {
      // It had lost our label before it was deleted, so no watch showed that.
      if (isKubeError(error, 'NotFound')) {
        const body = buildConfigMap(deployment, desired);
        return await this.#client.create(CONFIG_MAPS, configMap, body, { signal });
      }
      if (!isKubeError(error, 'Invalid', 'TooLarge')) throw error;
      return await reset();
    }
  }

  /** Accepts that it is deleted already. */
  async #deleteConfigMap(
    { configMap, toMakeRoom }: Extract<Action, { type: 'DeleteConfigMap' }>,
    signal: AbortSignal,
  ): Promise<void> {
    try {
      const { uid, resourceVersion, hasFinalizers } = await this.#ensureLabel(configMap, signal);
      await this.#client.delete(CONFIG_MAPS, configMap, { uid, resourceVersion, signal });
      if (toMakeRoom === true && hasFinalizers)
        await this.#client.mergePatch(CONFIG_MAPS, configMap, buildFinalizerRemoval(configMap), { signal });
    } catch (error) {
      if (!isKubeError(error, 'NotFound')) throw error;
    }
  }

  /** Restores our label if someone has removed it: the operator's admission policy allows no deletion without it. */
  async #ensureLabel(configMap: PolicyConfigMap, signal: AbortSignal): Promise<PolicyConfigMap> {
    if (configMap.labelled) return configMap;
    const patch = buildLabelPatch(configMap);
    const { sent, object } = await this.#client.mergePatch(CONFIG_MAPS, configMap, patch, { signal });
    return sent ? readPolicyConfigMap(object) : configMap;
  }

  #cacheConfigMap({ sent, object }: WriteResult): void {
    if (sent) this.#cache.configMaps.upsert(readPolicyConfigMap(object));
  }

  #cacheHelmRelease({ sent, object }: WriteResult): void {
    if (sent) this.#cache.helmReleases.upsert(readHelmRelease(object));
  }

  /**
   * Writes the reference. The apply is forced in two cases only, and then for exactly the version that was read: over keys that KCM has left
   * behind, and over a `values` or `audit` that someone owns as an empty map (ADR 2).
   * @throws ValuesNotKept when admission has changed it
   */
  async #setPolicyRef(action: SetPolicyRef, signal: AbortSignal, serverDryRun = false): Promise<WriteResult> {
    const result = await this.#applyPolicyRef(action, signal, serverDryRun);
    if (result.sent && readHelmRelease(result.object).policyRef?.hash !== action.hash) {
      throw new ValuesMutatedError(
        'A mutating webhook or admission policy does not keep spec.values.audit.policyRef as it is written.',
      );
    }
    return result;
  }

  async #applyPolicyRef(
    { helmRelease, hash, overLeftBehind }: SetPolicyRef,
    signal: AbortSignal,
    serverDryRun: boolean,
  ): Promise<WriteResult> {
    const options = { signal, serverDryRun };
    const force = () => {
      const body = buildPolicyRefApply(helmRelease, hash, helmRelease.resourceVersion);
      return this.#client.apply(HELM_RELEASES, helmRelease, body, { ...options, force: true });
    };
    if (overLeftBehind) return force();
    try {
      return await this.#client.apply(
        HELM_RELEASES,
        helmRelease,
        buildPolicyRefApply(helmRelease, hash),
        options,
      );
    } catch (error) {
      if (!isKubeError(error, 'Conflict') || error.conflicts.length === 0) throw error;
      if (!error.conflicts.every(({ field }) => helmRelease.emptyContainers.includes(field))) throw error;
      return force();
    }
  }

  /** Creates a revision once for all clusters that need it. So it has its own time-out, not the signal of the first cluster. */
  #storeRevision(namespace: string, sha256: string, yaml: string): Promise<void> {
    const key = `${namespace}/${revisionName(sha256)}`;
    if (this.#cache.revisions.get(key) || this.#unlabelledRevisions.has(key)) return Promise.resolve();
    const pending =
      this.#pendingRevisions.get(key) ??
      this.#createRevision(namespace, sha256, yaml).finally(() => this.#pendingRevisions.delete(key));
    this.#pendingRevisions.set(key, pending);
    return pending;
  }

  async #createRevision(namespace: string, sha256: string, yaml: string): Promise<void> {
    const name = { namespace, name: revisionName(sha256) };
    try {
      const { sent, object } = await this.#client.create(
        CONTROLLER_REVISIONS,
        name,
        buildRevision(namespace, sha256, yaml),
      );
      if (sent) this.#cache.revisions.upsert(readStoredRevision(object));
    } catch (error) {
      if (!isKubeError(error, 'AlreadyExists')) throw error;
      await this.#readRevision(namespace, sha256);
      this.#unlabelledRevisions.add(`${namespace}/${name.name}`);
    }
  }

  async #resolveYaml(content: ConfigMapContent, namespace: string, signal: AbortSignal): Promise<string> {
    return 'yaml' in content ? content.yaml : this.#readRevision(namespace, content.sha256, signal);
  }

  /** @throws DamagedRevision when the content does not have the digest in its name */
  async #readRevision(namespace: string, sha256: string, signal?: AbortSignal): Promise<string> {
    const name = revisionName(sha256);
    const raw = await this.#client.find(CONTROLLER_REVISIONS, { namespace, name }, { signal });
    const yaml = getString(raw, 'data', 'policy');
    if (yaml === undefined || sha256Hex(yaml) !== sha256) {
      throw new CorruptRevisionError(`ControllerRevision "${name}" is deleted, or its content was changed.`);
    }
    return yaml;
  }
}

function toDesiredConfigMap(action: ConfigMapWrite, yaml: string): DesiredConfigMap {
  const { content, ...rest } = action;
  return { ...rest, yaml, sha256: content.sha256 };
}
