# The source of the cluster charts. It is pinned, because a chart change reaches all its clusters without a canary.
# To upgrade in stages, add a second GitRepository, and move a few clusters at a time.
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: cluster-charts
  namespace: fleet
spec:
  interval: 1h
  url: https://git.example.com/audit-policy-operator # Change: your clone of the project.
  ref:
    commit: COMMIT # Change: the output of "git rev-parse HEAD" in that clone.
