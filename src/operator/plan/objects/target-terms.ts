import {
  ANNOTATION_CONTENT,
  ANNOTATION_INJECTED,
  ANNOTATION_POLICY,
  ANNOTATION_REQUIRED,
} from '../../../api/names.ts';
import type { Reason } from '../../../api/reasons.ts';

/** The words and reasons with which messages describe a target, so that no rule has to ask which kind it has. */
export interface TargetTerms {
  kind: 'HelmRelease' | 'Cluster';
  controller: string;
  /** The program to check if the controller does nothing. */
  process: string;
  /** The part of the object that holds the revision, as a plural. */
  place: string;
  field: string;
  /** What the controller applies. */
  input: string;
  /** What turns that input into a control plane. */
  template: string;
  /** Why a control plane can have no policy flag, and how to give it a log. */
  unusedCause: string;
  logAdvice: string;
  /** The setting that makes the controller wait for a policy. */
  requirement: string;
  /** How a user removes the policy. */
  clearAdvice: string;
  /** How to undo a change at the source of a control plane that has lost its policy. */
  revertAdvice: string;
  guide: string;
  /** What to do if the operator's role does not let it write the target. */
  permissionAdvice?: string;
  pendingReason: Reason;
  deletingReason: Extract<Reason, `${string}Deleting`>;
}

export const HELM_RELEASE_TERMS: TargetTerms = {
  kind: 'HelmRelease',
  controller: 'Flux',
  process: 'helm-controller',
  place: 'values',
  field: 'spec.values.audit.policyRef',
  input: 'values',
  template: 'chart',
  requirement: 'dependsOn entry for audit.policyRef',
  clearAdvice: 'Clear spec.auditPolicy',
  unusedCause: 'The cluster chart does not use audit.policyRef.',
  logAdvice: `Set audit.logPath in the values of the cluster's chart, for example to "-". That has no canary, so change one wave at a time.`,
  revertAdvice: 'If the chart, its values or a ClusterClass changed, revert that change.',
  guide: 'See "kubectl audit-policy docs control-planes".',
  pendingReason: 'HelmReleasePending',
  deletingReason: 'HelmReleaseDeleting',
};

export const KCM_RELEASE_TERMS: TargetTerms = {
  ...HELM_RELEASE_TERMS,
  logAdvice:
    'Set audit.logPath in spec.config of the ClusterDeployment, for example to "-". That has no canary, so change one wave at a time. Hosted templates ignore that value, and set the flag themselves.',
  revertAdvice: 'If spec.template or spec.config changed, revert that change.',
};

export const KCM_TERMS: TargetTerms = {
  ...KCM_RELEASE_TERMS,
  field: 'spec.auditPolicy of its ClusterDeployment',
  clearAdvice: `Remove annotation ${ANNOTATION_POLICY}, clear spec.auditPolicy`,
};

export const CLUSTER_TERMS: TargetTerms = {
  kind: 'Cluster',
  controller: 'Cluster API',
  process: 'capi-controller-manager',
  place: 'annotations',
  field: `annotation ${ANNOTATION_CONTENT}`,
  input: 'topology',
  template: 'class',
  requirement: `annotation ${ANNOTATION_REQUIRED}`,
  clearAdvice: HELM_RELEASE_TERMS.clearAdvice,
  unusedCause:
    'The audit patch of its ClusterClass is missing or overwritten. Run "kubectl audit-policy check".',
  logAdvice: 'Generate the audit patch of its ClusterClass again.',
  revertAdvice:
    'Revert the edit of its ClusterClass or the move to another class, or generate the audit patch again with "kubectl audit-policy class-patch".',
  guide: 'See "kubectl audit-policy docs cluster-class".',
  permissionAdvice: 'The operator needs the chart value clusterClass.enabled.',
  pendingReason: 'TopologyPending',
  deletingReason: 'ClusterDeleting',
};

export const INJECTION_REPAIR_GUIDE = '"Repair a control plane" in "kubectl audit-policy docs injection"';

export const INJECTION_TERMS: TargetTerms = {
  ...CLUSTER_TERMS,
  process: 'capi-kubeadm-control-plane-controller-manager',
  place: 'control-plane annotations',
  field: `annotation ${ANNOTATION_INJECTED} of its control plane`,
  input: 'control plane',
  template: 'injected patch',
  unusedCause: 'The admission policies for injection may be missing. Run "kubectl audit-policy check".',
  logAdvice:
    'In the source of the control plane, point audit-log-path into a mounted folder, or remove that flag.',
  revertAdvice: `If the source of the control plane changed, revert that change. If the injected files are missing, follow ${INJECTION_REPAIR_GUIDE}.`,
  guide: 'See "kubectl audit-policy docs injection".',
  permissionAdvice: "Add that permission to the operator's role.",
};

/** A cluster without a target is waiting for a HelmRelease, which is the default. */
export function getTerms(target: { terms: TargetTerms } | undefined): TargetTerms {
  return target?.terms ?? HELM_RELEASE_TERMS;
}
