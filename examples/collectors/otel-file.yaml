# Follows the log file of a node. Run it beside the filter: otelcol-k8s --config=otel-file.yaml --config=filter.yaml
extensions:
  file_storage: { directory: /var/lib/otelcol }
receivers:
  file_log: # Since 0.149. Before that, its name is filelog.
    include:
      - /var/log/kubernetes/audit/*.log
      - /var/log/audit-policy-operator/*.log # the log of an injected policy
    start_at: beginning
    storage: file_storage # Without it, each reload sends the file again.
    max_log_size: 128MiB # The Collector splits a longer event, and the pieces pass the filter unchanged.
exporters:
  otlp_http: { endpoint: https://logs.example }
service:
  extensions: [file_storage]
  pipelines:
    logs:
      receivers: [file_log]
      processors: [transform/audit-policy, filter/audit-policy]
      exporters: [otlp_http]
