import type { Api, KubeObject } from './api.ts';
import { dig, isRecord } from './json.ts';
import {
  auditPolicies,
  capiClusters,
  clusterDeployments,
  configMaps,
  controllerRevisions,
  helmReleases,
} from './kinds.ts';

/**
 * The objects that a run left in a namespace, by kind and name. Values that differ between identical runs are omitted: resourceVersions,
 * times and UIDs. Every UID is replaced by its object's kind and name, so an owner or annotation with the wrong UID still shows as a
 * difference. Events are omitted, because they are not state.
 */
export interface EndState {
  policies: Named;
  deployments: Named;
  helmReleases: Named;
  configMaps: Named;
  revisions: Named;
}

type Named = Record<string, unknown>;
type Json = Record<string, unknown>;

const FIELD_MANAGER = 'audit-policy-operator';
const CHANGES = 'auditpolicy.dev/changes';
const DONE = 'auditpolicy.dev/done';
const RELEASED_AT = 'auditpolicy.dev/released-at';
/** These describe the cluster before its last change, so they depend on when Flux installed it. */
const BEFORE_CHANGE = new Set(['auditpolicy.dev/well', 'auditpolicy.dev/release']);
const REVERTED = 'auditpolicy.dev/reverted';

/** Reads the end state of a namespace. Skips the objects for whose name `only` returns false. */
export async function readEndState(
  api: Api,
  namespace: string,
  only: (name: string) => boolean = () => true,
): Promise<EndState> {
  const read = (kind: (namespace: string) => string) => api.list(kind(namespace));
  const [policies, deployments, releases, maps, revisions, clusters] = await Promise.all(
    [auditPolicies, clusterDeployments, helmReleases, configMaps, controllerRevisions, capiClusters].map(
      read,
    ),
  );
  const all = [policies, deployments, releases, maps, revisions, clusters].map((list) => list ?? []);
  const names = new Map(
    all.flat().map(({ kind, metadata }) => [metadata.uid, `<uid of ${kind}/${metadata.name}>`]),
  );
  const indexByName = (objects: KubeObject[] | undefined, view: (object: KubeObject) => Json): Named =>
    Object.fromEntries(
      (objects ?? [])
        .filter(({ metadata }) => only(metadata.name))
        .toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))
        .map((object) => [object.metadata.name, withoutIdentity(view(object), names, namespace)]),
    );
  return {
    policies: indexByName(policies, summarizePolicy),
    deployments: indexByName(deployments, summarizeDeployment),
    helmReleases: indexByName(releases, summarizeRelease),
    configMaps: indexByName(maps, summarizeConfigMap),
    revisions: indexByName(revisions?.filter(isStoredPolicy), summarizeRevision),
  };
}

/** A history records the way to the end state, which differs between runs. */
function isStoredPolicy({ metadata }: KubeObject): boolean {
  return !metadata.name.startsWith('audit-policy-history-');
}

function summarizePolicy(policy: KubeObject): Json {
  const { hash, sha256, rules } = policy.status ?? {};
  return { spec: policy.spec, hash, sha256, rules, ...summarizeConditions(policy) };
}

function summarizeDeployment(deployment: KubeObject): Json {
  return { spec: deployment.spec, ...summarizeConditions(deployment) };
}

/**
 * Returns the compared parts of a HelmRelease. `generation` counts the writes that changed it, and each of them causes
 * a rollout.
 */
function summarizeRelease(release: KubeObject): Json {
  const { generation, labels, annotations, managedFields = [] } = release.metadata;
  const ours = managedFields
    .filter(({ manager }) => manager === FIELD_MANAGER)
    .map(({ operation, subresource, fieldsV1 }) => ({ operation, subresource, fieldsV1 }));
  const isSettled = dig(release, 'status', 'observedGeneration') === generation;
  return { generation, labels, annotations, spec: release.spec, ours, isSettled };
}

function summarizeConfigMap({ metadata, data, binaryData, immutable }: KubeObject): Json {
  const { labels, ownerReferences } = metadata;
  const annotations = Object.fromEntries(
    Object.entries(metadata.annotations ?? {}).filter(([name]) => !BEFORE_CHANGE.has(name)),
  );
  // If only Flux reports the end of a change, the operator records it along with a later write, if there is one.
  if (CHANGES in annotations) annotations[CHANGES] = annotations[CHANGES].replaceAll(/\/\S+/g, '');
  if (DONE in annotations) annotations[DONE] = annotations[DONE].replace(/\/.*/, '/<time>');
  if (RELEASED_AT in annotations) annotations[RELEASED_AT] = '<time>';
  return { labels, annotations, ownerReferences, data, binaryData, immutable };
}

function summarizeRevision({ metadata, data, revision }: KubeObject): Json {
  const { labels, annotations, ownerReferences } = metadata;
  return { labels, annotations, ownerReferences, data, revision };
}

function summarizeConditions(object: KubeObject): Json {
  const list = dig(object, 'status', 'conditions');
  // Like the policy's counts, RolledOut and Progressing are updated with a delay, which most tests set to several hours.
  const conditions = (Array.isArray(list) ? list : [])
    .filter(isRecord)
    .filter(({ type }) => type !== 'RolledOut' && type !== 'Progressing')
    .map((condition) => ({
      type: condition.type,
      status: condition.status,
      reason: condition.reason,
      message: condition.message,
      isCurrent: condition.observedGeneration === object.metadata.generation,
    }));
  return { conditions };
}

const UID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/** Returns the value after a JSON round trip, with placeholders for UIDs and the namespace. */
function withoutIdentity(value: Json, names: ReadonlyMap<string, string>, namespace: string): unknown {
  const text = JSON.stringify(value)
    .replaceAll(UID, (uid) => names.get(uid) ?? '<uid of nothing that is here>')
    .replaceAll(namespace, '<namespace>');
  return JSON.parse(text);
}

/** Replaces every occurrence of a name that differs between runs: `replaceName(state, 'order-7', '<name>')`. */
export function replaceName(state: unknown, from: string, to: string): unknown {
  return JSON.parse(JSON.stringify(state).replaceAll(from, to));
}

/** Returns the revert count on each ConfigMap. A run without a competing writer should leave none. */
export function pickRevertAnnotations({ configMaps: maps }: EndState): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(maps).flatMap(([name, map]) => {
      const mark = dig(map, 'annotations', REVERTED);
      return mark === undefined ? [] : [[name, mark]];
    }),
  );
}
