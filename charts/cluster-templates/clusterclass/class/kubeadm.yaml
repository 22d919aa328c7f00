# Add the variable and the patches to a ClusterClass with a KubeadmControlPlaneTemplate. ../README.md has the steps.
# They change only the Clusters that set the variable.
spec:
  variables:
    - name: audit
      required: false
      schema:
        openAPIV3Schema:
          description: The audit policy and the backends of kube-apiserver. The chart clusterclass sets this variable.
          type: object
          required: [enabled]
          x-kubernetes-validations:
            - rule: self.enabled == has(self.policy) && self.enabled == (has(self.logPath) || has(self.webhook))
              message: enabled needs a policy and a backend, and they need enabled
          properties:
            enabled: { type: boolean }
            policy:
              type: object
              required: [path, content]
              properties:
                path:
                  { type: string, pattern: '^/etc/kubernetes/audit/[0-9a-f]{8}/policy-[0-9a-f]{8}\.yaml$' }
                content: { type: string, format: byte, maxLength: 10240 }
            # kube-apiserver writes there as root, so a Cluster must not be able to name just any file of the node.
            logPath: { type: string, pattern: '^(-|/var/log(/[A-Za-z0-9_-][A-Za-z0-9._-]*)+)$' }
            logRotation:
              type: object
              required: [maxAge, maxBackup, maxSize]
              properties:
                maxAge: { type: string, pattern: '^[0-9]+$' }
                maxBackup: { type: string, pattern: '^[0-9]+$' }
                maxSize: { type: string, pattern: '^[0-9]+$' }
            webhook:
              type: object
              required: [path, secretName, secretKey]
              properties:
                path:
                  { type: string, pattern: '^/etc/kubernetes/audit/webhook-[0-9a-f]{8}/kubeconfig\.yaml$' }
                secretName: { type: string }
                secretKey: { type: string }

  patches:
    # These two go BEFORE your own patches. They create the fields that your template lacks.
    # Remove the operation for each field that your template has, and a patch that has no operation left.
    - name: audit-parents
      enabledIf: '{{ if .audit }}true{{ end }}'
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources: { controlPlane: true }
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec
              value: {}
            # This field can be neither empty nor removed again, so it keeps a default of kubeadm.
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration
              value: { certificateValidityPeriodDays: 365 }
    - name: audit-lists
      enabledIf: '{{ if (.audit).enabled }}true{{ end }}'
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources: { controlPlane: true }
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/files
              value: []
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer
              value: {}
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs
              value: []
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraVolumes
              value: []

    # These four go AFTER your own patches. They only append.
    - name: audit-policy
      enabledIf: '{{ if (.audit).policy }}true{{ end }}'
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources: { controlPlane: true }
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/files/-
              valueFrom:
                template: |
                  path: {{ quote .audit.policy.path }}
                  permissions: "0600"
                  encoding: base64
                  content: {{ quote .audit.policy.content }}
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs/-
              valueFrom:
                template: |
                  name: audit-policy-file
                  value: {{ quote .audit.policy.path }}
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraVolumes/-
              value:
                name: audit
                hostPath: /etc/kubernetes/audit
                mountPath: /etc/kubernetes/audit
                readOnly: true
                pathType: Directory
    - name: audit-log
      enabledIf: '{{ if (.audit).logPath }}true{{ end }}'
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources: { controlPlane: true }
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs/-
              valueFrom:
                template: |
                  name: audit-log-path
                  value: {{ quote .audit.logPath }}
    - name: audit-log-file
      enabledIf: '{{ if (.audit).logRotation }}true{{ end }}'
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources: { controlPlane: true }
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs/-
              valueFrom:
                template: |
                  name: audit-log-maxage
                  value: {{ quote .audit.logRotation.maxAge }}
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs/-
              valueFrom:
                template: |
                  name: audit-log-maxbackup
                  value: {{ quote .audit.logRotation.maxBackup }}
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs/-
              valueFrom:
                template: |
                  name: audit-log-maxsize
                  value: {{ quote .audit.logRotation.maxSize }}
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraVolumes/-
              valueFrom:
                template: |
                  name: audit-log
                  hostPath: {{ dir .audit.logPath | quote }}
                  mountPath: {{ dir .audit.logPath | quote }}
                  pathType: DirectoryOrCreate
    - name: audit-webhook
      enabledIf: '{{ if (.audit).webhook }}true{{ end }}'
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources: { controlPlane: true }
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/files/-
              valueFrom:
                template: |
                  path: {{ quote .audit.webhook.path }}
                  permissions: "0600"
                  contentFrom:
                    secret:
                      name: {{ quote .audit.webhook.secretName }}
                      key: {{ quote .audit.webhook.secretKey }}
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs/-
              valueFrom:
                template: |
                  name: audit-webhook-config-file
                  value: {{ quote .audit.webhook.path }}
