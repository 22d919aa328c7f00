# /etc/rancher/k3s/config.yaml.d/audit.yaml on every server.
# "+" appends to the list in config.yaml. If both set the same flag, this file wins.
kube-apiserver-arg+:
  - audit-policy-file=/etc/rancher/k3s/audit/policy-1.yaml
  - audit-log-path=/var/log/k3s/audit/audit.log
  - audit-log-maxage=30
  - audit-log-maxbackup=10
  - audit-log-maxsize=100
