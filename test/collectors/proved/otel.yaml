# An audit policy as processors for the OpenTelemetry Collector 0.146 or later: otelcol-k8s or otelcol-contrib.
# Parse events after the filter: a copy that is made before it can keep what the filter removes.
# The body of a record must be one event. A parsed one becomes text again. Other records pass unchanged.
# An event that is shortened gets sorted fields, and its numbers above 2^53 are rounded.
# From version 0.167 on, ParseJSON(log.body, parse_ints=true) keeps them.
# omitManagedFields cannot be expressed for lists: their items keep managed fields.
processors:
  transform/audit-policy:
    error_mode: ignore
    log_statements:
      - conditions: ['IsMatch(log.body, "\"auditID\"")']
        statements:
          - 'set(log.body, String(log.body)) where IsMap(log.body)'
          - 'set(log.cache, {"apiGroup": "", "namespace": "", "subresource": "", "name": "", "groups": [], "omitStages": []})'
          - 'set(log.cache["event"], ParseJSON(log.body))'
          - 'merge_maps(log.cache, ExtractPatterns(log.body, "^(?P<head>.*?[}]),\"(?:request|response)Object\":"), "upsert") where log.cache["event"] == nil'
          - 'merge_maps(log.cache, ExtractPatterns(log.body, "^(?P<head>.*?),\"responseStatus\":[{]"), "upsert") where log.cache["event"] == nil and log.cache["head"] == nil'
          - 'merge_maps(log.cache, ExtractPatterns(log.body, "(?P<tail>,\"requestReceivedTimestamp\":\"[^\"]*\",\"stageTimestamp\":\"[^\"]*\"(?:,\"annotations\":[{](?:\"(?:[^\"\\\\]|\\\\.)*\"[:,]?)*[}])?)[}]\\z"), "upsert") where log.cache["head"] != nil'
          - 'set(log.cache["cut"], true) where log.cache["head"] != nil and log.cache["tail"] == nil'
          - 'set(log.cache["tail"], FormatTime(log.observed_time, ",\"requestReceivedTimestamp\":\"%Y-%m-%dT%H:%M:%S.%fZ\",\"stageTimestamp\":\"%Y-%m-%dT%H:%M:%S.%fZ\"")) where log.cache["head"] != nil and log.cache["tail"] == nil'
          - 'set(log.cache["event"], ParseJSON(Concat([log.cache["head"], log.cache["tail"], "}"], ""))) where log.cache["head"] != nil'
          - 'set(log.cache["event"]["annotations"]["audit.k8s.io/truncated"], "true") where log.cache["head"] != nil'
          - 'set(log.cache["level"], "no event") where log.cache["event"]["auditID"] == nil'
          - 'set(log.cache["verb"], log.cache["event"]["verb"])'
          - 'set(log.cache["message"], log.cache["event"]["responseStatus"]["message"]) where log.cache["event"]["responseStatus"]["message"] != nil'
          - 'merge_maps(log.cache, log.cache["event"]["user"], "upsert") where log.cache["event"]["user"]["username"] != nil and log.cache["event"]["user"]["username"] != ""'
          - 'merge_maps(log.cache, log.cache["event"]["objectRef"], "upsert") where log.cache["event"]["objectRef"] != nil'
          - 'set(log.cache["name"], "") where log.cache["verb"] == "create" and log.cache["subresource"] == ""'
          - 'set(log.cache["target"], log.cache["resource"])'
          - 'set(log.cache["target"], Concat([log.cache["resource"], log.cache["subresource"]], "/")) where log.cache["subresource"] != ""'
          - 'set(log.cache["path"], Split(log.cache["event"]["requestURI"], "?")[0]) where log.cache["resource"] == nil and log.cache["event"]["requestURI"] != nil'
          - 'set(log.cache["path"], URL(log.cache["path"])["url.path"]) where IsMatch(log.cache["path"], "%")'
          - 'merge_maps(log.cache, {"level":"None","omitStages":["RequestReceived"],"omitManagedFields":true}, "upsert") where log.cache["level"] == nil and log.cache["resource"] != nil and log.cache["verb"] == "watch" and log.cache["username"] == "system:kube-proxy" and log.cache["apiGroup"] == "" and (log.cache["target"] == "endpoints" or log.cache["target"] == "services")'
          - 'merge_maps(log.cache, {"level":"None","omitStages":["RequestReceived"],"omitManagedFields":true}, "upsert") where log.cache["level"] == nil and log.cache["resource"] == nil and (HasPrefix(log.cache["path"], "/healthz") or log.cache["path"] == "/version" or log.cache["path"] == "/a b*c")'
          - 'merge_maps(log.cache, {"level":"Metadata","omitStages":["RequestReceived"],"omitManagedFields":true}, "upsert") where log.cache["level"] == nil and (log.cache["username"] == "a$$b" or log.cache["username"] == "$$$$" or log.cache["username"] == "$${env:HOME}" or log.cache["username"] == "it''s #1" or log.cache["username"] == "say \"hi\"" or log.cache["username"] == "back\\slash\\" or log.cache["username"] == "{{ level }}" or log.cache["username"] == "\\{{ level \\}}" or log.cache["username"] == "two\U0000000alines: [" or log.cache["username"] == "tab\U00000009and bell\U00000007" or log.cache["username"] == "zero\U0000200bwidth\U0000feff and \U000fffff" or log.cache["username"] == "jörg@例え.jp" or log.cache["username"] == "😀" or log.cache["username"] == "'' or true or ''" or log.cache["username"] == "log.cache[\"event\"]")'
          - 'merge_maps(log.cache, {"level":"Metadata","omitStages":["RequestReceived","ResponseStarted"],"omitManagedFields":true}, "upsert") where log.cache["level"] == nil and (ContainsValue(log.cache["groups"], "auditors") or ContainsValue(log.cache["groups"], "it''s a $$group"))'
          - 'merge_maps(log.cache, {"level":"Metadata","omitStages":["RequestReceived"],"omitManagedFields":true}, "upsert") where log.cache["level"] == nil and log.cache["resource"] != nil and (log.cache["apiGroup"] == "" and (log.cache["target"] == "secrets" or log.cache["target"] == "configmaps" or log.cache["target"] == "serviceaccounts/token") or log.cache["apiGroup"] == "authentication.k8s.io" and log.cache["target"] == "tokenreviews")'
          - 'merge_maps(log.cache, {"level":"Request","omitStages":["RequestReceived"],"omitManagedFields":false}, "upsert") where log.cache["level"] == nil and log.cache["resource"] != nil and (log.cache["namespace"] == "kube-system" or log.cache["namespace"] == "")'
          - 'merge_maps(log.cache, {"level":"Request","omitStages":["RequestReceived"],"omitManagedFields":true}, "upsert") where log.cache["level"] == nil and log.cache["resource"] != nil and ((log.cache["target"] == "*/status" or log.cache["subresource"] == "status") or log.cache["apiGroup"] == "" and (log.cache["name"] == "web" or log.cache["name"] == "controller-leader") and (log.cache["target"] == "pods/*" or log.cache["resource"] == "pods" or log.cache["target"] == "events") or log.cache["apiGroup"] == "apps")'
          - 'merge_maps(log.cache, {"level":"RequestResponse","omitStages":["RequestReceived"],"omitManagedFields":true}, "upsert") where log.cache["level"] == nil and log.cache["resource"] != nil'
          - 'merge_maps(log.cache, {"level":"Metadata","omitStages":["RequestReceived"],"omitManagedFields":true}, "upsert") where log.cache["level"] == nil and (log.cache["verb"] == "get" or log.cache["verb"] == "post")'
          - 'set(log.attributes["audit.drop"], true) where log.cache["level"] == nil or log.cache["level"] == "None" or ContainsValue(log.cache["omitStages"], log.cache["event"]["stage"])'
          - 'set(log.cache["lower"], true) where log.cache["level"] == "Metadata" and log.cache["event"]["level"] != "Metadata"'
          - 'set(log.cache["lower"], true) where log.cache["level"] == "Request" and log.cache["event"]["level"] == "RequestResponse"'
          - 'set(log.cache["event"]["level"], log.cache["level"]) where log.cache["lower"] == true'
          - 'delete_key(log.cache["event"], "responseObject") where log.cache["lower"] == true'
          - 'delete_key(log.cache["event"], "requestObject") where log.cache["lower"] == true and log.cache["level"] == "Metadata"'
          - 'delete_matching_keys(log.cache["event"]["annotations"], "^patch[.]webhook[.]admission[.]k8s[.]io/") where log.cache["lower"] == true and log.cache["level"] == "Metadata" and log.cache["event"]["annotations"] != nil'
          - 'delete_key(log.cache["event"], "annotations") where log.cache["lower"] == true and log.cache["event"]["annotations"] != nil and Len(log.cache["event"]["annotations"]) == 0'
          - 'set(log.cache["cut"], true) where log.cache["lower"] == true'
          - 'set(log.cache["cut"], true) where log.cache["omitManagedFields"] == true and log.cache["event"]["responseObject"]["metadata"]["managedFields"] != nil'
          - 'delete_key(log.cache["event"]["responseObject"]["metadata"], "managedFields") where log.cache["omitManagedFields"] == true and log.cache["event"]["responseObject"]["metadata"]["managedFields"] != nil'
          - 'set(log.cache["cut"], true) where log.cache["omitManagedFields"] == true and log.cache["event"]["requestObject"]["metadata"]["managedFields"] != nil and log.cache["verb"] != "patch"'
          - 'delete_key(log.cache["event"]["requestObject"]["metadata"], "managedFields") where log.cache["omitManagedFields"] == true and log.cache["event"]["requestObject"]["metadata"]["managedFields"] != nil and log.cache["verb"] != "patch"'
          - 'set(log.cache["quotes"], 0) where log.cache["quotes"] == nil and log.cache["message"] != nil and (log.cache["verb"] == "create" or log.cache["verb"] == "update" or log.cache["verb"] == "patch") and (log.cache["resource"] == "secrets" or log.cache["resource"] == "tokenreviews" or log.cache["resource"] == "oauthclients")'
          - 'delete_matching_keys(log.cache["event"]["responseStatus"], "^(message|details)$$") where log.cache["quotes"] == 0'
          - 'delete_matching_keys(log.cache["event"], "^(requestObject|responseObject)$$") where log.cache["quotes"] == 0'
          - 'set(log.cache["cut"], true) where log.cache["quotes"] == 0'
          - 'set(log.cache["quotes"], 1) where log.cache["quotes"] == nil and log.cache["message"] != nil and (log.cache["verb"] == "create" or log.cache["verb"] == "update" or log.cache["verb"] == "patch") and (Index(log.cache["message"], ".env: ") >= 0 or Index(log.cache["message"], ".env of type") >= 0 or Index(log.cache["message"], "env:map[") >= 0 or Index(log.cache["message"], ".env.value of type") >= 0 or Index(log.cache["message"], "].value: expected string") >= 0 or Index(log.cache["message"], "].name: Required value") >= 0 or Index(log.cache["message"], "[map[name:") >= 0 or Index(log.cache["message"], "map[value:") >= 0)'
          - 'delete_matching_keys(log.cache["event"]["responseStatus"], "^(message|details)$$") where log.cache["quotes"] == 1'
          - 'delete_matching_keys(log.cache["event"], "^(requestObject|responseObject)$$") where log.cache["quotes"] == 1'
          - 'set(log.cache["cut"], true) where log.cache["quotes"] == 1'
          - 'set(log.cache["quotes"], 2) where log.cache["quotes"] == nil and log.cache["message"] != nil and (log.cache["verb"] == "create" or log.cache["verb"] == "update" or log.cache["verb"] == "patch") and (Index(log.cache["message"], "patch: Invalid value: ") >= 0 or Index(log.cache["message"], "Env:") >= 0 or Index(log.cache["message"], "\"Env\":") >= 0 or Index(log.cache["message"], "\"env\":") >= 0 or Index(log.cache["message"], ".env[name=") >= 0 or Index(log.cache["message"], "pod updates may not change fields") >= 0)'
          - 'delete_matching_keys(log.cache["event"]["responseStatus"], "^(message|details)$$") where log.cache["quotes"] == 2'
          - 'delete_matching_keys(log.cache["event"], "^(responseObject)$$") where log.cache["quotes"] == 2'
          - 'set(log.cache["cut"], true) where log.cache["quotes"] == 2'
          - 'set(log.body, String(log.cache["event"])) where log.cache["cut"] == true and log.cache["event"]["auditID"] != nil'
          - 'set(log.cache["env"], true) where log.cache["event"]["auditID"] != nil and IsMatch(log.body, "\"env\\\\?\":\\[|/env[/\"\\\\]")'
          - 'replace_pattern(log.body, "(\"(?:sysctls|options)\":\\[[^\\[\\]]*)|(\"name\":\"[^\"\\\\]*(?:\\\\.[^\"\\\\]*)*\",(?:\"valueFrom\":null,)?\"value\":\")[^\"\\\\]*(?:\\\\.[^\"\\\\]*)*|(\"value\":\")[^\"\\\\]*(?:\\\\.[^\"\\\\]*)*(\",(?:\"valueFrom\":null,)?\"name\":)|(\"path\":\"[^\"\\\\]*/env/[0-9]+/value\",(?:\"op\":\"[a-z]+\",)?\"value\":\")[^\"\\\\]*(?:\\\\.[^\"\\\\]*)*|(\"value\":\")[^\"\\\\]*(?:\\\\.[^\"\\\\]*)*(\",(?:\"op\":\"[a-z]+\",)?\"path\":\"[^\"\\\\]*/env/[0-9]+/value\")", "$${1}$${2}$${3}$${4}$${5}$${6}$${7}") where log.cache["env"] == true'
          - 'replace_pattern(log.body, "(\\\\\"(?:sysctls|options)\\\\\":\\[[^\\[\\]]*)|(\\\\\"name\\\\\":\\\\\"[^\"\\\\]*(?:\\\\(?:[^\"\\\\]|\\\\(?:\\\\.|[^\"\\\\]))[^\"\\\\]*)*\\\\\",(?:\\\\\"valueFrom\\\\\":null,)?\\\\\"value\\\\\":\\\\\")[^\"\\\\]*(?:\\\\(?:[^\"\\\\]|\\\\(?:\\\\.|[^\"\\\\]))[^\"\\\\]*)*|(\\\\\"value\\\\\":\\\\\")[^\"\\\\]*(?:\\\\(?:[^\"\\\\]|\\\\(?:\\\\.|[^\"\\\\]))[^\"\\\\]*)*(\\\\\",(?:\\\\\"valueFrom\\\\\":null,)?\\\\\"name\\\\\":)|(\\\\\"path\\\\\":\\\\\"[^\"\\\\]*/env/[0-9]+/value\\\\\",(?:\\\\\"op\\\\\":\\\\\"[a-z]+\\\\\",)?\\\\\"value\\\\\":\\\\\")[^\"\\\\]*(?:\\\\(?:[^\"\\\\]|\\\\(?:\\\\.|[^\"\\\\]))[^\"\\\\]*)*|(\\\\\"value\\\\\":\\\\\")[^\"\\\\]*(?:\\\\(?:[^\"\\\\]|\\\\(?:\\\\.|[^\"\\\\]))[^\"\\\\]*)*(\\\\\",(?:\\\\\"op\\\\\":\\\\\"[a-z]+\\\\\",)?\\\\\"path\\\\\":\\\\\"[^\"\\\\]*/env/[0-9]+/value\\\\\")", "$${1}$${2}$${3}$${4}$${5}$${6}$${7}") where log.cache["env"] == true'
          - 'set(log.cache["cut"], true) where log.cache["env"] == true'
          - 'set(log.cache["event"], ParseJSON(log.body)) where log.cache["env"] == true and log.attributes["auditID"] != nil'
          - 'delete_matching_keys(log.attributes, "^(requestObject|responseObject|annotations)$") where log.cache["cut"] == true and log.attributes["auditID"] != nil'
          - 'merge_maps(log.attributes, log.cache["event"], "upsert") where log.cache["cut"] == true and log.attributes["auditID"] != nil'
  filter/audit-policy:
    error_mode: ignore
    log_conditions: ['log.attributes["audit.drop"] == true']
