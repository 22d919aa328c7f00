import { at, getString } from '../../api/json.ts';
import { KUBEADM_CONTROL_PLANES } from '../../api/kinds.ts';
import { CONTROL_PLANE_GROUP } from '../../api/names.ts';
import { readCapiCluster, type CapiCluster } from '../../operator/plan/objects/capi-cluster.ts';
import {
  hasInjectionLabel,
  readLabelledControlPlane,
  type LabelledControlPlane,
} from '../../operator/plan/objects/injection-target.ts';

export interface InjectedCluster {
  cluster: CapiCluster;
  controlPlane: LabelledControlPlane;
}

export function isInjectedControlPlane(raw: unknown): boolean {
  return at(raw, 'kind') === KUBEADM_CONTROL_PLANES.kind && hasInjectionLabel(raw);
}

/** Returns the kind and name of each control plane, and of each template for one. */
export function nameControlPlanes(objects: readonly unknown[]): string[] {
  return objects
    .filter((raw) => getString(raw, 'apiVersion')?.startsWith(`${CONTROL_PLANE_GROUP}/`))
    .map((raw) => `${getString(raw, 'kind') ?? ''} ${getString(raw, 'metadata', 'name') ?? ''}`);
}

/**
 * Finds the control planes that are labelled for injection, and their Clusters. If no object references a control plane, its Cluster is
 * assumed to have the same name.
 */
export function findInjectedClusters(
  objects: readonly unknown[],
  defaultNamespace: string,
): InjectedCluster[] {
  const { kind } = KUBEADM_CONTROL_PLANES;
  const getNamespace = (raw: unknown) => getString(raw, 'metadata', 'namespace') ?? defaultNamespace;
  const labelled = objects.filter(isInjectedControlPlane);
  return labelled.map((raw) => {
    const [name = '', namespace] = [getString(raw, 'metadata', 'name'), getNamespace(raw)];
    const owner = objects.find(
      (each) => at(each, 'spec', 'controlPlaneRef', 'name') === name && getNamespace(each) === namespace,
    );
    const metadata = {
      name: getString(owner, 'metadata', 'name') ?? name,
      namespace,
      labels: at(owner, 'metadata', 'labels'),
    };
    return {
      cluster: readCapiCluster({ metadata, spec: { controlPlaneRef: { kind, name } } }),
      controlPlane: readLabelledControlPlane({ metadata: { name, namespace } }),
    };
  });
}
