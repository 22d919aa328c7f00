/**
 * An audit.k8s.io/v1 Policy without apiVersion, kind and metadata. Levels and stages are plain strings, because their values are checked
 * only during validation. Lists that are null in the source are omitted.
 */
export interface AuditPolicy {
  /** Unset if `rules` is missing or null in the source. kube-apiserver rejects both cases, as well as an empty list. */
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
  /** If set, this overrides the policy-level setting, even if the value is false. */
  omitManagedFields?: boolean;
}

export interface GroupResources {
  /** Unset or empty for the core API group. */
  group?: string;
  resources?: string[];
  resourceNames?: string[];
}

/** Levels and stages are listed in the same order as in upstream's error messages. */
export const LEVELS = ['None', 'Metadata', 'Request', 'RequestResponse'] as const;
export type Level = (typeof LEVELS)[number];

export const STAGES = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'] as const;
export type Stage = (typeof STAGES)[number];

/** Ranks levels by verbosity, from 0 for None to 3 for RequestResponse. */
export function levelRank(level: string): number {
  return (LEVELS as readonly string[]).indexOf(level);
}
