import { join } from 'node:path';
import { fetchUpstreamCrds } from '../../test/control-plane/crds.ts';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';
import { listYamlFiles } from '../../test/support/install-crds.ts';

const K0SMOTRON_CRDS = [
  'controlplane.cluster.x-k8s.io_k0smotroncontrolplanes.yaml',
  'k0smotron.io_clusters.yaml',
].map((file) => join(REPO_ROOT, 'test/crds/control-planes', file));

/** Returns the CRD files for a fleet without KCM. */
export async function listCrdFiles(): Promise<string[]> {
  return [
    ...(await listYamlFiles('config/crd')),
    ...(await listYamlFiles('config/crd-standalone')),
    ...(await fetchUpstreamCrds()),
    ...K0SMOTRON_CRDS,
  ];
}
