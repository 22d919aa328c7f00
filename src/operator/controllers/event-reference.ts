import { CLUSTER_DEPLOYMENTS } from '../../api/kinds.ts';
import { K0RDENT_API_VERSION } from '../../api/names.ts';
import type { InvolvedObject } from '../../framework/runtime/event-correlator.ts';
import type { ClusterDeployment } from '../plan/objects/cluster-deployment.ts';

/** Builds the object reference of an Event about a cluster. */
export function buildEventReference({ name, namespace, uid }: ClusterDeployment): InvolvedObject {
  return { apiVersion: K0RDENT_API_VERSION, kind: CLUSTER_DEPLOYMENTS.kind, namespace, name, uid };
}
