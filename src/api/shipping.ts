/** The names of the objects that ship a fleet's logs (ADR 28). They are frozen, because the selector of a ClusterResourceSet cannot change. */

/** The ClusterResourceSet, its ConfigMap with the workloads, and their Namespace in the workload cluster. */
export const SHIPPING = 'audit-log-shipping';
/** The set's last ConfigMap. Cluster API can apply it only after the shippers have created the Namespace that it names. */
export const SHIPPING_PROOF = 'audit-log-shipped';
export const SHIPPER = 'audit-log-shipper';
export const GUARD = 'audit-log-guard';
/** The ConfigMap in which each holding guard notes its node. */
export const HOLDS = 'holds';
export const STORE_SECRET = 'audit-store';
/** A folder of the node that is not among the defaults is mounted below this one, so that it hides nothing of the image. */
export const NODE_ROOT = '/node';
/** The guard's termination grace period. */
export const MAX_HOLD_SECONDS = 24 * 3600;

/** Matches the name of each Namespace that serves as a proof. */
export const PROOF_NAMES = /audit-log-shipped-[0-9a-f]{8}/g;
