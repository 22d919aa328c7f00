import { getApiVersion } from '../../../../framework/kube/resources.ts';
import { CAPI_CLUSTER_VERSIONS } from '../../../../api/kinds.ts';
import { FLUX_SAFE_FLAG, SHIPPING_SELECTOR } from '../../../../api/names.ts';
import type { CapiCluster } from '../../../../operator/plan/objects/capi-cluster.ts';
import { quoteShellWord } from '../../../../text/escape.ts';
import { listByNamespace } from '../../../fleet/warnings/log-warnings.ts';
import type { Paragraph } from '../../../output/paragraphs.ts';
import { toYaml } from '../../../output/yaml.ts';
import type { Folder } from '../folder.ts';
import { SHIPPING_FOLDER } from '../layout.ts';
import type { ShippingPlan } from './plan.ts';

/** No tool applies a file with this ending. If one did, it would later prune the Clusters. */
const CHECKED_CLUSTERS = `${SHIPPING_FOLDER}/checked-clusters.txt`;
const LABEL = `${SHIPPING_SELECTOR} --overwrite ${FLUX_SAFE_FLAG}`;

/** Returns the commands that label the checked clusters. A file names them, so that one command covers all namespaces, and no other cluster. */
export function suggestLabels(folder: Folder, { exposed, unlabelled }: ShippingPlan): Paragraph[] {
  const steps: Paragraph[] = [];
  if (unlabelled.length > 0) {
    folder.replace(
      CHECKED_CLUSTERS,
      `# For "kubectl label". Do not apply this file.\n${toYaml(unlabelled.map(toReference))}`,
    );
    steps.push('Label the clusters that were checked, so that they ship their logs. That restarts nothing:', {
      command: `kubectl label -f ${quoteShellWord(folder.locate(CHECKED_CLUSTERS))} ${LABEL}`,
    });
  }
  if (exposed.length > 0)
    steps.push(
      'The next clusters may record credentials, because a policy of their namespace accepts that gap. The shipper would send those too. Label them only if the store may have them, or is a gateway that filters them:',
      ...listByNamespace(exposed).map(({ words }) => ({
        command: `kubectl label clusters.cluster.x-k8s.io ${words} ${LABEL}`,
      })),
    );
  return steps;
}

function toReference({ name, namespace }: CapiCluster): object {
  return {
    apiVersion: getApiVersion(CAPI_CLUSTER_VERSIONS[0]),
    kind: 'Cluster',
    metadata: { name, namespace },
  };
}
