# A patch for a ClusterDeployment whose logs kof collects. The last list replaces that of kof, so compare it with the
# values.yaml of your version of the chart kof-collectors.
spec:
  config:
    clusterAnnotations:
      k0rdent.mirantis.com/kof-collectors-values: |
        opentelemetry-kube-stack:
          collectors:
            daemon:
              config:
                receivers:
                  filelog/k8s_audit: { max_log_size: 128MiB } # By default, the Collector splits events above 1 MiB.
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
