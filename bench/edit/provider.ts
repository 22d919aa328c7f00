import { isDeepStrictEqual } from 'node:util';
import { LABEL_DELIVERY, LABEL_FLUX_NAME } from '../../src/api/names.ts';
import type { Api } from '../../test/support/api.ts';
import { eventually } from '../../test/support/eventually.ts';
import { asArray, asRecord, dig } from '../../test/support/json.ts';
import { crds } from '../../test/support/kinds.ts';
import type { KubeObject } from '../../test/support/kube-object.ts';
import {
  createRunningPlane,
  stepUntilStable,
  withSpec,
  type Plane,
} from '../../test/support/provider/model.ts';
import {
  buildClusterStatus,
  buildMachines,
  controlPlaneStatus,
  type ObjectStatus,
} from '../../test/support/provider/objects.ts';
import { buildSpec } from '../../test/support/provider/specs.ts';
import type { BenchPolicy } from '../fleet/policies.ts';
import type { Target } from '../options.ts';

/** The control planes behind each target. k0s needs the most reads, and has no ClusterClass patch. */
const KINDS = {
  HelmRelease: 'K0sControlPlane',
  ClusterClass: 'KubeadmControlPlane',
  injection: 'KubeadmControlPlane',
} as const satisfies Record<Target, string>;

const toGroup = (kind: string) => `${kind.endsWith('ControlPlane') ? 'controlplane.' : ''}cluster.x-k8s.io`;
const toType = (kind: string) => ({ apiVersion: `${toGroup(kind)}/v1beta2`, kind });

/** Replaces Cluster API's CRDs with ones that validate nothing, because the provider's writes would otherwise take most of the CPU. */
export async function installProviderCrds(api: Api, target: Target): Promise<void> {
  for (const kind of ['Cluster', 'Machine', KINDS[target]]) {
    const [group, plural] = [toGroup(kind), `${kind.toLowerCase()}s`];
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const version = {
      name: 'v1beta2',
      served: true,
      storage: true,
      schema,
      subresources: kind === 'Machine' ? {} : { status: {} },
    };
    const name = `${plural}.${group}`;
    const spec = { group, scope: 'Namespaced', names: { kind, plural }, versions: [version] };
    const crd = {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name },
      spec,
    };
    await api.apply(crds(name), crd, { fieldManager: 'bench', force: true });
    await eventually(() => api.list(`/apis/${group}/v1beta2/${plural}`));
  }
}

/** Publishes the steps of the tests' provider model without any delay. It sends no reads, so that all reads are the operator's. */
export class Provider {
  readonly #api: Api;
  readonly #namespace: string;
  readonly #target: Target;
  readonly #planes = new Map<string, Plane>();
  /** The size of the last response for each kind, in bytes of JSON. */
  readonly sizes: Record<string, number> = {};

  constructor(api: Api, namespace: string, target: Target) {
    this.#api = api;
    this.#namespace = namespace;
    this.#target = target;
  }

  path(kind: string, name = ''): string {
    return `/apis/${toGroup(kind)}/v1beta2/namespaces/${this.#namespace}/${kind.toLowerCase()}s${name && `/${name}`}`;
  }

  /** A chart creates its Cluster after the first policy. On the other paths, the Cluster comes first. */
  async createCluster(name: string): Promise<void> {
    if (this.#target === 'injection') return this.#createLabelledControlPlane(name);
    const hasClass = this.#target === 'ClusterClass';
    const labels = hasClass ? { [LABEL_DELIVERY]: 'annotation' } : { [LABEL_FLUX_NAME]: name };
    const topology = { classRef: { name: 'standard' }, version: 'v1.35.0', controlPlane: { replicas: 3 } };
    const spec = hasClass ? { topology } : { controlPlaneRef: { kind: KINDS[this.#target], name } };
    await this.#api.create(this.path('Cluster'), { ...toType('Cluster'), metadata: { name, labels }, spec });
  }

  async #createLabelledControlPlane(name: string): Promise<void> {
    const [api, kind] = [this.#api, KINDS.injection];
    const metadata = { name, labels: { [LABEL_DELIVERY]: 'injection' } };
    await api.create(this.path(kind), {
      ...toType(kind),
      metadata,
      spec: buildSpec(kind, name, 3, undefined),
    });
    await api.create(this.path('Cluster'), {
      ...toType('Cluster'),
      metadata: { name },
      spec: { controlPlaneRef: { kind, name } },
    });
    await api.patchStatus(this.path('Cluster', name), {
      conditions: [{ type: 'ControlPlaneInitialized', status: 'False', reason: 'NotInitialized' }],
    });
  }

  /**
   * Creates a control plane with this policy, or replaces its nodes one at a time.
   * @param target the object to which the operator has written the policy
   * @param onReplaced is called before anyone can see that the last node is replaced
   */
  async rollOut(target: KubeObject, policy: BenchPolicy, onReplaced: () => void): Promise<void> {
    const [{ name }, kind] = [target.metadata, KINDS[this.#target]];
    // Admission has already changed the spec of an injected control plane.
    const injected = this.#target === 'injection' ? target : undefined;
    const spec = injected?.spec ?? buildInlineSpec(kind, name, policy);
    let before = this.#planes.get(name);
    const steps = before
      ? stepUntilStable(withSpec(before, spec))
      : [createRunningPlane(name, kind, spec, injected?.metadata.generation)];
    this.#planes.set(name, steps.at(-1)!);
    const { generation = 0 } = (injected ?? (await this.#writeSpec(target, spec, !before))).metadata;
    for (const plane of steps) {
      if (plane.nodes.every(({ revision }) => revision.hash === policy.hash)) onReplaced();
      await this.#publishMachines(before, plane);
      await this.#publishStatus(before, plane, generation);
      before = plane;
    }
  }

  /** Does the work of Helm or of the topology controller, and returns the target's latest version. */
  async #writeSpec(target: KubeObject, spec: object, isNew: boolean): Promise<KubeObject> {
    const [api, { name }, kind] = [this.#api, target.metadata, KINDS[this.#target]];
    if (!isNew) {
      await api.mergePatch(this.path(kind, name), { spec });
      return target;
    }
    await api.create(this.path(kind), { ...toType(kind), metadata: { name }, spec });
    if (this.#target === 'ClusterClass')
      return api.mergePatch(this.path('Cluster', name), { spec: { controlPlaneRef: { kind, name } } });
    await this.createCluster(name);
    return target;
  }

  async #publishMachines(before: Plane | undefined, plane: Plane): Promise<void> {
    const old = new Map(
      (before ? buildMachines(before) : []).map(({ metadata, status }) => [metadata.name, status]),
    );
    for (const machine of buildMachines(plane)) {
      const { name } = machine.metadata;
      const status = withUsualConditions(machine.status);
      if (!old.has(name)) this.#measure(await this.#api.create(this.path('Machine'), { ...machine, status }));
      else if (!isDeepStrictEqual(old.get(name), machine.status))
        await this.#api.mergePatch(this.path('Machine', name), { status });
      old.delete(name);
    }
    for (const name of old.keys()) await this.#api.delete(this.path('Machine', name));
  }

  async #publishStatus(before: Plane | undefined, plane: Plane, observedGeneration: number): Promise<void> {
    for (const [kind, build] of [
      [plane.kind, controlPlaneStatus],
      ['Cluster', buildClusterStatus],
    ] as const) {
      if (before && isDeepStrictEqual(build(before), build(plane))) continue;
      const status = withUsualConditions(build(plane));
      if (kind === 'Cluster' && this.#target === 'ClusterClass')
        status.conditions?.push({ type: 'TopologyReconciled', status: 'True', observedGeneration });
      this.#measure(await this.#api.patchStatus(this.path(kind, plane.cluster), status));
    }
  }

  #measure(object: KubeObject): void {
    this.sizes[object.kind] = JSON.stringify(object).length;
  }
}

/** The cluster charts and the class patch put the policy into the spec, and k0smotron copies it to each Machine. */
function buildInlineSpec(kind: (typeof KINDS)[Target], name: string, { hash, yaml }: BenchPolicy) {
  const spec = buildSpec(kind, name, 3, hash);
  const config = asRecord(spec.k0sConfigSpec ?? spec.kubeadmConfigSpec, 'config');
  config.files = asArray(config.files, 'files').map((file) => ({ path: dig(file, 'path'), content: yaml }));
  return spec;
}

/** The model has only the conditions that the operator reads. Real objects have about this many. */
const USUAL_CONDITIONS = 15;

function withUsualConditions({ conditions = [], ...status }: ObjectStatus): ObjectStatus {
  return {
    ...status,
    conditions: Array.from({ length: USUAL_CONDITIONS }, (_, index) => ({
      ...(conditions[index] ?? {
        type: `ComponentHealthy${index}`,
        status: 'True',
        reason: 'Healthy',
        message: '',
      }),
      lastTransitionTime: '2026-12-01T00:00:00Z',
    })),
  };
}
