# Values of the chart falco. The Secret falco-webhook has the file falco.pem, in the same namespace.
driver: { enabled: false }
collectors: { enabled: false }
controller: { kind: deployment }
certs: { existingSecret: falco-webhook }
falcoctl:
  config:
    artifact:
      install: { refs: ['k8saudit-rules:0.16', 'k8saudit:0.16'] }
      follow: { refs: ['k8saudit-rules:0.16'] }
services:
  - name: k8saudit-webhook
    type: NodePort
    ports: [{ port: 9765, nodePort: 30007, protocol: TCP }]
falco:
  rules_files: [/etc/falco/k8s_audit_rules.yaml, /etc/falco/rules.d]
  load_plugins: [k8saudit, json]
  plugins:
    - name: k8saudit
      library_path: libk8saudit.so
      init_config: { sslCertificate: /etc/falco/certs/falco.pem }
      open_params: https://:9765/k8s-audit
    - name: json
      library_path: libjson.so
      init_config: ''
