import type { AuditPolicy, PolicyRule } from '../../policy/types.ts';

/** `why` becomes the comment above the rule. Each line of it is one comment line. */
export interface CommentedRule {
  why: string;
  rule: PolicyRule;
  /** Also records that the request arrived. Default: one event for each request. */
  hasTwoEvents?: boolean;
}

export interface PresetPolicy {
  rules: readonly CommentedRule[];
}

/** The options of a preset. */
export interface PresetParameters {
  /** API groups whose bodies are safe to record. "" is the core group. */
  knownApis: readonly string[];
  /** User groups as the API server sees them. */
  groups: readonly string[];
}

export type ParameterName = keyof PresetParameters;

/** A policy to start from. */
export interface Preset {
  name: string;
  /** One line. */
  summary: string;
  forWhom: string;
  /** The lint profile that reports no findings for this preset. */
  profile: 'baseline' | 'cis' | 'allow-list';
  parameters: readonly ParameterName[];
  build(parameters: PresetParameters): PresetPolicy;
}

/**
 * Drops the reasons. Each rule omits the stage RequestReceived, which repeats what ResponseComplete has. The policy does
 * not omit it, because a rule cannot bring back a stage that the policy omits.
 */
export function toAuditPolicy({ rules }: PresetPolicy): AuditPolicy {
  return {
    omitManagedFields: true,
    rules: rules.map(({ rule, hasTwoEvents = false }) =>
      rule.level === 'None' || hasTwoEvents ? rule : { ...rule, omitStages: ['RequestReceived'] },
    ),
  };
}

/**
 * API groups of Kubernetes whose bodies hold no credentials, apart from the resources in `credentials()`. "" is the
 * core group. Custom resources are excluded: only their owners know what they hold.
 */
export const KUBERNETES_APIS: readonly string[] = [
  '',
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'apps',
  'authorization.k8s.io',
  'autoscaling',
  'batch',
  'certificates.k8s.io',
  'coordination.k8s.io',
  'discovery.k8s.io',
  'flowcontrol.apiserver.k8s.io',
  'networking.k8s.io',
  'node.k8s.io',
  'policy',
  'rbac.authorization.k8s.io',
  'resource.k8s.io',
  'scheduling.k8s.io',
  'storage.k8s.io',
];

/** API groups of k0s. helm.k0sproject.io is excluded: its charts contain values, which can be passwords. */
export const K0S_APIS: readonly string[] = [
  'autopilot.k0sproject.io',
  'etcd.k0sproject.io',
  'k0s.k0sproject.io',
];
