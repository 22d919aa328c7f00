/**
 * An audit policy as in audit.k8s.io/v1, without apiVersion, kind and metadata. Levels and stages are plain strings,
 * because only validation checks their values. A list that is null in the source is missing here.
 */
export interface AuditPolicy {
  /** Missing if the source has no rules or `rules: null`. kube-apiserver rejects both, and also `[]`. */
  rules?: PolicyRule[];
  omitStages?: string[];
  omitManagedFields?: boolean;
}

export interface PolicyRule {
  level: string;
  users?: string[];
  userGroups?: string[];
  verbs?: string[];
  resources?: GroupResources[];
  namespaces?: string[];
  nonResourceURLs?: string[];
  omitStages?: string[];
  /** If missing, the policy's value applies. `false` overrides a `true` of the policy. */
  omitManagedFields?: boolean;
}

export interface GroupResources {
  /** Missing or "" means the core group. */
  group?: string;
  resources?: string[];
  resourceNames?: string[];
}

/** In upstream's order, which its messages also use. */
export const LEVELS = ['None', 'Metadata', 'Request', 'RequestResponse'] as const;
export type Level = (typeof LEVELS)[number];

/** In upstream's order, which its messages also use. */
export const STAGES = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'] as const;
export type Stage = (typeof STAGES)[number];

/** Returns 0 for None, and 3 for RequestResponse. */
export function levelRank(level: string): number {
  return (LEVELS as readonly string[]).indexOf(level);
}
