import { isDeepStrictEqual } from 'node:util';
import type { Api, KubeObject } from '../api.ts';
import { asArray, dig } from '../json.ts';
import { hostedClusters, machines, statefulSets } from '../kinds.ts';
import { isHosted, type Plane } from './model.ts';
import {
  buildClusterStatus,
  controlPlaneStatus,
  buildHostedClusterStatus,
  buildMachines,
  buildStatefulSet,
  type ObjectStatus,
} from './objects.ts';

/** An object as it was last read, and its API path. */
export interface Found {
  path: string;
  object: KubeObject;
}

export interface Place {
  api: Api;
  namespace: string;
  cluster: Found;
  /** Absent for kinds for which the stand-ins create only the Cluster. */
  controlPlane: Found | undefined;
}

const FINALIZER = 'machine.cluster.x-k8s.io';

/**
 * Writes a model state to the API server in the same order as the real controllers: nodes, control plane, Cluster.
 * @param before the previously written state
 * @returns the resource version of the last node-related write, or of the Cluster if there was none
 */
export async function publish(place: Place, plane: Plane, before: Plane | undefined): Promise<number> {
  const { api, cluster, controlPlane } = place;
  let node: KubeObject | undefined;
  if (controlPlane !== undefined) {
    node = isHosted(plane) ? await writePods(place, plane) : await writeMachines(place, plane, before);
    await writeStatus(api, controlPlane, controlPlaneStatus(plane));
  }
  const written = await writeStatus(api, cluster, buildClusterStatus(plane));
  return Number((node ?? written).metadata.resourceVersion);
}

async function writeMachines(
  { api, namespace }: Place,
  plane: Plane,
  before: Plane | undefined,
): Promise<KubeObject | undefined> {
  const findNodeState = (which: Plane | undefined, name: string) =>
    which?.nodes.find((node) => node.name === name)?.state;
  for (const { name, state } of before?.nodes ?? []) {
    const path = machines(namespace, name);
    const next = findNodeState(plane, name);
    if (next === state || (next !== undefined && next !== 'deleting')) continue;
    if (next === 'deleting') await api.mergePatch(path, { metadata: { finalizers: [FINALIZER] } });
    if (state === 'deleting') await api.mergePatch(path, { metadata: { finalizers: null } });
    else await api.delete(path);
  }
  const known = new Map(
    (before === undefined ? [] : buildMachines(before)).map((each) => [each.metadata.name, each.status]),
  );
  let last: KubeObject | undefined;
  for (const { status, ...machine } of buildMachines(plane)) {
    const { name } = machine.metadata;
    if (isDeepStrictEqual(known.get(name), status)) continue;
    const path = machines(namespace, name);
    const object = known.has(name) ? await api.get(path) : await api.create(machines(namespace), machine);
    last = await writeStatus(api, { path, object }, status);
  }
  return last;
}

async function writePods({ api, namespace }: Place, plane: Plane): Promise<KubeObject> {
  const { status, metadata, ...rest } = buildStatefulSet(plane);
  const path = statefulSets(namespace, metadata.name);
  const manifest = { ...rest, metadata: { name: metadata.name, labels: metadata.labels } };
  let written = await api.apply(path, manifest, { fieldManager: 'k0smotron-operator', force: true });
  // Until its controller has seen a new template, a StatefulSet keeps its old status.
  if (status.observedGeneration === metadata.generation) {
    const observedGeneration = written.metadata.generation;
    written = await api.patchStatus(path, {
      currentReplicas: null,
      readyReplicas: null,
      updatedReplicas: null,
      ...status,
      observedGeneration,
    });
  }
  const hosted = hostedClusters(namespace, plane.cluster);
  await writeStatus(api, { path: hosted, object: await api.get(hosted) }, buildHostedClusterStatus(plane));
  return written;
}

/** Writes a status. A condition keeps its transition time as long as its status is unchanged. */
function writeStatus(api: Api, { path, object }: Found, status: ObjectStatus): Promise<KubeObject> {
  const old = asArray(object.status?.conditions ?? [], 'conditions');
  const conditions = status.conditions?.map((condition) => {
    const same = old.find(
      (each) => dig(each, 'type') === condition.type && dig(each, 'status') === condition.status,
    );
    return { ...condition, lastTransitionTime: dig(same, 'lastTransitionTime') ?? now() };
  });
  return api.patchStatus(path, { ...status, conditions });
}

/** Returns the time in the format of the API server. */
function now(): string {
  return new Date().toISOString().replace(/\.\d+/, '');
}
