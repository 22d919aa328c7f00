import { getShortString } from '../../api/json.ts';
import * as names from '../../api/names.ts';
import { getAnnotation, getLabel, readObjectMeta } from '../../operator/plan/objects/object-meta.ts';
import { isRead, listKinds, readSettings, type Setting } from '../../operator/webhook/settings.ts';

/** An object from a file or an API server, reduced to its settings and to what connects it with a cluster. */
export interface SettingOwner {
  kind: string;
  key: string;
  /** The objects of one cluster share an id. A policy has its own id. */
  id: string;
  /** The id of a ClusterDeployment's policy. */
  policyId?: string | undefined;
  /** If KCM has copied this policy, the name of its source. */
  sourceName?: string;
  settings: readonly Setting[];
}

export function readSettingOwner(raw: unknown, kind = getShortString(raw, 'kind') ?? ''): SettingOwner {
  const { key, name, namespace } = readObjectMeta(raw);
  const owner = { kind, key, settings: readSettings(raw, kind) };
  if (kind === 'ClusterAuditPolicy') {
    const isCopy = getLabel(raw, names.LABEL_KCM_MANAGED) === 'true';
    return { ...owner, id: `policy ${key}`, ...(isCopy && { sourceName: name }) };
  }
  const policy = [
    getAnnotation(raw, names.ANNOTATION_POLICY),
    getShortString(raw, 'spec', 'auditPolicy'),
  ].find(Boolean);
  const isFromRelease = kind === 'Cluster' && !getLabel(raw, names.LABEL_DELIVERY);
  const release = isFromRelease ? getLabel(raw, names.LABEL_FLUX_NAME) : undefined;
  return {
    ...owner,
    id: `${namespace}/${release ?? name}`,
    policyId: policy && `policy ${namespace}/${policy}`,
  };
}

/** A ClusterDeployment with its HelmRelease, Cluster and policy. */
export interface ClusterObjects {
  deployment: SettingOwner;
  objects: readonly SettingOwner[];
}

/** Returns the clusters to which each object belongs, by the object's id. */
export function indexClusters(
  owners: readonly SettingOwner[],
  kcmNamespace = names.DEFAULT_KCM_NAMESPACE,
): Map<string, ClusterObjects[]> {
  const byId = Map.groupBy(owners, ({ id }) => id);
  const index = new Map(owners.map(({ id }): [string, ClusterObjects[]] => [id, []]));
  for (const deployment of owners.filter(({ kind }) => kind === 'ClusterDeployment')) {
    const { policyId = '' } = deployment;
    const ids = [
      deployment.id,
      policyId,
      `policy ${kcmNamespace}/${byId.get(policyId)?.[0]?.sourceName ?? ''}`,
    ];
    const objects = ids.flatMap((id) => byId.get(id) ?? []);
    for (const id of ids) index.get(id)?.push({ deployment, objects });
  }
  return index;
}

/**
 * Whether a misplaced setting is also where it works, for all clusters of its object. Some of those clusters may override the value.
 * Returns undefined if no cluster has an object of the right kind, as for a policy that is not in use.
 */
export function isSetForAll(
  { key, value }: Setting,
  clusters: readonly ClusterObjects[] = [],
): boolean | undefined {
  const values = clusters
    .filter(({ objects }) => objects.some(({ kind }) => listKinds({ key, value }).includes(kind)))
    .map(({ objects }) =>
      objects.flatMap(({ settings }) => settings.filter((other) => other.key === key && isRead(other))),
    );
  if (values.length === 0) return undefined;
  return values.every(({ length }) => length > 0) && values.flat().some((other) => other.value === value);
}

/** Returns a test for whether one of these settings has the same key and value, in a place where the operator reads it. */
export function matchWorkingSettings(settings: readonly Setting[]): (setting: Setting) => boolean {
  const format = ({ key, value = '' }: Setting) => `${key}=${value}`;
  const working = new Set(settings.filter(isRead).map(format));
  return (setting) => working.has(format(setting));
}
