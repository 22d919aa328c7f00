import type { KubeObject } from '../../test/support/api.ts';
import type { BenchPolicy } from '../fleet/policies.ts';
import type { BareRequest, Connection } from './bare-client.ts';

/** Worker input for a cold start: each cluster's writes, in order. */
export interface ColdWork {
  connection: Connection;
  clusters: BareRequest[][];
  inFlight: number;
}

/** Worker input for the reference-change benchmark. */
export interface ChangeWork {
  connection: Connection;
  namespace: string;
  /** The HelmReleases of the clusters that will change. */
  releases: KubeObject[];
  policies: readonly BenchPolicy[];
}

export type FromWorker = { type: 'ready' } | { type: 'done'; cpuSeconds: number };
export type ToWorker = 'go' | 'stop';
