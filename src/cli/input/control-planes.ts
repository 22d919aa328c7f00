import { at, getString } from '../../api/json.ts';
import { KUBEADM_CONTROL_PLANES } from '../../api/kinds.ts';
import {
  hasInjectionLabel,
  readLabelledControlPlane,
  type LabelledControlPlane,
} from '../../operator/plan/objects/injection-target.ts';

/**
 * Finds the control planes that are labelled for injection, by the key of their Cluster. A control plane whose Cluster is not among the
 * objects is assumed to have the name of that Cluster.
 */
export function findLabelledControlPlanes(
  objects: readonly unknown[],
  defaultNamespace: string,
): Map<string, LabelledControlPlane> {
  const getNamespace = (raw: unknown) => getString(raw, 'metadata', 'namespace') ?? defaultNamespace;
  const labelled = objects.filter(
    (raw) => at(raw, 'kind') === KUBEADM_CONTROL_PLANES.kind && hasInjectionLabel(raw),
  );
  return new Map(
    labelled.map((raw) => {
      const [name = '', namespace] = [getString(raw, 'metadata', 'name'), getNamespace(raw)];
      const cluster = objects.find(
        (each) => at(each, 'spec', 'controlPlaneRef', 'name') === name && getNamespace(each) === namespace,
      );
      const key = `${namespace}/${getString(cluster, 'metadata', 'name') ?? name}`;
      return [key, readLabelledControlPlane({ metadata: { name, namespace } })];
    }),
  );
}
