import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { collectionPath, objectPath } from '../../src/framework/kube/resources.ts';
import { getControlPlaneVersions } from '../../src/operator/plan/objects/control-plane-kinds.ts';
import { fetchUpstreamCrds } from '../control-plane/crds.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import type { Api, KubeObject } from './api.ts';
import { installCrdFiles, listYamlFiles } from './install-crds.ts';
import { asString, dig } from './json.ts';
import { capiClusters, hostedClusters } from './kinds.ts';
import {
  beginRollout,
  finishRollout,
  createRunningPlane,
  stepUntilStable,
  makeUnreachable,
  withoutNode,
  withSpec,
  wake,
  type IsBad,
  type Pause,
  type Plane,
} from './provider/model.ts';
import { publish, type Place } from './provider/publish.ts';
import { buildAuditSpec, hasObject, buildSpec, type ControlPlaneKind } from './provider/specs.ts';

export type { ControlPlaneKind };

/** Installs the CRDs of the providers' control planes. */
export async function installControlPlaneCrds(api: Api): Promise<void> {
  await Promise.all([
    installKubeadmCrd(api),
    installCrdFiles(api, await listYamlFiles('test/crds/control-planes')),
  ]);
}

/** Installs only the CRD of KubeadmControlPlane. Each other provider's CRD would cost a new API server up to a second. */
export async function installKubeadmCrd(api: Api): Promise<void> {
  await installCrdFiles(api, await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-control-planes.lock')));
}

/** A state that was written to the API server. */
export interface Published {
  plane: Plane;
  /** The resource version of the last node-related write. The operator cannot have seen this state any earlier. */
  version: number;
}

const PAUSED = 'cluster.x-k8s.io/paused';

/** The last state of each control plane, by the UID of its Cluster. Tests make several `ControlPlanes` for one namespace. */
const states = new Map<string, { plane: Plane; annotations: unknown }>();
const lastChanges = new Map<string, Promise<Published>>();

/**
 * Simulates Cluster API and its providers for one namespace, by running provider/model.ts against an API server. Nothing happens between
 * calls. Each call reads the spec and the pause state from the objects, so Helm or kubectl may change them.
 */
export class ControlPlanes {
  readonly #api: Api;
  readonly #namespace: string;

  constructor(api: Api, namespace: string) {
    this.#api = api;
    this.#namespace = namespace;
  }

  /** Creates a healthy cluster. Without `hash`, the control plane does not use the policy. */
  async create(cluster: string, kind: ControlPlaneKind, nodes = 3, hash?: string): Promise<void> {
    const namespace = this.#namespace;
    if (hasObject(kind)) {
      const [version] = getControlPlaneVersions(kind);
      await this.#api.create(collectionPath(version, namespace), {
        apiVersion: `${version.group}/${version.version}`,
        kind,
        metadata: { name: cluster },
        spec: buildSpec(kind, cluster, nodes, hash),
      });
    }
    if (kind === 'K0smotronControlPlane') await this.createHosted(cluster, nodes);
    await this.#api.create(capiClusters(namespace), {
      apiVersion: 'cluster.x-k8s.io/v1beta2',
      kind: 'Cluster',
      metadata: { name: cluster, labels: { 'helm.toolkit.fluxcd.io/name': cluster } },
      spec: { controlPlaneRef: { apiGroup: 'controlplane.cluster.x-k8s.io', kind, name: cluster } },
    });
    await this.setRolledOut(cluster, kind, true, nodes);
  }

  /** Creates the object that k0smotron makes from a K0smotronControlPlane. */
  async createHosted(cluster: string, nodes = 3): Promise<void> {
    await this.#api.create(hostedClusters(this.#namespace), {
      apiVersion: 'k0smotron.io/v1beta2',
      kind: 'Cluster',
      metadata: { name: cluster },
      spec: { replicas: nodes },
    });
  }

  /** Renders the chart with other values, so that the control plane gets the file with this hash. */
  async render(
    cluster: string,
    kind: ControlPlaneKind,
    hash: string | undefined,
    { hasLog = true } = {},
  ): Promise<KubeObject> {
    const [version] = getControlPlaneVersions(kind);
    const path = objectPath(version, { namespace: this.#namespace, name: cluster });
    const found = await this.#api.get(path);
    return this.#api.replace(path, {
      ...found,
      // Without a policy, the audit spec of a KubeadmControlPlane is empty and would not replace the previous one.
      spec: { ...found.spec, kubeadmConfigSpec: undefined, ...buildAuditSpec(kind, cluster, hash, hasLog) },
    });
  }

  /** Updates the control plane to the values of its HelmRelease, like a chart that reads `audit.policyRef`. */
  async followValues(cluster: string, kind: ControlPlaneKind, release: KubeObject): Promise<void> {
    const hash = dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash');
    await this.render(cluster, kind, typeof hash === 'string' ? hash : undefined);
  }

  /**
   * Skips to the start of a rollout, where all nodes are outdated. With `isDone`, skips to its end, where all nodes run the current spec.
   * @param nodes the node count, for kinds that have no control-plane object
   */
  setRolledOut(cluster: string, kind: ControlPlaneKind, isDone: boolean, nodes = 3): Promise<Published> {
    return this.#change(cluster, (plane) =>
      (isDone ? finishRollout : beginRollout)(hasObject(kind) ? plane : { ...plane, replicas: nodes }),
    );
  }

  /** Runs the controllers for some steps, by default until nothing changes. Only the last state is written. */
  step(
    cluster: string,
    { steps = Infinity, isBad }: { steps?: number; isBad?: IsBad } = {},
  ): Promise<Published> {
    return this.#change(cluster, (plane) => stepUntilStable(plane, isBad).slice(0, steps).at(-1) ?? plane);
  }

  /** Deletes a Machine or pod, as a user would. */
  deleteNode(cluster: string, name: string): Promise<Published> {
    return this.#change(cluster, (plane) => withoutNode(plane, name));
  }

  /** Starts a Kubernetes upgrade, as Helm does. The provider sees it with the next step. */
  async upgrade(cluster: string, version: string): Promise<void> {
    const { controlPlane } = await this.#read(cluster);
    await this.#api.mergePatch(asString(controlPlane?.path, 'the control plane'), { spec: { version } });
  }

  /** Makes the cloud reject new hosts. */
  exhaustQuota(cluster: string): Promise<Published> {
    return this.#change(cluster, (plane) => ({ ...plane, hasNoQuota: true }));
  }

  /** Stops the provider's controller, or starts it again. */
  setIdle(cluster: string, isIdle = true): Promise<Published> {
    return this.#change(cluster, (plane) => wake({ ...plane, isIdle }));
  }

  /** Pauses a cluster in the given way, or unpauses it. The `Paused` conditions follow with the next step. */
  async pause(cluster: string, pause: Pause | undefined): Promise<Published> {
    const { cluster: found, controlPlane } = await this.#read(cluster);
    const annotated = (way: Pause) => ({
      metadata: { annotations: { [PAUSED]: pause === way ? '' : null } },
    });
    await this.#api.mergePatch(found.path, {
      ...annotated('cluster-annotation'),
      spec: { paused: pause === 'spec' ? true : null },
    });
    if (controlPlane !== undefined)
      await this.#api.mergePatch(controlPlane.path, annotated('control-plane-annotation'));
    return this.step(cluster, { steps: 0 });
  }

  /** Makes the API servers stop responding, and has Cluster API report it. No node changes. */
  takeDown(cluster: string): Promise<Published> {
    return this.#change(cluster, makeUnreachable);
  }

  /** Changes the state of a control plane and writes it, after all earlier changes of that control plane. */
  #change(cluster: string, change: (plane: Plane) => Plane): Promise<Published> {
    const key = `${this.#namespace}/${cluster}`;
    const run = () => this.#changeNow(cluster, change);
    const next = lastChanges.get(key)?.then(run, run) ?? run();
    lastChanges.set(key, next);
    return next;
  }

  async #changeNow(cluster: string, change: (plane: Plane) => Plane): Promise<Published> {
    const place = await this.#read(cluster);
    // The nodes outlast a Cluster that is restored.
    const { uid } = (place.controlPlane ?? place.cluster).object.metadata;
    const { spec = { replicas: 3 }, metadata } = place.controlPlane?.object ?? {};
    const { generation = 1, annotations } = metadata ?? {};
    const before = states.get(uid);
    let plane =
      before?.plane ??
      createRunningPlane(cluster, getControlPlaneKind(place.cluster.object), spec, generation);
    if (plane.desired.generation !== generation) plane = withSpec(plane, spec, generation);
    plane = { ...plane, pause: detectPause(place) };
    plane = change(isDeepStrictEqual(before?.annotations, annotations) ? plane : wake(plane));
    states.set(uid, { plane, annotations });
    return { plane, version: await publish(place, plane, before?.plane) };
  }

  async #read(cluster: string): Promise<Place> {
    const [api, namespace] = [this.#api, this.#namespace];
    const get = async (path: string) => ({ path, object: await api.get(path) });
    const found = await get(capiClusters(namespace, cluster));
    const kind = getControlPlaneKind(found.object);
    const name = asString(dig(found.object, 'spec', 'controlPlaneRef', 'name'), 'controlPlaneRef.name');
    const controlPlane = hasObject(kind)
      ? await get(objectPath(getControlPlaneVersions(kind)[0], { namespace, name }))
      : undefined;
    return { api, namespace, cluster: found, controlPlane };
  }
}

function getControlPlaneKind(cluster: KubeObject): ControlPlaneKind {
  return dig(cluster, 'spec', 'controlPlaneRef', 'kind') as ControlPlaneKind;
}

function detectPause({ cluster, controlPlane }: Place): Pause | undefined {
  if (cluster.object.spec?.paused === true) return 'spec';
  if (controlPlane?.object.metadata.annotations?.[PAUSED] !== undefined) return 'control-plane-annotation';
  return cluster.object.metadata.annotations?.[PAUSED] === undefined ? undefined : 'cluster-annotation';
}
