import { join } from 'node:path';
import { fetchUpstreamCrds } from '../../test/control-plane/crds.ts';
import { GoMissingError } from '../../test/control-plane/go.ts';
import { REPO_ROOT } from '../../test/control-plane/paths.ts';
import { listYamlFiles } from '../../test/support/install-crds.ts';

const K0SMOTRON_CRDS = [
  'controlplane.cluster.x-k8s.io_k0smotroncontrolplanes.yaml',
  'k0smotron.io_clusters.yaml',
].map((file) => join(REPO_ROOT, 'test/crds/control-planes', file));

/** Returns the CRD files for a fleet without KCM. Go downloads the Flux and Cluster API CRDs; without Go, stand-ins replace them. */
export async function listCrdFiles(log: (line: string) => void): Promise<string[]> {
  const upstream = await fetchUpstreamCrds().catch((error: unknown) => {
    if (!(error instanceof GoMissingError)) throw error;
    log('Without Go 1.26, the CRDs of Flux and Cluster API are stand-ins that accept any field.');
    return [join(import.meta.dirname, 'stand-in-crds.yaml')];
  });
  return [
    ...(await listYamlFiles('config/crd')),
    ...(await listYamlFiles('config/crd-standalone')),
    ...upstream,
    ...K0SMOTRON_CRDS,
  ];
}
