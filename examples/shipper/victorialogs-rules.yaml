# For vmalert, whose -datasource.url must be the address of VictoriaLogs.
groups:
  - name: audit-log-silence
    type: vlogs
    interval: 5m
    rules:
      - alert: AuditClusterSilent
        expr: >-
          _time:1d auditID | rename k8s.cluster.name as k8s_cluster_name
          | stats by (k8s_cluster_name) count() if (_time:30m) recent | filter recent:=0
        labels: {severity: critical}
        annotations:
          summary: The store has received no audit event from cluster {{ $labels.k8s_cluster_name }} for 30 minutes.
          description: Its token may have expired. Unless the cluster is retired, run "kubectl audit-policy verify" for it.
