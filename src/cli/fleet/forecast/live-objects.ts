import { at, getList, getString, isObject, type JsonObject } from '../../../api/json.ts';
import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';
import { ANNOTATION_POLICY, FIELD_MANAGER } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { getAnnotation, readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { reviewSettings } from '../../../operator/webhook/settings-review.ts';

const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
/** These managers remove what their previous manifest had, even without server-side apply. */
const PATCHING_APPLIERS = ['helm', 'helm-controller', 'kubectl-client-side-apply'];

/** Remembers the deployed policies and ClusterDeployments, to predict the object that applying a manifest will produce. */
export class LiveObjects {
  readonly #objects = new Map<string, unknown>();
  /** What the webhook would say about the annotations of each merged policy, by key. */
  readonly policyWarnings = new Map<string, string[]>();

  readonly add = (raw: unknown, kind: string): void => {
    if (kind === CLUSTER_AUDIT_POLICIES.kind || kind === CLUSTER_DEPLOYMENTS.kind)
      this.#objects.set(`${kind} ${readObjectMeta(raw).key}`, raw);
  };

  get(kind: string, key: string): unknown {
    return this.#objects.get(`${kind} ${key}`);
  }

  /** Returns the objects of a kind, sorted by key. */
  list(kind: string): unknown[] {
    const ids = [...this.#objects.keys()].filter((id) => id.startsWith(`${kind} `));
    return ids.sort().map((id) => this.#objects.get(id));
  }

  /** Adds the objects of all namespaces, as far as the user can read them. */
  async addAllNamespaces(client: KubeClient): Promise<void> {
    try {
      for (const kind of [CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS])
        await listAll(client, kind, {}, (raw) => this.add(raw, kind.kind));
    } catch (error) {
      if (!isKubeError(error)) throw error;
    }
  }

  readonly merge = (manifest: unknown, kind: string): unknown => {
    const { key } = readObjectMeta(manifest);
    const live = this.get(kind, key);
    const merged = mergeManifest(manifest, live);
    if (kind === CLUSTER_AUDIT_POLICIES.kind)
      this.policyWarnings.set(
        key,
        reviewSettings({ ...getObject(merged), kind }, live).warnings.map(({ message }) => message),
      );
    return merged;
  };
}

/** The manifest wins. A key that the manifest omits stays, unless the tool that applies the object's spec has set that key. */
function mergeManifest(manifest: unknown, live: unknown): unknown {
  if (!isObject(live)) return manifest;
  const isPruned = findPruneRule(live);
  const mergeKeys = (...path: string[]): JsonObject => {
    const kept = Object.entries(getObject(live, ...path)).filter(([key]) => !isPruned?.([...path, key]));
    return { ...Object.fromEntries(kept), ...getObject(manifest, ...path) };
  };
  const annotations = mergeKeys('metadata', 'annotations');
  const metadata = { ...getObject(live, 'metadata'), annotations, labels: mergeKeys('metadata', 'labels') };
  // If the tool is unknown, expect the worse result: a reference that the manifest omits is removed.
  const spec = isPruned ? mergeKeys('spec') : getObject(manifest, 'spec');
  // Beside this annotation, an admission policy decides about the field. overlay.ts predicts that from the manifest's value.
  const auditPolicy = annotations[ANNOTATION_POLICY] ? at(manifest, 'spec', 'auditPolicy') : spec.auditPolicy;
  return { ...live, metadata, spec: { ...spec, auditPolicy } };
}

/** Returns a test for whether the next apply removes an omitted field, or undefined if the object has never been applied. */
function findPruneRule(live: JsonObject): ((path: string[]) => boolean) | undefined {
  const listOwners = (path: string[]) =>
    getList(live, 'metadata', 'managedFields').filter((entry) =>
      at(entry, 'fieldsV1', ...path.map((key) => `f:${key}`)),
    );
  const appliers = listOwners(['spec']).filter(
    (entry) => isServerSide(entry) || PATCHING_APPLIERS.includes(getManager(entry)),
  );
  const lastApplied = appliers.some(isServerSide) ? undefined : readLastApplied(live);
  if (lastApplied !== undefined) return (path) => at(lastApplied, ...path) !== undefined;
  if (appliers.length === 0) return undefined;
  // Flux takes over what kubectl has set: https://fluxcd.io/flux/faq/#why-are-kubectl-edits-rolled-back-by-flux
  const revertsKubectl =
    appliers.some((entry) => getManager(entry) === 'kustomize-controller') &&
    getAnnotation(live, 'kustomize.toolkit.fluxcd.io/ssa')?.toLowerCase() !== 'merge';
  const isApplier = (entry: unknown) =>
    appliers.includes(entry) || (revertsKubectl && getManager(entry).startsWith('kubectl'));
  return (path) => {
    const owners = listOwners(path);
    // Only a server-side apply spares a field that has a second owner.
    return owners.some(isApplier) && (owners.every(isApplier) || !appliers.some(isServerSide));
  };
}

function isServerSide(entry: unknown): boolean {
  return getString(entry, 'operation') === 'Apply' && getManager(entry) !== FIELD_MANAGER;
}

function getManager(entry: unknown): string {
  return getString(entry, 'manager') ?? '';
}

function readLastApplied(live: JsonObject): unknown {
  try {
    return JSON.parse(getString(live, 'metadata', 'annotations', LAST_APPLIED) ?? '');
  } catch {
    return undefined;
  }
}

function getObject(raw: unknown, ...path: string[]): JsonObject {
  const found = at(raw, ...path);
  return isObject(found) ? found : {};
}
