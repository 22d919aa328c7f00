# For the Prometheus Operator of each workload cluster. Add the labels that your Prometheus selects.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: audit-log-shipper, namespace: kube-system}
spec:
  namespaceSelector: {matchNames: [audit-log-shipping, kube-system]}
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {app.kubernetes.io/name: audit-log-shipper}
  podMetricsEndpoints:
    - port: metrics
      relabelings: [{sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: node}]
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: audit-log-shipper, namespace: kube-system}
spec:
  groups:
    - name: audit-log-shipper
      rules:
        - alert: AuditShipperNotReady
          expr: audit_policy_ship_ready == 0 or up{job="audit-log-shipper"} == 0 or absent(up{job="audit-log-shipper"})
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: A shipper is not running, or cannot copy its node's audit log. Read the Pod's log.
        - alert: AuditShipperBehind
          expr: audit_policy_ship_backlog_age_seconds > 900
          labels: {severity: warning}
          annotations:
            summary: Events have waited on {{ $labels.node }} for 15 minutes. The Pod's log has the store's answer.
        - alert: AuditEventsSetAside
          expr: audit_policy_ship_set_aside_bytes > 0
          labels: {severity: warning}
          annotations:
            summary: The store has rejected events that are now only on {{ $labels.node }}. Save them, and delete their files.
        - alert: AuditEventsGivenUp # The counter survives a restart, but the Pod's labels do not.
          expr: >-
            max without (instance, pod) (audit_policy_ship_given_up_events_total)
            > (max without (instance, pod) (last_over_time(audit_policy_ship_given_up_events_total[1d] offset 1h))
            or 0 * max without (instance, pod) (audit_policy_ship_given_up_events_total))
          labels: {severity: critical}
          annotations:
            summary: Events were deleted on {{ $labels.node }}, because its disk is nearly full. Repair the store, or free space.
        - alert: AuditEventsMissed
          expr: >-
            max without (instance, pod) (audit_policy_ship_gaps_total)
            > (max without (instance, pod) (last_over_time(audit_policy_ship_gaps_total[1d] offset 1h))
            or 0 * max without (instance, pod) (audit_policy_ship_gaps_total))
            or max without (instance, pod) (audit_policy_ship_gap) > 0
          labels: {severity: warning}
          annotations:
            summary: A log was deleted or truncated on {{ $labels.node }} before its shipper had read it. The Pod's log says what to do.
        - alert: AuditNodeDeletedUnshipped
          expr: max(audit_policy_ship_unshipped_nodes) > 0
          labels: {severity: critical}
          annotations:
            summary: A node was deleted before the store had its audit log. Run "kubectl audit-policy verify" to see which.
