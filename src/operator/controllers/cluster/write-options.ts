import type { KubeClient } from '../../../framework/kube/client.ts';
import type { DeliveryTarget } from '../../plan/objects/target.ts';
import type { Action } from '../../plan/types.ts';
import type { ClusterStore } from '../cluster-store.ts';

export type TargetWrite = Extract<Action, { target: DeliveryTarget }>;

export interface TargetWriteOptions {
  client: KubeClient;
  cache: ClusterStore;
  request: { signal: AbortSignal; serverDryRun: boolean };
  /** Returns the policy with this hash. */
  readYaml: (hash: string) => Promise<string>;
}
