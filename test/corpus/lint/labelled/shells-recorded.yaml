# Good: an allow-list for shells, by whichever verb they are opened.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    resources:
      - group: ''
        resources: [pods/exec, pods/attach, pods/portforward, pods/ephemeralcontainers]
  - level: None
