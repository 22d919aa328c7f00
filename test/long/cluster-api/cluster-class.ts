import { join } from 'node:path';
import { buildReference } from '../../cluster-api/kinds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { dig } from '../../support/json.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { type Fleet, MACHINE_TEMPLATE } from './fleet.ts';

export const CLASS = 'in-memory';

const ADDITIONS = join(REPO_ROOT, 'charts/cluster-templates/clusterclass/class/kubeadm.yaml');

interface Additions {
  variables: unknown[];
  patches: { definitions: { jsonPatches: { path: string }[] }[] }[];
}

/**
 * Creates or changes the fleet's ClusterClass.
 * @param controlPlane the spec in its KubeadmControlPlaneTemplate
 * @param isPatched whether the class has the variable `audit` and its patches
 */
export async function applyClass(fleet: Fleet, controlPlane: object, isPatched = true): Promise<void> {
  fleet.record(`apply the ClusterClass ${isPatched ? 'with' : 'without'} the variable and the patches`);
  const template = { template: { spec: controlPlane } };
  await fleet.apply('DevClusterTemplate', CLASS, { template: { spec: { backend: { inMemory: {} } } } });
  await fleet.apply('KubeadmControlPlaneTemplate', CLASS, template);
  await fleet.apply('ClusterClass', CLASS, {
    infrastructure: { templateRef: buildReference('DevClusterTemplate', CLASS) },
    controlPlane: {
      templateRef: buildReference('KubeadmControlPlaneTemplate', CLASS),
      machineInfrastructure: { templateRef: MACHINE_TEMPLATE },
    },
    ...(isPatched ? await selectAdditions({ spec: template }) : {}),
  });
}

/** Follows the chart's README: removes each operation whose field the template has, and then each empty patch. */
async function selectAdditions(template: object): Promise<Additions> {
  const additions = dig(await readDocuments(ADDITIONS), 0, 'spec') as Additions;
  const isMissing = ({ path }: { path: string }): boolean =>
    dig(template, ...path.split('/').slice(1)) === undefined;
  for (const definition of additions.patches.flatMap(({ definitions }) => definitions))
    definition.jsonPatches = definition.jsonPatches.filter(isMissing);
  const patches = additions.patches.filter(({ definitions }) =>
    definitions.some(({ jsonPatches }) => jsonPatches.length > 0),
  );
  return { ...additions, patches };
}
