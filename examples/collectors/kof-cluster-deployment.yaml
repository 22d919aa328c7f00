# A patch for a ClusterDeployment whose logs kof collects. Both lists replace those of kof, so compare them with the
# values.yaml of your version of the chart kof-collectors. Untested with a running kof.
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
                processors: {} # Put the two of the filter here.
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
                        - batch
