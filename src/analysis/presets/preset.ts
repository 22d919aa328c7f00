import type { AuditPolicy, PolicyRule } from '../../policy/types.ts';

/** A rule and its rationale. Each line of `why` becomes a comment line above the rule. */
export interface CommentedRule {
  why: string;
  rule: PolicyRule;
  /** Whether the RequestReceived stage is also recorded. By default, each request produces a single event. */
  hasTwoEvents?: boolean;
}

export interface PresetPolicy {
  rules: readonly CommentedRule[];
}

export interface PresetParameters {
  /** The API groups whose request and response bodies are safe to record. "" is the core group. */
  knownApis: readonly string[];
  /** The names of user groups, exactly as the API server's authenticator reports them. */
  groups: readonly string[];
}

export type ParameterName = keyof PresetParameters;

export interface Preset {
  name: string;
  summary: string;
  forWhom: string;
  /** The lint profile that this preset passes without any findings. */
  profile: 'baseline' | 'cis' | 'allow-list';
  parameters: readonly ParameterName[];
  build(parameters: PresetParameters): PresetPolicy;
}

/** Builds the policy without comments. RequestReceived is omitted per rule, since a rule cannot re-enable a stage that the policy omits. */
export function toAuditPolicy({ rules }: PresetPolicy): AuditPolicy {
  return {
    omitManagedFields: true,
    rules: rules.map(({ rule, hasTwoEvents = false }) =>
      rule.level === 'None' || hasTwoEvents ? rule : { ...rule, omitStages: ['RequestReceived'] },
    ),
  };
}

/**
 * Built-in API groups whose bodies contain no credentials, apart from the resources in `recordCredentials`. "" is the core group. Custom
 * resources are excluded because their contents are unknown.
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

/** The k0s API groups, except helm.k0sproject.io, whose chart values can contain passwords. */
export const K0S_APIS: readonly string[] = [
  'autopilot.k0sproject.io',
  'etcd.k0sproject.io',
  'k0s.k0sproject.io',
];
