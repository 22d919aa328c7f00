/** The names of the objects that ship a fleet's logs (ADR 28). They are frozen, because the selector of a ClusterResourceSet cannot change. */

/** The ClusterResourceSet, its ConfigMap with the workloads, and their Namespace in the workload cluster. */
export const SHIPPING = 'audit-log-shipping';
/** The set's last ConfigMap. Cluster API can apply this receipt only after the shippers have created the Namespace that it names. */
export const RECEIPT = 'audit-log-shipped';
export const SHIPPER = 'audit-log-shipper';
export const GUARD = 'audit-log-guard';
/** The ConfigMap in which shippers and guards note each node whose log is at risk. */
export const NODE_NOTES = 'holds';
/** The set's Secret, which has a manifest for each store's login. */
export const STORE_SECRET = 'audit-store';
/** Returns the key of that manifest, for the name of the Secret that the shipper mounts. */
export const getLoginKey = (name: string): string => `${name === STORE_SECRET ? 'secret' : name}.yaml`;
/** A folder of the node that is not among the defaults is mounted below this one, so that it hides nothing of the image. */
export const NODE_ROOT = '/node';
/** The guard's termination grace period. */
export const MAX_BLOCK_SECONDS = 24 * 3600;

/** Matches the name of each receipt's Namespace. */
export const RECEIPT_NAMES = /audit-log-shipped-[0-9a-f]{8}/g;
