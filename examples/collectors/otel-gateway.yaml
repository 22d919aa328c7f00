# Filters the events that `ship` sends from a whole fleet. Run it beside the filter, and give `ship` its address as --store:
# otelcol-k8s --config=otel-gateway.yaml --config=filter.yaml
# It needs version 0.164 or later. An older Collector can stop retrying the store until it is restarted.
# For Loki, set MAX_EVENT_BYTES=250000, end the store's address in /otlp, and check the tenant.
extensions:
  bearertokenauth: { filename: /etc/otelcol/tokens } # The tokens that `ship` may send, one on each line. Edits apply without a restart.
receivers:
  otlp:
    protocols:
      http:
        endpoint: 0.0.0.0:4318
        # Unfiltered events can contain credentials, and anybody who can send events can forge them.
        tls: { cert_file: /etc/otelcol/tls.crt, key_file: /etc/otelcol/tls.key, reload_interval: 1h }
        auth: { authenticator: bearertokenauth }
        # `ship` halves a batch above this size. Keep it below the store's limit for a request, which is 4 MiB for Loki.
        max_request_body_size: 4000000
processors:
  transform/shorten: # A store drops an event above its size limit, so that padding would hide a request. Generated from otel-file.yaml.
    error_mode: silent
    log_statements:
      - conditions: ['Len(log.body) > ${env:MAX_EVENT_BYTES:-1900000}']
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
      - conditions: ['Len(log.body) > ${env:MAX_EVENT_BYTES:-1900000}']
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
          - 'set(log.body, Substring(log.body, 0, 100000)) where Len(log.body) > ${env:MAX_EVENT_BYTES:-1900000}'
# The connector turns every error of the store into 503. A batch that the filter empties always succeeds, so after a 400,
# `ship` would conclude that the store works, and set valid events aside. The Collector's log has the store's own answer.
connectors:
  failover: { priority_levels: [[logs/store]], retry_interval: 1s, sending_queue: { enabled: false } }
exporters:
  otlp_http/store:
    endpoint: https://logs.example/insert/opentelemetry # Change: your store. This path is that of VictoriaLogs.
    headers: { X-Scope-OrgID: audit } # Loki's tenant. The gateway ignores the tenant that `ship` sends.
    # `ship` forgets an event when the gateway reports success, and retries every error. So add no queue and no batch processor,
    # which would report success before the store has accepted the event.
    sending_queue: { enabled: false }
    retry_on_failure: { enabled: false }
service:
  extensions: [bearertokenauth]
  pipelines:
    logs:
      receivers: [otlp]
      processors: [transform/audit-policy, filter/audit-policy, transform/shorten]
      exporters: [failover]
    logs/store:
      receivers: [failover]
      exporters: [otlp_http/store]
