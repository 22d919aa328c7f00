import type { KubeClient } from '../../../framework/kube/client.ts';
import { connect } from '../../fleet/read/session.ts';
import { withWorkloadCluster } from '../../fleet/read/workload-cluster.ts';
import type { Io } from '../../io.ts';

export async function withOwnCluster(io: Io, work: (client: KubeClient) => Promise<void>): Promise<void> {
  await withWorkloadCluster(await connect({}, io, { isOperator: true }), work);
}
