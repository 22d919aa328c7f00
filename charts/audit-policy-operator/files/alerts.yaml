# The template replaces SELECTOR by the labels of this release's metrics.
- alert: AuditPolicyOperatorDown
  expr: absent(up{SELECTOR} == 1)
  for: 10m
  labels:
    severity: warning
  annotations:
    summary: audit-policy-operator does not answer.
    description: Clusters keep their audit policies, but no change is delivered or repaired, and no webhook checks policies. Check the Pods of Deployment audit-policy-operator.
- alert: AuditPolicyOperatorNoLeader
  expr: sum(audit_policy_leader{SELECTOR}) < 1
  for: 5m
  labels:
    severity: warning
  annotations:
    summary: audit-policy-operator has no leader, so it delivers and repairs nothing.
    description: Check Lease audit-policy-operator and the log of the Pods.
- alert: AuditPolicyOperatorWatchOld
  expr: max by (kind) (audit_policy_watch_age_seconds{SELECTOR}) > 900
  for: 5m
  labels:
    severity: warning
  annotations:
    summary: audit-policy-operator has received no data about {{ $labels.kind }} for 15 minutes.
    description: It does not notice changes of these objects. The log names the reason, such as a missing right or a deleted CRD.
- alert: AuditPolicyOperatorFailing
  expr: sum by (controller) (rate(audit_policy_reconcile_total{SELECTOR,result="error"}[15m])) > 0.1
  for: 15m
  labels:
    severity: warning
  annotations:
    summary: Controller {{ $labels.controller }} of audit-policy-operator fails repeatedly.
    description: The log names the failed requests and the reasons.
- alert: AuditPolicyQueueStuck
  expr: min_over_time(audit_policy_workqueue_depth{SELECTOR}[30m]) > 100
  for: 5m
  labels:
    severity: warning
  annotations:
    summary: More than 100 objects have waited for audit-policy-operator for 30 minutes.
    description: Metric audit_policy_requests_total shows refused and unanswered requests. Check the load of the API server.
- alert: AuditPolicyTampering
  expr: sum(increase(audit_policy_drift_repairs_total{SELECTOR}[15m])) > 0
  labels:
    severity: warning
  annotations:
    summary: Another writer changed a delivered audit policy. The operator has restored it.
    description: The Events of the ClusterDeployments name the ConfigMap. The audit log of the management cluster names the writer.
- alert: AuditPolicyContested
  expr: sum(increase(audit_policy_conflicts_total{SELECTOR}[30m])) > 3
  labels:
    severity: warning
  annotations:
    summary: Another writer changes the audit policy in HelmRelease values.
    description: Condition ClusterAuditPolicyReady of the ClusterDeployments names the writer, and what to do.
- alert: AuditPolicyRolloutFailed
  expr: sum(audit_policy_clusters{SELECTOR,state=~"RolloutFailed|ChangeHalted"}) > 0
  labels:
    severity: critical
  annotations:
    summary: The rollout of an audit policy has failed.
    description: Run `kubectl audit-policy status -A` to see the cluster, its error and the next step. Usually that is to correct the policy, which the failed cluster gets first.
- alert: AuditPolicyRolloutStalled
  # A large fleet always has a cluster in progress, so a rollout counts as stalled only while no cluster finishes.
  expr: |
    sum(audit_policy_clusters{SELECTOR,state=~"RollingOut|RollInProgress|HelmReleasePending|ControlPlanePaused"}) > 0
      and sum(changes(audit_policy_clusters{SELECTOR,state="Succeeded"}[5m])) == 0
  for: 2h
  labels:
    severity: warning
  annotations:
    summary: A change of an audit policy has made no progress for two hours.
    description: Run `kubectl audit-policy status -A` to see what it waits for, such as a Machine, a paused cluster or Flux.
- alert: AuditPolicyNotConsumed
  expr: sum(audit_policy_clusters{SELECTOR,state=~"NotConsumed|NothingRecorded"}) > 0
  for: 15m
  labels:
    severity: warning
  annotations:
    summary: Some control planes do not read their audit policy, or record nothing.
    description: Run `kubectl audit-policy status -A` to see the clusters, and what is missing.
- alert: AuditPolicyWebhookCertificateExpires
  expr: min(audit_policy_webhook_certificate_expiry_timestamp_seconds{SELECTOR}) - time() < 7 * 24 * 3600
  for: 1h
  labels:
    severity: warning
  annotations:
    summary: The webhook certificate of audit-policy-operator expires within a week.
    description: Its renewal has failed. After the expiry, no webhook checks policies. Beside KCM, policies can then be neither created nor changed. Check the log, or the Certificate if cert-manager issues it.
