# /etc/rancher/rke2/config.yaml.d/audit.yaml on every server.
# "+" appends to the list in config.yaml. If both set the same flag, this file wins.
kube-apiserver-arg+:
  - audit-policy-file=/etc/rancher/rke2/audit/policy-1.yaml
  - audit-log-path=/var/lib/rancher/rke2/server/logs/audit.log
  - audit-log-maxage=30
  - audit-log-maxbackup=10
  - audit-log-maxsize=100
