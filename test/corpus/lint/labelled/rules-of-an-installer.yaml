# profile: allow-list
audit_log_maxage: 30
audit_policy_custom_rules: |
  - level: Metadata
    # want: namespaces
    namespace: [prod]
    resources: [{resources: [secrets]}]
  - level: None
