import { listParseErrors, readObjects } from '../../analysis/embedded/objects.ts';
import { getString } from '../../api/json.ts';
import { CAPI_CLUSTER_VERSIONS, toCapiResource } from '../../api/kinds.ts';
import type { KubeClient } from '../../framework/kube/client.ts';
import { getApiVersion } from '../../framework/kube/resources.ts';
import type { Input } from '../input/files.ts';
import { createReadError } from '../input/objects.ts';
import { UsageError } from '../io.ts';
import { readClusterClass, readTemplateReference, type ClusterClass } from './class.ts';

/** Reads a class and its control-plane template from the API server. @throws KubeError or UsageError */
export async function fetchClusterClass(
  client: KubeClient,
  namespace: string,
  name: string,
): Promise<ClusterClass> {
  let raw: unknown;
  for (const version of CAPI_CLUSTER_VERSIONS)
    raw ??= await client.find(toCapiResource({ apiVersion: getApiVersion(version), kind: 'ClusterClass' }), {
      namespace,
      name,
    });
  if (raw === undefined)
    throw new UsageError(`ClusterClass "${name}": not found in namespace "${namespace}".`);
  const reference = readTemplateReference(raw);
  const template = await client.find(toCapiResource(reference), { namespace, name: reference.name });
  if (template === undefined)
    throw new UsageError(`${reference.kind} "${reference.name}": not found in namespace "${namespace}".`);
  return readClusterClass(raw, template);
}

/** Finds a class and its control-plane template in files. The name is optional if there is only one class. @throws UsageError */
export function findClusterClass(
  inputs: readonly Input[],
  name: string | undefined,
  namespace: string | undefined,
): ClusterClass {
  const objects = inputs.flatMap((source) =>
    [...readObjects(source.text)].map((object) => {
      const isRelevant = source.isNamed || /ClusterClass|ControlPlaneTemplate/.test(source.text);
      if (isRelevant && listParseErrors(object).length > 0) throw createReadError(source, object);
      return object.value;
    }),
  );
  const findOnly = (kind: string, wanted: string | undefined, scope: string | undefined): unknown => {
    const found = objects.filter(
      (each) =>
        getString(each, 'kind') === kind &&
        [undefined, getString(each, 'metadata', 'name')].includes(wanted) &&
        (scope === undefined || (readNamespace(each) ?? scope) === scope),
    );
    const subject = wanted === undefined ? kind : `${kind} "${wanted}"`;
    if (found.length === 0)
      throw new UsageError(
        `${subject}: not found in the files${scope === undefined ? '' : `, in namespace "${scope}"`}. Add its file with -f.`,
      );
    if (found.length > 1)
      throw new UsageError(
        `${subject}: found ${found.length} in the files. ${wanted === undefined ? 'Give the name of one' : 'Pass only one, or select its namespace with -n'}.`,
      );
    return found[0];
  };
  const raw = findOnly('ClusterClass', name, namespace);
  const reference = readTemplateReference(raw);
  return readClusterClass(raw, findOnly(reference.kind, reference.name, readNamespace(raw) ?? namespace));
}

/** Returns undefined if the object can be applied to any namespace, because it has none or a placeholder. */
function readNamespace(raw: unknown): string | undefined {
  const namespace = getString(raw, 'metadata', 'namespace');
  return namespace?.includes('$') ? undefined : namespace;
}
