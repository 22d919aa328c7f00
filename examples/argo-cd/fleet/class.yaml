# A small class for the Docker provider of Cluster API. Change: use your own class, and generate its patch.
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevClusterTemplate
metadata:
  name: standard
spec:
  template:
    spec: {backend: {docker: {}}}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: standard
spec:
  template:
    spec: {backend: {docker: {}}}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlaneTemplate
metadata:
  name: standard
spec:
  template:
    spec:
      kubeadmConfigSpec:
        clusterConfiguration:
          apiServer:
            extraArgs: [{name: profiling, value: 'false'}]
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: ClusterClass
metadata:
  name: standard
spec:
  infrastructure:
    templateRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: DevClusterTemplate, name: standard}
  controlPlane:
    templateRef: {apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: KubeadmControlPlaneTemplate, name: standard}
    machineInfrastructure:
      templateRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: DevMachineTemplate, name: standard}
  # From "kubectl audit-policy class-patch -f class.yaml".
  patches:
    - name: audit-policy-operator
      enabledIf: |
        {{- if dig "metadata" "annotations" "auditpolicy.dev/content" "" .builtin.cluster }}true
        {{- else if eq (dig "metadata" "annotations" "auditpolicy.dev/required" "" .builtin.cluster) "true" }}{{ fail "waiting for the audit policy" }}
        {{- end }}
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources:
              controlPlane: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/files
              value: []
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraVolumes
              value: []
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/files/-
              valueFrom:
                template: |
                  path: /etc/kubernetes/audit/policy-{{ sha256sum (index .builtin.cluster.metadata.annotations "auditpolicy.dev/content") | trunc 8 }}.yaml
                  permissions: "0600"
                  encoding: base64
                  content: "{{ b64enc (index .builtin.cluster.metadata.annotations "auditpolicy.dev/content") }}"
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs/-
              valueFrom:
                template: |
                  name: audit-policy-file
                  value: /etc/kubernetes/audit/policy-{{ sha256sum (index .builtin.cluster.metadata.annotations "auditpolicy.dev/content") | trunc 8 }}.yaml
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs/-
              value:
                name: audit-log-path
                value: "-"
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraVolumes/-
              value:
                name: audit-policy
                hostPath: /etc/kubernetes/audit
                mountPath: /etc/kubernetes/audit
                readOnly: true
                pathType: Directory
