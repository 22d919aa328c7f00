import { posix } from 'node:path';
import { at, getList, getNumber, getShortString, getString, isObject } from '../../../api/json.ts';
import { ANNOTATION_LOG } from '../../../api/names.ts';
import { MAX_BLOCK_SECONDS, NODE_ROOT, SHIPPING, RECEIPT } from '../../../api/shipping.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import { getAnnotation } from './object-meta.ts';

export const LOG_WAIVERS = ['own-collector', 'disposable'] as const;

/** Reads `auditpolicy.dev/log`. An invalid value waives nothing. */
export function readLogWaiver(raw: unknown): { isLogWaived?: true } {
  return LOG_WAIVERS.some((each) => each === getAnnotation(raw, ANNOTATION_LOG)) ? { isLogWaived: true } : {};
}

/**
 * What the management cluster knows about the shipping of an opted-in cluster.
 * - `shipped`: every control-plane node has delivered an event once, with the current address, image and folders
 * - `pending`: the set applies to the cluster, but that has not happened yet
 * - `edited`: those settings were edited without `enrol`, so the receipt is about other settings
 * - `moved`: the control plane logs to a file that the shipper does not read
 * - `oldK0smotron`: the provider stops a node before its guard has let it go
 * - `noSet`: the namespace has no ClusterResourceSet for shipping
 * - `forbidden`: the set or its binding cannot be read
 */
export type ShippingState =
  'shipped' | 'pending' | 'edited' | 'moved' | 'oldK0smotron' | 'noSet' | 'forbidden';

const SETTING = /\bimage: +["']?[^\s"']+|--(?:store|folder|file)=[^\s"']+/g;

/** Returns the name of the Namespace that confirms a delivery with the address, image and folders of these workloads. */
export function nameReceipt(workloads: string): string {
  return `${RECEIPT}-${sha256Hex([...new Set(listSettings(workloads))].sort().join()).slice(0, 8)}`;
}

function listSettings(workloads: string): string[] {
  const found = workloads.replaceAll(/(?:^| )#.*/gm, '').match(SETTING) ?? [];
  return found.map((each) => each.replaceAll(/["' ]/g, ''));
}

/** Reports whether a shipper with these arguments reads a file of its node. */
export function readsLog(args: readonly string[], log: string): boolean {
  const folder = posix.dirname(log);
  const folders = log.endsWith('.log') ? [`--folder=${folder}`, `--folder=${NODE_ROOT}${folder}`] : [];
  return [`--file=${NODE_ROOT}${log}`, ...folders].some((arg) => args.includes(arg));
}

/** Returns the digest of the receipt's ConfigMap that Cluster API has applied to a cluster, if any. */
export function findAppliedReceipt(binding: unknown): string | undefined {
  const own = getList(binding, 'spec', 'bindings').find(isShippingEntry);
  const receipt = getList(own, 'resources').find((each) => at(each, 'name') === RECEIPT);
  return at(receipt, 'applied') === true ? getString(receipt, 'hash') : undefined;
}

export function isShippingEntry(entry: unknown): boolean {
  return at(entry, 'clusterResourceSetName') === SHIPPING;
}

/** One commit can change both the address and the policy, so the digest must show that Cluster API has seen the current ConfigMap. */
export function evaluateReceipt(
  applied: string,
  workloads: unknown,
  receipt: unknown,
  log = '-',
): ShippingState {
  if (log !== '-' && !readsLog(listSettings(joinData(workloads)), log)) return 'moved';
  if (applied !== `sha256:${sha256Hex(joinData(receipt))}`) return 'pending';
  return isReceiptCurrent(workloads, receipt) ? 'shipped' : 'edited';
}

export function isReceiptCurrent(workloads: unknown, receipt: unknown): boolean {
  return joinData(receipt).includes(nameReceipt(joinData(workloads)));
}

/** https://github.com/kubernetes-sigs/cluster-api/blob/v1.14.2/core/reconcilers/clusterresourceset/clusterresourceset_helpers.go#L166 */
function joinData(configMap: unknown): string {
  const data = at(configMap, 'data');
  return Object.keys(isObject(data) ? data : {})
    .sort()
    .map((key) => getString(data, key))
    .join('');
}

/** A guard that keeps Cluster API from deleting a Machine. The times are in epoch milliseconds. */
export interface BlockedDrain {
  machine: string;
  pod: string;
  sinceMs: number;
  expiresMs: number;
}

/**
 * Cluster API names the Pods that a drain waits for only in a message.
 * https://github.com/kubernetes-sigs/cluster-api/blob/v1.14.2/core/reconcilers/machine/drain/drain.go
 */
const GUARD_POD = /\baudit-log-shipping\/(audit-log-guard-[a-z0-9-]{1,40})\b.{0,500}deletionTimestamp set/;

/** @param deleting the Machine's condition `Deleting` */
export function readBlockedDrain(machine: unknown, deleting: unknown): BlockedDrain | undefined {
  const [, pod] = GUARD_POD.exec(getString(deleting, 'message')?.slice(0, 2000) ?? '') ?? [];
  const sinceMs = Date.parse(getString(machine, 'status', 'deletion', 'nodeDrainStartTime') ?? '');
  if (pod === undefined || Number.isNaN(sinceMs)) return undefined;
  const timeout = getNumber(machine, 'spec', 'deletion', 'nodeDrainTimeoutSeconds') ?? 0;
  const seconds = timeout > 0 ? Math.min(timeout, MAX_BLOCK_SECONDS) : MAX_BLOCK_SECONDS;
  const name = getShortString(machine, 'metadata', 'name') ?? '';
  return { machine: name, pod, sinceMs, expiresMs: sinceMs + seconds * 1000 };
}
