import assert from 'node:assert/strict';
import type { Api, KubeObject } from '../api.ts';
import { eventually } from '../eventually.ts';
import { kubeadmControlPlanes } from '../injection-server.ts';
import * as kinds from '../kinds.ts';

/** The objects of a namespace, with their UIDs, generations and field owners. */
export interface Snapshot {
  takenAt: string;
  /** The objects by their API path. */
  objects: Record<string, KubeObject>;
}

const COLLECTIONS = [
  kinds.auditPolicies,
  kinds.clusterDeployments,
  kinds.auditReports,
  kinds.controllerRevisions,
  kinds.configMaps,
  kinds.helmReleases,
  kinds.capiClusters,
  kinds.machines,
  kubeadmControlPlanes,
];
const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?=(?:\.\d+)?Z)/g;

export async function takeSnapshot(api: Api, namespace: string): Promise<Snapshot> {
  const objects: Snapshot['objects'] = {};
  for (const path of COLLECTIONS) {
    // The API server rejects the first requests for a new kind.
    if ((await eventually(() => api.find(path(namespace)))) === undefined) continue;
    for (const object of await api.list(path(namespace)))
      objects[path(namespace, object.metadata.name)] = object;
  }
  return { takenAt: new Date().toISOString(), objects };
}

/**
 * Writes the objects into etcd, because the API server would assign new UIDs, generations and field owners. All times move by the
 * snapshot's age, so that a test's result does not depend on the date.
 */
export async function restoreSnapshot(api: Api, etcdUrl: string, snapshot: Snapshot): Promise<void> {
  const ageMs = Date.now() - Date.parse(snapshot.takenAt);
  const shift = (time: string) => new Date(Date.parse(`${time}Z`) + ageMs).toISOString().slice(0, 19);
  for (const [path, object] of Object.entries(snapshot.objects)) {
    const stored = { ...object, metadata: { ...object.metadata, resourceVersion: undefined } };
    const value = Buffer.from(JSON.stringify(stored).replaceAll(TIME, shift)).toString('base64');
    const body = JSON.stringify({ key: btoa(toEtcdKey(path)), value });
    assert.ok((await fetch(`${etcdUrl}/v3/kv/put`, { method: 'POST', body })).ok);
    await eventually(() => api.get(path));
  }
}

/** Only the keys of custom resources include their API group, which always has a dot. */
function toEtcdKey(path: string): string {
  const [namespace, plural, name] = path.split('/').slice(-3);
  const [, , group = ''] = path.split('/');
  return ['/registry', ...(group.includes('.') ? [group] : []), plural, namespace, name].join('/');
}
