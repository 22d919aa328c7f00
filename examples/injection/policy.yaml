# baseline: Bodies where an investigation needs them, all else at Metadata, and never the content of secrets.
# Made by: kubectl audit-policy generate baseline

apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata:
  name: baseline
  namespace: fleet
spec:
  policy:
    omitManagedFields: true
    rules:
      # Health checks, the version and the schemas. Clients ask for them all the time. Only reads of these paths are
      # dropped: a wider wildcard would hide an attacker who explores the API.
      - level: None
        verbs: [get, head]
        nonResourceURLs: [/healthz*, /livez*, /readyz*, /version, /openapi*]

      # Kubelets: heartbeats, their own status, events, and reviews of their callers. Everything else that a kubelet does is
      # recorded, such as creating or labelling a node.
      - level: None
        userGroups: [system:nodes]
        verbs: [create, update, patch]
        resources:
          - group: ""
            resources: [nodes/status, events]
          - group: events.k8s.io
            resources: [events]
          - group: coordination.k8s.io
            resources: [leases]
          - group: authentication.k8s.io
            resources: [tokenreviews]
          - group: authorization.k8s.io
            resources: [subjectaccessreviews]

      # Kubelets that read their own node and lease.
      - level: None
        userGroups: [system:nodes]
        verbs: [get]
        resources:
          - group: ""
            resources: [nodes]
          - group: coordination.k8s.io
            resources: [leases]

      # Control plane: leader election, events, endpoints, and reviews of callers.
      - level: None
        users:
          - system:apiserver
          - system:cloud-controller-manager
          - system:kube-controller-manager
          - system:kube-scheduler
          - system:serviceaccount:kube-system:endpoint-controller
          - system:serviceaccount:kube-system:endpointslice-controller
          - system:serviceaccount:kube-system:endpointslicemirroring-controller
        verbs: [get, list, watch, create, update, patch]
        resources:
          - group: ""
            resources: [endpoints, events]
          - group: coordination.k8s.io
            resources: [leases]
          - group: discovery.k8s.io
            resources: [endpointslices]
          - group: events.k8s.io
            resources: [events]
          - group: authentication.k8s.io
            resources: [tokenreviews]
          - group: authorization.k8s.io
            resources: [subjectaccessreviews]

      # Add-ons and controllers in kube-system: leader election and events.
      - level: None
        userGroups: [system:serviceaccounts:kube-system]
        verbs: [get, list, watch, create, update, patch]
        resources:
          - group: ""
            resources: [events]
          - group: coordination.k8s.io
            resources: [leases]
          - group: events.k8s.io
            resources: [events]

      # kube-proxy and CoreDNS: reads of services and endpoints.
      - level: None
        users:
          - system:kube-proxy
          - system:serviceaccount:kube-system:coredns
          - system:serviceaccount:kube-system:kube-proxy
        verbs: [get, list, watch]
        resources:
          - group: ""
            resources: [endpoints, services]
          - group: discovery.k8s.io
            resources: [endpointslices]

      # Secrets, tokens and certificates, never with their content. Keep this rule before all rules that record bodies.
      - level: Metadata
        omitStages: [RequestReceived]
        resources:
          - group: ""
            resources: [secrets, configmaps, serviceaccounts/token]
          - group: authentication.k8s.io
          - group: certificates.k8s.io
            resources: [certificatesigningrequests/*]
          - group: oauth.openshift.io
          - group: external-secrets.io
          - group: generators.external-secrets.io

      # Access to containers, nodes and services, for all verbs: kubectl exec is a get over WebSockets, and a create before.
      # The command is in the URL, so Metadata records it. These streams have no body.
      - level: Metadata
        omitStages: [RequestReceived]
        resources:
          - group: ""
            resources:
              - pods/exec
              - pods/attach
              - pods/portforward
              - pods/proxy
              - services/proxy
              - nodes/proxy

      # Changes to roles and their bindings, with their content.
      # RequestReceived is kept: up to Kubernetes 1.36 a server-side apply in YAML leaves no other event.
      - level: Request
        verbs: [create, update, patch, delete, deletecollection]
        resources:
          - group: rbac.authorization.k8s.io

      # Changes to namespaces and service accounts, with their content.
      - level: Request
        verbs: [create, update, patch, delete, deletecollection]
        omitStages: [RequestReceived]
        resources:
          - group: ""
            resources: [namespaces, serviceaccounts]

      # Changes to the API itself: webhooks, admission policies, definitions and aggregated APIs. Also network policies.
      - level: Request
        verbs: [create, update, patch, delete, deletecollection]
        omitStages: [RequestReceived]
        resources:
          - group: admissionregistration.k8s.io
          - group: apiextensions.k8s.io
          - group: apiregistration.k8s.io
          - group: networking.k8s.io
            resources: [networkpolicies]

      # Changes to workloads, with their content. This includes values in "env", so keep passwords out of them.
      - level: Request
        verbs: [create, update, patch, delete, deletecollection]
        omitStages: [RequestReceived]
        resources:
          - group: ""
            resources:
              - pods
              - pods/ephemeralcontainers
              - pods/resize
              - replicationcontrollers
              - replicationcontrollers/scale
          - group: apps
            resources: [daemonsets, deployments, replicasets, statefulsets, "*/scale"]
          - group: batch
            resources: [cronjobs, jobs]

      # Everything else: who, what, when, from where. This rule has no condition, because a failed login (401) has no user
      # and no group: a condition on them would miss it.
      - level: Metadata
        omitStages: [RequestReceived]
