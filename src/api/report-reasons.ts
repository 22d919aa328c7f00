import { needsYou, waitsFor, type Display } from './display.ts';
import { REASONS } from './reasons.ts';

export const AUDIT_REPORT_GROUP = 'auditpolicy.dev';
export const AUDIT_REPORT_VERSION = 'v1alpha1';
export const REPORT_CONDITION = 'Agrees';

export interface ReportReasonDoc {
  status: 'True' | 'False' | 'Unknown';
  display: Display;
  meaning: string;
  /** The action that the user should take, or "" if none is needed. */
  remedy: string;
}

/** The possible reasons for the `Agrees` condition. `npm run generate` writes docs/reference/reports.md from this table. */
const table = {
  Succeeded: {
    status: 'True',
    display: REASONS.Succeeded.display,
    meaning:
      'The HelmRelease values contain the hash of the policy, and the ConfigMap has its content. If the reference was cleared, KCM has removed both.',
    remedy: '',
  },
  InvalidReference: {
    status: 'False',
    display: REASONS.InvalidReference.display,
    meaning: '`spec.auditPolicy` is not the name of an object in the same namespace.',
    remedy: 'Reference a ClusterAuditPolicy in the same namespace.',
  },
  PolicyNotFound: {
    status: 'False',
    display: REASONS.PolicyNotFound.display,
    meaning:
      'The namespace has no ClusterAuditPolicy of that name. Until it exists, KCM applies no change to the cluster, and does not delete it.',
    remedy: 'Create the policy, or correct `spec.auditPolicy`.',
  },
  PolicyRefused: {
    status: 'False',
    display: REASONS.PolicyRefused.display,
    meaning:
      'kube-apiserver would not start with the policy, or would read it differently. KCM does not check all of this and may have written the policy.',
    remedy:
      'Fix the errors that the message lists, or reference another policy. Do it before a control-plane node restarts.',
  },
  PolicyUnfit: {
    status: 'False',
    display: REASONS.PolicyUnfit.display,
    meaning: "This cluster's kube-apiserver is too old for the policy. KCM does not check for that.",
    remedy: 'Reference another policy, or upgrade the cluster first.',
  },
  NotWritten: {
    status: 'False',
    display: waitsFor('KCM'),
    meaning:
      'The HelmRelease values do not reference a policy yet. KCM has not reached the cluster, has failed, or is older than 1.10.',
    remedy: "If this persists, check the conditions of the ClusterDeployment and KCM's log.",
  },
  OtherContent: {
    status: 'False',
    display: waitsFor('KCM'),
    meaning: 'The HelmRelease values reference the wrong hash or the wrong ConfigMap.',
    remedy:
      'KCM may be about to fix the values. If the problem persists, find the other writer of the values.',
  },
  ConfigMapNotFound: {
    status: 'False',
    display: needsYou('ConfigMapNotFound'),
    meaning:
      'The HelmRelease values reference a ConfigMap that does not exist. Control-plane nodes that start now cannot mount it.',
    remedy:
      "Change an annotation of the ClusterDeployment, so that KCM creates the ConfigMap again. Then check KCM's log.",
  },
  ConfigMapDiffers: {
    status: 'False',
    display: needsYou('ConfigMapDiffers'),
    meaning:
      'The values contain the expected hash, but the ConfigMap has different content. New control-plane nodes would read a different policy from the running nodes.',
    remedy:
      'Change an annotation of the ClusterDeployment, so that KCM restores the ConfigMap. Find out who changed it.',
  },
  LeftBehind: {
    status: 'False',
    display: waitsFor('KCM'),
    meaning:
      'The cluster does not reference a policy, but the previous policy is still in the values or the ConfigMap.',
    remedy:
      "If the problem persists, KCM is probably 1.11.0 to 1.11.4, which has no permission to delete ConfigMaps, and applies no further changes to the cluster. Upgrade it to 1.12, or grant the permission: see `kubectl audit-policy docs kcm`. With other versions, check KCM's log.",
  },
  NotConsumed: {
    status: 'False',
    display: REASONS.NotConsumed.display,
    meaning: 'KCM has delivered the policy, but the control plane does not read it.',
    remedy: REASONS.NotConsumed.remedy,
  },
  NothingRecorded: {
    status: 'False',
    display: REASONS.NothingRecorded.display,
    meaning: REASONS.NothingRecorded.meaning,
    remedy: REASONS.NothingRecorded.remedy,
  },
  RemoteTarget: {
    status: 'Unknown',
    display: needsYou('RemoteTarget'),
    meaning: 'The values contain the expected hash. The ConfigMap is in another cluster and is not checked.',
    remedy: '',
  },
  Forbidden: {
    status: 'Unknown',
    display: REASONS.Forbidden.display,
    meaning: 'The API server does not allow the operator to read the ConfigMap.',
    remedy: 'Grant the verb that the message names.',
  },
} as const satisfies Record<string, ReportReasonDoc>;

export type ReportReason = keyof typeof table;
export const REPORT_REASONS: Readonly<Record<ReportReason, ReportReasonDoc>> = table;
