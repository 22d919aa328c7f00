# A patch for a ClusterDeployment whose logs kof collects. The lists replace those of kof, so compare them with the
# values.yaml of your version of the chart kof-collectors. kof itself adds the cluster and the node.
# It needs kof's pipeline logs/audit. Checked against the values of kof 1.11, but untested with a running kof.
# kof's collectors need version 0.164 or later. An older Collector can stop retrying the store until it is restarted.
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
                  # It has no authentication, so keep it on loopback.
                  otlp/audit-retry: { protocols: { http: { endpoint: '127.0.0.1:24318' } } }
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
                  transform/shorten: # A store drops an event above its size limit, so that padding would hide a request. Generated from otel-file.yaml.
                    error_mode: silent
                    log_statements:
                      - conditions: ['log.attributes["log_type"] == "k8s_audit" and Len(log.body) > 900000']
                        statements:
                          - 'set(log.cache["event"], ParseJSON(log.body))'
                          # If a body cannot be parsed, read the fields before and after the bodies.
                          - 'merge_maps(log.cache, ExtractPatterns(log.body, "^(?P<head>.*?[}]),\"(?:request|response)Object\":"), "upsert") where log.cache["event"] == nil'
                          - 'merge_maps(log.cache, ExtractPatterns(log.body, "^(?P<head>.*?),\"responseStatus\":\\{"), "insert") where log.cache["event"] == nil'
                          - 'merge_maps(log.cache, ExtractPatterns(log.body, "(?P<tail>,\"requestReceivedTimestamp\":\"[^\"]*\",\"stageTimestamp\":\"[^\"]*\"(?:,\"annotations\":[{](?:\"(?:[^\"\\\\]|\\\\.)*\"[:,]?)*[}])?)[}]\\z"), "upsert") where log.cache["head"] != nil'
                          # A line that was cut at max_log_size has lost its times, so it gets the time of reading.
                          - 'set(log.cache["tail"], FormatTime(log.observed_time, ",\"requestReceivedTimestamp\":\"%Y-%m-%dT%H:%M:%S.%fZ\",\"stageTimestamp\":\"%Y-%m-%dT%H:%M:%S.%fZ\"")) where log.cache["head"] != nil and log.cache["tail"] == nil'
                          - 'set(log.cache["event"], ParseJSON(Concat([log.cache["head"], log.cache["tail"], "}"], ""))) where log.cache["head"] != nil'
                          # Remove the bodies.
                          - 'delete_matching_keys(log.cache["event"], "^(request|response)Object$")'
                          - 'set(log.cache["event"]["annotations"]["audit.k8s.io/truncated"], "true") where log.cache["event"]["auditID"] != nil'
                          - 'set(log.body, String(log.cache["event"])) where log.cache["event"]["auditID"] != nil'
                      # If that was not enough, cut long texts and remove long lists. What remains has less than 250 KB, even if every character is escaped.
                      - conditions: ['log.attributes["log_type"] == "k8s_audit" and Len(log.body) > 900000']
                        statements:
                          - 'merge_maps(log.cache, ParseJSON(log.body), "upsert")'
                          - 'truncate_all(log.cache, 1024)'
                          - 'truncate_all(log.cache["user"], 1024)'
                          - 'truncate_all(log.cache["impersonatedUser"], 1024)'
                          - 'truncate_all(log.cache["objectRef"], 1024)'
                          - 'truncate_all(log.cache["responseStatus"], 1024)'
                          - 'truncate_all(log.cache["annotations"], 1024)'
                          - 'delete_key(log.cache["user"], "extra") where Len(String(log.cache["user"])) > 20000'
                          - 'delete_key(log.cache["user"], "groups") where Len(String(log.cache["user"])) > 20000'
                          - 'delete_key(log.cache["impersonatedUser"], "extra") where Len(String(log.cache["impersonatedUser"])) > 20000'
                          - 'delete_key(log.cache["impersonatedUser"], "groups") where Len(String(log.cache["impersonatedUser"])) > 20000'
                          - 'keep_keys(log.cache["responseStatus"], ["status", "message", "reason", "code"]) where Len(String(log.cache["responseStatus"])) > 20000'
                          - 'keep_keys(log.cache["annotations"], ["audit.k8s.io/truncated", "authorization.k8s.io/decision", "authorization.k8s.io/reason"]) where Len(String(log.cache["annotations"])) > 20000'
                          # A client can forge every address but the last.
                          - 'set(log.cache["sourceIPs"], [log.cache["sourceIPs"][Len(log.cache["sourceIPs"]) - 1]]) where Len(String(log.cache["sourceIPs"])) > 20000'
                          - 'set(log.body, String(log.cache)) where log.cache["auditID"] != nil'
                          - 'set(log.body, Substring(log.body, 0, 100000)) where Len(log.body) > 900000'
                  # The fields audit.* repeat the event, and VictoriaLogs drops a record above 2 MiB or 1000 fields.
                  transform/limit-audit-fields:
                    log_statements:
                      - conditions: ['log.attributes["log_type"] == "k8s_audit" and (Len(log.attributes) > 900 or Len(String(log.attributes)) > 900000)']
                        statements:
                          - 'delete_matching_keys(log.attributes, "^audit[.](request|response)Object")'
                          - 'delete_matching_keys(log.attributes, "^audit[.]") where Len(log.attributes) > 900 or Len(String(log.attributes)) > 900000'
                # An exporter drops events after most errors, such as the 401 of an expired password. So the queue sends to this Collector
                # itself, where the connector turns every error of the store into 503, which the queue retries. Alert on
                # otelcol_exporter_queue_size, because an event that the store never accepts blocks all later events.
                connectors:
                  failover/audit: { priority_levels: [[logs/audit-store]], retry_interval: 1s, sending_queue: { enabled: false } }
                exporters:
                  otlphttp/logs-audit: # kof sets its address and its credentials.
                    sending_queue: { enabled: false }
                    retry_on_failure: { enabled: false }
                  otlphttp/audit-queue:
                    endpoint: http://127.0.0.1:24318
                    compression: none
                    # During an outage, 500 MB of events wait on the disk. When that is full, reading stops, and further
                    # events wait in the log until kube-apiserver deletes it.
                    sending_queue:
                      storage: file_storage/exporters
                      sizer: bytes
                      queue_size: 500000000
                      block_on_overflow: true
                      num_consumers: 1 # Several senders would overtake each other.
                      batch: { sizer: bytes, min_size: 1000000, max_size: 2000000 } # An event above max_size is dropped.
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
                        - transform/shorten
                        - transform/audit
                        - transform/injected-audit
                        - transform/limit-audit-fields
                        - batch
                    logs/audit: { exporters: [otlphttp/audit-queue] }
                    logs/audit-retry: { receivers: [otlp/audit-retry], exporters: [failover/audit] }
                    logs/audit-store: { receivers: [failover/audit], exporters: [otlphttp/logs-audit] }
