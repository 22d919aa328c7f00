# A distribution's default.
apiVersion: audit.k8s.io/v1
kind: Policy
# want: ^error.*(nothing|every|all)
rules:
  # noise: (attach|rbac|controls|administrators)
  - level: None
