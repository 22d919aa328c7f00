/** The contents of the Lease that all replicas share. */
export interface LeaseRecord {
  /** Empty if the lease has been released. */
  readonly holder: string;
  /** Other processes must wait this long after the last observed change before taking over the lease. */
  readonly durationMs: number;
  /** These timestamps are epoch milliseconds on the holder's clock, and are for information only. */
  readonly acquiredAt: number;
  readonly renewedAt: number;
  /** The number of times that the holder has changed. */
  readonly transitions: number;
}

export interface StoredLease extends LeaseRecord {
  readonly resourceVersion: string;
}

/** Reads and writes one Lease. The elector only checks an error's `status`: 409 means a lost race, and 404 means a missing Lease. */
export interface LeaseClient {
  /** Returns undefined if the lease does not exist. */
  read(signal: AbortSignal): Promise<StoredLease | undefined>;
  /** Rejects if the lease already exists. */
  create(record: LeaseRecord, signal: AbortSignal): Promise<StoredLease>;
  /** Rejects if the lease has been modified since `before` was read. */
  update(record: LeaseRecord, before: StoredLease, signal: AbortSignal): Promise<StoredLease>;
  /** Calls `onChange` with the current lease and every update until the server closes the watch. A deletion is reported as undefined. */
  watch(onChange: (lease: StoredLease | undefined) => void, signal: AbortSignal): Promise<void>;
}
