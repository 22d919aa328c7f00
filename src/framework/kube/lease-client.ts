import { at, getNumber, getString } from '../../api/json.ts';
import { isKubeError } from './errors.ts';
import { createListWatcher } from './list-watch.ts';
import { getApiVersion, collectionPath, objectPath } from './resources.ts';
import { LEASES } from '../../api/kinds.ts';
import type { Transport } from './transport.ts';
import type { LeaseClient, LeaseRecord, StoredLease } from '../runtime/lease.ts';

const WATCH_TIMEOUT_SECONDS = 300;

export interface KubeLeaseClientOptions {
  /** Use a dedicated transport, so that lease renewals never queue behind other requests. */
  readonly transport: Transport;
  readonly namespace: string;
  readonly name: string;
  readonly fieldManager: string;
}

/** Creates a client for one coordination.k8s.io Lease. All methods reject with `KubeError`. */
export function createLeaseClient({
  transport,
  namespace,
  name,
  fieldManager,
}: KubeLeaseClientOptions): LeaseClient {
  const path = objectPath(LEASES, { namespace, name });
  // The leader elector handles retries itself.
  const call = { isRetried: false } as const;
  const write = async (
    request: { method: 'POST' | 'PUT'; path: string },
    record: LeaseRecord,
    resourceVersion: string | undefined,
    signal: AbortSignal,
  ): Promise<StoredLease> => {
    const body = {
      apiVersion: getApiVersion(LEASES),
      kind: LEASES.kind,
      metadata: { namespace, name, resourceVersion },
      spec: toLeaseSpec(record),
    };
    const response = await transport.request({ ...call, ...request, query: { fieldManager }, body, signal });
    return readLease(response.body);
  };
  return {
    async read(signal) {
      try {
        const response = await transport.request({ ...call, method: 'GET', path, signal });
        return readLease(response.body);
      } catch (error) {
        if (isKubeError(error, 'NotFound')) return undefined;
        throw error;
      }
    },
    create: (record, signal) =>
      write({ method: 'POST', path: collectionPath(LEASES, namespace) }, record, undefined, signal),
    update: (record, before, signal) =>
      write({ method: 'PUT', path }, record, before.resourceVersion, signal),
    watch: (onChange, signal) =>
      createListWatcher(transport, LEASES, { namespace, fieldSelector: `metadata.name=${name}` }).watch({
        // Without a resourceVersion, the watch starts with a synthetic event for the existing Lease.
        resourceVersion: undefined,
        sendInitialEvents: false,
        timeoutSeconds: WATCH_TIMEOUT_SECONDS,
        signal,
        onOpen: () => undefined,
        onBytes: () => undefined,
        onEvent: (type, object) => {
          if (type === 'DELETED') onChange(undefined);
          else if (type !== 'BOOKMARK') onChange(readLease(object));
        },
      }),
  };
}

function toLeaseSpec({ holder, durationMs, acquiredAt, renewedAt, transitions }: LeaseRecord): object {
  return {
    holderIdentity: holder,
    leaseDurationSeconds: Math.ceil(durationMs / 1000),
    acquireTime: toMicroTime(acquiredAt),
    renewTime: toMicroTime(renewedAt),
    leaseTransitions: transitions,
  };
}

/** Parses a Lease that any client may have written. Missing or invalid fields default to "" or 0. */
function readLease(raw: unknown): StoredLease {
  const spec = at(raw, 'spec');
  return {
    holder: getString(spec, 'holderIdentity') ?? '',
    durationMs: readCount(spec, 'leaseDurationSeconds') * 1000,
    acquiredAt: readTime(spec, 'acquireTime'),
    renewedAt: readTime(spec, 'renewTime'),
    transitions: readCount(spec, 'leaseTransitions'),
    resourceVersion: getString(raw, 'metadata', 'resourceVersion') ?? '',
  };
}

/**
 * MicroTime requires exactly six fractional digits.
 * https://github.com/kubernetes/apimachinery/blob/eed236ceee2c19c2753a3d93ac0631dc20750454/pkg/apis/meta/v1/micro_time.go#L26
 */
function toMicroTime(epochMs: number): string {
  return new Date(epochMs).toISOString().replace('Z', '000Z');
}

function readTime(spec: unknown, field: string): number {
  return Date.parse(getString(spec, field) ?? '') || 0;
}

function readCount(spec: unknown, field: string): number {
  return Math.max(0, getNumber(spec, field) ?? 0);
}
