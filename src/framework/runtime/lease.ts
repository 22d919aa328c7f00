/** Mirrors the lease that all replicas share. */
export interface LeaseRecord {
  /** Empty after a release. */
  readonly holder: string;
  /** No other process may take the lease for this long after its last observed change. */
  readonly durationMs: number;
  /** Epoch milliseconds by the holder's clock. They inform people; no decision depends on them. */
  readonly acquiredAt: number;
  readonly renewedAt: number;
  /** Counts the changes of holder. */
  readonly transitions: number;
}

export interface StoredLease extends LeaseRecord {
  /** Changes with each write. */
  readonly resourceVersion: string;
}

/**
 * Reads and writes one lease. The elector reads only `status` of an error: 409 for a lost race, 404 for a
 * missing lease.
 */
export interface LeaseClient {
  /** Returns undefined if the lease does not exist. */
  read(signal: AbortSignal): Promise<StoredLease | undefined>;
  /** Rejects if the lease exists. */
  create(record: LeaseRecord, signal: AbortSignal): Promise<StoredLease>;
  /** Rejects if the lease was written since `before`. */
  update(record: LeaseRecord, before: StoredLease, signal: AbortSignal): Promise<StoredLease>;
  /** Reports the current lease and each change until the server ends the watch; undefined means deleted. */
  watch(onChange: (lease: StoredLease | undefined) => void, signal: AbortSignal): Promise<void>;
}
