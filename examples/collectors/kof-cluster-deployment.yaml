# A patch for a ClusterDeployment whose logs kof collects. Both lists replace those of kof, so compare them with the
# values.yaml of your version of the chart kof-collectors. kof itself adds the cluster and the node.
# Checked against the values of kof 1.11, but untested with a running kof.
spec:
  config:
    clusterAnnotations:
      k0rdent.mirantis.com/kof-collectors-values: |
        opentelemetry-kube-stack:
          collectors:
            daemon:
              config:
                receivers:
                  filelog/k8s_audit:
                    include:
                      - /var/log/kubernetes/*.log # kof's default
                      - /var/log/kubernetes/audit/*.log
                      # The log of an injected policy. kof's preset hostMetrics mounts the node's root folder at /hostfs.
                      - /hostfs/var/log/audit-policy-operator/*.log
                    start_at: beginning # A new node logs before its collector starts.
                    max_log_size: 128MiB # By default, the Collector splits events above 1 MiB.
                processors: # Put the two of the filter here too.
                  # kof extracts the fields audit.* only from the logs in /var/log/kubernetes.
                  transform/injected-audit:
                    error_mode: ignore
                    log_statements:
                      - conditions: ['IsMatch(log.attributes["log.file.path"], "/audit-policy-operator/")']
                        statements:
                          - set(log.cache["audit"], ParseJSON(log.body))
                          - flatten(log.cache, resolveConflicts=true)
                          - merge_maps(log.attributes, log.cache, "upsert")
                exporters:
                  otlphttp/logs-audit: # If your kof has no such exporter, use otlphttp/logs.
                    # During an outage, 500 MB of events wait on the disk. When that is full, reading stops, and further
                    # events wait in the log until kube-apiserver deletes it. Only network errors, 429, 502, 503 and 504 are retried.
                    sending_queue: { sizer: bytes, queue_size: 500000000, block_on_overflow: true }
                    retry_on_failure: { max_elapsed_time: 0 }
                service:
                  pipelines:
                    logs:
                      processors:
                        - resource/k8sclustername
                        - resourcedetection
                        - transform/syslog
                        - transform/syslogkvparser
                        - transform/audit-policy
                        - filter/audit-policy
                        - transform/audit
                        - transform/injected-audit
                        - batch
