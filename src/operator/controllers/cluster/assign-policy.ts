import { CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';
import { FIELD_MANAGER, K0RDENT_API_VERSION } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { readClusterDeployment, type ClusterDeployment } from '../../plan/objects/cluster-deployment.ts';
import { readAssignment } from '../../plan/objects/kcm-target.ts';
import type { TargetWriteOptions } from './write-options.ts';
import { ValuesMutatedError } from './write-target.ts';

/**
 * Sets `spec.auditPolicy`. The apply is never forced, so a field that Git or a user has set stays as it is. The operator then gives up
 * its ownership, which would otherwise conflict with the user's server-side applies after the cluster has opted out.
 */
export async function assignPolicy(
  { name, namespace, uid }: ClusterDeployment,
  auditPolicy: string,
  { cache, client, request }: Omit<TargetWriteOptions, 'readYaml'>,
): Promise<void> {
  const metadata = { name, namespace, uid };
  const body = {
    apiVersion: K0RDENT_API_VERSION,
    kind: CLUSTER_DEPLOYMENTS.kind,
    metadata,
    spec: { auditPolicy },
  };
  const { sent, object } = await client.apply(CLUSTER_DEPLOYMENTS, metadata, body, request);
  if (!sent) return;
  const { name: written, ownEntry } = readAssignment(object);
  if (written !== auditPolicy)
    throw new ValuesMutatedError(
      'A mutating webhook or admission policy changes or removes spec.auditPolicy.',
    );
  if (request.serverDryRun) return;
  cache.deployments.upsert(readClusterDeployment(object));
  if (ownEntry === undefined) return;

  const path = `/metadata/managedFields/${ownEntry}`;
  const patch = [
    { op: 'test', path: `${path}/manager`, value: FIELD_MANAGER },
    { op: 'remove', path },
  ];
  try {
    const released = await client.jsonPatch(CLUSTER_DEPLOYMENTS, metadata, patch, request);
    cache.deployments.upsert(readClusterDeployment(released.object));
  } catch (error) {
    // Another write has moved the entry. Its watch event causes another attempt.
    if (!isKubeError(error, 'Invalid')) throw error;
  }
}
