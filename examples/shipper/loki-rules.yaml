# For Loki's ruler. Load it into the shipper's tenant, which is "audit" by default.
groups:
  - name: audit-log-silence
    interval: 5m
    rules:
      - alert: AuditClusterSilent
        expr: >-
          sum by (k8s_cluster_name) (count_over_time({service_name="audit"}[1d]))
          unless sum by (k8s_cluster_name) (count_over_time({service_name="audit"}[30m]))
        labels: {severity: critical}
        annotations:
          summary: The store has received no audit event from cluster {{ $labels.k8s_cluster_name }} for 30 minutes.
          description: Its token may have expired. Unless the cluster is retired, run "kubectl audit-policy verify" for it.
