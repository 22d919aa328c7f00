# Ships the audit log of a cluster without Cluster API. docs/shipping.md explains the options, and SECURITY.md the privileges.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: audit-log-shipper, namespace: kube-system}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: audit-log-shipper}
  template:
    metadata:
      labels: {app.kubernetes.io/name: audit-log-shipper}
    spec:
      automountServiceAccountToken: false
      priorityClassName: system-node-critical
      tolerations: [{operator: Exists}]
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: # kubeadm leaves this label empty, but RKE2 and k0s set it to "true".
              - matchExpressions: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
      containers:
        - name: shipper
          image: registry.example.com/audit-policy-operator:VERSION # Change: the image that you have pushed.
          args:
            - ship
            - --store=https://logs.example/insert/opentelemetry # Change: your store. For Loki, the path is /otlp.
            - --cluster=edge-1 # Change: the name under which you will search.
            # - --ca-file=/store/ca.crt
            - --token-file=/store/token
            - --headers-file=/store/headers
            - --cert-file=/store/tls.crt
            - --key-file=/store/tls.key
            - --node=$(NODE)
            - --folder=/var/log/audit-policy-operator
            - --folder=/var/log/kubernetes/audit
            - --folder=/var/lib/rancher/rke2/server/logs
            - --folder=/var/log/pods
            - --state=/var/lib/audit-log-shipper
            - --metrics-bind-address=:8080
          env:
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          ports: [{name: metrics, containerPort: 8080}]
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
          resources:
            requests: {cpu: 10m, memory: 128Mi}
            limits: {memory: 1Gi} # With less, one large event could stop the log.
          securityContext:
            runAsUser: 0 # The logs belong to root.
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            seccompProfile: {type: RuntimeDefault}
            capabilities:
              drop: [ALL]
              add: [DAC_OVERRIDE] # Only k0s needs this, because its log belongs to another user.
          volumeMounts:
            - {name: injected, mountPath: /var/log/audit-policy-operator, readOnly: true}
            - {name: file, mountPath: /var/log/kubernetes/audit, readOnly: true}
            - {name: rke2, mountPath: /var/lib/rancher/rke2/server/logs, readOnly: true}
            - {name: pods, mountPath: /var/log/pods, readOnly: true}
            - {name: store, mountPath: /store, readOnly: true}
            - {name: state, mountPath: /var/lib/audit-log-shipper}
      volumes: # A node uses only one of the log folders, so the kubelet creates the others.
        - {name: injected, hostPath: {path: /var/log/audit-policy-operator, type: DirectoryOrCreate}}
        - {name: file, hostPath: {path: /var/log/kubernetes/audit, type: DirectoryOrCreate}}
        - {name: rke2, hostPath: {path: /var/lib/rancher/rke2/server/logs, type: DirectoryOrCreate}}
        - {name: pods, hostPath: {path: /var/log/pods, type: DirectoryOrCreate}}
        - {name: store, secret: {secretName: audit-store, optional: true}}
        - {name: state, hostPath: {path: /var/lib/audit-log-shipper, type: DirectoryOrCreate}}
