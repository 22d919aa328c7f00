import type { RequestCount } from './measure/api-metrics.ts';
import type { CpuUse } from './measure/meter.ts';
import type { Memory } from './measure/usage.ts';
import type { SeedSizes } from './fleet/seed.ts';
import type { BenchOptions, Target } from './options.ts';
import type { StartTimes } from './phases/start.ts';

/** The first delivery of policies to a whole fleet. Times are in seconds. */
export interface ColdRun {
  /** Time until the last cluster was ready, from the start of the operator's process or from the floor's first write. */
  seconds: number;
  /** Time until the first cluster was ready. */
  firstReadySeconds: number;
  cpu: CpuUse;
  /** Every request of the run, including Events after the last cluster. */
  requests: RequestCount[];
}

/** Latencies of single changes, in milliseconds. */
export interface ChangeTimes {
  p50: number;
  p99: number;
  all: number[];
}

/** All results of one bench run. `--json` writes them unchanged. */
export interface BenchResult {
  /** An RFC 3339 timestamp. */
  measuredAt: string;
  machine: { cores: number; cpu: string; memoryBytes: number; node: string; kubernetes: string };
  options: BenchOptions;
  /** Sizes in bytes. */
  sizes: SeedSizes & { smallestPolicy: number; largestPolicy: number };
  /** The floor before and after the operator's run. */
  floors: [ColdRun, ColdRun];
  operator: ColdRun & {
    /** Seconds from the last ready cluster to the last write. */
    trailingSeconds: number;
    memory: { converged: Memory; end: Memory };
    /** Writes that the operator sent because all HelmReleases had settled. */
    writesAfterSettling: RequestCount[];
    quiet: { seconds: number; writes: RequestCount[] };
    /** Number of lines in the operator's log, which has only warnings and errors. */
    logLines: number;
  };
  changes: { floor: ChangeTimes; operator: ChangeTimes };
  /** CLI startup times. Older results do not have them. */
  start?: StartTimes[];
  /** The operator's time divided by the mean time of the two floor runs. */
  ratio: number;
}

/** The rollout of one edit to a whole fleet. `--json` writes it next to the delivery result of the same size. */
export interface EditResult extends Pick<BenchResult, 'measuredAt' | 'machine'> {
  part: 'edit';
  options: { clusters: number; target: Target; heapFlags: readonly string[] };
  /** The sizes of Cluster API's objects, in bytes of JSON. */
  sizes: Record<string, number>;
  /** Time from the edit until the last node was replaced. */
  seconds: number;
  phases: Record<'edit' | 'idle' | 'restart', Phase>;
  /** The peak number of clusters changing concurrently, and the operator's limit. */
  changing: { max: number; limit: number };
  /** Number of lines in the operator's log, which has only warnings and errors. */
  logLines: number;
}

/** The operator's cost in one period. The peak memory is measured since the process started. */
export interface Phase {
  seconds: number;
  cpu: CpuUse;
  requests: RequestCount[];
  memory: Memory;
}
